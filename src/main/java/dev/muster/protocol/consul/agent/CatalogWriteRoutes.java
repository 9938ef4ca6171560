package dev.muster.protocol.consul.agent;

import static dev.muster.protocol.consul.agent.Fields.or;

import dev.muster.core.Limits;
import dev.muster.discovery.check.CheckLimits;
import dev.muster.protocol.consul.ConsulJson;
import dev.muster.protocol.consul.ConsulRoutes;
import dev.muster.protocol.consul.catalog.Extras;
import dev.muster.protocol.http.adapter.Exchange;
import dev.muster.protocol.http.adapter.Routes;
import dev.muster.service.Action;
import dev.muster.service.ServiceException;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Registers and deregisters services on any named node, typically external ones. */
@Singleton
class CatalogWriteRoutes implements ConsulRoutes {
  private final NodeAgent.Factory agents;

  record Register(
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
    List<CheckDefinition> checks = CheckDefinition.all(body.check, body.checks);
    Limits.atMost("instance.checks", checks.size(), CheckLimits.CHECKS_MAX, "checks");
    ServiceDefinition service = body.service;
    if (service == null && checks.isEmpty()) {
      throw ServiceException.invalidField(
          "Service", "is required, because a node exists only while it has services");
    }
    String id = service == null ? checks.get(0).requireServiceId("") : service.serviceId();
    if (!checks.stream().allMatch(check -> check.requireServiceId(id).equals(id))) {
      throw ServiceException.invalidField("Checks", "must all belong to service '" + id + "'");
    }
    Consumer<RegistrationEditor> putChecks = editor -> checks.forEach(editor::putCatalogCheck);
    if (service == null) {
      return agent.service(id).call(entry -> agent.update(entry, putChecks));
    }
    String address = Fields.required("Address", body.address);
    return agent.register(
        service,
        address,
        putChecks.andThen(
            editor -> {
              editor.extras().put(Extras.Key.NODE_ADDRESS, address);
              editor.extras().putJson(Extras.Key.NODE_META, Fields.map(body.nodeMeta), Map.of());
            }));
  }

  /** Removes a service, or else a check, or else the whole node. */
  private Uni<?> deregister(Exchange exchange, Deregister body) {
    NodeAgent agent = agents.named(exchange, Fields.required("Node", body.node));
    String serviceId = Fields.isSet(body.serviceId) ? body.serviceId : null;
    String checkId = or(body.checkId, "");
    return agent
        .list(serviceId)
        .call(
            entries ->
                serviceId != null || checkId.isEmpty()
                    ? NodeAgent.inSequence(entries, agent::deregister)
                    : NodeAgent.inSequence(
                        entries.stream().filter(entry -> entry.check(checkId).isPresent()).toList(),
                        entry -> agent.update(entry, editor -> editor.removeCheck(checkId))));
  }
}
