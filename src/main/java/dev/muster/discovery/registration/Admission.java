package dev.muster.discovery.registration;

import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.instance.Copies;
import dev.muster.discovery.instance.DiscoveryErrors;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.error.MusterException;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.ArrayList;
import java.util.List;
import org.pcollections.PSortedMap;

/**
 * The result of validating an instance that a protocol adapter writes in its own transaction.
 *
 * @param guards hold as long as the rest is up to date
 * @param replacedCopies the deletions of the bridges' copies of the same process
 * @param attributes the attributes to store with the instance
 */
public record Admission(
    List<Guard> guards, List<Change> replacedCopies, PSortedMap<String, String> attributes) {
  /**
   * Checks that the instance may be registered in this state, and computes its attributes.
   *
   * @throws MusterException if the namespace has reached its instance quota
   * @throws dev.muster.store.core.LimitExceededException if it has reached its service limit
   */
  public static Admission admit(InstanceKey key, Instance instance, State state) {
    Node node = Copies.findOriginal(state, key);
    String maintenance = HostMaintenance.maintenanceReason(state, instance.address());
    List<Guard> guards =
        new ArrayList<>(List.of(HostMaintenance.unchangedGuard(state, instance.address())));
    // Otherwise the same transaction creates the service, and fails if a bridge was first.
    if (state.tree().find(key.servicePath()) != null) {
      guards.add(Copies.unchangedGuard(state, key));
    }
    List<Change> replaced = Copies.deleteReplaced(state, key, instance);
    if (node == null) {
      if (replaced.isEmpty()) {
        checkQuota(key, state);
      }
      return new Admission(
          guards, replaced, InstanceStatus.none().withMaintenance(maintenance).attributes());
    }
    // The instance has no checks, so the results of earlier ones are dropped.
    InstanceStatus status =
        new Registration(instance, new Presence.Persistent())
            .withCheckComponents(InstanceStatus.of(node), state.timeMillis())
            .withMaintenance(maintenance);
    return new Admission(guards, replaced, status.writeTo(node.attributes()));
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
