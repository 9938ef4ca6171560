package dev.muster.protocol.consul.agent;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.compat.consul.GoJson;
import dev.muster.compat.consul.agent.AgentService;
import dev.muster.compat.consul.agent.HealthCheck;
import dev.muster.compat.consul.agent.InstanceIds;
import dev.muster.compat.consul.agent.NodeView;
import dev.muster.compat.consul.agent.ServiceEntry;
import dev.muster.discovery.instance.Health;
import dev.muster.protocol.consul.ConsulAdapter;
import dev.muster.protocol.consul.ConsulJson;
import dev.muster.protocol.consul.ConsulQuery;
import dev.muster.protocol.consul.ConsulRoutes;
import dev.muster.protocol.consul.catalog.ConsulDocuments;
import dev.muster.protocol.consul.filter.FilterParser;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.adapter.Exchange;
import dev.muster.protocol.http.adapter.Routes;
import dev.muster.service.Action;
import dev.muster.service.Versioned;
import dev.muster.service.cluster.ReplicaStatus;
import dev.muster.service.discovery.NamespaceView;
import dev.muster.service.watch.Observation;
import dev.muster.service.watch.ReadOptions;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The read endpoints under {@code /v1/agent}. Each client sees the registrations from its own
 * address.
 */
@Singleton
class AgentReadRoutes implements ConsulRoutes {
  /**
   * The reported Consul version, by which clients enable features. It is the oldest that Nomad
   * accepts.
   */
  private static final String API_VERSION = "1.8.0";

  private static final int MEMBER_ALIVE = 1;

  private final AgentService agents;
  private final ConsulDocuments documents;
  private final ReplicaStatus replica;

  AgentReadRoutes(AgentService agents, ConsulDocuments documents, ReplicaStatus replica) {
    this.replica = replica;
    this.agents = agents;
    this.documents = documents;
  }

  @Override
  public void addTo(Routes routes) {
    routes
        .get("agent/self", Action.BROWSE, this::self)
        .get("agent/members", Action.BROWSE, latestRead(this::members))
        .get("agent/services", Action.BROWSE, latestRead(this::services))
        .get("agent/checks", Action.BROWSE, latestRead(this::checks))
        .get("agent/service/{*id}", Action.BROWSE, this::service)
        .get("agent/health/service/id/{*id}", Action.BROWSE, latestRead(this::healthById))
        .get("agent/health/service/name/{name}", Action.BROWSE, latestRead(this::healthByName));
  }

  private Uni<HttpResult> self(Exchange exchange) {
    String node = NodeAgent.nodeOf(exchange);
    ObjectNode json = ConsulDocuments.object();
    ObjectNode config =
        json.putObject("Config")
            .put("Datacenter", documents.datacenter())
            .put("PrimaryDatacenter", documents.datacenter())
            .put("NodeName", node)
            .put("NodeID", InstanceIds.uuid(node).toString())
            .put("Revision", "muster")
            .put("Server", false)
            .put("Version", API_VERSION);
    json.set("DebugConfig", config);
    json.set("Member", member(node));
    json.putObject("Stats");
    json.putObject("Meta");
    return exchange.constant(ConsulJson.ok(json));
  }

  /** Lists the caller's host and every host that has registered a service. */
  private HttpResult members(Exchange exchange, NamespaceView view) {
    Stream<String> others =
        view.services()
            .flatMap(ServiceEntry::all)
            .filter(ServiceEntry::hasAgent)
            .map(ServiceEntry::node);
    return ConsulJson.ok(
        Stream.concat(Stream.of(NodeAgent.nodeOf(exchange)), others)
            .distinct()
            .sorted()
            .map(this::member)
            .toList());
  }

  /** Encodes a member. Muster has no gossip, but clients require the gossip protocol versions. */
  private ObjectNode member(String node) {
    ObjectNode json =
        ConsulDocuments.object()
            .put("Name", node)
            .put("Addr", node)
            .put("Port", 0)
            .put("Status", MEMBER_ALIVE)
            .put("ProtocolMin", 1)
            .put("ProtocolMax", 5)
            .put("ProtocolCur", 2)
            .put("DelegateMin", 2)
            .put("DelegateMax", 5)
            .put("DelegateCur", 4);
    json.putObject("Tags")
        .put("dc", documents.datacenter())
        .put("role", "node")
        .put("build", API_VERSION + ":muster")
        .put("vsn", "2");
    return json;
  }

  private HttpResult services(Exchange exchange, NamespaceView view) {
    return filteredResponse(
        exchange, "ID", localServices(exchange, view, null).map(ServiceEntry::definition));
  }

  private HttpResult checks(Exchange exchange, NamespaceView view) {
    String name = NodeAgent.nodeOf(exchange);
    NodeView node = NodeView.of(view, name);
    Stream<HealthCheck> nodeChecks =
        Stream.concat(
            Stream.ofNullable(view.callerMaintenance()).map(HealthCheck::nodeMaintenance),
            node.nodeChecks());
    return filteredResponse(
        exchange,
        "CheckID",
        Stream.concat(
            nodeChecks.map(check -> documents.nodeCheck(name, check)),
            node.services().stream().flatMap(documents::serviceChecks)));
  }

