package dev.muster.client;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Polls a condition until it holds or a deadline passes. */
public final class Await {
  private static final long DEADLINE_SECONDS = 50;
  private static final long POLL_MILLIS = 5;

  private Await() {}

  public static void until(String description, BooleanSupplier condition)
      throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(DEADLINE_SECONDS);
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() > end) {
        throw new AssertionError("not within " + DEADLINE_SECONDS + " s: " + description);
      }
      Thread.sleep(POLL_MILLIS);
    }
  }
}
