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

  /** The shortest that a report lasts. It bridges the time until a busy member's next report. */
  private static final long OVERLOAD_MILLIS_MIN = 2_000;

  /** The budget refills at half speed, so that it outlasts a rolling restart. */
  private static final int REFILL_DIVISOR = 2;

  private long budgetMillis = BUDGET_MILLIS;
  private long overloadLeftMillis;
  private long lastTermMillis;
  private long stoppedMillis;

  /**
   * Stops the clock for as long as a client has waited. With exponential backoff, that is about how
   * long a client that gave up stays away.
   */
  void recordOverload(long waitedMillis) {
    long stopMillis = Math.max(OVERLOAD_MILLIS_MIN, Math.min(waitedMillis, OVERLOAD_MILLIS));
    overloadLeftMillis = Math.max(overloadLeftMillis, stopMillis);
  }

  /** Leaves out the time since the last advance, without using the budget. */
  void skipTo(long termMillis) {
    stoppedMillis += termMillis - lastTermMillis;
    lastTermMillis = termMillis;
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
