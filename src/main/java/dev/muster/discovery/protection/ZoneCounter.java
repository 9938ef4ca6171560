package dev.muster.discovery.protection;

import dev.muster.discovery.catalog.ServiceSettings;
import dev.muster.discovery.catalog.StoredInstance;
import dev.muster.discovery.catalog.TrafficStatus;
import dev.muster.discovery.instance.Copies;
import dev.muster.discovery.instance.InstanceKey;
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
final class ZoneCounter {
  private Map<Path, ServiceCounts> byService = new HashMap<>();

  /** A service's counts by zone, as of a subtree revision. */
  private record ServiceCounts(long revision, Map<String, ZoneCounts> zones) {}

  /**
   * The instance counts of a zone.
   *
   * @param eligible the instances in traffic whose service takes part in zone protection, without
   *     copies
   * @param protectedCount the instances that a protection keeps in traffic
   * @param eligibleProtected the protected instances among those that take part
   */
  record ZoneCounts(int all, int serving, int eligible, int protectedCount, int eligibleProtected) {
    static final ZoneCounts NONE = new ZoneCounts(0, 0, 0, 0, 0);

    ZoneCounts plus(ZoneCounts other) {
      return new ZoneCounts(
          all + other.all,
          serving + other.serving,
          eligible + other.eligible,
          protectedCount + other.protectedCount,
          eligibleProtected + other.eligibleProtected);
    }
  }

  void clear() {
    byService = new HashMap<>();
  }

  ZoneCounts countZone(String zone, State state) {
    return countAllZones(state).getOrDefault(zone, ZoneCounts.NONE);
  }

  /** Returns the counts of every zone that has instances. */
  SortedMap<String, ZoneCounts> countAllZones(State state) {
    Map<Path, ServiceCounts> updated = new HashMap<>();
    InstanceKey.allServices(state)
        .forEach((path, service) -> updated.put(path, countIfChanged(path, service)));
    byService = updated;
    SortedMap<String, ZoneCounts> all = new TreeMap<>();
    for (ServiceCounts service : byService.values()) {
      service.zones.forEach((zone, count) -> all.merge(zone, count, ZoneCounts::plus));
    }
    return all;
  }

  private ServiceCounts countIfChanged(Path path, Node service) {
    ServiceCounts cached = byService.get(path);
    long revision = service.stat().subtreeRevision();
    return cached != null && cached.revision == revision
        ? cached
        : new ServiceCounts(revision, count(service));
  }

  private static Map<String, ZoneCounts> count(Node service) {
    boolean allowsProtection = allowsProtection(service);
    Map<String, ZoneCounts> zones = new HashMap<>();
    ServiceSettings settings = ServiceSettings.of(service);
    for (var each : InstanceKey.instances(service).entrySet()) {
      Node instance = each.getValue();
      String zone = StoredInstance.scanZone(instance);
      if (zone != null) {
        var traffic = TrafficStatus.of(settings, each.getKey(), instance);
        int serving = traffic.isServing() ? 1 : 0;
        int protectedCount = traffic.result() == TrafficStatus.Result.KEPT ? 1 : 0;
        int eligible = allowsProtection && !Copies.isCopy(instance) && !traffic.isOut() ? 1 : 0;
        ZoneCounts one =
            new ZoneCounts(1, serving, eligible, protectedCount, eligible * protectedCount);
        zones.merge(zone, one, ZoneCounts::plus);
      }
    }
    return zones.isEmpty() ? Map.of() : zones;
  }

  /**
   * Returns whether a service takes part in zone protection, which requires its own to be enabled.
   */
  static boolean allowsProtection(@Nullable Node service) {
    return ServiceSettings.of(service).protectionThreshold() < 1;
  }
}
