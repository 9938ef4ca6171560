package dev.muster.protocol.consul.agent;

import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.ForeignNames;
import dev.muster.discovery.health.HealthReports;
import dev.muster.discovery.instance.AgentOptions;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.Safeguards;
import dev.muster.discovery.registration.Presence;
import dev.muster.discovery.registration.Registration;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.protocol.consul.ConsulConfig;
import dev.muster.protocol.consul.GoFields;
import dev.muster.protocol.http.adapter.Exchange;
import dev.muster.service.Call;
import dev.muster.service.Versioned;
import dev.muster.service.agent.AgentService;
import dev.muster.service.agent.Extras;
import dev.muster.service.agent.InstanceIds;
import dev.muster.service.agent.NodeCheckPropagation;
import dev.muster.service.agent.NodeRecords;
import dev.muster.service.agent.NodeView;
import dev.muster.service.agent.ServiceEntry;
import dev.muster.service.discovery.NamespaceView;
import dev.muster.service.kv.KvSessionService;
import dev.muster.service.watch.ReadOptions;
import dev.muster.store.core.Limits;
import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds and changes the registrations of one node on behalf of one request. A check is stored in
 * its service's instance if it fits there, and otherwise as one of the {@link NodeRecords}.
 */
final class NodeAgent {
  private static final String DEFAULT_CHECK_PREFIX = "service:";

  private final Factory dependencies;
  private final Call call;
  private final String namespace;
  private final String node;

  @Singleton
  record Factory(AgentService agents, KvSessionService sessions, ConsulConfig config) {
    /** Returns the agent of the client's own host. */
    NodeAgent local(Exchange exchange) {
      return named(exchange, nodeOf(exchange));
    }

    NodeAgent named(Exchange exchange, String node) {
      return new NodeAgent(this, exchange, node);
    }
  }

  private NodeAgent(Factory dependencies, Exchange exchange, String node) {
    this.dependencies = dependencies;
    this.call = exchange.call();
    this.namespace = exchange.namespace();
    this.node = node;
  }

  /** Returns the name of the client's node, which is its address. */
  static String nodeOf(Exchange exchange) {
    return exchange.call().caller().address();
  }

  static MusterException unknownIdError(String kind, String id, String node) {
    return new MusterException(
        ErrorCode.UNKNOWN_INSTANCE, "Unknown " + kind + " ID \"" + id + "\" on node " + node + ".");
  }

  /** Reads the node with the given service, or with all services if the ID is null. */
  Uni<NodeView> view(@Nullable String serviceId) {
    return locate(ReadOptions.LINEARIZABLE, serviceId, view -> NodeView.of(view, node, serviceId));
  }

  /** Reads the local replica, which already has every write made through this server. */
  Uni<NodeView> localView(@Nullable String serviceId) {
    return locate(ReadOptions.LOCAL, serviceId, view -> NodeView.of(view, node, serviceId));
  }

  Uni<ServiceEntry> service(String id) {
    return view(id).map(view -> requireService(view, id));
  }

  ServiceEntry requireService(NodeView view, String id) {
    return view.service(id).orElseThrow(() -> unknownIdError("service", id, node));
  }

  /**
   * Finds the instance or record that stores a check. Heartbeats call this, so it reads locally
   * first.
   */
  Uni<ServiceEntry> findCheckHolder(String checkId) {
    String likelyService =
        checkId.substring(
            checkId.startsWith(DEFAULT_CHECK_PREFIX) ? DEFAULT_CHECK_PREFIX.length() : 0);
    Function<NamespaceView, Optional<ServiceEntry>> search =
        view ->
            ServiceEntry.registeredOn(view, node, likelyService)
                .filter(entry -> entry.storesCheck(checkId))
                .findFirst()
                .or(() -> NodeView.of(view, node).holdersOf(checkId).findFirst());
    return locate(ReadOptions.LOCAL, null, search)
        .flatMap(
            found ->
                found.isPresent()
                    ? Uni.createFrom().item(found)
                    : locate(ReadOptions.LINEARIZABLE, null, search))
        .map(found -> found.orElseThrow(() -> unknownIdError("check", checkId, node)));
  }

