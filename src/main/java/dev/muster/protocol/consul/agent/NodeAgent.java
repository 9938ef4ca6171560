package dev.muster.protocol.consul.agent;

import dev.muster.compat.consul.GoFields;
import dev.muster.compat.consul.agent.AgentService;
import dev.muster.compat.consul.agent.CheckDefinition;
import dev.muster.compat.consul.agent.Extras;
import dev.muster.compat.consul.agent.HealthCheck;
import dev.muster.compat.consul.agent.InstanceIds;
import dev.muster.compat.consul.agent.NodeCheckPropagation;
import dev.muster.compat.consul.agent.NodeRecords;
import dev.muster.compat.consul.agent.NodeView;
import dev.muster.compat.consul.agent.ServiceDefinition;
import dev.muster.compat.consul.agent.ServiceEntry;
import dev.muster.compat.consul.kv.KvSessionService;
import dev.muster.discovery.ForeignNames;
import dev.muster.discovery.health.HealthReports;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.registration.Presence;
import dev.muster.discovery.registration.Registration;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.protocol.consul.ConsulConfig;
import dev.muster.protocol.http.adapter.Exchange;
import dev.muster.service.Call;
import dev.muster.service.watch.ReadOptions;
import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Changes the registrations of one node on behalf of one request. A check is stored in its
 * service's instance if it fits there, and otherwise as one of the {@link NodeRecords}.
 */
final class NodeAgent {
  private final Factory dependencies;
  private final Call call;
  private final String namespace;
  private final String node;
  private final NodeReader reader;
  private final RecordWriter records;

  @Singleton
  record Factory(AgentService agents, KvSessionService sessions, ConsulConfig config) {
    /** Returns the agent of the client's own host. */
    NodeAgent local(Exchange exchange) {
      return named(exchange, nodeOf(exchange));
    }

    NodeAgent named(Exchange exchange, String node) {
      return new NodeAgent(this, exchange.call(), exchange.namespace(), node);
    }
  }

  NodeAgent(Factory dependencies, Call call, String namespace, String node) {
    this.dependencies = dependencies;
    this.call = call;
    this.namespace = namespace;
    this.node = node;
    this.reader = new NodeReader(dependencies.agents, call, namespace, node);
    this.records =
        new RecordWriter(dependencies.agents, dependencies.config, call, namespace, node);
  }

  /** Returns the name of the client's node, which is its address. */
  static String nodeOf(Exchange exchange) {
    return exchange.call().caller().address();
  }

  static MusterException unknownIdError(String kind, String id, String node) {
    return new MusterException(
        ErrorCode.UNKNOWN_INSTANCE, "Unknown " + kind + " ID \"" + id + "\" on node " + node + ".");
  }

  /** Rejects a registration for another datacenter, partition or peer. */
  void requireLocal(CatalogWriteRoutes.Register request) {
    requireLocal("Datacenter", request.datacenter(), dependencies.config.datacenter());
    requireLocal("Partition", request.partition(), "default");
    if (GoFields.isSet(request.peerName())) {
      throw MusterException.invalidField("PeerName", "is not supported: Muster has no peers");
    }
    if (request.service() != null) {
      requireLocal(request.service());
    }
  }

  private void requireLocal(ServiceDefinition service) {
    requireLocal("Namespace", service.namespace(), namespace);
    requireLocal("Partition", service.partition(), "default");
  }

  /** Rejects a field that would place a registration elsewhere than the request's URL does. */
  private static void requireLocal(String field, @Nullable String value, String local) {
    if (!GoFields.or(value, local).equalsIgnoreCase(local) && !"default".equals(value)) {
      throw MusterException.invalidField(
          field, "must be empty or '" + local + "', which this request addresses");
    }
  }

  NodeReader reader() {
    return reader;
  }

  boolean isCurrent(ServiceEntry entry) {
    return dependencies.agents.isCurrent(entry);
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
    requireLocal(service);
    String id = service.serviceId();
    InstanceKey key = key(service);
    Instance instance = service.toInstance(node, nodeAddress);
    Consumer<RegistrationEditor> edit =
        editor -> {
          editor.replaceDefinition(instance, nodeAddress);
          putNodeFields.accept(editor.extras());
        };
    var initial = new Registration(instance, new Presence.Persistent());
    return before.chain(view ->
        write(view, key, id, initial, edit, checks)
            .chain(alone -> alone ? Uni.createFrom().voidItem() : reconcile(view, key, id)));
  }

  /** Removes the registrations that a service has left behind at earlier client addresses. */
  Uni<Void> removePredecessors(ServiceDefinition service) {
    return GoFields.isSet(service.address())
        ? dependencies.agents.removePredecessors(call, key(service))
        : Uni.createFrom().voidItem();
  }

  private InstanceKey key(ServiceDefinition service) {
    return new InstanceKey(
        namespace,
        ForeignNames.escape(service.serviceName()),
        InstanceIds.of(node, service.serviceId()));
  }

