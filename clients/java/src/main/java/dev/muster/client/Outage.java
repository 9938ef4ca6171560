package dev.muster.client;

import dev.muster.client.internal.concurrent.Timer;

/**
 * Measures for how long all calls have failed, so that the steps of a shutdown do not each wait for
 * servers that are known not to respond. Thread-safe.
 */
final class Outage {
  /** Enough for one request to a server that has just recovered. */
  static final long WAIT_MILLIS_MIN = 250;

  private final Timer timer;
  private long servedMillis = Long.MIN_VALUE;
  private long failedMillis = Long.MIN_VALUE;
  private long sinceMillis;

  Outage(Timer timer) {
    this.timer = timer;
  }

  synchronized void onServed() {
    servedMillis = timer.nowMillis();
    failedMillis = Long.MIN_VALUE;
  }

  /** Records that no server has served a call that began at this time. */
  synchronized void onFailed(long startMillis) {
    long beganMillis = Math.max(startMillis, servedMillis);
    sinceMillis = isOngoing() ? Math.min(sinceMillis, beganMillis) : beganMillis;
    failedMillis = timer.nowMillis();
  }

  /** Returns what is left of a timeout if the current outage counts against it. */
  synchronized long shorten(long timeoutMillis) {
    long leftMillis = timeoutMillis - (isOngoing() ? failedMillis - sinceMillis : 0);
    return Math.max(leftMillis, Math.min(timeoutMillis, WAIT_MILLIS_MIN));
  }

  /** An old failure of an idle client says nothing about the present. */
  private boolean isOngoing() {
    return failedMillis > timer.nowMillis() - Limits.BACKOFF_MAX_MILLIS;
  }
}
