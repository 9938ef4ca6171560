package dev.muster.migration.compare;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.migration.compare.ComparisonPlan.Query;
import dev.muster.outbound.EurekaApi;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Reads a Eureka registry. */
public final class EurekaReader {
  /** Clocks and replication state, and the Java class that an empty map is serialized with. */
  private static final Set<String> IGNORED =
      Set.of(
          "lastUpdatedTimestamp",
          "lastDirtyTimestamp",
          "leaseInfo.registrationTimestamp",
          "leaseInfo.lastRenewalTimestamp",
          "leaseInfo.evictionTimestamp",
          "leaseInfo.serviceUpTimestamp",
          "actionType",
          "isCoordinatingDiscoveryServer",
          "metadata.@class");

  private EurekaReader() {}

  public static ComparisonPlan plan(
      ComparedServer eureka, String credentials, MusterNamespace muster) {
    ComparedServer old = eureka.authenticated(credentials);
    ComparedServer adapter = muster.adapter("/eureka");
    BridgeCopies copies = muster.copies("eureka", old);
    var ofOld = instances(old, copies);
    var ofMuster = instances(adapter, copies);
    BridgeCopies.pair(ofOld, ofMuster);
    var registries = Map.of(old, ofOld, adapter, ofMuster);
    return new ComparisonPlan(
        old,
        adapter,
        registries.values().stream()
            .flatMap(registry -> registry.keySet().stream())
            .distinct()
            .sorted()
            .map(name ->
                Query.of(
                    name,
                    server ->
                        Optional.ofNullable(registries.get(server)).map(all -> all.get(name))))
            .toList(),
        List.of("Every instance of both registries, without timestamps and replication state."));
  }

  private static Map<String, Map<String, ComparedValue>> instances(
      ComparedServer server, BridgeCopies copies) {
    Map<String, Map<String, ComparedValue>> instances = new TreeMap<>();
    JsonNode registry = new EurekaApi<>(server).registry().json("/applications");
    for (JsonNode app : list(registry.path("application"))) {
      for (JsonNode instance : list(app.path("instance"))) {
        Map<String, ComparedValue> fields = ComparedValue.fields(instance, false);
        fields.keySet().removeAll(IGNORED);
        boolean isSecure = instance.at("/securePort/@enabled").asBoolean();
        copies.addPairingHints(
            fields,
            "%s/%s:%s"
                .formatted(
                    app.path("name").asText(),
                    instance.path("ipAddr").asText(),
                    instance.at(isSecure ? "/securePort/$" : "/port/$").asText()),
            instance.path("status").asText().equals("UP"));
        // Clients before 1.2 have no instance ID.
        JsonNode awsId = instance.at("/dataCenterInfo/metadata/instance-id");
        String id =
            instance.path("instanceId").asText(awsId.asText(instance.path("hostName").asText()));
        instances.put("instance " + app.path("name").asText() + "/" + id, fields);
      }
    }
    return instances;
  }

  /** Older servers write a list of one element without brackets. */
  private static Iterable<JsonNode> list(JsonNode node) {
    return node.isObject() ? List.of(node) : node;
  }
}
