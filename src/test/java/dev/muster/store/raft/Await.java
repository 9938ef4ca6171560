package dev.muster.store.raft;

import java.time.Duration;
import java.util.concurrent.Callable;

/** Waits for a condition, with a deadline. */
public final class Await {
  private Await() {}

  public static void until(String description, Callable<Boolean> condition) throws Exception {
    until(description, Duration.ofMinutes(1), condition);
  }

  public static void until(String description, Duration timeout, Callable<Boolean> condition)
      throws Exception {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (!condition.call()) {
      if (System.nanoTime() - deadline > 0) {
        throw new AssertionError("timed out after " + timeout + " waiting until " + description);
      }
      Thread.sleep(2);
    }
  }
}
