package dev.muster.store.leader;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool.ManagedBlocker;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/**
 * Runs jobs that wait for a future which the test completes. The test goes on only when each job
 * has ended or waits, so the two take turns.
 */
public final class SteppedThreads implements Executor {
  private final List<Thread> threads = new ArrayList<>();

  @Override
  public void execute(Runnable job) {
    threads.add(Thread.ofVirtual().start(job));
    settle();
  }

  /** Lets the jobs run as far as they can. Call this after completing a future. */
  public void settle() {
    awaitAll(SteppedThreads::isWaiting);
  }

  /** Waits until all jobs have ended. */
  public void awaitEnd() {
    awaitAll(_ -> false);
  }

  private void awaitAll(Predicate<Thread> mayStay) {
    long startNanos = System.nanoTime();
    while (!threads.stream().allMatch(thread -> !thread.isAlive() || mayStay.test(thread))) {
      if (System.nanoTime() - startNanos > TimeUnit.MINUTES.toNanos(1)) {
        throw new AssertionError("A job is still running");
      }
      LockSupport.parkNanos(50_000);
    }
    threads.removeIf(thread -> !thread.isAlive());
  }

  /** Unlike the thread's state, a future's blocker changes before {@code complete} returns. */
  private static boolean isWaiting(Thread thread) {
    return LockSupport.getBlocker(thread) instanceof ManagedBlocker blocker
        && !blocker.isReleasable();
  }
}
