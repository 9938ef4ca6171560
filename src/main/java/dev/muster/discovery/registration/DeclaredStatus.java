package dev.muster.discovery.registration;

import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.InstanceStatus;
import java.util.Objects;

/**
 * A status that is stored atomically with a registration, so that no consumer sees one without the
 * other.
 */
public record DeclaredStatus(Health health, String reason, boolean draining) {
  InstanceStatus applyTo(InstanceStatus status, long nowMillis) {
    InstanceStatus changed =
        status
            .withComponentHealth(InstanceStatus.HEARTBEAT, health, reason, nowMillis)
            .withDraining(
                draining
                    ? Objects.requireNonNullElse(status.drainingSinceMillis(), nowMillis)
                    : null);
    // Mass-failure protection covers missed heartbeats, not reported failures.
    return health == Health.CRITICAL ? changed.withProtection(null) : changed;
  }
}
