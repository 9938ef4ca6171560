package dev.muster.store.leader;

import dev.muster.concurrent.Scheduler;
import dev.muster.store.core.Change;
import dev.muster.store.core.RejectionReason;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ClusterIdentity;
import dev.muster.store.replicated.ClusterStatus;
import dev.muster.store.replicated.ReplicatedStore;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Runs the leader tasks while this node is the leader. A dedicated thread checks leadership several
 * times a second, because Raft's own thread would deadlock waiting for the log.
 */
public final class LeaderTasks implements AutoCloseable {
  static final long TICK_MILLIS = 250;

  /**
   * The most that the term's clock advances per tick. A longer gap means that the process paused.
   */
  static final long TICK_ADVANCE_MILLIS_MAX = 2 * TICK_MILLIS;

  private static final Logger LOG = Logger.getLogger(LeaderTasks.class);

  private final ReplicatedStore store;
  private final List<LeaderTask> leaderTasks;
  private final Function<LeaderTerm, CompletableFuture<?>> preparation;
  private final Scheduler scheduler = new Scheduler("muster-leader-tasks");

  private long term = -1;
  private @Nullable CompletableFuture<Reply> claim;
  private @Nullable LeaderTerm leaderTerm;
  private boolean claimFailureLogged;
  private long termMillis;
  private long lastTickNanos;

  public LeaderTasks(ReplicatedStore store, List<LeaderTask> leaderTasks) {
    this(store, term -> CompletableFuture.completedFuture(null), leaderTasks);
  }

  /**
   * Creates tasks that begin each term only after a preparation.
   *
   * @param preparation must not block. If it fails, the tasks are claimed and prepared again
   */
  public LeaderTasks(
      ReplicatedStore store,
      Function<LeaderTerm, CompletableFuture<?>> preparation,
      List<LeaderTask> leaderTasks) {
    this.store = store;
    this.leaderTasks = leaderTasks.stream().<LeaderTask>map(BackingOffTask::new).toList();
    this.preparation = preparation;
  }

  public void start() {
    scheduler.repeat(Duration.ofMillis(TICK_MILLIS), () -> tick(System.nanoTime()));
  }

  /** Runs one tick. Called on the scheduler's thread, or directly by a test. */
  void tick(long nowNanos) {
    ClusterStatus status = store.status();
    if (!status.isLeader() || status.term() != term) {
      resign();
      term = status.term();
    }
    if (!status.isLeader()) {
      return;
    }

    if (leaderTerm != null && !leaderTerm.isCurrent(store.local())) {
      LOG.warnf(
          "Another node claimed the leader tasks in or before term %d; claiming them again", term);
      resign();
    }
    if (leaderTerm == null) {
      claim(status, nowNanos);
    }
    if (leaderTerm != null) {
      long elapsedMillis = TimeUnit.NANOSECONDS.toMillis(nowNanos - lastTickNanos);
      termMillis += Math.min(elapsedMillis, TICK_ADVANCE_MILLIS_MAX);
      lastTickNanos = nowNanos;
      forEachTask(task -> task.tick(termMillis));
    }
  }

  /** Submits a claim if none is in flight, and starts the tasks once it has succeeded. */
  private void claim(ClusterStatus status, long nowNanos) {
    if (claim == null) {
      State state = store.local();
      // If the tree has no room for an identity, the tasks must still run, to free space.
      List<Change> identity =
          claimFailureLogged ? List.of() : ClusterIdentity.assignIfMissing(state);
      claim =
          store
              .submit(LeaderTerm.claim(state, status.node(), status.term(), identity))
              .thenCompose(this::prepare);
    }
    if (!claim.isDone()) {
      return;
    }
    // A failure means that no quorum responded in time, or that the preparation failed. The next
    // tick retries.
    Reply reply = claim.isCompletedExceptionally() ? null : claim.join();
    claim = null;
    if (reply instanceof Reply.Done done) {
      LeaderTerm claimed = new LeaderTerm(done.revision());
      leaderTerm = claimed;
      termMillis = 0;
      lastTickNanos = nowNanos;
      forEachTask(task -> task.begin(claimed));
    } else if (reply instanceof Reply.Rejected rejected) {
      boolean conflict =
          rejected.reason() == RejectionReason.REVISION_CONFLICT
              || rejected.reason() == RejectionReason.NODE_EXISTS;
      if (!conflict && !claimFailureLogged) {
        claimFailureLogged = true;
        LOG.errorf("Failed to claim the leader tasks; retrying: %s", rejected.detail());
      }
    }
  }

  private CompletableFuture<Reply> prepare(Reply claimed) {
    return claimed instanceof Reply.Done done
        ? preparation.apply(new LeaderTerm(done.revision())).thenApply(prepared -> claimed)
        : CompletableFuture.completedFuture(claimed);
  }

  private void resign() {
    if (leaderTerm != null) {
      forEachTask(LeaderTask::end);
    }
    leaderTerm = null;
    claim = null;
    claimFailureLogged = false;
  }

  private void forEachTask(Consumer<LeaderTask> action) {
    leaderTasks.forEach(task -> Scheduler.runLoggingFailure(() -> action.accept(task)));
  }

  @Override
  public void close() {
    scheduler.shutdownNow();
    try {
      if (!scheduler.awaitTermination(2, TimeUnit.SECONDS)) {
        LOG.warn("A leader task is still running during shutdown");
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
