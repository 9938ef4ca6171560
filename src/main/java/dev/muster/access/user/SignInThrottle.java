package dev.muster.access.user;

import dev.muster.access.AccessLimits;
import dev.muster.concurrent.ExponentialBackoff;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Delays sign-in attempts exponentially after repeated failures. Each node counts separately, and
 * evicts the oldest entry when it is full.
 */
final class SignInThrottle {
  private final int unthrottledFailures;
  private final LongSupplier clock;

  /** Ordered by the time of the last failure, oldest first. */
  private final Map<String, Failures> failures = new LinkedHashMap<>();

  private record Failures(int count, long lastMillis) {}

  SignInThrottle(int unthrottledFailures, LongSupplier clock) {
    this.unthrottledFailures = unthrottledFailures;
    this.clock = clock;
  }

  /**
   * Starts an attempt for a user, address or device. It counts as a failure until {@link #refund}
   * is called, so that concurrent attempts cannot bypass the limit.
   *
   * @throws TooManySignInsException if the delay has not passed; the attempt is then not counted
   */
  synchronized void begin(String key) {
    long now = clock.getAsLong();
    Failures previous = find(key, now);
    long wait = previous == null ? 0 : previous.lastMillis + delayMillis(previous.count) - now;
    if (wait > 0) {
      throw new TooManySignInsException(
          "Too many failed sign-in attempts. Try again in " + (wait + 999) / 1_000 + " s.", wait);
    }
    failures.remove(key); // Reinserting moves the entry to the end.
    if (failures.size() >= AccessLimits.THROTTLE_ENTRIES_MAX) {
      failures.remove(failures.keySet().iterator().next());
    }
    failures.put(key, new Failures(previous == null ? 1 : previous.count + 1, now));
  }

  private @Nullable Failures find(String key, long now) {
    Failures entry = failures.get(key);
    return entry == null || now - entry.lastMillis >= AccessLimits.FAILURE_RETENTION_MILLIS
        ? null
        : entry;
  }

  private long delayMillis(int count) {
    return ExponentialBackoff.pauseMillis(
        count - unthrottledFailures + 1,
        AccessLimits.FAILURE_WAIT_MILLIS,
        AccessLimits.FAILURE_WAIT_MILLIS_MAX);
  }

  /** Takes back one attempt. Earlier failures still count. */
  synchronized void refund(String key) {
    failures.computeIfPresent(
        key,
        (ignored, entry) ->
            entry.count == 1 ? null : new Failures(entry.count - 1, entry.lastMillis));
  }
}
