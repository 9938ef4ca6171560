package dev.muster.store.leader;

/** Doubles the pause after each consecutive failure of a task. Thread-safe. */
final class Backoff {
  static final long FIRST_MILLIS = 1_000;
  static final long MILLIS_MAX = 60_000;

  /** Keeps the shift from overflowing. */
  private static final int DOUBLINGS_MAX = 20;

  private int failures;

  /** Returns the pause after a number of consecutive failures, which is 0 after none. */
  static long pauseMillis(int failures, long firstMillis, long millisMax) {
    return failures <= 0
        ? 0
        : Math.min(millisMax, firstMillis << Math.min(failures - 1, DOUBLINGS_MAX));
  }

  synchronized void record(boolean hasSucceeded) {
    failures = hasSucceeded ? 0 : failures + 1;
  }

  /** Returns how long to wait before the next attempt. A single failure is retried at once. */
  synchronized long pauseMillis() {
    return pauseMillis(failures - 1, FIRST_MILLIS, MILLIS_MAX);
  }
}
