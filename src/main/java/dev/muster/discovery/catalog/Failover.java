package dev.muster.discovery.catalog;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.discovery.instance.Copies;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.store.core.Node;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The regions whose instances of a service are listed. Each value includes the ones before it.
 *
 * <p>Every protocol gives its consumers the instances that {@link #of} selects. The result depends
 * only on the service's node. So the write that takes the last healthy instance away also starts
 * the failover, and wakes the service's watchers.
 */
public enum Failover {
  /** The instances of this region. */
  OWN,
  /** Also the instances of the other regions that can be reached. */
  REACHABLE,
  /** Also the last known instances of the regions that cannot be reached, and may be down. */
  ALL;

  private static final int CACHED_SERVICES_MAX = 10_000;

  /** Keyed by node identity, because every stream of a service asks after each change. */
  private static final Cache<Node, Failover> DECIDED =
      Caffeine.newBuilder()
          .executor(Runnable::run)
          .weakKeys()
          .maximumSize(CACHED_SERVICES_MAX)
          .build();

  /**
   * Returns the regions that a service's consumers get. They get other regions' instances while
   * fewer than {@link ServiceSettings#failoverBelow} of this region's are serving. They get those
   * of an unreachable region only if no other instance receives traffic.
   */
  public static Failover of(@Nullable Node service) {
    return service == null ? OWN : DECIDED.get(service, Failover::decide);
  }

  private static Failover decide(Node service) {
    SortedMap<String, Node> instances = InstanceKey.instances(service);
    if (instances.values().stream().noneMatch(Copies::isRemote)) {
      return OWN;
    }
    ServiceSettings settings = ServiceSettings.of(service);
    int ownServing = 0;
    boolean isServed = false;
    for (var entry : instances.entrySet()) {
      Node node = entry.getValue();
      TrafficStatus traffic = TrafficStatus.of(settings, entry.getKey(), node);
      isServed |= REACHABLE.includes(node) && !traffic.isOut();
      ownServing += OWN.includes(node) && traffic.isServing() ? 1 : 0;
    }
    if (ownServing >= settings.failoverBelow()) {
      return OWN;
    }
    return isServed ? REACHABLE : ALL;
  }

  public boolean includes(Node instance) {
    return switch (this) {
      case OWN -> !Copies.isRemote(instance);
      case REACHABLE -> OWN.includes(instance) || !Copies.isUnreachable(instance);
      case ALL -> true;
    };
  }

  /** Returns a service's instances in these regions by id. */
  public SortedMap<String, Node> instances(Node service) {
    SortedMap<String, Node> all = InstanceKey.instances(service);
    if (all.values().stream().allMatch(this::includes)) {
      return all;
    }
    SortedMap<String, Node> included = new TreeMap<>(all);
    included.values().removeIf(instance -> !includes(instance));
    return included;
  }
}