  boolean mayRegisterNodes() {
    return dependencies.agents.mayRegisterNodes(call, namespace);
  }

  /**
   * Registers a service, replacing any with the same ID, even under another name.
   *
   * @param before supplies a current view of the service
   * @param putNodeFields stores the node's fields, if the node has no agent
   */
  Uni<Void> register(
      Uni<NodeView> before,
      ServiceDefinition service,
      String nodeAddress,
      Consumer<Extras> putNodeFields,
      CheckBatch checks) {
    String id = service.serviceId();
    var key =
        new InstanceKey(
            namespace, ForeignNames.escape(service.serviceName()), InstanceIds.of(node, id));
    Instance instance = service.toInstance(node, nodeAddress);
    Consumer<RegistrationEditor> edit =
        editor -> {
          editor.replaceDefinition(instance, nodeAddress);
          putNodeFields.accept(editor.extras());
        };
    var initial = new Registration(instance, new Presence.Persistent());
    Function<NamespaceView, Boolean> isRenamed =
        view -> view.servicesWithId(key.id()).anyMatch(each -> !each.name().equals(key.service()));
    return before
        .chain(view -> write(view, key, id, initial, edit, checks))
        .chain(() -> locate(ReadOptions.LOCAL, id, isRenamed))
        .chain(renamed -> renamed ? deregisterOthers(key, id) : Uni.createFrom().voidItem());
  }

  /** Removes the services that have the ID under another name. */
  private Uni<Void> deregisterOthers(InstanceKey key, String id) {
    return localView(id)
        .chain(
            view ->
                inSequence(
                    view.services().stream().filter(other -> !other.key().equals(key)).toList(),
                    renamed -> deregister(view, renamed)));
  }

  Uni<Void> putChecks(ServiceEntry service, CheckBatch checks) {
    return update(service, editor -> {}, checks);
  }

  Uni<Void> update(ServiceEntry service, Consumer<RegistrationEditor> edit) {
    return update(service, edit, new CheckBatch(Map.of(), false, false));
  }

  private Uni<Void> update(
      ServiceEntry service, Consumer<RegistrationEditor> edit, CheckBatch checks) {
    return localView(service.id())
        .chain(view -> write(view, service.key(), service.id(), null, edit, checks));
  }

  /**
   * Writes an instance, and then the records of the checks that do not fit into it.
   *
   * @param initial the registration to start from if there is none, or null to fail
   */
  private Uni<Void> write(
      NodeView before,
      InstanceKey key,
      String id,
      @Nullable Registration initial,
      Consumer<RegistrationEditor> edit,
      CheckBatch checks) {
    Map<String, CheckDefinition> standalone = new ConcurrentSkipListMap<>();
    Map<String, InstanceKey> newHolders = new ConcurrentSkipListMap<>();
    return dependencies
        .agents
        .upsert(
            call,
            key,
            current -> {
              Registration base = current == null ? initial : current;
              if (base == null) {
                throw unknownIdError("service", id, node);
              }
              var editor = new RegistrationEditor(key.service(), id, base, before.extended());
              if (current == null) {
                editor.setNodeStamp(NodeCheckPropagation.initialStamp(before));
              }
              edit.accept(editor);
              standalone.clear();
              standalone.putAll(assignChecks(checks, editor, before));
              for (String check : checks.byId().keySet()) {
                // Searching the node for duplicates is slow, so it is skipped for generated
                // IDs, which no other service can have.
                if (before.holdersOf(check).allMatch(ServiceEntry::belongsToNode)
                    && !check.startsWith(DEFAULT_CHECK_PREFIX + id)) {
                  newHolders.put(check, standalone.containsKey(check) ? checkKey(check) : key);
                }
              }
              return editor.build().with(dependencies.config.safeguards());
            })
        .chain(
            written ->
                standalone.isEmpty() && !before.hasServiceRecords()
                    ? Uni.createFrom().voidItem()
                    : localView(id)
                        .chain(
                            view ->
                                replaceRecords(
                                    view,
                                    key,
                                    written.created(),
                                    new CheckBatch(
                                        standalone, checks.catalog(), checks.replace()))))
        .chain(() -> removeDuplicates(newHolders));
  }

