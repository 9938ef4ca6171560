package dev.muster.discovery.health.runner;

/**
 * The monotonic time of the runner's current tick, and how long the node has stood still between
 * ticks, as it does in a long garbage collection or a paused virtual machine. Not thread-safe.
 */
final class RunnerClock {
  /** A longer gap between two ticks is a stall. */
  static final long STALL_MILLIS = 500;

  private boolean hasTicked;
  private long nowMillis;
  private long stalledMillis;

  void tick(long monotonicMillis) {
    if (hasTicked && monotonicMillis - nowMillis > STALL_MILLIS) {
      stalledMillis += monotonicMillis - nowMillis;
    }
    hasTicked = true;
    nowMillis = monotonicMillis;
  }

  long nowMillis() {
    return nowMillis;
  }

  /** Returns the sum of all stalls so far. */
  long stalledMillis() {
    return stalledMillis;
  }
}
