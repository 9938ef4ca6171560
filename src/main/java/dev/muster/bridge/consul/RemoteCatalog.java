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
import dev.muster.store.memory.FetchMemory;
import dev.muster.store.memory.Heap;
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
 * Lists the instances of a Consul cluster, and caches them by service.
 *
 * <p>While nothing changes, a listing takes four requests: two for the names of the services and
 * two for the failing checks. A cached service is read again if the failing checks contradict its
 * cached health. If the catalog's index has changed, all services are read again, in parallel,
 * because the index does not show which one changed.
 */
final class RemoteCatalog {
  /** The service under which Consul lists its own servers. It is never copied. */
  static final String OWN_SERVICE = "consul";

  /** The node metadata key that has the value {@code true} on the node of each copy. */
  static final String COPY_KEY = "muster-copy";

  /** The node metadata key that holds the id under which the bridge put the copy. */
  static final String ID_KEY = "muster-id";

  static final String UNREADABLE_DETAIL =
      "The service's name is too long, or is not a valid path in Consul's API";

  private static final int READS_IN_FLIGHT_MAX = 8;

  /**
   * How long a listing keeps starting requests. The limit is needed because a bridge's deletion or
   * new settings take effect only after the listing in progress has ended.
   */
  private static final Duration LISTING_TIMEOUT = Duration.ofSeconds(30);

  /**
   * Matches a service name that cannot be part of a request's path. Consul redirects a path with
   * empty or dot segments, and rejects one with unprintable characters.
   */
  private static final Pattern UNREADABLE =
      Pattern.compile("^/|//|(^|/)\\.\\.?(/|$)|[^\\p{L}\\p{M}\\p{N}\\p{P}\\p{S} ]");

  /** The instance that a check applies to, or the whole node if the service ID is empty. */
  private record Subject(String node, String serviceId) {}

  /**
   * The cached instances of one service.
   *
   * @param catalogIndex the catalog's index before the service was read
   * @param bytes the size of Consul's response
   */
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

  /** Returns whether Consul can serve a service with this name, and Muster can store the name. */
  static boolean isReadable(String name) {
    return !UNREADABLE.matcher(name).find() && DiscoveryLimits.isName(ForeignNames.escape(name));
  }

  Listing list() {
    return list(LISTING_TIMEOUT, RemoteServer.RESPONSE_BYTES_MAX);
  }

  /**
   * Lists the selected services and all services that have copies. Fails if a read would start
   * after the timeout, or if the responses for all services together exceed {@code bytesMax}.
   */
  synchronized Listing list(Duration timeout, long bytesMax) {
    long deadlineNanos = System.nanoTime() + timeout.toNanos();
    // This request finds the services with copies. Because it filters by node, its index also
    // changes when a node does, not only when a service does.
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
        .removeIf(
            cached -> !cached.catalogIndex.equals(index) || !hasCurrentHealth(cached, failing));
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

  /**
   * Reads the services in parallel and waits for them. Throws the first failure in the order of the
   * names.
   */
  private static void readAll(List<String> names, Consumer<String> read) {
    FetchMemory.Fetch memory = Heap.FETCHES.current();
    ExecutorService threads = Threads.fixedPool("muster-bridge-read", READS_IN_FLIGHT_MAX);
    try {
      names.stream()
          .map(
              name ->
                  CompletableFuture.runAsync(() -> memory.join(() -> read.accept(name)), threads))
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
      // Consul hides what a client may not read, so a protected catalog looks empty without a
      // token. This request fails in that case.
      server.get("/v1/agent/self").requireSuccess();
    }
    names.removeIf(
        name -> name.equals(OWN_SERVICE) || !settings.selects(ForeignNames.escape(name)));
    return names;
  }

  /** Returns the worst status of each instance and node that has a check that is not passing. */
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

  private static boolean hasCurrentHealth(Service service, Map<Subject, Health> failing) {
    return service.health.entrySet().stream()
        .allMatch(cached -> cached.getValue() == health(cached.getKey(), failing));
  }

  /** Returns the worst status among an instance's own checks and those of its node. */
  private static Health health(Subject instance, Map<Subject, Health> failing) {
    Health ofNode = failing.getOrDefault(new Subject(instance.node, ""), Health.PASSING);
    return failing.getOrDefault(instance, Health.PASSING).worse(ofNode);
  }

  /** Reads a service's instances with their health. An unreadable name yields a problem instead. */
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
        continue; // Consul also returns services whose names differ only in case.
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
    int bytes = response.bytes().length;
    response.release();
    return new Service(catalogIndex, listing.build(), healthBySubject, bytes);
  }

  /**
   * Converts an entry of Consul's health API to the instance that Muster's own catalog API would
   * store for it.
   */
  static Instance instance(JsonNode entry) {
    JsonNode node = entry.path("Node");
    String address = node.path("Address").asText();
    Instance instance =
        GoJson.decode(GoJson.encode(entry.path("Service")), ServiceDefinition.class)
            .toInstance(node.path("Node").asText(), address);
    // The conversion stores a placeholder instead of port 0. A copy's mark includes the port, so a
    // copy without a port must keep 0 to be recognized.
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
