package dev.muster.coordination.sync;

import dev.muster.coordination.CoordinationLimits;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * A synchronizer's settings. The constructor rejects values beyond the limits.
 *
 * @param permits a semaphore's capacity; null if it is not set, and for other kinds
 * @param lockDelayMillis how long permits stay unavailable after their holder's session ends
 *     without releasing them
 */
public record SyncSettings(@Nullable Integer permits, long lockDelayMillis) {
  public static final SyncSettings DEFAULT = new SyncSettings(null, 0);

  private static final String PERMITS = "permits";
  private static final String LOCK_DELAY = "lock-delay-millis";

  public SyncSettings {
    if (permits != null && (permits < 1 || permits > CoordinationLimits.PERMITS_MAX)) {
      throw new MusterException(
          ErrorCode.INVALID_PERMITS,
          "A semaphore must have 1 to "
              + CoordinationLimits.PERMITS_MAX
              + " permits, not "
              + permits
              + ".");
    }
    Limits.requireBetween(
        "lock.delay", lockDelayMillis, 0, CoordinationLimits.LOCK_DELAY_MILLIS_MAX, "ms");
  }

  static SyncSettings of(@Nullable Node node) {
    if (node == null) {
      return DEFAULT;
    }
    String permits = node.attributes().get(PERMITS);
    return new SyncSettings(
        permits == null ? null : Integer.valueOf(permits),
        Long.parseLong(node.attributes().getOrDefault(LOCK_DELAY, "0")));
  }

  PSortedMap<String, String> attributes() {
    PSortedMap<String, String> attributes =
        TreePMap.singleton(LOCK_DELAY, Long.toString(lockDelayMillis));
    return permits == null ? attributes : attributes.plus(PERMITS, permits.toString());
  }
}
