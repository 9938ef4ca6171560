package dev.muster.cluster;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts a workload's acknowledged operations, and slows its clients down while the test waits for
 * something else. At full speed they use every core, and a node then takes ten times as long to
 * start. Thread-safe.
 */
public final class Pace {
  /**
   * The operations that still run at full speed after a wait for progress, so that the fault that
   * follows meets the full load. A soak run never slows down.
   */
  private static final int OVERRUN = Soak.times(30, Integer.MAX_VALUE);

  private final AtomicLong acknowledged = new AtomicLong();
  private volatile long fullSpeedUntil = OVERRUN;

  void countAcknowledged() {
    acknowledged.incrementAndGet();
  }

  /** Lets the clients run at full speed, and waits until this many more operations succeed. */
  void awaitProgress(int more, Duration within) {
    long target = acknowledged.get() + more;
    fullSpeedUntil = Long.MAX_VALUE;
    Await.until(
        within,
        () -> "more operations are acknowledged: " + acknowledged + " of " + target,
        () -> acknowledged.get() >= target);
    fullSpeedUntil = acknowledged.get() + OVERRUN;
  }

  /** Delays a client until the time is over or the test needs the full load. */
  public void rest(long millis) {
    long endNanos = System.nanoTime() + Duration.ofMillis(millis).toNanos();
    while (acknowledged.get() >= fullSpeedUntil && System.nanoTime() - endNanos < 0) {
      Await.pause();
    }
  }
}
