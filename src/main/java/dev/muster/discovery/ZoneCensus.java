package dev.muster.discovery;

import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Counts the instances in each zone, across all services. The first count takes about a second per
 * million instances, and later ones recount only the services that changed. Not thread-safe.
 */
final class ZoneCensus {
  private Map<Path, Counted> counted = new HashMap<>();

  /** A service's counts by zone, as of a subtree revision. */
  private record Counted(long revision, Map<String, Count> zones) {}

  /**
   * The instance counts of a zone.
   *
   * @param served the instances that receive traffic
   * @param guarded the serving instances whose service takes part in zone protection
   * @param kept the instances that a protection keeps in traffic
   * @param guardedKept the protected instances among those that take part
   */
  record Count(int all, int served, int guarded, int kept, int guardedKept) {
    static final Count NONE = new Count(0, 0, 0, 0, 0);

    Count plus(Count other) {
      return new Count(
          all + other.all,
          served + other.served,
          guarded + other.guarded,
          kept + other.kept,
          guardedKept + other.guardedKept);
    }
  }

  void forget() {
    counted = new HashMap<>();
  }

  Count of(String zone, State state) {
    count(state);
    Count sum = Count.NONE;
    for (Counted service : counted.values()) {
      Count here = service.zones.get(zone);
      sum = here == null ? sum : sum.plus(here);
    }
    return sum;
  }

  /** Returns the counts of every zone that has instances. */
  SortedMap<String, Count> countAllZones(State state) {
    count(state);
    SortedMap<String, Count> all = new TreeMap<>();
    for (Counted service : counted.values()) {
      service.zones.forEach((zone, count) -> all.merge(zone, count, Count::plus));
    }
    return all;
  }

  private void count(State state) {
    Map<Path, Counted> fresh = new HashMap<>();
    Node services = state.tree().find(InstanceKey.SERVICES);
    if (services != null) {
      services
          .children()
          .forEach(
              (namespace, all) ->
                  all.children()
                      .forEach(
                          (name, service) -> {
                            Path path = InstanceKey.SERVICES.child(namespace).child(name);
                            fresh.put(path, counted(path, service));
                          }));
    }
    counted = fresh;
  }

  private Counted counted(Path path, Node service) {
    Counted known = counted.get(path);
    long revision = service.stat().subtreeRevision();
    return known != null && known.revision == revision
        ? known
        : new Counted(revision, count(service));
  }

  private static Map<String, Count> count(Node service) {
    boolean takesPart = takesPart(service);
    Map<String, Count> zones = new HashMap<>();
    for (Node instance : InstanceKey.instances(service).values()) {
      String zone = StoredInstance.zone(instance.data());
      if (zone != null) {
        int served = InstanceStatus.isServed(instance, Health.WARNING) ? 1 : 0;
        int kept = InstanceStatus.isKept(instance) ? 1 : 0;
        int guarded = takesPart ? served : 0;
        Count one = new Count(1, served, guarded, kept, guarded * kept);
        zones.merge(zone, one, Count::plus);
      }
    }
    return zones.isEmpty() ? Map.of() : zones;
  }

  /**
   * Returns whether a service takes part in zone protection. Disabling its own disables that too.
   */
  static boolean takesPart(@Nullable Node service) {
    return ServiceSettings.of(service).protectionThreshold() < 1;
  }
}
