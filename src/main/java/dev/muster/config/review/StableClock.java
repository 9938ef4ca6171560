package dev.muster.config.review;

import java.util.function.LongSupplier;

/**
 * The time of day for what must not happen early. A clock that was set forward, or that went wrong,
 * is believed only once it has stayed so for a while; one that was set back is believed at once.
 * Used by one thread.
 */
final class StableClock {
  /** After which a jump forward is believed. */
  static final long DOUBTED_MILLIS = 60_000;

  /** What a clock gains between two looks without having jumped. */
  private static final long GAINED_MILLIS_MAX = 500;

  private final LongSupplier clockMillis;
  private final LongSupplier monotonicMillis;

  /** By how much the clock that is believed is ahead of the monotonic one. */
  private long aheadMillis;

  /** Since when the clock says otherwise; -1 if it does not. */
  private long doubtedSince = -1;

  StableClock(LongSupplier clockMillis, LongSupplier monotonicMillis) {
    this.clockMillis = clockMillis;
    this.monotonicMillis = monotonicMillis;
  }

  /** Believes the clock as it is now. */
  void begin() {
    aheadMillis = clockMillis.getAsLong() - monotonicMillis.getAsLong();
    doubtedSince = -1;
  }

  long millis() {
    long monotonic = monotonicMillis.getAsLong();
    long ahead = clockMillis.getAsLong() - monotonic;
    if (ahead > aheadMillis + GAINED_MILLIS_MAX) {
      if (doubtedSince < 0) {
        doubtedSince = monotonic;
      }
      if (monotonic - doubtedSince < DOUBTED_MILLIS) {
        return monotonic + aheadMillis;
      }
    }
    aheadMillis = ahead;
    doubtedSince = -1;
    return monotonic + ahead;
  }
}