  /** Completes a registration on a node that has standalone checks, or the ID under two names. */
  private Uni<Void> reconcile(NodeView before, InstanceKey key, String id) {
    // If the view showed no checks, the instance was written without their results.
    return deregisterOthers(key, id)
        .chain(() ->
            before.soleRecord().isPresent() ? propagateChecks() : Uni.createFrom().voidItem());
  }

  /** Removes the services that have the ID under another name. */
  private Uni<Void> deregisterOthers(InstanceKey key, String id) {
    return reader
        .localView(id)
        .chain(view ->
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
    return reader
        .localView(service.id())
        .chain(view -> write(view, service.key(), service.id(), null, edit, checks))
        .replaceWithVoid();
  }

  /**
   * Writes an instance, and then the records of the checks that do not fit into it.
   *
   * @param before may be stale, so it must not decide what is left to do after the write
   * @param initial the registration to start from if there is none, or null to fail
   * @return whether the instance {@linkplain NodeView#isAlone was alone} right after its write
   */
  private Uni<Boolean> write(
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
              var editor = new RegistrationEditor(key.service(), id, base);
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
                    && !check.startsWith(NodeReader.DEFAULT_CHECK_PREFIX + id)) {
                  newHolders.put(
                      check, standalone.containsKey(check) ? records.checkKey(check) : key);
                }
              }
              return editor.build().with(dependencies.config.safeguards());
            })
        .chain(written -> {
          var remaining = new CheckBatch(standalone, checks.catalog(), checks.replace());
          return replaceRecords(key, id, written.created(), remaining);
        })
        .call(() -> removeDuplicates(newHolders));
  }

  /** Replaces an instance's standalone checks, and returns whether it was alone before that. */
  private Uni<Boolean> replaceRecords(
      InstanceKey key, String id, boolean created, CheckBatch checks) {
    boolean alone = dependencies.agents.isAlone(call, node, key);
    return alone && checks.byId().isEmpty()
        ? Uni.createFrom().item(true)
        : reader
            .localView(id)
            .chain(view -> records.replaceChecks(view, key, created, checks))
            .replaceWith(alone);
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
        .forEach((id, check) -> {
          // A check that already has a record stays there, because moving it would lose its
          // status.
          boolean hasRecord = node.holdersOf(id).anyMatch(ServiceEntry::isRecord);
          if (hasRecord || !editor.canStoreCheck(id, check, checks.catalog())) {
            editor.prepareStandaloneCheck(id, check, checks.catalog());
            standalone.put(id, check);
          } else {
            checks.put(editor, id, check);
          }
        });
    return standalone;
  }

  Uni<Void> putNodeChecks(CheckBatch checks) {
    return reader
        .localView(null)
        .chain(view -> records.putChecks(view, null, checks))
        .chain(() ->
            removeDuplicates(
                checks.byId().keySet().stream()
                    .collect(Collectors.toMap(id -> id, records::checkKey))));
  }

  /**
   * Stores the record of a node that has no agent, and updates the node address of its services.
   */
  Uni<Void> putNode(NodeView view, String address, Consumer<Extras> putNodeFields) {
    Uni<Void> stored =
        records.put(
            view, NodeRecords.NODE_ID, address, editor -> putNodeFields.accept(editor.extras()));
    if (view.records().stream()
        .anyMatch(record ->
            record.id().equals(NodeRecords.NODE_ID) && record.nodeAddress().equals(address))) {
      return stored;
    }
    return stored
        .chain(() -> reader.localView(null))
        .chain(all ->
            inSequence(
                all.services().stream()
                    .filter(service ->
                        !service.extras().text(Extras.Key.NODE_ADDRESS, address).equals(address))
                    .toList(),
                moved -> update(moved, editor -> editor.setNodeAddress(address))));
  }

  /**
   * Removes newly registered checks from their previous owners, because a check ID is unique on its
   * node.
   */
  private Uni<Void> removeDuplicates(Map<String, InstanceKey> newHolders) {
    return inSequence(
        List.copyOf(newHolders.entrySet()),
        check ->
            reader
                .locate(
                    ReadOptions.LOCAL,
                    null,
                    view ->
                        NodeView.of(view, node)
                            .holdersOf(check.getKey())
                            .filter(other -> !other.key().equals(check.getValue()))
                            .toList())
                .chain(others -> inSequence(others, other -> removeCheck(other, check.getKey()))));
  }

  Uni<Void> removeCheck(ServiceEntry holder, String id) {
    return holder.isRecord() ? remove(holder) : update(holder, editor -> editor.removeCheck(id));
  }

  Uni<Void> renew(ServiceEntry holder, HealthCheck check, HealthReports.HealthReport report) {
    return dependencies.agents.renew(call, holder, check, report).replaceWithVoid();
  }

  /** Removes a service and its standalone checks. */
  Uni<Void> deregister(NodeView view, ServiceEntry service) {
    return remove(service)
        .chain(() ->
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
}
