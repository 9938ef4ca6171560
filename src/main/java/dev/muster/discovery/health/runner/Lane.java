package dev.muster.discovery.health.runner;

import dev.muster.discovery.health.probe.ProbeResult;
import dev.muster.store.memory.SocketBudget;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Runs a limited number of probes at once, while further ones wait in order. Probes that may hang
 * get a lane of their own, so that the others do not wait for them. Confined to the runner's
 * thread.
 */
final class Lane<J extends Lane.Job> {
  /** A probe on this node or on another. */
  interface Job {
    /** Returns false if the result is no longer needed, so that the job need not start. */
    boolean isWanted();

    CompletableFuture<ProbeResult> start();

    void onEnded(ProbeResult result, long elapsedMillis);
  }

  private record Waiting<J>(J job, long sinceMillis) {}

  private record Running<J>(J job, long sinceMillis, CompletableFuture<ProbeResult> probe) {}

  private final int slots;
  private final @Nullable SocketBudget spare;
  private final RunnerClock clock;
  private final Executor runnerThread;
  private final Deque<Waiting<J>> urgent = new ArrayDeque<>();
  private final Deque<Waiting<J>> waiting = new ArrayDeque<>();

  /** The jobs in flight, oldest first. */
  private final Set<Running<J>> running = new LinkedHashSet<>();

  /** Creates a lane that borrows from {@code spare}, if there is one, once its slots are taken. */
  Lane(int slots, @Nullable SocketBudget spare, RunnerClock clock, Executor runnerThread) {
    this.slots = slots;
    this.spare = spare;
    this.clock = clock;
    this.runnerThread = runnerThread;
  }

  void add(J job) {
    waiting.add(new Waiting<>(job, clock.nowMillis()));
  }

  /** Adds a job that starts before all those of {@link #add}. */
  void addUrgent(J job) {
    urgent.add(new Waiting<>(job, clock.nowMillis()));
  }

  /**
   * Starts waiting jobs while there is room. A backlog starts over several ticks.
   *
   * @return false if a job must wait because the lane is full
   */
  boolean startWaiting() {
    for (int started = 0; started < slots && !(urgent.isEmpty() && waiting.isEmpty()); ) {
      Deque<Waiting<J>> queue = urgent.isEmpty() ? waiting : urgent;
      if (!queue.element().job.isWanted()) {
        queue.remove();
      } else if (running.size() < slots || (spare != null && spare.tryBorrow())) {
        start(queue.remove().job);
        started++;
      } else {
        return false;
      }
    }
    return true;
  }

  private void start(J job) {
    CompletableFuture<ProbeResult> probe = job.start();
    Running<J> started = new Running<>(job, clock.nowMillis(), probe);
    running.add(started);
    var _ =
        probe.whenCompleteAsync(
            (result, failure) -> {
              if (remove(started)) {
                job.onEnded(
                    result != null ? result : new ProbeResult.Skipped(String.valueOf(failure)),
                    clock.nowMillis() - started.sinceMillis);
              }
            },
            runnerThread);
  }

  /** Frees a job's slot. Returns false if the job was cancelled before. */
  private boolean remove(Running<J> started) {
    boolean isRemoved = running.remove(started);
    if (isRemoved && running.size() >= slots && spare != null) {
      spare.giveBack();
    }
    return isRemoved;
  }

  /**
   * Cancels the oldest job if it has run for longer than this, and returns it. The job gets no
   * result.
   */
  @Nullable J cancelOlderThan(long millis) {
    Running<J> oldest = running.isEmpty() ? null : running.iterator().next();
    if (oldest == null || clock.nowMillis() - oldest.sinceMillis <= millis) {
      return null;
    }
    remove(oldest);
    oldest.probe.cancel(false);
    return oldest.job;
  }

  boolean isHalfEmpty() {
    return running.size() + urgent.size() + waiting.size() < slots / 2;
  }

  int running() {
    return running.size();
  }

  /** Returns how long the next job of {@link #add} has been waiting, or 0 if there is none. */
  long delayMillis() {
    return waiting.isEmpty() ? 0 : clock.nowMillis() - waiting.element().sinceMillis;
  }
}
