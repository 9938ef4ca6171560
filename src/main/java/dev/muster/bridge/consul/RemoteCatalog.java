package dev.muster.bridge.consul;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.bridge.engine.BridgeSettings;
import dev.muster.bridge.engine.RemoteInstance;
import dev.muster.bridge.engine.RemoteRegistry.Listing;
import dev.muster.bridge.engine.RemoteRegistry.Problem;
import dev.muster.bridge.remote.ListingBuilder;
import dev.muster.compat.consul.GoJson;
import dev.muster.compat.consul.agent.Extras;
import dev.muster.compat.consul.agent.InstanceIds;
import dev.muster.compat.consul.agent.ServiceDefinition;
import dev.muster.concurrent.Threads;
import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.ForeignNames;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.OriginMark;
import dev.muster.outbound.RemoteException;
import dev.muster.outbound.RemoteResponse;
import dev.muster.outbound.RemoteServer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Reads another Consul's instances. A listing takes four requests while nothing changes. A service
 * is read again if the catalog's index has moved, or if the failing checks contradict its health.
 * No index shows which service has changed, so they are read in parallel.
 */
final class RemoteCatalog {
  static final String OWN_SERVICE = "consul";

  /** The node metadata of a copy: {@code true}, and the id of its original. */
  static final String COPY_KEY = "muster-copy";

  static final String ID_KEY = "muster-id";

  static final String UNREADABLE_DETAIL =
      "The service's name is too long, or is not a valid path in Consul's API";

  private static final int READS_IN_FLIGHT_MAX = 8;

  /** A bridge's deletion and its new settings wait for the listing in progress. */
  private static final Duration LISTING_TIMEOUT = Duration.ofSeconds(30);

  /** Consul redirects a path with empty or dot segments, and rejects unprintable characters. */
  private static final Pattern UNREADABLE =
      Pattern.compile("^/|//|(^|/)\\.\\.?(/|$)|[^\\p{L}\\p{M}\\p{N}\\p{P}\\p{S} ]");

  /** What a check applies to. The service ID is empty for a whole node. */
  private record Subject(String node, String serviceId) {}

  private record Service(
      String catalogIndex, Listing listing, Map<Subject, Health> health, long bytes) {}

  private final RemoteServer server;
  private final BridgeSettings settings;
  private final boolean anonymous;
  private final Map<String, Service> services = new ConcurrentHashMap<>();

  RemoteCatalog(RemoteServer server, BridgeSettings settings, boolean anonymous) {
    this.server = server;
    this.settings = settings;
    this.anonymous = anonymous;
  }

  /** Returns whether Consul can serve the instances of a service with this name. */
  static boolean isReadable(String name) {
    return !UNREADABLE.matcher(name).find() && DiscoveryLimits.isName(ForeignNames.escape(name));
  }

  Listing list() {
    return list(LISTING_TIMEOUT, RemoteServer.RESPONSE_BYTES_MAX);
  }

  /** Fails unless the services are read in time, and their responses fit into the size together. */
  synchronized Listing list(Duration timeout, long bytesMax) {
    long deadlineNanos = System.nanoTime() + timeout.toNanos();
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
    services
        .values()
        .removeIf(known -> !known.catalogIndex.equals(index) || !agrees(known, failing));
    var bytes = new AtomicLong(services.values().stream().mapToLong(Service::bytes).sum());
    readAll(
        names.stream().filter(name -> !services.containsKey(name)).toList(),
        name -> {
          if (System.nanoTime() - deadlineNanos >= 0) {
            throw tooLarge(timeout.toSeconds() + " seconds");
          }
          Service service = read(name, index);
          if (bytes.addAndGet(service.bytes) > bytesMax) {
            throw tooLarge((bytesMax >> 20) + " MiB");
          }
          services.put(name, service);
        });
    var all = new ListingBuilder();
    names.forEach(name -> all.addAll(Objects.requireNonNull(services.get(name)).listing));
    return all.build();
  }

  private static RemoteException tooLarge(String limit) {
    return new RemoteException(
        "Reading Consul's services takes more than " + limit + ": select fewer in 'services'");
  }

  private static void readAll(List<String> names, Consumer<String> read) {
    ExecutorService threads = Threads.fixedPool("muster-bridge-read", READS_IN_FLIGHT_MAX);
    try {
      names.stream()
          .map(name -> CompletableFuture.runAsync(() -> read.accept(name), threads))
          .toList()
          .forEach(CompletableFuture::join);
    } catch (CompletionException failed) {
      throw failed.getCause() instanceof RuntimeException cause ? cause : failed;
    } finally {
      threads.shutdownNow();
    }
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
    if (!isReadable(name)) {
      var problem = new Problem(service, "*", UNREADABLE_DETAIL);
      return new Service(catalogIndex, new Listing(List.of(), List.of(problem)), Map.of(), 0);
    }
    RemoteResponse response =
        server.get("/v1/health/service/%s?dc=%s", name, settings.datacenter());
    for (JsonNode entry : response.json("")) {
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
    return new Service(catalogIndex, listing.build(), healthBySubject, response.bytes().length);
  }

  /** Returns what a catalog registration of the entry would store. */
  static Instance instance(JsonNode entry) {
    JsonNode node = entry.path("Node");
    String address = node.path("Address").asText();
    Instance instance =
        GoJson.decode(GoJson.encode(entry.path("Service")), ServiceDefinition.class)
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
