package dev.muster.client.internal.concurrent;

import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/** The client's clock and scheduler, which tests replace. */
public interface Timer {
  /** Returns the time on a monotonic clock. Only differences are meaningful. */
  long nowMillis();

  /** Schedules a non-blocking task. Cancelling it twice or after it has run does nothing. */
  Task after(long delayMillis, Runnable task);

  /** Schedules a task that is cancelled when the future completes. */
  default void unlessDone(CompletableFuture<?> future, long delayMillis, Runnable task) {
    Task scheduled = after(delayMillis, task);
    var unused = future.whenComplete((ignored, failure) -> scheduled.cancel());
  }

  /** Starts a countdown and returns its remaining time, which becomes negative after it expires. */
  default LongSupplier countdown(long millis) {
    long startMillis = nowMillis();
    return () -> millis - (nowMillis() - startMillis);
  }

  /** A scheduled task. */
  @FunctionalInterface
  interface Task {
    void cancel();
  }
}
