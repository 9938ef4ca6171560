package dev.muster.protocol.consul.agent;

import static dev.muster.compat.consul.GoFields.or;

import dev.muster.compat.consul.GoFields;
import dev.muster.compat.consul.agent.CheckDefinition;
import dev.muster.compat.consul.agent.CheckLabel;
import dev.muster.compat.consul.agent.Extras;
import dev.muster.compat.consul.agent.HealthCheck;
import dev.muster.compat.consul.agent.ServiceDefinition;
import dev.muster.compat.consul.agent.ServiceEntry;
import dev.muster.discovery.health.HealthReports;
import dev.muster.discovery.health.check.CheckLimits;
import dev.muster.discovery.registration.Requester;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.protocol.consul.ConsulJson;
import dev.muster.protocol.consul.ConsulRoutes;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.adapter.Exchange;
import dev.muster.protocol.http.adapter.Routes;
import dev.muster.service.Action;
import dev.muster.service.Errors;
import dev.muster.service.discovery.DrainService;
import dev.muster.service.discovery.HostService;
import dev.muster.store.core.Limits;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Registration, heartbeats and maintenance under {@code /v1/agent}, for the client's own node. */
@Singleton
class AgentWriteRoutes implements ConsulRoutes {
  private static final String NO_REASON = "No reason was given.";
  private static final String REPLACE_CHECKS = "replace-existing-checks";

  private final NodeAgent.Factory agents;
  private final DrainService drains;
  private final HostService hosts;

  record CheckUpdate(@Nullable String status, @Nullable String output) {}

  AgentWriteRoutes(NodeAgent.Factory agents, DrainService drains, HostService hosts) {
    this.agents = agents;
    this.drains = drains;
    this.hosts = hosts;
  }

  @Override
  public void addTo(Routes routes) {
    put(
        routes,
        "service/register",
        Action.INSTANCE_PUT,
        exchange ->
            ConsulJson.read(exchange, ServiceDefinition.class)
                .call(service -> register(exchange, service)));
    put(routes, "service/deregister/{*id}", Action.INSTANCE_DELETE, this::deregister);
    put(routes, "service/maintenance/{*id}", Action.DRAIN_PUT, this::serviceMaintenance);
    put(routes, "maintenance", Action.MAINTENANCE_PUT, this::nodeMaintenance);
    put(
        routes,
        "check/register",
        Action.INSTANCE_PUT,
        exchange ->
            ConsulJson.read(exchange, CheckDefinition.class)
                .call(check -> registerCheck(exchange, check)));
    put(routes, "check/deregister/{*id}", Action.INSTANCE_PUT, this::deregisterCheck);
    put(routes, "check/update/{*id}", Action.INSTANCE_PUT, this::updateCheck);
    for (String status : List.of("pass", "warn", "fail")) {
      put(
          routes,
          "check/" + status + "/{*id}",
          Action.INSTANCE_PUT,
          exchange ->
              heartbeat(
                  exchange, HealthReports.HealthReport.of(status, exchange.parameter("note", ""))));
    }
  }

  private static void put(
      Routes routes, String path, Action action, Function<Exchange, Uni<?>> write) {
    routes.put(
        "agent/" + path, action, exchange -> write.apply(exchange).replaceWith(HttpResult.of(200)));
  }

  private Uni<?> register(Exchange exchange, ServiceDefinition service) {
    boolean replace =
        exchange.has(REPLACE_CHECKS)
            && GoFields.parseBoolean(REPLACE_CHECKS, exchange.parameter(REPLACE_CHECKS, "true"));
    var checks =
        CheckDefinition.all(service.check(), service.checks()).stream()
            .filter(check -> !check.isBlank())
            .toList();
    Limits.requireAtMost("instance.checks", checks.size(), CheckLimits.CHECKS_MAX, "checks");
    Map<String, CheckDefinition> byId = new LinkedHashMap<>();
    for (int i = 0; i < checks.size(); i++) {
      byId.put(
          or(checks.get(i).checkId(), CheckLabel.defaultId(service.serviceId(), i, checks.size())),
          checks.get(i));
    }
    NodeAgent agent = agents.local(exchange);
    return agent
        .register(
            agent.reader().localView(service.serviceId()),
            service,
            NodeAgent.nodeOf(exchange),
            extras -> {},
            new CheckBatch(byId, false, replace))
        .call(() -> agent.removePredecessors(service))
        .call(agent::propagateChecks);
  }

