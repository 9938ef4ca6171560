package dev.muster.discovery.health;

import dev.muster.concurrent.ExponentialBackoff;
import dev.muster.discovery.catalog.ServiceSettings;
import dev.muster.discovery.catalog.TrafficStatus;
import dev.muster.discovery.instance.Copies;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceStatus.HealthChange;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.util.List;

/**
 * Delays the recovery of an instance whose health changes too often. Each change wakes all watchers
 * of the service, and requests to such an instance often fail.
 *
 * <p>A failure always takes effect immediately. A recovery takes effect after a hold time that
 * doubles with each further change, as in RFC 2439, section 4. The only input is the stored state,
 * so all nodes decide alike as far as their clocks agree.
 */
public final class FlapDamping {
  /** An instance is flapping after this many health changes within the window. */
  public static final int CHANGES_MIN = 6;

  public static final long WINDOW_MILLIS = 5 * 60_000;
  public static final long HOLD_MILLIS_MIN = 30_000;
  public static final long HOLD_MILLIS_MAX = 5 * 60_000;

  /** Timestamps further than this in the future are ignored. */
  static final long CLOCK_SKEW_MILLIS_MAX = 60_000;

  private FlapDamping() {}

  /**
   * Returns whether a service has another instance that takes its traffic. Otherwise no recovery is
   * delayed, because a flapping instance is better than none.
   */
  public static boolean hasSubstitute(InstanceKey key, State state) {
    Node service = state.tree().find(key.servicePath());
    ServiceSettings settings = ServiceSettings.of(service);
    return service != null
        && InstanceKey.instances(service).entrySet().stream()
            .filter(other -> !other.getKey().equals(key.id()) && !Copies.isCopy(other.getValue()))
            .anyMatch(
                other -> TrafficStatus.of(settings, other.getKey(), other.getValue()).isServing());
  }

  public static boolean isFlapping(List<HealthChange> history, long nowMillis) {
    return countChanges(history, nowMillis) >= CHANGES_MIN;
  }

  /**
   * Returns how long a recovery must last before it takes effect, or 0 if the instance is stable.
   */
  public static long holdMillis(List<HealthChange> history, long nowMillis) {
    int extraChanges = countChanges(history, nowMillis) - CHANGES_MIN;
    return ExponentialBackoff.pauseMillis(extraChanges + 1, HOLD_MILLIS_MIN, HOLD_MILLIS_MAX);
  }

  /** Returns the remaining hold time, counted from the last health change. 0 means no delay. */
  static long remainingMillis(List<HealthChange> history, long nowMillis) {
    long hold = holdMillis(history, nowMillis);
    return hold == 0
        ? 0
        : Math.max(
            0, Math.min(hold, history.get(history.size() - 1).atMillis() + hold - nowMillis));
  }

  private static int countChanges(List<HealthChange> history, long nowMillis) {
    return (int)
        history.stream().filter(change -> isWithinWindow(nowMillis - change.atMillis())).count();
  }

  /**
   * Allows for skew: the timestamp may come from another node, or the clock may have been set back.
   */
  private static boolean isWithinWindow(long ageMillis) {
    return ageMillis >= -CLOCK_SKEW_MILLIS_MAX && ageMillis <= WINDOW_MILLIS;
  }
}
