package dev.muster.config.application.process;

import dev.muster.store.core.Node;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** A namespace's instances by their service's name, whose case does not matter. Immutable. */
final class ServiceCatalog {
  static final ServiceCatalog EMPTY = new ServiceCatalog(Map.of(), (service, node) -> List.of());

  private final Map<String, List<RegisteredInstance>> byService = new LinkedHashMap<>();

  /** The instances of each service that {@link #named} was asked about, by all of their names. */
  private final Map<String, Map<String, List<RegisteredInstance>>> byName =
      new ConcurrentHashMap<>();

  ServiceCatalog(Map<String, Node> services, RegisteredInstance.Decoder decoder) {
    services.forEach((service, node) ->
        byService.merge(
            fold(service),
            decoder.instances(service, node),
            (first, second) -> Stream.concat(first.stream(), second.stream()).toList()));
  }

  /** Eureka changes the case of an application's name. */
  static String fold(String name) {
    return name.toLowerCase(Locale.ROOT);
  }

  /** Returns the folded names, in the same order on every node. */
  Set<String> services() {
    return byService.keySet();
  }

  List<RegisteredInstance> instances(String service) {
    return byService.getOrDefault(fold(service), List.of());
  }

  /**
   * Returns the services that may differ in another catalog. The decoder keeps the list of an
   * unchanged one.
   */
  List<String> changedServices(ServiceCatalog other) {
    return Stream.concat(services().stream(), other.services().stream())
        .filter(service -> byService.get(service) != other.byService.get(service))
        .distinct()
        .toList();
  }

  /** Returns the instances of a service that a client's name alone points to. */
  List<RegisteredInstance> named(String client, String service) {
    return InstanceJoin.lookUp(byName.computeIfAbsent(service, this::indexNames), client)
        .distinct()
        .toList();
  }

  private Map<String, List<RegisteredInstance>> indexNames(String service) {
    Map<String, List<RegisteredInstance>> map = new HashMap<>();
    for (RegisteredInstance each : instances(service)) {
      Stream.of(each.client(), each.id(), each.address())
          .filter(Objects::nonNull)
          .forEach(name -> map.computeIfAbsent(name, first -> new ArrayList<>(1)).add(each));
    }
    return map;
  }
}
