package dev.muster.bridge.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.bridge.engine.RemoteInstance;
import dev.muster.bridge.engine.RemoteRegistry.Listing;
import dev.muster.bridge.engine.RemoteRegistry.Problem;
import dev.muster.bridge.remote.ListingBuilder;
import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.Port;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BinaryOperator;

/**
 * Converts EndpointSlices to instances. An instance's id is the name of its pod, or else its
 * address.
 */
final class EndpointSlices {
  /** Kubernetes copies this label, and all of the Service's own, to the Service's slices. */
  static final String SERVICE_LABEL = "kubernetes.io/service-name";

  /** A pod with two address families is in two slices, and so is one that moves between slices. */
  private static final Comparator<RemoteInstance> PREFERRED =
      Comparator.comparing((RemoteInstance each) -> each.instance().address().contains(":"))
          .thenComparing(RemoteInstance::health);

  private EndpointSlices() {}

  /** Converts the endpoints that are not terminating. The handle of each is its pod's UID. */
  static Listing read(JsonNode slice) {
    String service = slice.at("/metadata/labels").path(SERVICE_LABEL).asText();
    var listing = new ListingBuilder();
    List<Port> named = new ArrayList<>();
    int mainPort = 0;
    for (JsonNode port : slice.path("ports")) {
      String name = port.path("name").asText("");
      if (mainPort == 0 || name.equals("http")) {
        mainPort = port.path("port").asInt();
      }
      if (name.matches(Port.NAME_PATTERN) && port.hasNonNull("port")) {
        named.add(new Port(name, port.path("port").asInt(), protocol(port)));
      } else if (!name.isEmpty()) {
        var problem =
            new Problem(
                service,
                "port " + name,
                "Muster omits this port, because it has no number or its name is not up to 15 characters with a letter.");
        listing.addAll(new Listing(List.of(), List.of(problem)));
      }
    }
    int port = mainPort;
    for (JsonNode endpoint : slice.path("endpoints")) {
      if (!endpoint.at("/conditions/terminating").asBoolean()) {
        String id = endpoint.at("/targetRef/name").asText(endpoint.at("/addresses/0").asText());
        listing.add(service, id, () -> convert(service, id, endpoint, port, named));
      }
    }
    return listing.build();
  }

  private static RemoteInstance convert(
      String service, String id, JsonNode endpoint, int port, List<Port> ports) {
    String zone = endpoint.path("zone").asText("");
    var instance =
        new Instance(
            endpoint.at("/addresses/0").asText(),
            port,
            ports,
            DiscoveryLimits.WEIGHT_DEFAULT,
            Instance.isLocality(zone) ? zone : null,
            null,
            null,
            Collections.emptySortedSet(),
            Collections.emptySortedMap());
    // The API says that a missing condition means ready.
    Health health =
        endpoint.at("/conditions/ready").asBoolean(true) ? Health.PASSING : Health.CRITICAL;
    return new RemoteInstance(
        service, id, instance, health, endpoint.at("/targetRef/uid").asText());
  }

  private static String protocol(JsonNode port) {
    String application = port.path("appProtocol").asText("").replace("kubernetes.io/", "");
    return application.matches(Port.PROTOCOL_PATTERN)
        ? application
        : port.path("protocol").asText("TCP").toLowerCase(Locale.ROOT);
  }

  /** Joins the slices into a listing that has each pod once per service. */
  static Listing join(List<Listing> slices) {
    Map<List<String>, RemoteInstance> instances = new LinkedHashMap<>();
    for (Listing slice : slices) {
      for (RemoteInstance each : slice.instances()) {
        instances.merge(List.of(each.service(), each.id()), each, BinaryOperator.minBy(PREFERRED));
      }
    }
    return new Listing(
        List.copyOf(instances.values()),
        slices.stream().flatMap(slice -> slice.problems().stream()).distinct().toList());
  }
}
