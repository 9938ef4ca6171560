package dev.muster.service;

import java.util.random.RandomGenerator;

/**
 * Decides how long a client should wait after a change that has woken a crowd. The reports and the
 * next polls of the first clients would otherwise delay the change for the last ones, and could
 * crowd out heartbeats.
 */
public final class Backpressure {
  /** With fewer waiting calls on a node, a late response has another cause than their number. */
  public static final int CROWD_MIN = 500;

  static final long LAG_MILLIS_MIN = 200;
  static final long PAUSE_MILLIS_MAX = 10_000;

  private Backpressure() {}

  /**
   * Returns two to eight times the lag, or 0 if it is short. The lag shows how long this node takes
   * to wake the crowd, and serving their next requests takes several times as long.
   *
   * @param lagMillis the time from the change to this response
   */
  static long pauseMillis(long lagMillis, RandomGenerator random) {
    if (lagMillis < LAG_MILLIS_MIN) {
      return 0;
    }
    long maxMillis = Math.min(8 * lagMillis, PAUSE_MILLIS_MAX);
    return random.nextLong(maxMillis / 4, maxMillis + 1);
  }
}
