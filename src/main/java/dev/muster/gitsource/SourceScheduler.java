package dev.muster.gitsource;

import dev.muster.concurrent.Threads;
import dev.muster.config.change.source.Backlog;
import dev.muster.config.history.ChangeRecord;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.schema.Schemas;
import dev.muster.config.secret.Secrets;
import dev.muster.gitsource.SourceStatus.Failure;
import dev.muster.gitsource.git.GitClient;
import dev.muster.store.core.State;
import dev.muster.store.leader.GuardedStore;
import dev.muster.store.leader.JobSupervisor;
import dev.muster.store.leader.LeaderTask;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.namespace.StandbyNodes;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jboss.logging.Logger;

/**
 * The leader task that decides when each source is synced. Every sync has its own thread, so a slow
 * server delays no other source. A new leader checks all sources at once.
 */
public final class SourceScheduler implements LeaderTask {
  /** The syncs that run at once. Labels and unreachable sources get only half of them. */
  public static final int SYNCS_MAX = 64;

  /** The delay after a sync that could not record its result. */
  static final long RETRY_MILLIS = 5_000;

  /** A source with a long interval is fetched again after at most this long if it failed. */
  static final long FAILED_RETRY_MILLIS_MAX = 60_000;

  private static final Logger LOG = Logger.getLogger(SourceScheduler.class);

  private final ReplicatedStore store;
  private final Secrets secrets;
  private final Supplier<GitClient> git;
  private final LongSupplier clockMillis;
  private final Executor threads;
  private final Semaphore slots = new Semaphore(SYNCS_MAX);

  private Map<String, Schedule> schedules = new HashMap<>();
  private LeaderTerm term = new LeaderTerm(0);
  private LabelUpkeep labelUpkeep;

  public SourceScheduler(ReplicatedStore store, Secrets secrets, Supplier<GitClient> git) {
    this(store, secrets, git, store.clock()::millis, Threads.perTask("muster-git-sync"));
  }

  SourceScheduler(
      ReplicatedStore store,
      Secrets secrets,
      Supplier<GitClient> git,
      LongSupplier clockMillis,
      Executor threads) {
    this.store = store;
    this.secrets = secrets;
    this.git = git;
    this.clockMillis = clockMillis;
    this.threads = threads;
    this.labelUpkeep = new LabelUpkeep(store, term, secrets, threads);
  }

  @Override
  public void begin(LeaderTerm newTerm) {
    term = newTerm;
    labelUpkeep = new LabelUpkeep(store, term, secrets, threads);
    schedules.clear();
  }

  @Override
  public void end() {
    schedules.clear();
  }

  @Override
  public void tick(long termMillis) {
    State state = store.local();
    Map<String, Schedule> kept = new HashMap<>();
    Map<String, String> labelOwners = new HashMap<>();
    for (Source source : Source.list(state)) {
      Schedule schedule = schedules.get(source.namespace());
      // New settings do not wait for a sync with the old ones, whose writes are rejected.
      if (schedule == null || schedule.revision != source.revision()) {
        schedule = new Schedule(source);
      }
      kept.put(source.namespace(), schedule);
      schedule.tick(state, source, termMillis);
      if (!schedule.owner.isEmpty()) {
        labelOwners.put(source.namespace(), schedule.owner);
      }
    }
    schedules = kept;
    labelUpkeep.tick(state, labelOwners, termMillis);
  }

  /** When one version of a source's settings was last synced. */
  private final class Schedule {
    private final long revision;
    private final long intervalMillis;
    private final String owner;
    private final JobSupervisor supervisor;
    private long startedMillis = Long.MIN_VALUE / 2;
    private List<Object> obstaclesAtStart = List.of();
    private long statusRevision = -1;
    private SourceStatus status = SourceStatus.NEW;
    private List<Long> progressRevisions = List.of();
    private volatile boolean running;
    private volatile boolean crashed;

    Schedule(Source source) {
      revision = source.revision();
      owner = source.definition().owner();
      supervisor =
          new JobSupervisor(store, term, "the Git sync of " + source.namespace(), revision);
      intervalMillis = TimeUnit.SECONDS.toMillis(source.settings().intervalSeconds());
    }