  /**
   * Stores an instance's standalone checks. A new instance must not inherit the checks of an
   * expired one with the same key.
   */
  private Uni<Void> replaceRecords(
      NodeView view, InstanceKey key, boolean created, CheckBatch checks) {
    ServiceEntry owner =
        view.services().stream().filter(each -> each.key().equals(key)).findFirst().orElse(null);
    if (owner == null) {
      return Uni.createFrom().voidItem(); // The service was deregistered concurrently.
    }
    List<ServiceEntry> obsolete =
        view.records().stream()
            .filter(record -> record.belongsTo(owner))
            .filter(
                record ->
                    created
                        || (checks.replace()
                            && checks.byId().keySet().stream().noneMatch(record::storesCheck)))
            .toList();
    return inSequence(obsolete, this::remove).chain(() -> putRecords(view, owner, checks));
  }

  /**
   * Adds the checks that fit into the instance, and returns the others, which need their own
   * records.
   */
  private static Map<String, CheckDefinition> assignChecks(
      CheckBatch checks, RegistrationEditor editor, NodeView node) {
    editor.removeChecks(label -> checks.replace());
    Map<String, CheckDefinition> standalone = new TreeMap<>();
    checks
        .byId()
        .forEach(
            (id, check) -> {
              // A check that already has a record stays there, because moving it would lose its
              // status.
              boolean hasRecord = node.holdersOf(id).anyMatch(ServiceEntry::isRecord);
              if (hasRecord
                  || (node.extended() && !editor.canStoreCheck(id, check, checks.catalog()))) {
                editor.prepareStandaloneCheck(id, check, checks.catalog());
                standalone.put(id, check);
              } else {
                checks.put(editor, id, check);
              }
            });
    return standalone;
  }

  Uni<Void> putNodeChecks(CheckBatch checks) {
    return localView(null)
        .chain(view -> putRecords(view, null, checks))
        .chain(
            () ->
                removeDuplicates(
                    checks.byId().keySet().stream()
                        .collect(Collectors.toMap(id -> id, this::checkKey))));
  }

  /** Stores standalone checks of a service, or of the node if the owner is null. */
  private Uni<Void> putRecords(NodeView view, @Nullable ServiceEntry owner, CheckBatch checks) {
    String nodeAddress = view.address().orElse(node);
    String target = owner == null ? nodeAddress : GoFields.or(owner.address(), nodeAddress);
    return inSequence(
        List.copyOf(checks.byId().entrySet()),
        check ->
            putRecord(
                view,
                NodeRecords.checkId(check.getKey()),
                target,
                editor -> {
                  editor
                      .extras()
                      .put(Extras.Key.OWNER, owner == null ? "" : NodeRecords.owner(owner.key()));
                  editor.extras().put(Extras.Key.NODE_ADDRESS, checks.catalog() ? nodeAddress : "");
                  checks.put(editor, check.getKey(), check.getValue());
                }));
  }

  /**
   * Stores the record of a node that has no agent, and updates the node address of its services.
   */
  Uni<Void> putNode(NodeView view, String address, Consumer<Extras> putNodeFields) {
    Uni<Void> stored =
        putRecord(
            view, NodeRecords.NODE_ID, address, editor -> putNodeFields.accept(editor.extras()));
    if (view.records().stream()
        .anyMatch(
            record ->
                record.id().equals(NodeRecords.NODE_ID) && record.nodeAddress().equals(address))) {
      return stored;
    }
    return stored
        .chain(() -> localView(null))
        .chain(
            all ->
                inSequence(
                    all.services().stream()
                        .filter(
                            service ->
                                !service
                                    .extras()
                                    .text(Extras.Key.NODE_ADDRESS, address)
                                    .equals(address))
                        .toList(),
                    moved -> update(moved, editor -> editor.setNodeAddress(address))));
  }

