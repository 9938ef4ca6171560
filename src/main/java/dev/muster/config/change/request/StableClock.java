package dev.muster.config.change.request;

import java.util.function.LongSupplier;

/**
 * A wall clock for actions that must not happen early. It follows a forward jump only after the
 * jump has persisted for a minute, and a backward jump immediately. Not thread-safe.
 */
final class StableClock {
  /** How long a forward jump must persist before it is accepted. */
  static final long JUMP_DELAY_MILLIS = 60_000;

  /** The most that the wall clock can gain between two readings without counting as a jump. */
  private static final long DRIFT_MILLIS_MAX = 500;

  private final LongSupplier wallClockMillis;
  private final LongSupplier monotonicMillis;

  /** The accepted offset of the wall clock from the monotonic clock. */
  private long offsetMillis;

  /** The monotonic time at which a pending jump was first seen, or -1 if there is none. */
  private long jumpSeenMillis = -1;

  StableClock(LongSupplier wallClockMillis, LongSupplier monotonicMillis) {
    this.wallClockMillis = wallClockMillis;
    this.monotonicMillis = monotonicMillis;
  }

  /** Accepts the wall clock's current time. */
  void reset() {
    offsetMillis = wallClockMillis.getAsLong() - monotonicMillis.getAsLong();
    jumpSeenMillis = -1;
  }

  long millis() {
    long monotonic = monotonicMillis.getAsLong();
    long offset = wallClockMillis.getAsLong() - monotonic;
    if (offset > offsetMillis + DRIFT_MILLIS_MAX) {
      if (jumpSeenMillis < 0) {
        jumpSeenMillis = monotonic;
      }
      if (monotonic - jumpSeenMillis < JUMP_DELAY_MILLIS) {
        return monotonic + offsetMillis;
      }
    }
    offsetMillis = offset;
    jumpSeenMillis = -1;
    return monotonic + offset;
  }
}
