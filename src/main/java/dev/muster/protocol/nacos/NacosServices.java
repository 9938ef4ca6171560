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

/** Converts between Nacos' service definitions and Muster's service settings. */
final class NacosServices {
  private static final String THRESHOLD_KEY = "nacos.protectThreshold";

  private NacosServices() {}

  /** Returns the threshold of a service that was defined through the Nacos API. */
  static Optional<Float> protectThreshold(ServiceSettings settings) {
    return Optional.ofNullable(settings.metadata().get(THRESHOLD_KEY))
        .flatMap(NacosServices::parseThreshold);
  }

  /** Replaces the metadata and the threshold, and keeps the settings that Nacos lacks. */
  static ServiceSettings applyDefinition(ServiceSettings current, NacosFields request) {
    requireNoSelector(request);
    SortedMap<String, String> metadata = request.object("metadata").toMap();
    metadata.put(
        THRESHOLD_KEY,
        parseThreshold(request.text("protectThreshold", "0"))
            .orElseThrow(
                () ->
                    MusterException.invalidParameter(
                        "protectThreshold", "must be a number from 0 to 1"))
            .toString());
    return new ServiceSettings(
        current.owner(),
        current.description(),
        metadata,
        current.protectionThreshold(),
        current.protectionMaxMillis(),
        current.weights());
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

  /** Encodes a definition for the v1 or the v2 API. */
  static ObjectNode detail(ServiceView service, String tenant, boolean v1) {
    ServiceId id = ServiceId.of(service);
    String namespace = tenant.isEmpty() ? "public" : tenant;
    ObjectNode json =
        JsonNodeFactory.instance
            .objectNode()
            .put(v1 ? "namespaceId" : "namespace", namespace)
            .put(v1 ? "name" : "serviceName", id.name())
            .put("groupName", id.group())
            .put("protectThreshold", protectThreshold(service.settings()).orElse(0f));
    json.set("metadata", metadata(service));
    json.putObject("selector").put("type", "none").put("contextType", "NONE");
    ContainerNode<?> clusters = v1 ? json.putArray("clusters") : json.putObject("clusterMap");
    for (String name : clusters(service)) {
      ObjectNode cluster =
          clusters instanceof ArrayNode list
              ? list.addObject().put("name", name)
              : ((ObjectNode) clusters).putObject(name).put("clusterName", name);
      cluster.putObject("healthChecker").put("type", "NONE");
      cluster.putObject("metadata");
    }
    return json;
  }

  /** Encodes a service for {@code /v1/ns/catalog/services}. */
  static Map<String, Object> summary(ServiceView service) {
    ServiceId id = ServiceId.of(service);
    long healthy =
        service
            .select(Selection.ALL)
            .filter(view -> NacosInstances.encode(id, view).path("healthy").asBoolean())
            .count();
    return Map.of(
        "name", id.name(),
        "groupName", id.group(),
        "clusterCount", clusters(service).size(),
        "ipCount", service.size(),
        "healthyInstanceCount", healthy,
        "triggerFlag", "false");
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
    for (InstanceView view : service.select(Selection.ALL).toList()) {
      ObjectNode host = NacosInstances.encode(id, view);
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
