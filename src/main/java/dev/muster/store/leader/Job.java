package dev.muster.store.leader;

import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.State;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Repeated work of the leader, written as blocking code. A job says when it {@linkplain #isDue is
 * due}, and then {@linkplain #run runs} on a thread of its {@link JobRunner}.
 *
 * <p>A job belongs to one term. Its runs never overlap, and it is not asked whether it is due while
 * it runs, so its fields need no lock. A job that keeps throwing pauses for longer each time.
 */
public abstract class Job implements Schedule {
  /** The most writes that one run has {@linkplain #overlap in flight}. */
  protected static final int WRITES_IN_FLIGHT_MAX = 256;

  private static final long NEVER = Long.MIN_VALUE / 2;
  private static final Logger LOG = Logger.getLogger(Job.class);

  /** Which of its runner's slots a run needs. */
  public enum Slot {
    NONE,
    ANY,
    /** Only the first half, so that unreachable servers cannot hold up the other jobs. */
    SPARE
  }

  protected final Leadership leader;
  private final String description;
  private final @Nullable CrashGuard crashes;
  private final Backoff backoff = new Backoff();
  private final Deque<CompletableFuture<?>> writes = new ArrayDeque<>();
  private long startMillis = NEVER;
  private long busyMillis = NEVER;
  private long endRevision;
  private boolean hasFailed;
  private volatile boolean isRunning;
  private volatile boolean isCancelled;

  /**
   * Creates a job.
   *
   * @param description names the job in the log, such as "the removal of old overrides"
   */
  protected Job(Leadership leader, String description) {
    this.leader = leader;
    this.description = description;
    this.crashes = null;
  }

  /**
   * Creates a job that reads another server's data, and therefore has a {@link CrashGuard}.
   *
   * @param description also identifies the job across leaders, and so must not change
   * @param revision the revision of the job's settings
   */
  protected Job(Leadership leader, String description, long revision) {
    this.leader = leader;
    this.description = description;
    this.crashes = new CrashGuard(leader.store(), leader.term(), description, revision);
  }

  /**
   * Returns whether to start a run now. Called in each tick, so it must be cheap and not block.
   *
   * @param state includes what the previous run has written
   */
  protected abstract boolean isDue(State state);

  /** Does the work, for the state in which it was due. May block. */
  protected abstract void run(State state);

  /** Returns the slot that a run would need. The job is not asked whether it is due without one. */
  protected Slot slot(State state) {
    return Slot.NONE;
  }

  /** Reports that a run has thrown. */
  protected void onFailure(RuntimeException failure) {
    boolean isRoutine = GuardedStore.isInterruption(failure);
    LOG.logf(
        isRoutine ? Logger.Level.DEBUG : Logger.Level.WARN, failure, "Failed: %s", description);
  }

  /** Returns the time since the latest run began, which is very long before the first. */
  protected final long millisSinceStart() {
    return leader.termMillis() - startMillis;
  }

  /** Returns the time since the last tick before the latest run ended. */
  protected final long millisSinceEnd() {
    return leader.termMillis() - busyMillis;
  }

  /** Returns whether the latest run has thrown. */
  protected final boolean hasFailed() {
    return hasFailed;
  }

  public final boolean isRunning() {
    return isRunning;
  }

  /** Returns whether a run should stop early. It is not interrupted, but its writes are fenced. */
  protected final boolean isCancelled() {
    return isCancelled;
  }

  /** Submits a fenced transaction, and lets it {@link #overlap} with the rest of the run. */
  protected final void submit(List<Guard> guards, List<Change> changes) {
    overlap(leader.submit(guards, changes));
  }

  /**
   * Continues the run while a write is in flight, unless too many are. The run ends only after all
   * of them. Their failures are ignored, because the next run finds the work that is left.
   */
  protected final void overlap(CompletableFuture<?> write) {
    writes.add(
        write.exceptionally(failure -> {
          LOG.debugf(failure, "A write failed in %s", description);
          return null;
        }));
    if (writes.size() == WRITES_IN_FLIGHT_MAX) {
      writes.remove().join();
    }
    if (isCancelled) {
      throw new GuardedStore.ObsoleteSyncException();
    }
  }

  /** Counts the run as a possible crash before it reads new input: {@link CrashGuard#announce}. */
  protected final void announce(String input) {
    Objects.requireNonNull(crashes).announce(input);
  }

  @Override
  public final void tick(State state) {
    if (isRunning) {
      busyMillis = leader.termMillis();
      return;
    }
    // A run that has just ended may have written after this tick read its state.
    if (state.revision() < endRevision || isPaused()) {
      return;
    }
    Slot slot = slot(state);
    if (leader.slots.isFree(slot) && isDue(state)) {
      leader.slots.take(slot);
      startMillis = leader.termMillis();
      busyMillis = startMillis;
      isRunning = true;
      try {
        leader.threads.execute(() -> runAndFinish(state, slot));
      } catch (RejectedExecutionException full) {
        finish(slot);
        throw full;
      }
    }
  }

  private boolean isPaused() {
    long pauseMillis = backoff.pauseMillis();
    return (pauseMillis > 0 && millisSinceEnd() < pauseMillis)
        || (crashes != null && crashes.isPaused(leader.termMillis()));
  }

  private void runAndFinish(State state, Slot slot) {
    boolean hasThrown = true;
    boolean isInterrupted = false;
    try {
      if (crashes == null) {
        run(state);
      } else {
        crashes.run(() -> run(state));
      }
      hasThrown = false;
    } catch (RuntimeException failure) {
      isInterrupted = GuardedStore.isInterruption(failure); // The job is not at fault.
      onFailure(failure);
    } finally {
      hasFailed = hasThrown;
      backoff.record(!hasThrown || isInterrupted);
      var _ =
          CompletableFuture.allOf(writes.toArray(CompletableFuture[]::new))
              .thenRun(() -> finish(slot));
    }
  }

  private void finish(Slot slot) {
    writes.clear();
    endRevision = leader.store().local().revision();
    leader.slots.release(slot);
    isRunning = false;
  }

  @Override
  public void cancel() {
    isCancelled = true;
  }
}
