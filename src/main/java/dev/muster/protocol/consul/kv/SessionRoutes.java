package dev.muster.protocol.consul.kv;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.discovery.InstanceKey;
import dev.muster.protocol.consul.ConsulJson;
import dev.muster.protocol.consul.ConsulQuery;
import dev.muster.protocol.consul.ConsulRoutes;
import dev.muster.protocol.consul.catalog.Documents;
import dev.muster.protocol.consul.catalog.ServiceEntry;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.adapter.Exchange;
import dev.muster.protocol.http.adapter.Routes;
import dev.muster.service.Action;
import dev.muster.service.ErrorCode;
import dev.muster.service.ServiceException;
import dev.muster.service.discovery.AgentService;
import dev.muster.service.kv.KvSession;
import dev.muster.service.kv.KvSessionService;
import dev.muster.service.watch.ReadOptions;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The endpoints under {@code /v1/session}. */
@Singleton
class SessionRoutes implements ConsulRoutes {
  private final KvSessionService sessions;
  private final AgentService agents;

  SessionRoutes(KvSessionService sessions, AgentService agents) {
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
        .flatMap(
            request ->
                findInstances(exchange, request.nodeOr(caller), request.serviceCheckIds())
                    .flatMap(
                        instances ->
                            sessions.create(
                                exchange.call(),
                                exchange.namespace(),
                                request.toSpec(caller, instances),
                                request.parseTtl())))
        .map(created -> ConsulJson.ok(Map.of("ID", created.get())));
  }

  /** Finds the instance that has each of a node's checks. */
  private Uni<Map<String, InstanceKey>> findInstances(
      Exchange exchange, String node, List<String> checks) {
    if (checks.isEmpty()) {
      return Uni.createFrom().item(Map.of());
    }
    return agents
        .locate(
            exchange.call(),
            exchange.namespace(),
            ReadOptions.LINEARIZABLE,
            view -> ServiceEntry.registeredOn(view, node, null).toList())
        .map(
            services ->
                checks.stream()
                    .collect(
                        Collectors.toMap(check -> check, check -> owner(services.get(), check))));
  }

  private static InstanceKey owner(List<ServiceEntry> services, String check) {
    return services.stream()
        .filter(service -> service.check(check).isPresent())
        .findFirst()
        .orElseThrow(
            () ->
                new ServiceException(
                    ErrorCode.INVALID_FIELD, "Missing check '" + check + "' registration"))
        .key();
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
    return ConsulQuery.of(exchange)
        .run(
            options -> sessions.get(exchange.call(), exchange.namespace(), id, options),
            SessionRoutes::encode);
  }

  private Uni<HttpResult> onNode(Exchange exchange) {
    String node = exchange.path("node");
    return list(exchange, session -> session.spec().node().equals(node));
  }

  private Uni<HttpResult> list(Exchange exchange, Predicate<KvSession> filter) {
    return ConsulQuery.of(exchange)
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
        Documents.object()
            .put("ID", session.id())
            .put("Name", spec.name())
            .put("Node", spec.node())
            .put("LockDelay", spec.lockDelay().toNanos())
            .put("Behavior", spec.deletesKeys() ? "delete" : "release")
            .put("TTL", spec.ttl());
    spec.nodeChecks().forEach(json.putArray("NodeChecks")::add);
    json.putNull("ServiceChecks");
    if (!spec.serviceChecks().isEmpty()) {
      ArrayNode checks = json.putArray("ServiceChecks");
      spec.serviceChecks().keySet().forEach(id -> checks.addObject().put("ID", id));
    }
    return json.put("CreateIndex", session.createIndex()).put("ModifyIndex", session.createIndex());
  }
}
