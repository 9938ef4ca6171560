package dev.muster.cluster;

import java.time.Duration;
import java.util.function.Supplier;

/** Polls a condition until a deadline, so that tests need no fixed sleeps. */
public final class Await {
  private static final long POLL_MILLIS = 20;

  private Await() {}

  /** A condition to poll. An exception counts as false. */
  @FunctionalInterface
  public interface Condition {
    boolean holds() throws Exception;
  }

  /**
   * Returns once the condition holds. At the deadline, fails with the last exception as the cause.
   */
  public static void until(Duration deadline, Supplier<String> description, Condition condition) {
    long end = System.nanoTime() + deadline.toNanos();
    Exception last = null;
    while (true) {
      try {
        if (condition.holds()) {
          return;
        }
        last = null;
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new AssertionError("interrupted while waiting: " + description.get(), e);
      } catch (Exception e) {
        last = e;
      }
      if (System.nanoTime() > end) {
        throw new AssertionError("not within " + deadline + ": " + description.get(), last);
      }
      pause();
    }
  }

  /** Sleeps for one polling interval. */
  static void pause() {
    try {
      Thread.sleep(POLL_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