  private Uni<Void> putRecord(
      NodeView view, String id, String address, Consumer<RegistrationEditor> edit) {
    if (!view.extended()) {
      throw new MusterException(
          ErrorCode.BAD_REQUEST,
          "Node checks and nodes without services need all members of the cluster to be upgraded.");
    }
    Extras extras = new Extras(Map.of());
    extras.put(Extras.Key.NODE, node);
    extras.put(Extras.Key.ID, id);
    var instance =
        new Instance(
            address,
            ServiceDefinition.PORT_PLACEHOLDER,
            List.of(),
            DiscoveryLimits.WEIGHT_DEFAULT,
            null,
            null,
            null,
            Collections.emptySortedSet(),
            extras.metadata());
    return dependencies
        .agents
        .upsertRecord(
            call,
            NodeRecords.key(namespace, node, id),
            current -> {
              if (current == null) {
                Limits.requireAtMost(
                    "node.checks", view.recordCount() + 1L, NodeRecords.PER_NODE_MAX, "checks");
              }
              var editor =
                  new RegistrationEditor(
                      AgentOptions.NODES_SERVICE,
                      id,
                      current == null
                          ? new Registration(instance, new Presence.Persistent())
                          : current,
                      true);
              editor.replaceDefinition(instance, address);
              edit.accept(editor);
              return editor.build().with(new Safeguards(dependencies.config.flapDamping(), false));
            })
        .replaceWithVoid();
  }

  /**
   * Removes newly registered checks from their previous owners, because a check ID is unique on its
   * node.
   */
  private Uni<Void> removeDuplicates(Map<String, InstanceKey> newHolders) {
    return inSequence(
        List.copyOf(newHolders.entrySet()),
        check ->
            locate(
                    ReadOptions.LOCAL,
                    null,
                    view ->
                        NodeView.of(view, node)
                            .holdersOf(check.getKey())
                            .filter(other -> !other.key().equals(check.getValue()))
                            .toList())
                .chain(others -> inSequence(others, other -> removeCheck(other, check.getKey()))));
  }

  private InstanceKey checkKey(String check) {
    return NodeRecords.key(namespace, node, NodeRecords.checkId(check));
  }

  Uni<Void> removeCheck(ServiceEntry holder, String id) {
    return holder.isRecord() ? remove(holder) : update(holder, editor -> editor.removeCheck(id));
  }

  Uni<Void> renew(ServiceEntry holder, HealthReports.@Nullable HealthReport report) {
    return dependencies.agents.renew(call, holder, report).replaceWithVoid();
  }

  /** Removes a service and its standalone checks. */
  Uni<Void> deregister(NodeView view, ServiceEntry service) {
    return remove(service)
        .chain(
            () ->
                inSequence(
                    view.records().stream().filter(record -> record.belongsTo(service)).toList(),
                    this::remove));
  }

  /** Removes the node with its sessions, services and checks. */
  Uni<Void> deregisterNode(NodeView view) {
    return dependencies
        .sessions
        .destroyAllOn(call, namespace, node)
        .chain(() -> inSequence(view.services(), this::remove))
        .chain(() -> inSequence(view.records(), this::remove));
  }

  private Uni<Void> remove(ServiceEntry entry) {
    return dependencies.agents.remove(call, entry).replaceWithVoid();
  }

  /**
   * Applies the node's check results to its instances and sessions, so that the client sees the
   * effects of its write immediately. Failures are ignored, because leader tasks do the same work
   * later.
   */
  Uni<Void> propagateChecks() {
    return endFailedSessions()
        .chain(() -> dependencies.agents.applyNodeChecks(namespace, node))
        .onFailure()
        .recoverWithNull();
  }

  /** The part of {@link #propagateChecks} that is needed even if no node record has changed. */
  Uni<Void> endFailedSessions() {
    return dependencies.sessions.endFailedOn(namespace, node).onFailure().recoverWithNull();
  }

  static <T> Uni<Void> inSequence(List<T> items, Function<T, Uni<Void>> action) {
    if (items.isEmpty()) {
      return Uni.createFrom().voidItem();
    }
    return Multi.createFrom()
        .iterable(items)
        .onItem()
        .transformToUniAndConcatenate(action::apply)
        .onItem()
        .ignoreAsUni();
  }

  /** Searches the node's records and one service, or all services if the ID is null. */
  private <T> Uni<T> locate(
      ReadOptions options, @Nullable String serviceId, Function<NamespaceView, T> search) {
    return dependencies
        .agents
        .locate(call, namespace, options, view -> NodeView.isLarge(view, node, serviceId), search)
        .map(Versioned::get);
  }
}
