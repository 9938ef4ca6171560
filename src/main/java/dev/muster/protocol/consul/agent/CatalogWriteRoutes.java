package dev.muster.protocol.consul.agent;

import static dev.muster.compat.consul.GoFields.or;

import dev.muster.compat.consul.GoFields;
import dev.muster.compat.consul.agent.CheckDefinition;
import dev.muster.compat.consul.agent.Extras;
import dev.muster.compat.consul.agent.NodeRecords;
import dev.muster.compat.consul.agent.NodeView;
import dev.muster.compat.consul.agent.ServiceDefinition;
import dev.muster.compat.consul.agent.ServiceEntry;
import dev.muster.protocol.consul.ConsulJson;
import dev.muster.protocol.consul.ConsulRoutes;
import dev.muster.protocol.http.adapter.Exchange;
import dev.muster.protocol.http.adapter.Routes;
import dev.muster.service.Action;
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
      @Nullable Map<String, String> taggedAddresses,
      ServiceDefinition.@Nullable Locality locality,
      @Nullable String datacenter,
      @Nullable String partition,
      @Nullable String peerName,
      @Nullable ServiceDefinition service,
      @Nullable CheckDefinition check,
      @Nullable List<CheckDefinition> checks) {

    /**
     * Returns the node's optional fields that are set, and that clients get back as they were sent.
     */
    Map<String, Object> returnedFields() {
      Map<String, Object> fields = new TreeMap<>();
      if (!GoFields.map(taggedAddresses).isEmpty()) {
        fields.put("TaggedAddresses", GoFields.map(taggedAddresses));
      }
      if (locality != null) {
        fields.put("Locality", locality);
      }
      return fields;
    }

    /** Returns the edit that stores the node's fields in a record or an instance. */
    Consumer<Extras> nodeFields(String nodeAddress) {
      return extras -> {
        extras.put(Extras.Key.NODE_ADDRESS, nodeAddress);
        extras.put(Extras.Key.NODE_ID, or(id, ""));
        extras.putJson(Extras.Key.NODE_META, GoFields.map(nodeMeta), Map.of());
        extras.putJson(Extras.Key.NODE_FIELDS, returnedFields(), Map.of());
      };
    }
  }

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
    NodeAgent agent = agents.named(exchange, GoFields.required("Node", body.node));
    agent.requireLocal(body);
    ServiceDefinition service = body.service;
    if (service == null || !CheckDefinition.all(body.check, body.checks).isEmpty()) {
      return registerAll(agent, body);
    }
    return agent
        .reader()
        .localView(service.serviceId())
        .onFailure() // For example, the namespace may not have reached this server yet.
        .recoverWithNull()
        .chain(view ->
            view == null ? registerAll(agent, body) : addService(agent, view, service, body));
  }

  /**
   * Adds a service to a known node in a single transaction, which is all that most requests need.
   *
   * <p>The view may be stale. After the write, this server has every change that preceded the
   * request. If one of them changed the node's record, the request is carried out again in full.
   */
  static Uni<Void> addService(
      NodeAgent agent, NodeView view, ServiceDefinition service, Register body) {
    ServiceEntry record = view.soleRecord().orElse(null);
    if (record == null) {
      return registerAll(agent, body);
    }
    String address =
        body.skipNodeUpdate ? record.nodeAddress() : GoFields.required("Address", body.address);
    Consumer<Extras> putNodeFields = body.nodeFields(address);
    if (!body.skipNodeUpdate && !hasNodeFields(view, putNodeFields)) {
      return registerAll(agent, body);
    }
    var noChecks = new CheckBatch(Map.of(), true, false);
    return agent
        .register(Uni.createFrom().item(view), service, address, putNodeFields, noChecks)
        .chain(
            () -> agent.isCurrent(record) ? agent.endFailedSessions() : registerAll(agent, body));
  }

  /** Registers whatever differs from a linearizable view of the node. */
  private static Uni<Void> registerAll(NodeAgent agent, Register body) {
    String serviceId = body.service == null ? "" : body.service.serviceId();
    boolean affectsOtherServices =
        serviceId.isEmpty()
            || !List.of("", serviceId).containsAll(groupChecksByService(body, "").keySet());
    return agent
        .reader()
        .view(affectsOtherServices ? null : serviceId)
        .chain(view -> registerAll(agent, view, body));
  }

  private static Uni<Void> registerAll(NodeAgent agent, NodeView view, Register body) {
    ServiceDefinition service = body.service;
    Optional<String> existingAddress = body.skipNodeUpdate ? view.address() : Optional.empty();
    String address = existingAddress.orElseGet(() -> GoFields.required("Address", body.address));
    Consumer<Extras> putNodeFields = body.nodeFields(address);
    // If the node record cannot be stored, the caller can still register a service. The service
    // then carries the node's fields.
    boolean storesNode = agent.mayRegisterNodes();
    String serviceId = service == null ? "" : service.serviceId();
    Map<String, Map<String, CheckDefinition>> checks =
        groupChecksByService(body, storesNode ? "" : serviceId);
    for (String owner : checks.keySet()) {
      if (!owner.isEmpty() && !owner.equals(serviceId) && view.service(owner).isEmpty()) {
        throw NodeAgent.unknownIdError("service", owner, or(body.node, ""));
      }
    }

    boolean keepsNode =
        existingAddress.isPresent() || (service != null && hasNodeFields(view, putNodeFields));
    Uni<Void> writes = Uni.createFrom().voidItem();
    if (!keepsNode && (storesNode || (service == null && checks.isEmpty()))) {
      writes = writes.chain(() -> agent.putNode(view, address, putNodeFields));
    }
    if (service != null) {
      var serviceChecks =
          new CheckBatch(
              Objects.requireNonNullElse(checks.remove(serviceId), Map.of()), true, false);
      Uni<NodeView> before = Uni.createFrom().deferred(() -> agent.reader().localView(serviceId));
      writes =
          writes.chain(
              () -> agent.register(before, service, address, putNodeFields, serviceChecks));
    }
    for (var ownerChecks : checks.entrySet()) {
      var batch = new CheckBatch(ownerChecks.getValue(), true, false);
      writes =
          writes.chain(() ->
              ownerChecks.getKey().isEmpty()
                  ? agent.putNodeChecks(batch)
                  : agent.putChecks(view.service(ownerChecks.getKey()).orElseThrow(), batch));
    }
    return writes.call(agent::propagateChecks);
  }

  /** Returns whether the node's record exists and already has the fields. */
  private static boolean hasNodeFields(NodeView view, Consumer<Extras> putNodeFields) {
    for (ServiceEntry record : view.records()) {
      if (record.id().equals(NodeRecords.NODE_ID)) {
        Extras updated = new Extras(record.extras().metadata());
        putNodeFields.accept(updated);
        return updated.metadata().equals(record.extras().metadata());
      }
    }
    return false;
  }

  /** Validates the checks and groups them by service ID. Node checks have an empty service ID. */
  private static Map<String, Map<String, CheckDefinition>> groupChecksByService(
      Register body, String defaultServiceId) {
    List<CheckDefinition> all = CheckDefinition.all(body.check, body.checks);
    Limits.requireAtMost("node.checks", all.size(), NodeRecords.PER_NODE_MAX, "checks");
    Map<String, Map<String, CheckDefinition>> checks = new TreeMap<>();
    for (CheckDefinition check : all) {
      check.initialStatus(); // Rejects an invalid status before anything is written.
      checks
          .computeIfAbsent(or(check.serviceId(), defaultServiceId), owner -> new LinkedHashMap<>())
          .put(GoFields.required("CheckID", check.idOr(or(check.name(), ""))), check);
    }
    return checks;
  }

  /** Removes the service if one is named, else the check, else the whole node. */
  private Uni<?> deregister(Exchange exchange, Deregister body) {
    NodeAgent agent = agents.named(exchange, GoFields.required("Node", body.node));
    String serviceId = or(body.serviceId, "");
    String checkId = or(body.checkId, "");
    return agent
        .reader()
        .view(serviceId.isEmpty() ? null : serviceId)
        .call(view -> {
          if (!serviceId.isEmpty()) {
            return NodeAgent.inSequence(
                view.service(serviceId).stream().toList(),
                service -> agent.deregister(view, service));
          }
          return checkId.isEmpty()
              ? agent.deregisterNode(view)
              : NodeAgent.inSequence(
                  view.holdersOf(checkId).toList(), holder -> agent.removeCheck(holder, checkId));
        })
        .call(agent::propagateChecks);
  }
}
