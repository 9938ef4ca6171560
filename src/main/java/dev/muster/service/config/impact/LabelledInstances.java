package dev.muster.service.config.impact;

import dev.muster.discovery.catalog.Failover;
import dev.muster.discovery.catalog.InstanceLabels;
import dev.muster.discovery.catalog.StoredInstance;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.service.config.impact.Impact.AffectedInstance;
import dev.muster.store.core.Node;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A service's instances, grouped by those of their labels that select configuration. It assumes
 * that an instance reads its configuration with the labels that it registered.
 */
final class LabelledInstances {
  private final Map<SortedMap<String, String>, List<AffectedInstance>> byLabels =
      new LinkedHashMap<>();

  /**
   * Groups the instances.
   *
   * @param service null if the application has no instances
   * @param conditions the label sets that select a variant or document
   */
  LabelledInstances(@Nullable Node service, Set<SortedMap<String, String>> conditions) {
    conditions.forEach(labels -> byLabels.put(labels, new ArrayList<>()));
    if (service != null) {
      Set<Map.Entry<String, String>> relevant =
          conditions.stream().flatMap(set -> set.entrySet().stream()).collect(Collectors.toSet());
      Set<String> names = relevant.stream().map(Map.Entry::getKey).collect(Collectors.toSet());
      Failover.OWN.instances(service).forEach((id, node) -> add(id, node, names, relevant));
    }
  }

  private void add(
      String id, Node node, Set<String> names, Set<Map.Entry<String, String>> relevant) {
    Instance instance = StoredInstance.of(node).instance();
    InstanceLabels own = new InstanceLabels(id, instance);
    SortedMap<String, String> labels = new TreeMap<>();
    for (String name : names) {
      String value = own.get(name);
      if (value != null && relevant.contains(Map.entry(name, value))) {
        labels.put(name, value);
      }
    }
    byLabels
        .computeIfAbsent(labels, first -> new ArrayList<>())
        .add(
            new AffectedInstance(
                id, instance.address(), instance.port(), InstanceStatus.health(node)));
  }

  /** Returns the conditions and the instances' combinations of them, fewest labels first. */
  List<SortedMap<String, String>> labelSets() {
    return byLabels.keySet().stream().sorted(Comparator.comparingInt(Map::size)).toList();
  }

  /** Returns the instances that have one of the label sets, sorted by id. */
  List<AffectedInstance> with(Set<SortedMap<String, String>> labelSets) {
    return labelSets.stream()
        .flatMap(labels -> byLabels.getOrDefault(labels, List.of()).stream())
        .sorted(Comparator.comparing(AffectedInstance::id))
        .toList();
  }
}
