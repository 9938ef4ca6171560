package dev.muster.client.internal.transport;

import java.util.random.RandomGenerator;

/**
 * Exponential backoff with full jitter: the delay is random up to a bound that doubles, so that
 * clients that failed together do not retry together. See Marc Brooker, "Exponential Backoff And
 * Jitter", AWS Architecture Blog, 2015. Not thread-safe.
 */
public final class Backoff {
  public static final long RETRY_AFTER_MILLIS_MAX = 60_000;
  public static final long BASE_MILLIS = 100;
  public static final long MAX_MILLIS = 10_000;
  private final RandomGenerator random;
  private final long maxMillis;
  private int failures;

  public Backoff(RandomGenerator random, long maxMillis) {
    this.random = random;
    this.maxMillis = Math.max(1, maxMillis);
  }

  /** Counts a failure and returns the next delay, which is at least the server's Retry-After. */
  public long nextMillis(long retryAfterMillis) {
    long bound = jitterMaxMillis();
    failures++;
    // Jitter is added to Retry-After, or all clients that received it would retry together.
    return Math.min(retryAfterMillis, RETRY_AFTER_MILLIS_MAX)
        + 1
        + random.nextLong(Math.max(1, bound));
  }

  /** Returns the most that the next delay can add to a Retry-After. */
  public long jitterMaxMillis() {
    return Math.min(maxMillis, BASE_MILLIS << Math.min(failures, 20));
  }

  /** Returns the longest delay for a heartbeat's retry. It shrinks as the lease runs out. */
  static long leaseMaxMillis(long leaseMillis, long leftMillis) {
    return leftMillis <= 0
        ? leaseMillis / 3
        : Math.min(leaseMillis / 3, Math.max(BASE_MILLIS, leftMillis / 2));
  }

  public void reset() {
    failures = 0;
  }
}
