package dev.muster.config.secret;

import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.leader.LeaderTask;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.replicated.ReplicatedStore;
import io.smallrye.mutiny.infrastructure.Infrastructure;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * The leader task for master key rotation. It rewraps all data keys with the current master key, so
 * that older master keys can be retired. Secrets are not re-encrypted and stay readable throughout.
 */
public final class Rewrapping implements LeaderTask {
  private static final Logger LOG = Logger.getLogger("muster");

  static final long PAUSE_MILLIS = 5_000;

  /** The maximum number of data keys per pass. */
  static final int AT_ONCE_MAX = 100;

  /** No rewrap starts after this time, which bounds a pass even if the key service is slow. */
  private static final long PASS_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

  private final ReplicatedStore store;
  private final MasterKeys masters;
  private final DataKeys keys;
  private final Executor workers;

  private LeaderTerm leaderTerm = new LeaderTerm(0);
  private long nextPassMillis;
  private CompletableFuture<?> pass = CompletableFuture.completedFuture(null);

  /** The last status that was logged, to avoid repeating it. */
  private volatile @Nullable String told;

  public Rewrapping(ReplicatedStore store, MasterKeys masters) {
    this(store, masters, Infrastructure.getDefaultWorkerPool());
  }

  /** Creates the task with an executor for blocking calls. */
  Rewrapping(ReplicatedStore store, MasterKeys masters, Executor workers) {
    this.store = store;
    this.masters = masters;
    this.keys = new DataKeys(masters);
    this.workers = workers;
  }

  @Override
  public void begin(LeaderTerm newTenure) {
    told = null;
    leaderTerm = newTenure;
    nextPassMillis = 0;
  }

  @Override
  public void end() {}

  @Override
  public void tick(long tenureMillis) {
    State state = store.local();
    Node all = state.tree().find(DataKeys.ALL);
    if (all == null
        || all.children().isEmpty()
        || tenureMillis < nextPassMillis
        || !pass.isDone()) {
      return;
    }
    nextPassMillis = tenureMillis + PAUSE_MILLIS;
    Guard fence = leaderTerm.fence();
    pass = CompletableFuture.runAsync(() -> pass(state, fence), workers);
  }

  private void pass(State state, Guard fence) {
    try {
      String master = masters.current();
      if (master == null) {
        tell(
            "this node has no master key, so it cannot read the existing secrets or store new"
                + " ones");
        return;
      }
      List<Map.Entry<Path, Node>> left = new ArrayList<>(DataKeys.findAll(state).entrySet());
      left.removeIf(key -> DataKeys.master(key.getValue()).equals(master));
      if (left.isEmpty()) {
        tell(
            "all data keys are wrapped by the master key '"
                + master
                + "'; no other master key is needed");
        return;
      }
      Collections.shuffle(left); // Keys that keep failing must not starve the others.
      long begun = System.nanoTime();
      List<CompletableFuture<?>> underWay = new ArrayList<>();
      Set<String> lacking = new TreeSet<>();
      for (Map.Entry<Path, Node> key : left.subList(0, Math.min(AT_ONCE_MAX, left.size()))) {
        if (System.nanoTime() - begun > PASS_NANOS_MAX) {
          break;
        }
        try {
          underWay.add(rewrap(key.getKey(), key.getValue(), master, fence));
        } catch (SecretException missing) { // Continues with the other keys.
          lacking.add(missing.getMessage());
        }
      }
      CompletableFuture.allOf(underWay.toArray(CompletableFuture[]::new)).join();
      if (underWay.isEmpty()) {
        tell("cannot rewrap data keys: " + String.join(" ", lacking));
      } else {
        told =
            null; // Logs completion again later, because another node may still create a key with
        // the old master key.
      }
    } catch (RuntimeException failed) { // For example, the key service is unreachable.
      LOG.errorf(failed, "Secrets: failed to rewrap data keys; retrying");
    }
  }

  private CompletableFuture<?> rewrap(Path path, Node key, String master, Guard fence) {
    List<Guard> guards = List.of(fence, new Guard.Modified(path, key.stat().modifiedRevision()));
    return store
        .submit(new Command.Transact(guards, List.of(keys.rewrapped(path, key, master))))
        .handle((reply, failed) -> null); // A failed write is retried in the next pass.
  }

  private void tell(String what) {
    if (!what.equals(told)) {
      told = what;
      LOG.infof("Secrets: %s", what);
    }
  }
}
