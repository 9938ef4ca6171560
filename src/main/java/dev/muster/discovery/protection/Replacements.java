package dev.muster.discovery.protection;

import dev.muster.discovery.catalog.ServiceSettings;
import dev.muster.discovery.catalog.TrafficStatus;
import dev.muster.discovery.instance.Copies;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ClusterClock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Pairs each kept instance with a serving one that registered after it fell silent. A replacement
 * stands for only one instance, so that a single new process does not end the protection of many
 * that are merely cut off. Not thread-safe.
 */
final class Replacements {
  private record Kept(Path path, ExpiredLease lease) {}

  /** By service, the ids that have replaced an instance, or that were kept themselves. */
  private final Map<Path, Set<String>> usedIds = new HashMap<>();

  /** Marks the newly replaced instances in their leases, and returns these leases. */
  Set<ExpiredLease> mark(
      Collection<ExpiredLease> leases, State state, ClusterClock clock, long nowMillis) {
    Map<Path, List<Kept>> byService = new HashMap<>();
    for (ExpiredLease lease : leases) {
      for (Path path : lease.protectedBy.keySet()) {
        byService
            .computeIfAbsent(path.parent(), key -> new ArrayList<>())
            .add(new Kept(path, lease));
      }
    }
    usedIds.keySet().retainAll(byService.keySet());
    Set<ExpiredLease> changed = new HashSet<>();
    byService.forEach((path, kept) -> {
      Node service = state.tree().find(path);
      if (service == null) {
        return;
      }
      Set<String> used = usedIds.computeIfAbsent(path, key -> new HashSet<>());
      kept.forEach(instance -> used.add(instance.path.name()));
      kept.sort(Comparator.comparingLong(instance -> instance.lease.silentSinceMillis()));
      ServiceSettings settings = ServiceSettings.of(service);
      Deque<Kept> waiting = new ArrayDeque<>(kept);
      InstanceKey.instances(service)
          .forEach((id, node) -> {
            Kept first = waiting.peek();
            if (first != null
                && !Copies.isCopy(node)
                && TrafficStatus.of(settings, id, node).isServing()
                && clock.ageMillis(node.stat().createdMillis())
                    < nowMillis - first.lease.silentSinceMillis()
                && used.add(id)) {
              first.lease.replaced.add(first.path);
              changed.add(waiting.remove().lease);
            }
          });
    });
    return changed;
  }
}
