package dev.muster.upgrade;

import dev.muster.config.secret.Secrets;
import dev.muster.store.core.Command;
import dev.muster.store.core.Feature;
import dev.muster.store.core.State;
import dev.muster.store.leader.GuardedStore;
import dev.muster.store.leader.LeaderTask;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Enables the missing features and runs the migrations, on the leader.
 *
 * <p>It runs before a term's other tasks, and again once the last member of a rolling upgrade
 * supports the newest feature. It keeps no progress of its own, so any leader can continue it.
 */
public final class Upgrade implements LeaderTask {
  private static final Logger LOG = Logger.getLogger(Upgrade.class);
  private static final long RETRY_SECONDS = 5;

  private final ReplicatedStore store;
  private final Function<State, List<Migration>> dueSteps;
  private final Executor executor;
  private volatile boolean hasFailed;
  private @Nullable LeaderTerm term;
  private CompletableFuture<?> inFlight = CompletableFuture.completedFuture(null);

  /**
   * Creates the upgrade.
   *
   * @param store the store behind the {@link UpgradeGate}
   * @param executor may block
   */
  public Upgrade(ReplicatedStore store, Secrets secrets, Executor executor) {
    this(store, state -> Migrations.due(state, secrets), executor);
  }

  Upgrade(ReplicatedStore store, Function<State, List<Migration>> dueSteps, Executor executor) {
    this.store = store;
    this.dueSteps = dueSteps;
    this.executor = executor;
  }

  /** Upgrades the data as far as the members allow. */
  public CompletableFuture<?> run(LeaderTerm leaderTerm) {
    if (isDone(store.local())) {
      return CompletableFuture.completedFuture(null);
    }
    Executor start =
        hasFailed
            ? CompletableFuture.delayedExecutor(RETRY_SECONDS, TimeUnit.SECONDS, executor)
            : executor;
    return CompletableFuture.runAsync(() -> runAndReport(leaderTerm), start);
  }

  private void runAndReport(LeaderTerm leaderTerm) {
    hasFailed = false;
    try {
      upgrade(new MigrationRunner(store, leaderTerm));
    } catch (RuntimeException failure) {
      if (!GuardedStore.isInterruption(failure)) {
        hasFailed = true;
        LOG.error("Failed to upgrade the data; retrying", failure);
      }
      throw failure;
    }
  }

  /**
   * Enables the last of the previous release's features at the very end, because that opens the
   * {@link UpgradeGate} on every node.
   */
  private void upgrade(MigrationRunner runner) {
    List<Feature> missing = missingFeatures(store.local());
    int allButLast = Math.max(0, missing.size() - 1);
    enable(missing.subList(0, allButLast));
    List<Migration> steps = dueSteps.apply(store.local());
    // If a step fails here, the operator can still go back to the previous release.
    steps.forEach(runner::run);
    if (mayUseNewestFeature()) {
      enable(List.of(Feature.NEWEST));
      // Members of the previous release may have written in their form until now.
      steps.forEach(runner::run);
      runner.run(new MarkAsMigrated());
    }
    enable(missing.subList(allButLast, missing.size()));
  }

  private void enable(List<Feature> features) {
    List<Feature> disabled =
        features.stream().filter(feature -> !store.local().settings().has(feature)).toList();
    disabled.stream()
        .map(feature -> store.submit(new Command.EnableFeature(feature)))
        .toList()
        .forEach(CompletableFuture::join);
    if (!disabled.isEmpty()) {
      LOG.infof("Enabled the features %s", disabled);
    }
  }

  private boolean mayUseNewestFeature() {
    return store.local().settings().has(Feature.NEWEST)
        || store.status().membersWithout(Feature.NEWEST).isEmpty();
  }

  private static List<Feature> missingFeatures(State state) {
    return Feature.RELEASED.stream().filter(feature -> !state.settings().has(feature)).toList();
  }

  private static boolean isDone(State state) {
    return MarkAsMigrated.isMarked(state, Feature.NEWEST) && missingFeatures(state).isEmpty();
  }

  @Override
  public void begin(LeaderTerm leaderTerm) {
    term = leaderTerm;
  }

  @Override
  public void tick(long termMillis) {
    if (term != null && inFlight.isDone() && mayUseNewestFeature()) {
      inFlight = run(term);
    }
  }

  @Override
  public void end() {
    term = null;
  }
}
