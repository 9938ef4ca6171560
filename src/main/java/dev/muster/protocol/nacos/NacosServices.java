package dev.muster.protocol.nacos;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ContainerNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.compat.nacos.NacosFields;
import dev.muster.compat.nacos.NacosInstances;
import dev.muster.compat.nacos.ServiceId;
import dev.muster.discovery.catalog.Selection;
import dev.muster.discovery.catalog.ServiceSettings;
import dev.muster.error.MusterException;
import dev.muster.service.discovery.InstanceView;
import dev.muster.service.discovery.ServiceView;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;

/** Converts between Nacos' service definitions and Muster's service settings. */
final class NacosServices {
  private static final String THRESHOLD_KEY = "nacos.protectThreshold";

  private NacosServices() {}

  /** Returns the threshold of a service that was defined through the Nacos API. */
  private static Optional<Float> protectThreshold(ServiceSettings settings) {
    return Optional.ofNullable(settings.metadata().get(THRESHOLD_KEY))
        .flatMap(NacosServices::parseThreshold);
  }

  /** Returns whether so few instances are healthy that consumers should get all of them. */
  static boolean isProtected(ServiceView service, long healthy, long total) {
    return protectThreshold(service.settings())
        .filter(threshold -> (float) healthy / total <= threshold)
        .isPresent();
  }

  /** Replaces the metadata and the threshold, and keeps the settings that Nacos lacks. */
  static ServiceSettings applyDefinition(ServiceSettings current, NacosFields request) {
    requireNoSelector(request);
    SortedMap<String, String> metadata = request.object("metadata").toMap();
    metadata.put(
        THRESHOLD_KEY,
        parseThreshold(request.text("protectThreshold", "0"))
            .orElseThrow(() ->
                MusterException.invalidParameter(
                    "protectThreshold", "must be a number from 0 to 1"))
            .toString());
    return new ServiceSettings(
        current.owner(),
        current.description(),
        metadata,
        current.protectionThreshold(),
        current.protectionMaxMillis(),
        current.weights(),
        current.failoverBelow(),
        current.isThresholdExplicit());
  }

  /** Fails if the service has neither instances nor settings. */
  static ServiceView requireExists(ServiceView service) {
    if (service.size() == 0 && service.settings().equals(ServiceSettings.DEFAULT)) {
      throw MusterException.invalidParameter("serviceName", "names no service");
    }
    return service;
  }

  static void requireNoSelector(NacosFields request) {
    if (!request.object("selector").text("expression").isEmpty()) {
      throw MusterException.invalidParameter("selector", "is not supported");
    }
  }

  /** Encodes the instances in a comma-separated list of clusters, or in all if it is empty. */
  static List<ObjectNode> hosts(ServiceView service, String clusters) {
    ServiceId id = ServiceId.of(service);
    return inClusters(service, clusters).map(view -> NacosInstances.encode(id, view)).toList();
  }

  static Stream<InstanceView> inClusters(ServiceView service, String clusters) {
    List<String> selected = List.of(clusters.split(","));
    return service
        .select(Selection.ALL)
        .filter(view ->
            clusters.isEmpty() || selected.contains(NacosInstances.cluster(view.instance())));
  }

  /** Encodes a definition for a version of the API. */
  static ObjectNode detail(ServiceView service, String namespace, int version) {
    ServiceId id = ServiceId.of(service);
    boolean v1 = version == 1;
    ObjectNode json =
        JsonNodeFactory.instance
            .objectNode()
            .put(version == 2 ? "namespace" : "namespaceId", namespace)
            .put(v1 ? "name" : "serviceName", id.name())
            .put("groupName", id.group())
            .put("protectThreshold", protectThreshold(service.settings()).orElse(0f));
    if (!v1) {
      json.put("ephemeral", service.select(Selection.ALL).anyMatch(view -> view.session() != null));
    }
    json.set("metadata", metadata(service));
    json.putObject("selector").put("type", "none").put("contextType", "NONE");
    ContainerNode<?> clusters = v1 ? json.putArray("clusters") : json.putObject("clusterMap");
    for (String name : clusters(service)) {
      ObjectNode cluster =
          clusters instanceof ArrayNode list
              ? list.addObject().put("name", name)
              : ((ObjectNode) clusters).putObject(name).put("clusterName", name);
      cluster.putObject("healthChecker").put("type", "TCP");
      cluster.putObject("metadata");
    }
    return json;
  }

  /** Encodes a definition for the v3 API, with the instances of each cluster. */
  static ObjectNode detailWithHosts(ServiceView service, String namespace) {
    ObjectNode json = detail(service, namespace, 3);
    for (ObjectNode host : hosts(service, "")) {
      json.withObjectProperty("clusterMap")
          .withObjectProperty(host.path("clusterName").asText())
          .withArrayProperty("hosts")
          .add(host);
    }
    return json;
  }

  /** Encodes a service for a list without instances. */
  static Map<String, Object> summary(ServiceView service) {
    ServiceId id = ServiceId.of(service);
    long healthy =
        hosts(service, "").stream().filter(host -> host.path("healthy").asBoolean()).count();
    return Map.of(
        "name", id.name(),
        "groupName", id.group(),
        "clusterCount", clusters(service).size(),
        "ipCount", service.size(),
        "healthyInstanceCount", healthy,
        "triggerFlag", Boolean.toString(isProtected(service, healthy, service.size())));
  }

  /** Encodes a service for {@code /v1/ns/catalog/services?withInstances=true}. */
  static ObjectNode withInstances(ServiceView service) {
    ServiceId id = ServiceId.of(service);
    ObjectNode json =
        JsonNodeFactory.instance
            .objectNode()
            .put("serviceName", id.name())
            .put("groupName", id.group());
    json.set("metadata", metadata(service));
    ObjectNode clusters = json.putObject("clusterMap");
    for (ObjectNode host : hosts(service, "")) {
      clusters
          .withObjectProperty(host.path("clusterName").asText())
          .withArrayProperty("hosts")
          .add(host);
      host.set("valid", host.path("healthy"));
      host.retain("ip", "port", "weight", "valid", "enabled", "metadata");
    }
    return json;
  }

  private static ObjectNode metadata(ServiceView service) {
    ObjectNode metadata = JsonNodeFactory.instance.objectNode();
    service.settings().metadata().forEach(metadata::put);
    return metadata.without(THRESHOLD_KEY);
  }

  private static List<String> clusters(ServiceView service) {
    return service
        .select(Selection.ALL)
        .map(view -> NacosInstances.cluster(view.instance()))
        .distinct()
        .toList();
  }

  private static Optional<Float> parseThreshold(String text) {
    try {
      return Optional.of(Float.valueOf(text)).filter(ratio -> ratio >= 0 && ratio <= 1);
    } catch (NumberFormatException malformed) {
      return Optional.empty();
    }
  }
}
