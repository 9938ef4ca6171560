package dev.muster.bridge.kubernetes;

import dev.muster.bridge.engine.RemoteInstance;
import dev.muster.bridge.engine.RemoteRegistry.Listing;
import dev.muster.bridge.engine.RemoteRegistry.Problem;
import dev.muster.bridge.kubernetes.EndpointSlice.Endpoint;
import dev.muster.bridge.remote.ListingBuilder;
import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.OriginMark;
import dev.muster.discovery.instance.Port;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Joins Services, their EndpointSlices and their pods into instances. Each endpoint becomes an
 * instance or a problem. The handle of an instance is its pod's UID.
 */
final class ServiceInstances {
  /** The name of the port that is the default wherever it stands. */
  private static final String HTTP = "http";

  /** A pod with two address families is in two slices, and so is one that moves between slices. */
  private static final Comparator<RemoteInstance> PREFERRED =
      Comparator.comparing((RemoteInstance each) -> each.instance().address().contains(":"))
          .thenComparing(RemoteInstance::health);

  private final Map<String, Labels> labelsByPod = new HashMap<>();
  private final ListingBuilder listing = new ListingBuilder();
  private final Set<Problem> problems = new LinkedHashSet<>();

  private ServiceInstances() {}

  /**
   * Returns the instances. Must run in a fetch.
   *
   * @param isFiltered whether a label selector has chosen the Services and the slices
   */
  static Listing join(
      List<Service> services, List<EndpointSlice> slices, List<Pod> pods, boolean isFiltered) {
    var join = new ServiceInstances();
    pods.forEach(pod -> join.labelsByPod.put(pod.uid(), pod.labels()));
    Map<String, List<EndpointSlice>> byService =
        slices.stream()
            .collect(
                Collectors.groupingBy(EndpointSlice::service, TreeMap::new, Collectors.toList()));
    for (Service service : services) {
      List<EndpointSlice> own = byService.remove(service.name());
      if (!service.externalName().isEmpty()) {
        join.add(service, List.of(EndpointSlice.ofExternal(service)));
      } else if (own != null) {
        join.add(service, own);
      } else if (isFiltered && !service.hasSelector()) {
        join.report(
            service,
            "endpoints",
            "None of its EndpointSlices matches 'labelSelector'. Give them the Service's labels.");
      }
    }
    byService.forEach((name, own) -> join.add(Service.unknown(name), own));
    return join.build();
  }

  private void add(Service service, List<EndpointSlice> slices) {
    List<String> order = service.ports().stream().map(ServicePort::name).toList();
    String defaultName = defaultPortName(service, order, slices);
    for (EndpointSlice slice : slices) {
      List<ServicePort> ports = new ArrayList<>(slice.ports());
      ports.sort(Comparator.comparingInt(port -> position(order, port.name())));
      List<Port> named = namedPorts(service, ports);
      OptionalInt number =
          ports.stream()
              .sorted(Comparator.comparing(port -> !port.name().equals(HTTP)))
              .filter(port -> defaultName == null || port.name().equals(defaultName))
              .mapToInt(ServicePort::number)
              .findFirst();
      for (Endpoint endpoint : slice.endpoints()) {
        if (defaultName != null && number.isEmpty()) {
          report(
              service,
              endpoint.id(),
              "It lacks the Service's default port, '" + defaultName + "'.");
        } else {
          listing.add(
              service.name(),
              endpoint.id(),
              () -> convert(service, endpoint, number.orElse(0), named));
        }
      }
    }
  }

  /**
   * Returns the name of the Service's default port, or null if the slices have none of its ports. A
   * port that no endpoint has is passed over and reported. That also keeps the instances while the
   * controller has yet to add a new port to the slices.
   */
  private @Nullable String defaultPortName(
      Service service, List<String> order, List<EndpointSlice> slices) {
    Set<String> served =
        slices.stream()
            .filter(slice -> !slice.endpoints().isEmpty())
            .flatMap(slice -> slice.ports().stream())
            .map(ServicePort::name)
            .collect(Collectors.toSet());
    for (String name :
        order.stream().sorted(Comparator.comparing(each -> !each.equals(HTTP))).toList()) {
      if (served.contains(name)) {
        return name;
      }
      if (slices.stream().anyMatch(slice -> !slice.endpoints().isEmpty())) {
        report(
            service,
            "port " + name,
            "It would be the default port, but no endpoint has it. Check its targetPort.");
      }
    }
    return null;
  }

  private static int position(List<String> order, String name) {
    return order.contains(name) ? order.indexOf(name) : order.size();
  }

  private List<Port> namedPorts(Service service, List<ServicePort> ports) {
    List<Port> named = new ArrayList<>();
    for (ServicePort port : ports) {
      if (port.isValid()) {
        named.add(new Port(port.name(), port.number(), port.protocol()));
      } else if (!port.name().isEmpty()) {
        report(
            service,
            "port " + port.name(),
            "Muster omits this port, because it has no number or its name is not up to 15 characters with a letter.");
      }
    }
    return named;
  }

  private RemoteInstance convert(Service service, Endpoint endpoint, int port, List<Port> ports) {
    Labels labels =
        service.labels().overriddenBy(labelsByPod.getOrDefault(endpoint.podUid(), Labels.NONE));
    var instance =
        new Instance(
            endpoint.address(),
            port,
            ports,
            DiscoveryLimits.WEIGHT_DEFAULT,
            Instance.isLocality(endpoint.zone()) ? endpoint.zone() : null,
            null,
            labels.version(),
            Collections.emptySortedSet(),
            labels.entries());
    Health health = endpoint.isReady() ? Health.PASSING : Health.CRITICAL;
    return new RemoteInstance(service.name(), endpoint.id(), instance, health, endpoint.podUid());
  }

  private void report(Service service, String id, String detail) {
    problems.add(new Problem(service.name(), id, detail));
  }

  /** Returns a listing that has each pod, and each other address and port, once per service. */
  private Listing build() {
    Listing all = listing.build();
    Map<List<String>, RemoteInstance> instances = new LinkedHashMap<>();
    for (RemoteInstance each : all.instances()) {
      String process =
          each.handle().isEmpty() ? OriginMark.endpoint(each.instance()) : each.handle();
      instances.merge(List.of(each.service(), process), each, BinaryOperator.minBy(PREFERRED));
    }
    problems.addAll(all.problems());
    return new Listing(List.copyOf(instances.values()), List.copyOf(problems));
  }
}
