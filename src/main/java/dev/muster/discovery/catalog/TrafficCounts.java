package dev.muster.discovery.catalog;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.store.core.Node;
import org.jspecify.annotations.Nullable;

/**
 * The instances of a service in this region, counted by their {@link TrafficStatus}.
 *
 * @param passing those that {@code health=passing} lists, which includes kept ones and those of
 *     weight 0
 * @param drained those that are draining or in maintenance
 */
public record TrafficCounts(
    int instances,
    int serving,
    int passing,
    int kept,
    int drained,
    int maintenance,
    int unhealthy) {
  private static final TrafficCounts NONE = new TrafficCounts(0, 0, 0, 0, 0, 0, 0);

  /** Keyed by node identity, so that only changed services are counted again. */
  private static final Cache<Node, TrafficCounts> COUNTED =
      Caffeine.newBuilder().executor(Runnable::run).weakKeys().maximumSize(1 << 16).build();

  /** Counts the instances of a service's node, which is null if the service does not exist. */
  public static TrafficCounts of(@Nullable Node service) {
    return service == null ? NONE : COUNTED.get(service, TrafficCounts::count);
  }

  /** Returns the opposite of {@link #isDown}, without counting a large service after each write. */
  public static boolean hasServing(@Nullable Node service) {
    ServiceSettings settings = ServiceSettings.of(service);
    return service != null
        && InstanceKey.instances(service).entrySet().stream()
            .anyMatch(each ->
                Failover.OWN.includes(each.getValue())
                    && TrafficStatus.of(settings, each.getKey(), each.getValue()).isServing());
  }

  private static TrafficCounts count(Node service) {
    ServiceSettings settings = ServiceSettings.of(service);
    var own = Failover.OWN.instances(service);
    int serving = 0;
    int passing = 0;
    int kept = 0;
    int drained = 0;
    int maintenance = 0;
    int unhealthy = 0;
    for (var instance : own.entrySet()) {
      var traffic = TrafficStatus.of(settings, instance.getKey(), instance.getValue());
      boolean passes = Selection.isListed(traffic, Health.PASSING);
      serving += traffic.isServing() ? 1 : 0;
      passing += passes ? 1 : 0;
      kept += passes && traffic.otherwise() == TrafficStatus.Result.KEPT ? 1 : 0;
      drained += traffic.isDrained() ? 1 : 0;
      maintenance += traffic.has(TrafficStatus.Reason.MAINTENANCE) ? 1 : 0;
      unhealthy += traffic.isUnhealthy() ? 1 : 0;
    }
    return new TrafficCounts(own.size(), serving, passing, kept, drained, maintenance, unhealthy);
  }

  /** Returns whether no instance is serving. Neither a warning nor a protection counts. */
  public boolean isDown() {
    return serving == 0;
  }
}
