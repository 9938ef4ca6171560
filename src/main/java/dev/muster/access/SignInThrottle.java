package dev.muster.access;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Has those who guess wait, the longer the more often they were wrong. Each node counts for itself,
 * and forgets what it has no room for.
 */
final class SignInThrottle {
  private final int free;
  private final LongSupplier clock;

  /** The one that failed the longest ago is the first. */
  private final Map<String, Failures> failures = new LinkedHashMap<>();

  private record Failures(int count, long lastMillis) {}

  /**
   * @param free failures before the next try has to wait
   */
  SignInThrottle(int free, LongSupplier clock) {
    this.free = free;
    this.clock = clock;
  }

  /**
   * Begins a try, which counts as failed until it is {@link #forgive}n: of many at once, no more
   * are looked at than of many in a row.
   *
   * @param who it is counted for
   * @throws TooManySignInsException if they have to wait; then it does not count
   */
  synchronized void begin(String who) {
    long now = clock.getAsLong();
    Failures before = find(who, now);
    long wait = before == null ? 0 : before.lastMillis + pause(before.count) - now;
    if (wait > 0) {
      throw new TooManySignInsException(
          "Too many failed sign-in attempts. Try again in " + (wait + 999) / 1_000 + " s.", wait);
    }
    failures.remove(who); // to be the last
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

  /** The try was right; what was wrong before still counts. */
  synchronized void forgive(String who) {
    failures.computeIfPresent(
        who,
        (same, known) -> known.count == 1 ? null : new Failures(known.count - 1, known.lastMillis));
  }
}