  /** Blocks on a hash of the definition instead of an index. */
  private Uni<HttpResult> service(Exchange exchange) {
    Duration timeout = ConsulQuery.of(exchange, replica).timeout();
    Function<NamespaceView, Observation<ObjectNode>> observe =
        view ->
            Observation.of(view.version(), () -> hashedService(exchange, view))
                .withFingerprint(() -> GoJson.encode(hashedService(exchange, view)))
                .slowIf(view.isLarge());
    return replica
        .readLatest(
            options -> agents.browse(exchange.call(), exchange.namespace(), options, observe))
        .flatMap(first -> {
          if (!hashOf(first.get()).equals(exchange.parameter("hash", ""))) {
            return Uni.createFrom().item(first.get());
          }
          ReadOptions wait = ReadOptions.LOCAL.waitingFor(List.of(first.version()), timeout);
          return agents
              .browse(exchange.call(), exchange.namespace(), wait, observe)
              .map(next -> next.isUnchanged() ? first.get() : next.get());
        })
        .map(json -> ConsulJson.ok(json).withHeader("X-Consul-ContentHash", hashOf(json)));
  }

  private ObjectNode hashedService(Exchange exchange, NamespaceView view) {
    ObjectNode json = byId(exchange, view).definition();
    return json.put("ContentHash", InstanceIds.hash(json.toString()));
  }

  private static String hashOf(ObjectNode service) {
    return service.path("ContentHash").asText();
  }

  private HttpResult healthById(Exchange exchange, NamespaceView view) {
    ServiceEntry entry = byId(exchange, view);
    return health(exchange, List.of(entry), summary(entry));
  }

  private HttpResult healthByName(Exchange exchange, NamespaceView view) {
    String name = exchange.path("name");
    var entries =
        localServices(exchange, view, null).filter(entry -> entry.name().equals(name)).toList();
    return entries.isEmpty()
        ? ConsulJson.respond(404, List.of())
        : health(exchange, entries, entries.stream().map(this::summary).toList());
  }

  /** Reports the worst health in the status code, for load balancers. */
  private static HttpResult health(Exchange exchange, List<ServiceEntry> entries, Object json) {
    int status =
        switch (worstHealth(entries)) {
          case PASSING -> 200;
          case WARNING -> 429;
          case CRITICAL -> 503;
        };
    boolean text =
        exchange.parameter("format", "").equals("text")
            || exchange.header("Accept").startsWith("text/plain");
    return text
        ? ConsulAdapter.text(status, aggregateStatus(entries))
        : ConsulJson.respond(status, json);
  }

  private ObjectNode summary(ServiceEntry entry) {
    ObjectNode json =
        ConsulDocuments.object().put("AggregatedStatus", aggregateStatus(List.of(entry)));
    json.set("Service", entry.definition());
    documents.serviceChecks(entry).forEach(json.putArray("Checks")::add);
    return json;
  }

  private static String aggregateStatus(List<ServiceEntry> entries) {
    return entries.stream().anyMatch(ServiceEntry::isInMaintenance)
        ? HealthCheck.MAINTENANCE_TYPE
        : worstHealth(entries).text();
  }

  private static Health worstHealth(List<ServiceEntry> entries) {
    return entries.stream().map(ServiceEntry::health).reduce(Health.PASSING, Health::worse);
  }

  /** A real agent always shows the client's own writes, and responds without a leader. */
  private Routes.Handler latestRead(BiFunction<Exchange, NamespaceView, HttpResult> render) {
    return exchange ->
        replica
            .readLatest(options ->
                agents.browse(
                    exchange.call(),
                    exchange.namespace(),
                    options,
                    view ->
                        Observation.of(view.version(), () -> render.apply(exchange, view))
                            .slowIf(view.isLarge() || exchange.has("filter"))))
            .map(Versioned::get);
  }

  private static ServiceEntry byId(Exchange exchange, NamespaceView view) {
    String id = exchange.path("id");
    return localServices(exchange, view, id)
        .findFirst()
        .orElseThrow(() -> NodeAgent.unknownIdError("service", id, NodeAgent.nodeOf(exchange)));
  }

  private static Stream<ServiceEntry> localServices(
      Exchange exchange, NamespaceView view, @Nullable String id) {
    return ServiceEntry.registeredOn(view, NodeAgent.nodeOf(exchange), id);
  }

  private static HttpResult filteredResponse(
      Exchange exchange, String idField, Stream<ObjectNode> objects) {
    return ConsulJson.ok(
        ConsulDocuments.keyedBy(
            idField, objects.filter(FilterParser.parse(exchange.parameter("filter", "")))));
  }
}
