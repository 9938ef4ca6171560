package dev.muster.discovery.registration;

import dev.muster.discovery.DiscoveryLimits;
import dev.muster.store.core.Limits;
import org.jspecify.annotations.Nullable;

/** Determines how long a registration lasts. */
public sealed interface Presence {

  /**
   * The instance stays while it renews its own lease.
   *
   * @param ttlMillis the time without a heartbeat after which it turns critical
   * @param graceMillis the further time after which it is removed; null means the TTL
   */
  record Lease(long ttlMillis, @Nullable Long graceMillis) implements Presence {
    public static final Lease DEFAULT = new Lease(DiscoveryLimits.TTL_MILLIS_DEFAULT);

    public Lease {
      Limits.requireBetween(
          "instance.ttl",
          ttlMillis,
          DiscoveryLimits.TTL_MILLIS_MIN,
          DiscoveryLimits.TTL_MILLIS_MAX,
          "ms");
      if (graceMillis != null) {
        Limits.requireBetween(
            "instance.grace", graceMillis, 0, DiscoveryLimits.GRACE_MILLIS_MAX, "ms");
      }
    }

    public Lease(long ttlMillis) {
      this(ttlMillis, null);
    }
  }

  /** The instance stays as long as a session that the caller opened. */
  record Bound(long session, String secret) implements Presence {
    /** Omits the secret. */
    @Override
    public String toString() {
      return "Bound[" + Long.toHexString(session) + "]";
    }
  }

  /** The instance stays until it is deregistered. */
  record Persistent() implements Presence {}
}
