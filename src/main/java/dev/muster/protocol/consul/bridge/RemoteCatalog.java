package dev.muster.protocol.consul.bridge;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.discovery.ForeignNames;
import dev.muster.discovery.bridge.BridgeSettings;
import dev.muster.discovery.bridge.RemoteInstance;
import dev.muster.discovery.bridge.RemoteRegistry.Listing;
import dev.muster.discovery.bridge.remote.ListingBuilder;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.OriginMark;
import dev.muster.outbound.RemoteResponse;
import dev.muster.outbound.RemoteServer;
import dev.muster.protocol.consul.ConsulJson;
import dev.muster.protocol.consul.agent.ServiceDefinition;
import dev.muster.service.agent.Extras;
import dev.muster.service.agent.InstanceIds;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Reads another Consul's instances. A listing takes four requests while nothing changes. A service
 * is read again if the catalog's index has moved, or if the failing checks contradict its health.
 */
final class RemoteCatalog {
  static final String OWN_SERVICE = "consul";

  /** The node metadata of a copy: {@code true}, and the id of its original. */
  static final String COPY_KEY = "muster-copy";

  static final String ID_KEY = "muster-id";

  /** What a check applies to. The service ID is empty for a whole node. */
  private record Subject(String node, String serviceId) {}

  private record Service(String catalogIndex, Listing listing, Map<Subject, Health> health) {}

  private final RemoteServer server;
  private final BridgeSettings settings;
  private final boolean anonymous;
  private final Map<String, Service> services = new TreeMap<>();

  RemoteCatalog(RemoteServer server, BridgeSettings settings, boolean anonymous) {
    this.server = server;
    this.settings = settings;
    this.anonymous = anonymous;
  }

  synchronized Listing list() {
    // With a node filter, the index covers nodes as well as services.
    RemoteResponse copied = get("/v1/catalog/services?dc=%s&node-meta=" + COPY_KEY + ":true");
    String index = copied.header("X-Consul-Index");
    if (index.isEmpty()) {
      copied.requireSuccess();
      throw copied.failure("no X-Consul-Index header: check the URL and the type");
    }
    Set<String> names = selectedServices();
    copied.json("").fieldNames().forEachRemaining(names::add);
    services.keySet().retainAll(names);

    Map<Subject, Health> failing = failingChecks();
    var all = new ListingBuilder();
    for (String name : names) {
      Service service = services.get(name);
      if (service == null || !service.catalogIndex.equals(index) || !agrees(service, failing)) {
        service = read(name, index);
        services.put(name, service);
      }
      all.addAll(service.listing);
    }
    return all.build();
  }

  private Set<String> selectedServices() {
    Set<String> names = new TreeSet<>();
    get("/v1/catalog/services?dc=%s").json("").fieldNames().forEachRemaining(names::add);
    if (names.isEmpty() && anonymous) {
      // ACLs filter a list instead of failing it. Without a token, the catalog would seem empty.
      server.get("/v1/agent/self").requireSuccess();
    }
    names.removeIf(
        name -> name.equals(OWN_SERVICE) || !settings.selects(ForeignNames.escape(name)));
    return names;
  }

  private Map<Subject, Health> failingChecks() {
    Map<Subject, Health> failing = new HashMap<>();
    for (Health health : List.of(Health.WARNING, Health.CRITICAL)) {
      for (JsonNode check : get("/v1/health/state/" + health.text() + "?dc=%s").json("")) {
        failing.put(
            new Subject(check.path("Node").asText(), check.path("ServiceID").asText()), health);
      }
    }
    return failing;
  }

  private static boolean agrees(Service service, Map<Subject, Health> failing) {
    return service.health.entrySet().stream()
        .allMatch(
            known ->
                known.getValue()
                    == failing
                        .getOrDefault(known.getKey(), Health.PASSING)
                        .worse(
                            failing.getOrDefault(
                                new Subject(known.getKey().node, ""), Health.PASSING)));
  }

  private Service read(String name, String catalogIndex) {
    var listing = new ListingBuilder();
    Map<Subject, Health> healthBySubject = new HashMap<>();
    String service = ForeignNames.escape(name);
    for (JsonNode entry :
        server.get("/v1/health/service/%s?dc=%s", name, settings.datacenter()).json("")) {
      if (!entry.at("/Service/Service").asText().equals(name)) {
        continue; // Consul ignores the case of the name.
      }
      var subject = new Subject(entry.at("/Node/Node").asText(), entry.at("/Service/ID").asText());
      Health health =
          entry
              .path("Checks")
              .valueStream()
              .map(check -> Health.find(check.path("Status").asText()))
              .map(status -> Objects.requireNonNullElse(status, Health.CRITICAL))
              .reduce(Health.PASSING, Health::worse);
      healthBySubject.put(subject, health);
      String id =
          entry.at("/Node/Meta/" + ID_KEY).asText(InstanceIds.of(subject.node, subject.serviceId));
      listing.add(service, id, () -> new RemoteInstance(service, id, instance(entry), health, ""));
    }
    return new Service(catalogIndex, listing.build(), healthBySubject);
  }

  /** Returns what a catalog registration of the entry would store. */
  static Instance instance(JsonNode entry) {
    JsonNode node = entry.path("Node");
    String address = node.path("Address").asText();
    Instance instance =
        ConsulJson.decode(ConsulJson.encode(entry.path("Service")), ServiceDefinition.class)
            .toInstance(node.path("Node").asText(), address);
    // The conversion replaces port 0, which would invalidate the mark of a copy without a port.
    if (entry.at("/Service/Port").asInt() == 0) {
      Instance portless = Instance.of(instance.address(), 0).withMetadata(instance.metadata());
      instance = OriginMark.of(portless) == null ? instance : portless;
    }
    Extras extras = new Extras(instance.metadata());
    extras.put(Extras.Key.NODE_ADDRESS, address);
    extras.put(Extras.Key.NODE_ID, node.path("ID").asText());
    extras.put(
        Extras.Key.NODE_META, node.path("Meta").isEmpty() ? "" : node.path("Meta").toString());
    return instance.withMetadata(extras.metadata());
  }

  private RemoteResponse get(String template) {
    return server.get(template, settings.datacenter());
  }
}
