package dev.muster.service.problem;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.discovery.catalog.Failover;
import dev.muster.discovery.catalog.ServiceSettings;
import dev.muster.discovery.catalog.TrafficStatus;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.store.core.Node;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The reason that most of a service's unhealthy instances give.
 *
 * @param millis the time by which half of these instances had failed
 */
record CommonFailure(String reason, int count, long millis) {
  /** Keyed by node identity, so that only changed services are searched again. */
  private static final Cache<Node, Optional<CommonFailure>> FOUND =
      Caffeine.newBuilder().executor(Runnable::run).weakKeys().maximumSize(1 << 16).build();

  /** Returns null if no unhealthy instance gives a reason, or the service does not exist. */
  static @Nullable CommonFailure of(@Nullable Node service) {
    return service == null ? null : FOUND.get(service, CommonFailure::find).orElse(null);
  }

  private static Optional<CommonFailure> find(Node service) {
    ServiceSettings settings = ServiceSettings.of(service);
    Map<String, List<Long>> timesByReason = new TreeMap<>();
    Failover.OWN
        .instances(service)
        .forEach((id, node) -> {
          String reason = InstanceStatus.reason(node);
          if (reason != null && TrafficStatus.of(settings, id, node).isUnhealthy()) {
            timesByReason.computeIfAbsent(reason, _ -> new ArrayList<>()).add(failedMillis(node));
          }
        });
    return timesByReason.entrySet().stream()
        .max(Comparator.comparingInt(each -> each.getValue().size()))
        .map(most -> {
          List<Long> times = most.getValue().stream().sorted().toList();
          return new CommonFailure(most.getKey(), times.size(), times.get(times.size() / 2));
        });
  }

  private static long failedMillis(Node instance) {
    var changes = InstanceStatus.of(instance).history();
    return changes.isEmpty() ? instance.stat().createdMillis() : changes.getLast().atMillis();
  }
}
