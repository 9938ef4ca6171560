package dev.muster.gitsource;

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
import dev.muster.store.leader.Job;
import dev.muster.store.leader.JobGroup;
import dev.muster.store.leader.JobRunner;
import dev.muster.store.leader.Leadership;
import dev.muster.store.leader.Schedule;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.namespace.StandbyNodes;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Syncs a source with one version of its settings. Every sync has its own thread, so a slow server
 * delays no other source. A new leader checks all sources at once.
 */
public final class SourceJob extends Job {
  /** The syncs that run at once. Labels and unreachable sources get only half of them. */
  public static final int SYNCS_MAX = 64;

  /** The delay after a sync that could not record its result. */
  static final long RETRY_MILLIS = 5_000;

  /** A source with a long interval is fetched again after at most this long if it failed. */
  static final long FAILED_RETRY_MILLIS_MAX = 60_000;

  private final Secrets secrets;
  private final Supplier<GitClient> git;
  private final LongSupplier clockMillis;
  private final String namespace;
  private final String owner;
  private final long intervalMillis;
  private List<Object> obstaclesAtStart = List.of();
  private List<Long> progressRevisions = List.of();
  private long statusRevision = -1;
  private SourceStatus status = SourceStatus.NEW;

  private SourceJob(
      Leadership leader,
      Secrets secrets,
      Supplier<GitClient> git,
      LongSupplier clockMillis,
      Source source) {
    super(leader, "the Git sync of " + source.namespace(), source.revision());
    this.secrets = secrets;
    this.git = git;
    this.clockMillis = clockMillis;
    this.namespace = source.namespace();
    this.owner = source.definition().owner();
    this.intervalMillis = TimeUnit.SECONDS.toMillis(source.settings().intervalSeconds());
  }

  /** Returns the runner of all sources' syncs, and of the {@link LabelUpkeep}. */
  public static JobRunner runner(
      ReplicatedStore store,
      Secrets secrets,
      Supplier<GitClient> git,
      LongSupplier clockMillis,
      Executor threads) {
    return new JobRunner(
        store,
        threads,
        SYNCS_MAX,
        leader -> {
          // New settings do not wait for a sync with the old ones, whose writes are rejected.
          var syncs =
              new JobGroup<Source, SourceJob>(
                  NamespaceNodes.SOURCES,
                  Source::list,
                  Source::definitionUnchanged,
                  source -> new SourceJob(leader, secrets, git, clockMillis, source));
          return Schedule.of(syncs, new LabelUpkeep(leader, secrets, () -> labelOwners(syncs)));
        });
  }

  private static Map<String, String> labelOwners(JobGroup<Source, SourceJob> syncs) {
    return syncs.jobs().stream()
        .filter(job -> !job.owner.isEmpty())
        .collect(Collectors.toMap(job -> job.namespace, job -> job.owner));
  }

  @Override
  protected Slot slot(State state) {
    Failure failure = status(Source.require(state, namespace)).failure();
    boolean isUnreachable = failure != null && failure.commit() == null;
    return isUnreachable || !owner.isEmpty() ? Slot.SPARE : Slot.ANY;
  }

  @Override
  protected boolean isDue(State state) {
    Source owning = owner.isEmpty() ? null : Source.find(state, owner);
    // A label waits for its owner's sync, which shows what items are secrets.
    if (StandbyNodes.isSourceDormant(state, owner.isEmpty() ? namespace : owner)
        || (owning != null && owning.isTriggered())) {
      return false;
    }
    if (hasFailed()) {
      return millisSinceStart() >= RETRY_MILLIS;
    }
    Source source = Source.require(state, namespace);
    Failure failure = status(source).failure();
    long delayMillis =
        failure == null ? intervalMillis : Math.min(intervalMillis, FAILED_RETRY_MILLIS_MAX);
    return isOrphan(state)
        || millisSinceStart() >= delayMillis
        || source.trigger() > status(source).handledTrigger()
        || (failure != null
            && failure.commit() != null
            && !obstacles(state).equals(obstaclesAtStart))
        || hasBacklogChanged(state, source);
  }

  @Override
  protected void run(State state) {
    obstaclesAtStart = obstacles(state);
    Source source = Source.require(state, namespace);
    var guarded = new GuardedStore(leader.store(), leader.fence(), source.definitionUnchanged());
    if (isOrphan(state)) {
      LabelNamespaces.delete(guarded, source);
    } else {
      new SourceSync(guarded, secrets, git.get(), clockMillis, source).run(this::announce);
    }
  }

  /** Returns whether this is a label whose owner no longer has a source. */
  private boolean isOrphan(State state) {
    return !owner.isEmpty() && Source.find(state, owner) == null;
  }

  /** Returns the recorded status, which is decoded only after a change. */
  private SourceStatus status(Source source) {
    long revision = source.node().stat().subtreeRevision();
    if (revision != statusRevision) {
      status = source.status();
      statusRevision = revision;
    }
    return status;
  }

  /** Returns true once after a review, canary or rollback has moved one of the source's changes. */
  private boolean hasBacklogChanged(State state, Source source) {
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

  /** Returns a value that changes when a commit that was held up is worth another attempt. */
  private List<Object> obstacles(State state) {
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
}