    void tick(State state, Source source, long termMillis) {
      // A sync that has just ended may have written after this tick read its state.
      if (running || store.local().tree().subtreeRevision(source.path()) != subtree(source)) {
        return;
      }
      if (statusRevision != subtree(source)) {
        statusRevision = subtree(source);
        status = source.status();
      }
      Failure failure = status.failure();
      boolean unreachable = failure != null && failure.commit() == null;
      Source owning = owner.isEmpty() ? null : Source.find(state, owner);
      boolean isOrphan = !owner.isEmpty() && owning == null;
      // A label waits for its owner's sync, which shows what items are secrets.
      if (supervisor.isPaused(termMillis)
          || StandbyNodes.isSourceDormant(state, owner.isEmpty() ? source.namespace() : owner)
          || ((unreachable || !owner.isEmpty()) && slots.availablePermits() <= SYNCS_MAX / 2)
          || (owning != null && owning.isTriggered())
          || !((isOrphan && !crashed) || isDue(state, source, termMillis - startedMillis))
          || !slots.tryAcquire()) {
        return;
      }
      startedMillis = termMillis;
      obstaclesAtStart = obstacles(state, source.namespace());
      running = true;
      var guarded = new GuardedStore(store, term.fence(), source.definitionUnchanged());
      threads.execute(() -> sync(guarded, source, isOrphan));
    }

    private long subtree(Source source) {
      return source.node().stat().subtreeRevision();
    }

    private boolean isDue(State state, Source source, long elapsedMillis) {
      if (crashed) {
        return elapsedMillis >= RETRY_MILLIS;
      }
      Failure failure = status.failure();
      long delayMillis =
          failure == null ? intervalMillis : Math.min(intervalMillis, FAILED_RETRY_MILLIS_MAX);
      return elapsedMillis >= delayMillis
          || source.trigger() > status.handledTrigger()
          || (failure != null
              && failure.commit() != null
              && !obstacles(state, source.namespace()).equals(obstaclesAtStart))
          || hasBacklogChanged(state, source);
    }

    /**
     * Returns true once after a review, canary or rollback has moved one of the source's changes.
     */
    private boolean hasBacklogChanged(State state, Source source) {
      String namespace = source.namespace();
      List<Long> revisions =
          List.of(
              state.tree().subtreeRevision(ChangeRequest.path(namespace)),
              state.tree().subtreeRevision(ChangeRecord.path(namespace)),
              Rollouts.lastChanged(state, namespace));
      boolean changed = !revisions.equals(progressRevisions);
      progressRevisions = revisions;
      if (!changed) {
        return false;
      }
      Backlog backlog = SourceProgress.of(state, source).backlog();
      return backlog.needsSync() || !backlog.equals(source.backlog(state));
    }

    private void sync(ReplicatedStore guarded, Source source, boolean isOrphan) {
      crashed = true;
      try {
        if (isOrphan) {
          LabelNamespaces.delete(guarded, source);
        } else {
          supervisor.run(() ->
              new SourceSync(guarded, secrets, git.get(), clockMillis, source)
                  .run(supervisor::announce));
        }
        crashed = false;
      } catch (RuntimeException failure) {
        log(source.namespace(), failure);
      } finally {
        slots.release();
        running = false;
      }
    }
  }

  /** Returns a value that changes when a commit that was held up is worth another attempt. */
  private List<Object> obstacles(State state, String namespace) {
    ChangeRule rule = ChangeRule.of(state, namespace);

    return List.of(
        rule,
        rule.freezeRejection(namespace, clockMillis.getAsLong()) != null,
        state.tree().subtreeRevision(Schemas.path(namespace)),
        ChangeRollout.list(state, namespace).stream()
            .filter(rollout -> !rollout.first().isHalted())
            .map(ChangeRollout::path)
            .toList());
  }

  private static void log(String namespace, RuntimeException failure) {
    if (GuardedStore.isInterruption(failure)) {
      LOG.debugf(failure, "The Git sync of namespace '%s' was interrupted", namespace);
    } else {
      LOG.warnf(failure, "The Git sync of namespace '%s' could not record its result", namespace);
    }
  }
}
