package dev.muster.discovery.registration;

import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.instance.DiscoveryErrors;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceLimits;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.error.MusterException;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import org.pcollections.PSortedMap;

/**
 * The result of validating an instance that a protocol adapter writes in its own transaction.
 *
 * @param guard holds as long as the attributes are up to date
 * @param attributes the attributes to store with the instance
 */
public record Admission(Guard guard, PSortedMap<String, String> attributes) {
  /**
   * Checks that the instance may be registered in this state, and computes its attributes.
   *
   * @throws MusterException if the namespace has reached its instance quota
   * @throws dev.muster.store.core.LimitExceededException if it has reached its service limit
   */
  public static Admission admit(InstanceKey key, Instance instance, State state) {
    InstanceLimits.requireReadableByAllMembers(key, instance, state);
    Node node = state.tree().find(key.path());
    String maintenance = HostMaintenance.maintenanceReason(state, instance.address());
    Guard guard = HostMaintenance.unchangedGuard(state, instance.address());
    if (node == null) {
      checkQuota(key, state);
      return new Admission(guard, InstanceStatus.none().withMaintenance(maintenance).attributes());
    }
    // The instance has no checks, so the results of earlier ones are dropped.
    InstanceStatus status =
        new Registration(instance, new Presence.Persistent())
            .withCheckComponents(InstanceStatus.of(node), state.timeMillis())
            .withMaintenance(maintenance);
    return new Admission(guard, status.writeTo(node.attributes()));
  }

  /** Checks the namespace's quotas. Concurrent registrations may exceed them slightly. */
  static void checkQuota(InstanceKey key, State state) {
    String namespace = key.namespace();
    Node node = NamespaceNodes.find(state, namespace);
    long max =
        node == null ? NamespaceNodes.INSTANCES_MAX_DEFAULT : NamespaceNodes.instancesMax(node);
    Node services = state.tree().find(InstanceKey.namespacePath(namespace));
    if (services != null && services.child(key.service()) == null) {
      DiscoveryLimits.checkServiceLimit(services);
    }
    // The node count is an upper bound of the instance count, so counting is rarely needed.
    if (services != null && services.subtreeNodes() > max) {
      long actual = services.children().values().stream().mapToLong(InstanceKey::count).sum();
      if (actual >= max) {
        throw DiscoveryErrors.tooManyInstances(namespace, actual, max);
      }
    }
  }
}
