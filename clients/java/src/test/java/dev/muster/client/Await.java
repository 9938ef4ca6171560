package dev.muster.client;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Polls a condition until it holds or a deadline passes. */
public final class Await {
  private static final Duration DEADLINE = Duration.ofSeconds(50);
  private static final long POLL_MILLIS = 5;

  /** A JVM's start takes seconds of CPU time, and on a busy machine gets a tenth of a core. */
  private static final Duration START_DEADLINE = Duration.ofMinutes(2);

  /** Frequent polls would take the CPU from the process that is starting. */
  private static final long START_POLL_MILLIS = 100;

  private Await() {}

  public static void until(String description, BooleanSupplier condition)
      throws InterruptedException {
    poll(DEADLINE, POLL_MILLIS, () -> description, condition);
  }

  /**
   * Waits for the start of another JVM.
   *
   * @param description is evaluated at the deadline, so it can quote a log
   */
  public static void untilStarted(Supplier<String> description, BooleanSupplier hasStarted)
      throws InterruptedException {
    poll(START_DEADLINE, START_POLL_MILLIS, description, hasStarted);
  }

  private static void poll(
      Duration deadline, long pollMillis, Supplier<String> description, BooleanSupplier condition)
      throws InterruptedException {
    long end = System.nanoTime() + deadline.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() > end) {
        throw new AssertionError("not within " + deadline.toSeconds() + " s: " + description.get());
      }
      Thread.sleep(pollMillis);
    }
  }
}
