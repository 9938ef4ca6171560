package dev.muster.access;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Delays sign-in attempts exponentially after repeated failures. Each node counts separately, and
 * evicts the oldest entry when it is full.
 */
final class SignInThrottle {
  private final int free;
  private final LongSupplier clock;

  /** Ordered by the time of the last failure, oldest first. */
  private final Map<String, Failures> failures = new LinkedHashMap<>();

  private record Failures(int count, long lastMillis) {}

  SignInThrottle(int free, LongSupplier clock) {
    this.free = free;
    this.clock = clock;
  }

  /**
   * Starts an attempt. It counts as a failure until {@link #forgive} is called, so that concurrent
   * attempts cannot bypass the limit.
   *
   * @param who the user, address or device
   * @throws TooManySignInsException if the delay has not passed; the attempt is then not counted
   */
  synchronized void begin(String who) {
    long now = clock.getAsLong();
    Failures before = find(who, now);
    long wait = before == null ? 0 : before.lastMillis + pause(before.count) - now;
    if (wait > 0) {
      throw new TooManySignInsException(
          "Too many failed sign-in attempts. Try again in " + (wait + 999) / 1_000 + " s.", wait);
    }
    failures.remove(who); // Reinserting moves the entry to the end.
    if (failures.size() >= AccessLimits.FAILING_MAX) {
      failures.remove(failures.keySet().iterator().next());
    }
    failures.put(who, new Failures(before == null ? 1 : before.count + 1, now));
  }

  private @Nullable Failures find(String who, long now) {
    Failures known = failures.get(who);
    return known == null || now - known.lastMillis >= AccessLimits.FAILURES_KEPT_MILLIS
        ? null
        : known;
  }

  private long pause(int count) {
    int doubled = count - free;
    return doubled < 0
        ? 0
        : Math.min(
            AccessLimits.FAILURE_WAIT_MILLIS << Math.min(doubled, 20),
            AccessLimits.FAILURE_WAIT_MILLIS_MAX);
  }

  /** Takes back one attempt. Earlier failures still count. */
  synchronized void forgive(String who) {
    failures.computeIfPresent(
        who,
        (same, known) -> known.count == 1 ? null : new Failures(known.count - 1, known.lastMillis));
  }
}
