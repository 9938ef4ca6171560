package dev.muster.store.leader;

import dev.muster.concurrent.ExponentialBackoff;

/** Doubles the pause after each consecutive failure of a task. Thread-safe. */
final class Backoff {
  static final long FIRST_MILLIS = 1_000;
  static final long MILLIS_MAX = 60_000;

  private int failures;

  synchronized void record(boolean hasSucceeded) {
    failures = hasSucceeded ? 0 : failures + 1;
  }

  /** Returns how long to wait before the next attempt. A single failure is retried at once. */
  synchronized long pauseMillis() {
    return ExponentialBackoff.pauseMillis(failures - 1, FIRST_MILLIS, MILLIS_MAX);
  }
}
