package dev.muster.config.review;

import java.util.function.LongSupplier;

/**
 * A wall clock for actions that must not happen early. It follows a forward jump only after the
 * jump has persisted for a minute, and a backward jump immediately. Not thread-safe.
 */
final class StableClock {
  /** How long a forward jump must persist before it is accepted. */
  static final long DOUBTED_MILLIS = 60_000;

  /** The most that the wall clock can gain between two readings without counting as a jump. */
  private static final long GAINED_MILLIS_MAX = 500;

  private final LongSupplier clockMillis;
  private final LongSupplier monotonicMillis;

  /** The accepted offset of the wall clock from the monotonic clock. */
  private long aheadMillis;

  /** The monotonic time at which a pending jump was first seen, or -1 if there is none. */
  private long doubtedSince = -1;

  StableClock(LongSupplier clockMillis, LongSupplier monotonicMillis) {
    this.clockMillis = clockMillis;
    this.monotonicMillis = monotonicMillis;
  }

  /** Accepts the wall clock's current time. */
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
