package dev.muster.discovery.protection;

import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.catalog.ServiceSettings;
import dev.muster.discovery.catalog.TrafficStatus;
import dev.muster.discovery.instance.Copies;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.store.core.Change;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.List;
import java.util.Set;

/**
 * A group of instances that can fail together, and that mass-failure protection covers as a unit.
 */
sealed interface FailureDomain {
  Path protectionPath();

  /** Returns the policy, given the services that a {@link HeartbeatOutage} has cut off. */
  ProtectionPolicy policy(State state, Set<Path> cutOff);

  InstanceCounts count(State state, ZoneCounter zoneCounter);

  /** Returns the scope, service or zone, that is stored in the status of protected instances. */
  InstanceStatus.ProtectionScope scope();

  /** Returns the changes that store the protection and create its parent node. */
  List<Change> changesToStore(Protection protection);

  /**
   * The conditions under which a domain is protected.
   *
   * @param instancesMin the minimum number of serving instances before the failure
   * @param expiredMin the minimum number of expired instances
   * @param servicesMin the minimum number of services with expired instances
   * @param threshold the fraction of the serving instances that the expired ones must exceed
   * @param durationMillisMax the maximum duration of the protection
   */
  record ProtectionPolicy(
      int instancesMin, int expiredMin, int servicesMin, double threshold, long durationMillisMax) {
    boolean isMassFailure(int expiredInstances, int affectedServices, int servingBefore) {
      return servingBefore >= instancesMin
          && expiredInstances >= expiredMin
          && affectedServices >= servicesMin
          && expiredInstances > threshold * servingBefore;
    }

    /** Returns whether any total could meet the conditions. If not, counting is unnecessary. */
    boolean couldBeMassFailure(int expiredInstances, int affectedServices) {
      return isMassFailure(
          expiredInstances, affectedServices, Math.max(expiredInstances, instancesMin));
    }
  }

  /**
   * Instance counts of a domain.
   *
   * @param serving the instances that receive traffic
   * @param protectedCount those among them that receive it only because of a protection
   */
  record InstanceCounts(int serving, int protectedCount) {}

  /** All instances of the service at a path. */
  record ServiceDomain(Path path) implements FailureDomain {
    @Override
    public Path protectionPath() {
      return Protection.pathOf(path);
    }

    @Override
    public ProtectionPolicy policy(State state, Set<Path> cutOff) {
      ServiceSettings settings = ServiceSettings.of(state.tree().find(path));
      int instancesMin = cutOff.contains(path) ? 1 : DiscoveryLimits.PROTECTED_INSTANCES_MIN;
      return new ProtectionPolicy(
          instancesMin,
          settings.isThresholdExplicit() ? 1 : instancesMin,
          1,
          settings.protectionThreshold(),
          settings.protectionMaxMillis());
    }

    @Override
    public InstanceCounts count(State state, ZoneCounter zoneCounter) {
      Node service = state.tree().find(path);
      int serving = 0;
      int protectedCount = 0;
      if (service != null) {
        ServiceSettings settings = ServiceSettings.of(service);
        for (var instance : InstanceKey.instances(service).entrySet()) {
          var traffic = TrafficStatus.of(settings, instance.getKey(), instance.getValue());
          // A bridge's copies send no heartbeats, and would hide the failure of those that do.
          if (!traffic.isOut() && !Copies.isCopy(instance.getValue())) {
            serving++;
            protectedCount += traffic.result() == TrafficStatus.Result.KEPT ? 1 : 0;
          }
        }
      }
      return new InstanceCounts(serving, protectedCount);
    }

    @Override
    public InstanceStatus.ProtectionScope scope() {
      return InstanceStatus.ProtectionScope.SERVICE;
    }

    @Override
    public List<Change> changesToStore(Protection protection) {
      return List.of(protection.putAt(protectionPath()));
    }

    @Override
    public String toString() {
      return "service " + path;
    }
  }

  /** All instances in a zone, across services. */
  record ZoneDomain(String name) implements FailureDomain {
    private static final ProtectionPolicy POLICY =
        new ProtectionPolicy(
            DiscoveryLimits.ZONE_INSTANCES_MIN,
            1,
            DiscoveryLimits.ZONE_SERVICES_MIN,
            DiscoveryLimits.ZONE_THRESHOLD,
            DiscoveryLimits.ZONE_PROTECTION_MILLIS);

    @Override
    public Path protectionPath() {
      return Zones.PROTECTED.child(name);
    }

    @Override
    public ProtectionPolicy policy(State state, Set<Path> cutOff) {
      return POLICY;
    }

    @Override
    public InstanceCounts count(State state, ZoneCounter zoneCounter) {
      ZoneCounter.ZoneCounts count = zoneCounter.countZone(name, state);
      return new InstanceCounts(count.eligible(), count.eligibleProtected());
    }

    @Override
    public InstanceStatus.ProtectionScope scope() {
      return InstanceStatus.ProtectionScope.ZONE;
    }

    @Override
    public List<Change> changesToStore(Protection protection) {
      return List.of(
          new Change.Ensure(Zones.PROTECTED, NodeLifetime.persistent()),
          protection.putAt(protectionPath()));
    }

    @Override
    public String toString() {
      return "zone " + name;
    }
  }
}
