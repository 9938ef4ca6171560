package dev.muster.migration.compare;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.compat.consul.kv.KvLocks;
import dev.muster.migration.compare.ComparedServer.Response;
import dev.muster.migration.compare.ComparisonPlan.Query;
import dev.muster.migration.compare.MusterNamespace.Item;
import dev.muster.outbound.ConsulApi;
import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads Consul's keys and service instances. */
public final class ConsulReader {
  private ConsulReader() {}

  public static ComparisonPlan plan(ComparedServer consul, String token, MusterNamespace muster) {
    ComparedServer old = token.isEmpty() ? consul : consul.with("X-Consul-Token", token);
    ComparedServer adapter = muster.adapter("");
    Set<String> services = new TreeSet<>();
    Set<String> keys = new TreeSet<>();
    for (ComparedServer server : List.of(old, adapter)) {
      Response list = whole(api(server).key("", "keys"));
      if (!ConsulApi.isMissing(list)) {
        list.json("").forEach(key -> keys.add(key.asText()));
      }
      whole(api(server).services("")).json("").fieldNames().forEachRemaining(services::add);
    }
    services.remove("consul");
    Set<String> secrets =
        muster.items(false).stream()
            .filter(Item::secret)
            .flatMap(item -> Stream.of(item.name(), key(item)))
            .collect(Collectors.toSet());
    BridgeCopies copies = muster.copies("consul", old);
    boolean skipsLocks = copies.hasBridge();
    List<Query> queries = new ArrayList<>();
    // Clients that name the datacenter, in a request or in DNS, fail if Muster has another.
    if (!datacenter(old).equalsIgnoreCase(datacenter(adapter))) {
      queries.add(
          Query.of(
              "datacenter",
              server ->
                  Optional.of(
                      Map.of(
                          "muster.consul.datacenter",
                          ComparedValue.of(datacenter(server), false)))));
    }
    for (String key : keys) {
      boolean secret = secrets.contains(key) || SecretDetector.isSensitiveName(key);
      queries.add(Query.of("key " + key, server -> entry(server, key, secret, skipsLocks)));
    }
    services.forEach(name ->
        queries.add(new Query("service " + name, server -> instances(server, name, copies))));
    return new ComparisonPlan(
        old,
        adapter,
        queries,
        List.of(
            "Every key and service instance that the tokens may read, except the service 'consul'.",
            "Nodes, individual checks%s and sessions are not compared."
                .formatted(skipsLocks ? ", the keys of locks" : "")));
  }

  /** Returns the server's own datacenter, which Consul lists first because it is the nearest. */
  private static String datacenter(ComparedServer server) {
    return api(server).get("/catalog/datacenters", "").json("/0").asText();
  }

  private static Optional<Map<String, ComparedValue>> entry(
      ComparedServer server, String key, boolean secret, boolean skipsLocks) {
    Response response = whole(api(server).key(key, ""));
    if (ConsulApi.isMissing(response)) {
      return Optional.empty();
    }
    JsonNode entry = response.json("/0");
    if (skipsLocks && KvLocks.isLock(entry)) {
      return Optional.empty();
    }
    return Optional.of(
        Map.of(
            "Value",
            ComparedValue.of(Base64.getDecoder().decode(entry.path("Value").asText("")), secret),
            "Flags",
            ComparedValue.of(entry.path("Flags").asText(), false),
            "Locked",
            ComparedValue.of(String.valueOf(!entry.path("Session").asText("").isEmpty()), false)));
  }

  private static Map<String, Map<String, ComparedValue>> instances(
      ComparedServer server, String name, BridgeCopies copies) {
    Map<String, Map<String, ComparedValue>> instances = new TreeMap<>();
    for (JsonNode entry : whole(api(server).instances(name)).json("")) {
      JsonNode service = entry.path("Service");
      Map<String, ComparedValue> fields = ComparedValue.fields(service, false);
      // Newer versions add fields, which have their zero value unless the feature is in use.
      fields
          .entrySet()
          .removeIf(field ->
              !field.getKey().startsWith("Meta.") && field.getValue().text().matches("|false"));
      fields.keySet().removeAll(Set.of("CreateIndex", "ModifyIndex", "Address"));
      List<String> statuses = entry.path("Checks").findValuesAsText("Status");
      String health =
          Stream.of("critical", "warning").filter(statuses::contains).findFirst().orElse("passing");
      fields.put("Health", ComparedValue.of(health, false));
      // An ID is unique only on its node, and Muster names nodes differently.
      String address = service.path("Address").asText("");
      String host = address.isEmpty() ? entry.at("/Node/Address").asText() : address;
      copies.addPairingHints(
          fields, host + ":" + service.path("Port").asInt(), !health.equals("critical"));
      String subject =
          "service %s instance %s at %s".formatted(name, service.path("ID").asText(), host);
      while (instances.putIfAbsent(subject, fields) != null) {
        subject += " again";
      }
    }
    return instances;
  }

  private static ConsulApi<Response> api(ComparedServer server) {
    return new ConsulApi<>(server, "");
  }

  private static Response whole(Response response) {
    if (ConsulApi.isFiltered(response)) {
      throw response.failure("only the part that the token may read");
    }
    return response;
  }

  /** Reverses the escaping of segments that an item's name cannot have. */
  private static String key(Item item) {
    return item.segments().stream()
        .map(segment ->
            segment.matches("~([^%]|%\\p{XDigit}{2})*+")
                ? URLDecoder.decode(segment.substring(1), UTF_8)
                : segment)
        .collect(Collectors.joining("/"));
  }
}