  private Uni<?> deregister(Exchange exchange) {
    String id = exchange.path("id");
    NodeAgent agent = agents.local(exchange);
    return agent
        .reader()
        .view(id)
        .call(view ->
            view.service(id)
                .map(service -> agent.deregister(view, service))
                .orElseGet(() -> agent.reader().refuseDeregistration(id)))
        .call(agent::propagateChecks);
  }

  private Uni<?> registerCheck(Exchange exchange, CheckDefinition check) {
    CheckBatch batch = CheckBatch.of(check.idOr(GoFields.required("Name", check.name())), check);
    String serviceId = or(check.serviceId(), "");
    NodeAgent agent = agents.local(exchange);
    Uni<Void> written =
        serviceId.isEmpty()
            ? agent.putNodeChecks(batch)
            : agent.reader().service(serviceId).chain(service -> agent.putChecks(service, batch));
    return written.call(agent::propagateChecks);
  }

  private Uni<?> deregisterCheck(Exchange exchange) {
    String id = exchange.path("id");
    NodeAgent agent = agents.local(exchange);
    return agent
        .reader()
        .findCheckHolder(id)
        .call(checkHolder ->
            id.equals(HealthCheck.SERVICE_MAINTENANCE + checkHolder.id())
                ? setMaintenance(exchange, checkHolder, "")
                : agent.removeCheck(checkHolder, id))
        .call(agent::propagateChecks);
  }

  private Uni<?> updateCheck(Exchange exchange) {
    return ConsulJson.read(exchange, CheckUpdate.class)
        .map(update ->
            new HealthReports.HealthReport(
                GoFields.status(or(update.status, "")), or(update.output, "")))
        .call(report -> heartbeat(exchange, report));
  }

  private Uni<?> heartbeat(Exchange exchange, HealthReports.HealthReport report) {
    String id = exchange.path("id");
    NodeAgent agent = agents.local(exchange);
    return agent
        .reader()
        .findCheckHolder(id)
        .call(entry -> {
          HealthCheck check = entry.check(id).orElseThrow();
          if (!check.type().equals("ttl")) {
            throw new MusterException(
                ErrorCode.BAD_REQUEST, "Check \"" + id + "\" is not a TTL check.");
          }
          Uni<Void> renewed = agent.renew(entry, check, report);
          return check.staysPassing(report.health())
              ? renewed
              : renewed.call(agent::propagateChecks);
        });
  }

  private Uni<?> serviceMaintenance(Exchange exchange) {
    String reason = maintenanceReason(exchange);
    return agents
        .local(exchange)
        .reader()
        .service(exchange.path("id"))
        .call(entry -> setMaintenance(exchange, entry, reason));
  }

  private Uni<?> setMaintenance(Exchange exchange, ServiceEntry entry, String reason) {
    return agents
        .local(exchange)
        .update(entry, editor -> editor.extras().put(Extras.Key.MAINTENANCE, reason))
        .call(() ->
            reason.isEmpty()
                ? drains.cancel(exchange.call(), entry.key(), Requester.ANYONE)
                : drains.drain(exchange.call(), entry.key(), Requester.ANYONE, Duration.ZERO));
  }

  private Uni<?> nodeMaintenance(Exchange exchange) {
    String reason = maintenanceReason(exchange);
    String node = NodeAgent.nodeOf(exchange);
    return reason.isEmpty()
        ? hosts
            .endMaintenance(exchange.call(), node)
            .onFailure(failure -> Errors.of(failure).code() == ErrorCode.UNKNOWN_HOST)
            .recoverWithNull()
        : hosts.beginMaintenance(exchange.call(), node, reason, null);
  }

  /** Returns the reason for enabling maintenance, or an empty string to disable it. */
  private static String maintenanceReason(Exchange exchange) {
    return GoFields.parseBoolean("enable", exchange.required("enable"))
        ? exchange.parameter("reason", NO_REASON)
        : "";
  }
}
