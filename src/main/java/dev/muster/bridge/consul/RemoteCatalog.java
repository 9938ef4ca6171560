package dev.muster.bridge.consul;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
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
import dev.muster.outbound.ConsulApi;
import dev.muster.outbound.RemoteException;
import dev.muster.outbound.RemoteResponse;
import dev.muster.outbound.RemoteServer;
import dev.muster.store.memory.FetchMemory;
import dev.muster.store.memory.Heap;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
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
 * <p>While nothing changes, a listing takes five requests: two for the names of the services, two
 * for the failing checks, and one that tests the token's permissions. A cached service is read
 * again if the failing checks contradict its cached health. If the catalog's index has changed, all
 * services are read again, because the index does not show which one changed. That takes one
 * request for the whole catalog, unless only a small part of the catalog is selected.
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

  private static final String HIDDEN_DETAIL =
      "The token may not read all instances. It needs read on their services and nodes";

  private static final int READS_IN_FLIGHT_MAX = 8;

  /** The whole catalog is read only if it has at most this many times the services needed. */
  private static final int DUMP_SURPLUS_MAX = 4;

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
   * @param isFiltered whether Consul reported that it has hidden instances from the token
   */
  private record Service(
      String catalogIndex,
      Listing listing,
      Map<Subject, Health> health,
      long bytes,
      boolean isFiltered) {
    boolean isEmpty() {
      return listing.instances().isEmpty() && listing.problems().isEmpty();
    }
  }

  private final ConsulApi<RemoteResponse> consul;
  private final BridgeSettings settings;
  private final boolean anonymous;
  private final Map<String, Service> services = new ConcurrentHashMap<>();

  /** Whether any listing has shown {@link #OWN_SERVICE}, which a token may not be able to read. */
  private boolean hasSeenServers;

  RemoteCatalog(RemoteServer server, BridgeSettings settings, boolean anonymous) {
    this.consul = new ConsulApi<>(server, settings.datacenter());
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
    RemoteResponse copied = consul.services("node-meta=" + COPY_KEY + ":true");
    String index = ConsulApi.index(copied);
    if (index.isEmpty()) {
      copied.requireSuccess();
      throw copied.failure("no X-Consul-Index header: check the URL and the type");
    }
    RemoteResponse catalog = consul.services("");
    Set<String> names = fieldNames(catalog);
    int catalogSize = names.size();
    boolean isRestricted = checkPermissions(names);
    names.removeIf(
        name -> name.equals(OWN_SERVICE) || !settings.selects(ForeignNames.escape(name)));
    names.addAll(fieldNames(copied));
    if (ConsulApi.isFiltered(catalog)) {
      // Only a read of a service that has vanished shows whether it is hidden or gone.
      services.forEach((name, cached) -> {
        if (cached.isFiltered || !cached.isEmpty()) {
          names.add(name);
        }
      });
    }
    services.keySet().retainAll(names);

    Map<Subject, Health> failing = failingChecks();
    services
        .values()
        .removeIf(cached ->
            !cached.catalogIndex.equals(index)
                || cached.isFiltered
                || cached.isEmpty()
                || !hasCurrentHealth(cached, failing));
    Set<String> missing = new HashSet<>(names);
    missing.removeIf(name -> services.containsKey(name) || !isReadable(name));
    if (missing.size() > READS_IN_FLIGHT_MAX && missing.size() * DUMP_SURPLUS_MAX >= catalogSize) {
      readDump(missing, index);
    }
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
    return combine(names, isRestricted || ConsulApi.isFiltered(catalog));
  }

  /**
   * Joins the cached services, and adds a problem for each one with hidden instances. Older
   * versions of Consul do not report hiding any, so a service in the catalog without instances
   * counts too.
   */
  private Listing combine(Set<String> names, boolean mayLackServices) {
    // The names are read again, because an empty service may have just lost its last instance.
    Set<String> stillListed =
        services.values().stream().anyMatch(Service::isEmpty)
            ? fieldNames(consul.services(""))
            : Set.of();
    var all = new ListingBuilder();
    for (String name : names) {
      Service service = Objects.requireNonNull(services.get(name));
      all.addAll(service.listing);
      if (service.isFiltered || (service.isEmpty() && stillListed.contains(name))) {
        all.addAll(incomplete(ForeignNames.escape(name), HIDDEN_DETAIL));
      }
    }
    if (mayLackServices) {
      all.addAll(incomplete("*", HIDDEN_DETAIL + ", or select only readable services"));
    }
    return all.build();
  }

  private static Listing incomplete(String service, String detail) {
    return new Listing(List.of(), List.of(new Problem(service, Problem.UNKNOWN_IDS, detail)));
  }

  private static Set<String> fieldNames(RemoteResponse response) {
    Set<String> names = new TreeSet<>();
    response.json("").fieldNames().forEachRemaining(names::add);
    return names;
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
          .map(name ->
              CompletableFuture.runAsync(() -> memory.join(() -> read.accept(name)), threads))
          .toList()
          .forEach(CompletableFuture::join);
    } catch (CompletionException failed) {
      throw failed.getCause() instanceof RuntimeException cause ? cause : failed;
    } finally {
      threads.shutdownNow();
    }
  }

  /**
   * Fails if the token cannot read the catalog. Consul hides what a client may not read, so a
   * protected catalog looks empty. However, every catalog has Consul's own servers.
   *
   * @param names the services that the token may read
   * @return whether the token may read only some services or nodes
   */
  private boolean checkPermissions(Set<String> names) {
    if (names.isEmpty() && anonymous) {
      consul.server().get("/v1/agent/self").requireSuccess();
    }
    if (!names.contains(OWN_SERVICE)) {
      if (hasSeenServers || (names.isEmpty() && !anonymous && !seesNodes())) {
        throw new RemoteException("The token may not read Consul's services: grant service read");
      }
      return !anonymous;
    }
    hasSeenServers = true;
    boolean hidesServers = consul.instances(OWN_SERVICE).json("").isEmpty();
    if (hidesServers && !seesNodes()) {
      throw new RemoteException("The token may not read Consul's nodes: grant node read");
    }
    return hidesServers;
  }

  /** Returns whether the token may read any node other than those of copies. */
  private boolean seesNodes() {
    return consul
        .get("/catalog/nodes", "")
        .json("")
        .valueStream()
        .anyMatch(node -> !node.path("Meta").has(COPY_KEY));
  }

  /** Returns the worst status of each instance and node that has a check that is not passing. */
  private Map<Subject, Health> failingChecks() {
    Map<Subject, Health> failing = new HashMap<>();
    for (Health health : List.of(Health.WARNING, Health.CRITICAL)) {
      for (JsonNode check : consul.get("/health/state/" + health.text(), "").json("")) {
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
    if (!isReadable(name)) {
      Listing problem = incomplete(ForeignNames.escape(name), UNREADABLE_DETAIL);
      return new Service(catalogIndex, problem, Map.of(), 0, false);
    }
    RemoteResponse response = consul.instances(name);
    var service = new ServiceBuilder();
    for (JsonNode entry : response.json("")) {
      // Consul also returns services whose names differ only in case.
      if (entry.at("/Service/Service").asText().equals(name)) {
        service.add(entry.path("Node"), entry.path("Service"), entry.path("Checks"));
      }
    }
    int bytes = response.bytes().length;
    response.release();
    return service.build(catalogIndex, bytes, ConsulApi.isFiltered(response));
  }

  /**
   * Caches services from one response with all nodes, their services and their checks. Consul's own
   * UI uses this route, which is not part of its stable API. So nothing is cached if the server
   * lacks the route, or has filtered the response, which then does not show which services are
   * affected.
   */
  private void readDump(Set<String> names, String catalogIndex) {
    RemoteResponse response = consul.get("/internal/ui/nodes", "");
    if (response.status() == 429) {
      response.requireSuccess(); // A request for each service would make the overload worse.
    }
    if (response.status() != 200 || ConsulApi.isFiltered(response)) {
      response.release();
      return;
    }
    Map<String, ServiceBuilder> found = new HashMap<>();
    names.forEach(name -> found.put(name, new ServiceBuilder()));
    response.forEach(
        List.of(),
        node -> {
          boolean isOfPeer = !node.path("PeerName").asText("").isEmpty();
          for (JsonNode instance : node.path("Services")) {
            ServiceBuilder service = found.get(instance.path("Service").asText());
            if (service != null && !isOfPeer) {
              service.add(node, instance, node.path("Checks"));
            }
          }
        });
    int bytes = response.bytes().length / names.size();
    response.release();
    found.forEach((name, service) -> services.put(name, service.build(catalogIndex, bytes, false)));
  }

  /** Converts the instances of one service. */
  private static final class ServiceBuilder {
    private final ListingBuilder listing = new ListingBuilder();
    private final Map<Subject, Health> healthBySubject = new HashMap<>();

    /** Adds an instance. Those of the checks that belong to other instances are ignored. */
    void add(JsonNode node, JsonNode instance, JsonNode checks) {
      var subject = new Subject(node.path("Node").asText(), instance.path("ID").asText());
      Health health =
          checks
              .valueStream()
              .filter(check ->
                  List.of("", subject.serviceId).contains(check.path("ServiceID").asText("")))
              .map(check -> Health.find(check.path("Status").asText()))
              .map(status -> Objects.requireNonNullElse(status, Health.CRITICAL))
              .reduce(Health.PASSING, Health::worse);
      healthBySubject.put(subject, health);
      String service = ForeignNames.escape(instance.path("Service").asText());
      String id =
          node.at("/Meta/" + ID_KEY).asText(InstanceIds.of(subject.node, subject.serviceId));
      listing.add(
          service, id, () -> new RemoteInstance(service, id, instance(node, instance), health, ""));
    }

    Service build(String catalogIndex, long bytes, boolean isFiltered) {
      return new Service(catalogIndex, listing.build(), healthBySubject, bytes, isFiltered);
    }
  }

  /**
   * Converts a service on a node to the instance that Muster's own catalog API would store for it.
   */
  static Instance instance(JsonNode node, JsonNode service) {
    String address = node.path("Address").asText();
    Instance instance =
        GoJson.decode(GoJson.encode(service), ServiceDefinition.class)
            .toInstance(node.path("Node").asText(), address);
    Extras extras = new Extras(instance.metadata());
    extras.put(Extras.Key.NODE_ADDRESS, address);
    extras.put(Extras.Key.NODE_ID, node.path("ID").asText());
    extras.put(
        Extras.Key.NODE_META, node.path("Meta").isEmpty() ? "" : node.path("Meta").toString());
    extras.putJson(Extras.Key.NODE_FIELDS, nodeFields(node, address), Map.of());
    return instance.withMetadata(extras.metadata());
  }

  /** Returns a node's optional fields, unless Muster would respond with the same by default. */
  private static Map<String, JsonNode> nodeFields(JsonNode node, String address) {
    JsonNode implied =
        JsonNodeFactory.instance.objectNode().put("lan", address).put("wan", address);
    Map<String, JsonNode> fields = new TreeMap<>();
    List.of("TaggedAddresses", "Locality").forEach(name -> fields.put(name, node.path(name)));
    fields.values().removeIf(value -> value.isEmpty() || value.equals(implied));
    return fields;
  }
}
