package dev.muster.store.leader;

/**
 * The clock by which a leader measures how long clients have been silent. Not thread-safe.
 *
 * <p>Clients cannot be heard while they queue up at a member, as when a fleet reconnects. Ending
 * their leases would wake all watchers and deepen the overload, so this clock stops meanwhile. An
 * overload may last, and crashed clients must still lose their locks. The stopped time therefore
 * comes out of a budget, which refills only while no member is overloaded.
 */
final class SilenceClock {
  static final long BUDGET_MILLIS = 300_000;

  /**
   * The longest that one report of an overload lasts. It covers a heartbeat's timeout and backoff.
   */
  static final long OVERLOAD_MILLIS = 10_000;

  /**
   * How long a first report lasts. A short stall, as for a collection, makes no client back off.
   */
  private static final long FIRST_REPORT_MILLIS = 2_000;

  /** A later report lasts longer by this multiple of the overload's duration so far. */
  private static final int GROWTH_FACTOR = 4;

  /** The budget refills at half speed, so that it outlasts a rolling restart. */
  private static final int REFILL_DIVISOR = 2;

  private long budgetMillis = BUDGET_MILLIS;
  private long overloadLeftMillis;
  private long firstReportMillis;
  private long lastReportMillis = Long.MIN_VALUE;
  private long lastTermMillis;
  private long stoppedMillis;

  void recordOverload() {
    if (lastReportMillis < lastTermMillis - OVERLOAD_MILLIS) {
      firstReportMillis = lastTermMillis;
    }
    lastReportMillis = lastTermMillis;
    long durationMillis = lastReportMillis - firstReportMillis;
    overloadLeftMillis =
        Math.min(OVERLOAD_MILLIS, FIRST_REPORT_MILLIS + GROWTH_FACTOR * durationMillis);
  }

  /** Advances to a time of the leader's term, and returns this clock's time. */
  long advanceTo(long termMillis) {
    long elapsed = termMillis - lastTermMillis;
    long overloaded = Math.min(elapsed, overloadLeftMillis);
    long stopped = Math.min(overloaded, budgetMillis);
    lastTermMillis = termMillis;
    overloadLeftMillis -= overloaded;
    stoppedMillis += stopped;
    budgetMillis =
        Math.min(BUDGET_MILLIS, budgetMillis - stopped + (elapsed - overloaded) / REFILL_DIVISOR);
    return termMillis - stoppedMillis;
  }
}
