package dev.muster.service.config.rollout;

import dev.muster.config.controller.HealthGate;
import dev.muster.config.controller.HealthGate.InstanceHealth;
import dev.muster.discovery.catalog.Failover;
import dev.muster.discovery.catalog.StoredInstance;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.util.List;

/** Supplies the health of a service's instances to the health gates of rollouts. */
public final class RegisteredInstances implements HealthGate.Registry {
  @Override
  public List<InstanceHealth> instances(State state, String namespace, String service) {
    Node parent = state.tree().find(InstanceKey.servicePath(namespace, service));
    return parent == null
        ? List.of()
        : Failover.OWN.instances(parent).entrySet().stream()
            .map(child -> health(child.getKey(), child.getValue()))
            .toList();
  }

  private static InstanceHealth health(String id, Node node) {
    Long since =
        InstanceStatus.health(node) != Health.CRITICAL
            ? null
            : InstanceStatus.of(node).components().values().stream()
                .filter(component -> component.health() == Health.CRITICAL)
                .map(InstanceStatus.Component::sinceMillis)
                .min(Long::compare)
                .orElse(null);
    return new InstanceHealth(id, StoredInstance.of(node).instance().address(), since);
  }
}
