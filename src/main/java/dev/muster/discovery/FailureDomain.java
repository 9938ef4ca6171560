package dev.muster.discovery;

import dev.muster.store.core.Change;
import dev.muster.store.core.Life;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.List;

/**
 * A group of instances that can fail together, and that mass-failure protection covers as a unit.
 */
sealed interface FailureDomain {
  /** Returns the path of the node that stores the domain's protection. */
  Path guard();

  Terms terms(State state);

  /** Counts the domain's instances in a state. */
  Tally tally(State state, ZoneCensus census);

  /** Returns the mark for the instances that this domain's protection keeps in traffic. */
  InstanceStatus.Kept kept();

  /** Returns the changes that store the protection and create its parent node. */
  List<Change> protect(Protection protection);

  /**
   * The conditions under which a domain is protected.
   *
   * @param instancesMin the minimum number of serving instances before the failure
   * @param servicesMin the minimum number of services with expired instances
   * @param threshold the fraction of the serving instances that the expired ones must exceed
   * @param millisMax the maximum duration of the protection
   */
  record Terms(int instancesMin, int servicesMin, double threshold, long millisMax) {
    boolean areMet(int lost, int services, int of) {
      return of >= instancesMin && services >= servicesMin && lost > threshold * of;
    }

    /** Returns whether any total could meet the conditions. If not, counting is unnecessary. */
    boolean mayBeMet(int lost, int services) {
      return areMet(lost, services, Math.max(lost, instancesMin));
    }
  }

  /**
   * Instance counts of a domain.
   *
   * @param serving the instances that receive traffic
   * @param kept those among them that receive it only because of a protection
   */
  record Tally(int serving, int kept) {}

  /** All instances of the service at a path. */
  record Service(Path path) implements FailureDomain {
    @Override
    public Path guard() {
      return Protection.pathOf(path);
    }

    @Override
    public Terms terms(State state) {
      ServiceSettings settings = ServiceSettings.of(state.tree().find(path));
      return new Terms(
          DiscoveryLimits.PROTECTED_INSTANCES_MIN,
          1,
          settings.protectionThreshold(),
          settings.protectionMaxMillis());
    }

    @Override
    public Tally tally(State state, ZoneCensus census) {
      Node service = state.tree().find(path);
      int serving = 0;
      int kept = 0;
      if (service != null) {
        for (Node instance : InstanceKey.instances(service).values()) {
          if (InstanceStatus.isServed(instance, Health.WARNING)) {
            serving++;
            kept += InstanceStatus.isKept(instance) ? 1 : 0;
          }
        }
      }
      return new Tally(serving, kept);
    }

    @Override
    public InstanceStatus.Kept kept() {
      return InstanceStatus.Kept.SERVICE;
    }

    @Override
    public List<Change> protect(Protection protection) {
      return List.of(protection.at(guard()));
    }

    @Override
    public String toString() {
      return "service " + path;
    }
  }

  /** All instances in a zone, across services. */
  record Zone(String name) implements FailureDomain {
    private static final Terms TERMS =
        new Terms(
            DiscoveryLimits.ZONE_INSTANCES_MIN,
            DiscoveryLimits.ZONE_SERVICES_MIN,
            DiscoveryLimits.ZONE_THRESHOLD,
            DiscoveryLimits.ZONE_PROTECTION_MILLIS);

    @Override
    public Path guard() {
      return Zones.PROTECTED.child(name);
    }

    @Override
    public Terms terms(State state) {
      return TERMS;
    }

    @Override
    public Tally tally(State state, ZoneCensus census) {
      ZoneCensus.Count count = census.of(name, state);
      return new Tally(count.guarded(), count.guardedKept());
    }

    @Override
    public InstanceStatus.Kept kept() {
      return InstanceStatus.Kept.ZONE;
    }

    @Override
    public List<Change> protect(Protection protection) {
      return List.of(new Change.Ensure(Zones.PROTECTED, Life.persistent()), protection.at(guard()));
    }

    @Override
    public String toString() {
      return "zone " + name;
    }
  }
}
