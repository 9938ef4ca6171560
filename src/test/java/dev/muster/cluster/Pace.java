package dev.muster.cluster;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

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
  private volatile long faultIsNearUntil = OVERRUN;

  void countAcknowledged() {
    acknowledged.incrementAndGet();
  }

  /** Lets the clients run at full speed, and waits until this many more operations succeed. */
  void awaitProgress(int more, Duration within) {
    long target = acknowledged.get() + more;
    fullSpeedUntil = Long.MAX_VALUE;
    wakeClients();
    Await.until(
        within,
        () -> "more operations are acknowledged: " + acknowledged + " of " + target,
        () -> acknowledged.get() >= target);
    fullSpeedUntil = acknowledged.get() + OVERRUN;
  }

  /** Announces that a fault follows once this many more operations have succeeded. */
  void expectFaultAfter(int operations) {
    faultIsNearUntil = acknowledged.get() + operations + OVERRUN;
    wakeClients();
  }

  /** Delays a client until the time is over or the test needs the full load. */
  void rest(long millis) {
    restUnless(() -> acknowledged.get() < fullSpeedUntil, millis);
  }

  /** Delays another workload's client until the time is over or a fault is near. */
  public void restBetweenFaults(long millis) {
    restUnless(() -> acknowledged.get() < faultIsNearUntil, millis);
  }

  private synchronized void restUnless(BooleanSupplier isNeeded, long millis) {
    long endNanos = System.nanoTime() + Duration.ofMillis(millis).toNanos();
    try {
      while (!isNeeded.getAsBoolean() && System.nanoTime() - endNanos < 0) {
        TimeUnit.NANOSECONDS.timedWait(this, endNanos - System.nanoTime());
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized void wakeClients() {
    notifyAll();
  }
}
