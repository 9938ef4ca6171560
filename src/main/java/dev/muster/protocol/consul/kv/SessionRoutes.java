package dev.muster.protocol.consul.kv;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.compat.consul.agent.AgentService;
import dev.muster.compat.consul.agent.NodeView;
import dev.muster.compat.consul.kv.KvSession;
import dev.muster.compat.consul.kv.KvSessionService;
import dev.muster.discovery.instance.AgentOptions;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.protocol.consul.ConsulJson;
import dev.muster.protocol.consul.ConsulQuery;
import dev.muster.protocol.consul.ConsulRoutes;
import dev.muster.protocol.consul.catalog.ConsulDocuments;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.adapter.Exchange;
import dev.muster.protocol.http.adapter.Routes;
import dev.muster.service.Action;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.Versioned;
import dev.muster.service.cluster.ReplicaStatus;
import dev.muster.service.watch.ReadOptions;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The endpoints under {@code /v1/session}. */
@Singleton
class SessionRoutes implements ConsulRoutes {
  private final KvSessionService sessions;
  private final AgentService agents;
  private final ReplicaStatus replica;

  SessionRoutes(KvSessionService sessions, AgentService agents, ReplicaStatus replica) {
    this.replica = replica;
    this.sessions = sessions;
    this.agents = agents;
  }

  @Override
  public void addTo(Routes routes) {
    routes
        .put("session/create", Action.SESSION_CREATE, this::create)
        .put("session/renew/{id}", Action.SESSION_PUT, this::renew)
        .put("session/destroy/{id}", Action.SESSION_DELETE, this::destroy)
        .get("session/info/{id}", Action.READ, this::info)
        .get("session/list", Action.READ, exchange -> list(exchange, session -> true))
        .get("session/node/{node}", Action.READ, this::onNode);
  }

  private Uni<HttpResult> create(Exchange exchange) {
    String caller = exchange.call().caller().address();
    return ConsulJson.read(exchange, SessionRequest.class)
        .flatMap(request ->
            findInstances(exchange, request.nodeOr(caller), request.checkIds())
                .flatMap(instances ->
                    sessions.create(
                        exchange.call(),
                        exchange.namespace(),
                        request.toSpec(caller, instances),
                        request.parseTtl())))
        .map(created -> ConsulJson.ok(Map.of("ID", created.get())));
  }

  /** Finds the owner of each check. {@code serfHealth} has none unless it was registered. */
  private Uni<Map<String, InstanceKey>> findInstances(
      Exchange exchange, String node, List<String> checks) {
    Call call = exchange.call();
    if (checks.stream().allMatch(SessionRequest.SERF_HEALTH::equals)
        && (node.equals(call.caller().address())
            || !call.isAllowed(null, Addresses.services(exchange.namespace())))) {
      return Uni.createFrom().item(Map.of());
    }
    return agents
        .locate(
            call,
            exchange.namespace(),
            ReadOptions.LINEARIZABLE,
            view -> owners(NodeView.of(view, node), checks))
        .map(Versioned::get);
  }

  private static Map<String, InstanceKey> owners(NodeView node, List<String> checks) {
    Map<String, InstanceKey> owners = new TreeMap<>();
    for (String check : checks) {
      node.ownerOf(check).ifPresent(owner -> owners.put(check, owner.key()));
      if (!owners.containsKey(check) && !check.equals(SessionRequest.SERF_HEALTH)) {
        throw new MusterException(
            ErrorCode.INVALID_FIELD, "Missing check '" + check + "' registration");
      }
    }
    return owners;
  }

  private Uni<HttpResult> renew(Exchange exchange) {
    return sessions
        .renew(exchange.call(), exchange.namespace(), exchange.path("id"))
        .map(renewed -> encode(List.of(renewed.get())));
  }

  private Uni<HttpResult> destroy(Exchange exchange) {
    return sessions
        .destroy(exchange.call(), exchange.namespace(), exchange.path("id"))
        .map(destroyed -> ConsulJson.ok(true));
  }

  private Uni<HttpResult> info(Exchange exchange) {
    String id = exchange.path("id");
    return ConsulQuery.of(exchange, replica)
        .run(
            options -> sessions.get(exchange.call(), exchange.namespace(), id, options),
            SessionRoutes::encode);
  }

  private Uni<HttpResult> onNode(Exchange exchange) {
    String node = exchange.path("node");
    return list(exchange, session -> session.spec().node().equals(node));
  }

  private Uni<HttpResult> list(Exchange exchange, Predicate<KvSession> filter) {
    return ConsulQuery.of(exchange, replica)
        .run(
            options -> sessions.list(exchange.call(), exchange.namespace(), filter, options),
            SessionRoutes::encode);
  }

  private static HttpResult encode(List<KvSession> sessions) {
    return ConsulJson.ok(sessions.stream().map(SessionRoutes::json).toList());
  }

  private static ObjectNode json(KvSession session) {
    KvSession.Spec spec = session.spec();
    ObjectNode json =
        ConsulDocuments.object()
            .put("ID", session.id())
            .put("Name", spec.name())
            .put("Node", spec.node())
            .put("LockDelay", spec.lockDelay().toNanos())
            .put("Behavior", spec.deletesKeys() ? "delete" : "release")
            .put("TTL", spec.ttl());
    ArrayNode nodeChecks = json.putArray("NodeChecks");
    ArrayNode serviceChecks = json.arrayNode();
    spec.nodeChecks().forEach(nodeChecks::add);
    spec.serviceChecks()
        .forEach((id, owner) -> {
          if (owner.service().equals(AgentOptions.NODES_SERVICE)) {
            nodeChecks.add(id);
          } else {
            serviceChecks.addObject().put("ID", id);
          }
        });
    json.set("ServiceChecks", serviceChecks.isEmpty() ? json.nullNode() : serviceChecks);
    return json.put("CreateIndex", session.createIndex()).put("ModifyIndex", session.createIndex());
  }
}
