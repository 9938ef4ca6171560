package dev.muster.store.replicated;

import org.jspecify.annotations.Nullable;

/**
 * The time that all members share, and that no single member's wall clock can move. Thread-safe.
 *
 * <p>Compare a date with {@link #millis}. Measure the time since a stored event with {@link
 * #ageMillis}, and any other duration with {@link #monotonicMillis}. Never subtract two readings of
 * {@code millis}, because the clock can step between them. The default methods describe a clock
 * that never steps.
 */
@FunctionalInterface
public interface ClusterClock {
  /** Returns the cluster's time since the Unix epoch, which follows the majority's wall clocks. */
  long millis();

  /** Returns how long the cluster has run since {@link #millis} returned the given time. */
  default long ageMillis(long thenMillis) {
    return millis() - thenMillis;
  }

  /** Returns a reading that never jumps. It has a meaning only within this process. */
  default long monotonicMillis() {
    return millis();
  }

  /** Returns how far a member's wall clock is ahead, or null if the member does not report it. */
  default @Nullable Long skewMillis(String member) {
    return null;
  }
}
