package dev.muster.service;

import dev.muster.store.core.LimitExceededException;
import dev.muster.store.core.Limits;
import java.math.BigDecimal;

/** Converts TTLs between milliseconds and JSON's seconds, which have decimals only if needed. */
public final class Seconds {
  private static final long MILLIS_PER_SECOND = 1_000;

  private Seconds() {}

  public static Number ofMillis(long millis) {
    return millis % MILLIS_PER_SECOND == 0
        ? Long.valueOf(millis / MILLIS_PER_SECOND)
        : BigDecimal.valueOf(millis, 3);
  }

  /**
   * Validates and converts a client's TTL.
   *
   * @param limit the limit's name in the error
   * @throws LimitExceededException reporting the value and bounds in seconds
   */
  public static long toMillis(String limit, long seconds, long minMillis, long maxMillis) {
    long min = (minMillis + MILLIS_PER_SECOND - 1) / MILLIS_PER_SECOND;
    Limits.requireBetween(limit, seconds, min, maxMillis / MILLIS_PER_SECOND, "s");
    return seconds * MILLIS_PER_SECOND;
  }
}
