package dev.muster.config.restarter;

import dev.muster.config.reason.Reason;
import org.jspecify.annotations.Nullable;

/**
 * A running process, with what the leader has seen of it over time.
 *
 * @param failure null unless a signal finds it failing
 * @param isStarting whether it has yet to show that it is up
 * @param isServing false if most of its latest requests have failed, even if that is nothing new
 * @param wellMillis how long it has been well by every signal
 */
record Seen(
    Replica replica,
    @Nullable Failure failure,
    boolean isStarting,
    boolean isServing,
    long wellMillis) {

  /** A failure that began at a time. Counts show only that theirs began after the baseline. */
  record Failure(Reason reason, long sinceMillis) {}

  /** A drained process can be healthy, but serves nobody. */
  boolean isHealthy() {
    return failure == null && !isStarting;
  }

  boolean isWell() {
    return isHealthy() && !replica.isDrained();
  }

  @Nullable Need need() {
    return replica.uptake().need();
  }

  boolean failsAfter(long millis) {
    return failure != null && failure.sinceMillis > millis;
  }

  Reason describeFailure() {
    return failure == null ? Reason.NONE : failure.reason;
  }
}
