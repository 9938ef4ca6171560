package dev.muster.protocol.consul.agent;

import static dev.muster.protocol.consul.agent.Fields.or;

import dev.muster.protocol.consul.ConsulJson;
import dev.muster.protocol.consul.ConsulRoutes;
import dev.muster.protocol.http.adapter.Exchange;
import dev.muster.protocol.http.adapter.Routes;
import dev.muster.service.Action;
import dev.muster.service.agent.Extras;
import dev.muster.service.agent.NodeRecords;
import dev.muster.service.agent.NodeView;
import dev.muster.store.core.Limits;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Registers and deregisters named nodes, typically external ones, with their services and checks.
 */
@Singleton
class CatalogWriteRoutes implements ConsulRoutes {
  private final NodeAgent.Factory agents;

  record Register(
      @Nullable String id,
      boolean skipNodeUpdate,
      @Nullable String node,
      @Nullable String address,
      @Nullable Map<String, String> nodeMeta,
      @Nullable ServiceDefinition service,
      @Nullable CheckDefinition check,
      @Nullable List<CheckDefinition> checks) {}

  record Deregister(@Nullable String node, @Nullable String serviceId, @Nullable String checkId) {}

  CatalogWriteRoutes(NodeAgent.Factory agents) {
    this.agents = agents;
  }

  @Override
  public void addTo(Routes routes) {
    routes
        .put(
            "catalog/register",
            Action.INSTANCE_PUT,
            exchange ->
                ConsulJson.read(exchange, Register.class)
                    .call(body -> register(exchange, body))
                    .replaceWith(ConsulJson.ok(true)))
        .put(
            "catalog/deregister",
            Action.INSTANCE_DELETE,
            exchange ->
                ConsulJson.read(exchange, Deregister.class)
                    .call(body -> deregister(exchange, body))
                    .replaceWith(ConsulJson.ok(true)));
  }

  private Uni<?> register(Exchange exchange, Register body) {
    NodeAgent agent = agents.named(exchange, Fields.required("Node", body.node));
    String serviceId = body.service == null ? "" : body.service.serviceId();
    boolean touchesOthers =
        serviceId.isEmpty() || !List.of("", serviceId).containsAll(byService(body, "").keySet());
    return agent
        .view(touchesOthers ? null : serviceId)
        .call(view -> register(agent, view, body))
        .call(agent::settle);
  }

  private static Uni<Void> register(NodeAgent agent, NodeView view, Register body) {
    ServiceDefinition service = body.service;
    Optional<String> known = view.address().filter(any -> body.skipNodeUpdate);
    String address = known.orElseGet(() -> Fields.required("Address", body.address));
    Consumer<Extras> describeNode =
        extras -> {
          extras.put(Extras.Key.NODE_ADDRESS, address);
          extras.put(Extras.Key.NODE_ID, or(body.id, ""));
          extras.putJson(Extras.Key.NODE_META, Fields.map(body.nodeMeta), Map.of());
        };
    // If the node record cannot be stored, the caller can still register a service. The service
    // then carries the node's fields.
    boolean storesNode = view.extended() && agent.mayRegisterNodes();
    String serviceId = service == null ? "" : service.serviceId();
    Map<String, Map<String, CheckDefinition>> checks = byService(body, storesNode ? "" : serviceId);
    for (String owner : checks.keySet()) {
      if (!owner.isEmpty() && !owner.equals(serviceId) && view.service(owner).isEmpty()) {
        throw NodeAgent.unknown("service", owner, or(body.node, ""));
      }
    }

    Uni<Void> done = Uni.createFrom().voidItem();
    if (known.isEmpty() && (storesNode || (service == null && checks.isEmpty()))) {
      done = done.chain(() -> agent.putNode(view, address, describeNode));
    }
    if (service != null) {
      var own =
          new CheckBatch(
              Objects.requireNonNullElse(checks.remove(serviceId), Map.of()), true, false);
      done = done.chain(() -> agent.register(service, address, describeNode, own));
    }
    for (var others : checks.entrySet()) {
      var batch = new CheckBatch(others.getValue(), true, false);
      done =
          done.chain(
              () ->
                  others.getKey().isEmpty()
                      ? agent.putNodeChecks(batch)
                      : agent.putChecks(view.service(others.getKey()).orElseThrow(), batch));
    }
    return done;
  }

  /** Validates the checks and groups them by service ID. Node checks have an empty service ID. */
  private static Map<String, Map<String, CheckDefinition>> byService(
      Register body, String otherwise) {
    List<CheckDefinition> all = CheckDefinition.all(body.check, body.checks);
    Limits.atMost("node.checks", all.size(), NodeRecords.PER_NODE_MAX, "checks");
    Map<String, Map<String, CheckDefinition>> checks = new TreeMap<>();
    for (CheckDefinition check : all) {
      check.initialStatus(); // Rejects an invalid status before anything is written.
      checks
          .computeIfAbsent(or(check.serviceId(), otherwise), owner -> new LinkedHashMap<>())
          .put(Fields.required("CheckID", check.idOr(or(check.name(), ""))), check);
    }
    return checks;
  }

  /** Removes a service, or else a check, or else the whole node. */
  private Uni<?> deregister(Exchange exchange, Deregister body) {
    NodeAgent agent = agents.named(exchange, Fields.required("Node", body.node));
    String serviceId = or(body.serviceId, "");
    String checkId = or(body.checkId, "");
    return agent
        .view(serviceId.isEmpty() ? null : serviceId)
        .call(
            view -> {
              if (!serviceId.isEmpty()) {
                return NodeAgent.inSequence(
                    view.service(serviceId).stream().toList(),
                    service -> agent.deregister(view, service));
              }
              return checkId.isEmpty()
                  ? agent.deregisterNode(view)
                  : NodeAgent.inSequence(
                      view.holdersOf(checkId).toList(),
                      holder -> agent.removeCheck(holder, checkId));
            })
        .call(agent::settle);
  }
}
