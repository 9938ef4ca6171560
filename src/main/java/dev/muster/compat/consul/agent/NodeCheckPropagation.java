package dev.muster.compat.consul.agent;

import dev.muster.discovery.instance.AgentOptions;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.service.discovery.ServiceView;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.leader.Job;
import dev.muster.store.leader.Leadership;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Copies failing standalone checks (see {@link NodeRecords}) into the status of their instances, so
 * that every protocol sees them. It also updates a stamp attribute on an instance whenever its
 * node's records change, which advances the service's index and wakes its blocking queries.
 *
 * <p>A request does this for the Consul node that it changes. The leader does it for expiries and
 * probe results, and removes the checks of deleted services.
 */
public final class NodeCheckPropagation extends Job {
  private static final int COMPONENTS_MAX = 16;
  private static final long SWEEP_INTERVAL_MILLIS = 60_000;

  /** How often to look for updates that a request left undone, which visits many instances. */
  private static final long REPAIR_INTERVAL_MILLIS = 2_000;

  /** By namespace, a revision at which every instance was up to date. */
  private final Map<String, Long> upToDateAt = new HashMap<>();

  private long lastSweepMillis;
  private long lastRepairMillis;

  public NodeCheckPropagation(Leadership leader) {
    super(leader, "the propagation of Consul's node checks");
  }

  /** Updates the instances on one Consul node. The leader completes any updates that remain. */
  public static CompletableFuture<?> update(ReplicatedStore store, String namespace, String node) {
    State state = store.local();
    Stream<Path> instances =
        state.tree().instances().withIdPrefix(namespace, InstanceIds.prefix(node));
    return write(store, state, List.of(), updates(state, namespace, instances));
  }

  /**
   * Returns the stamp with which a new instance needs no update, or an empty one if the node has
   * standalone checks, whose results must be copied.
   */
  public static String initialStamp(NodeView node) {
    return node.soleRecord().map(record -> stamp(1, record.stat().modifiedRevision())).orElse("");
  }

  @Override
  protected boolean isDue(State state) {
    boolean repair = leader.termMillis() - lastRepairMillis >= REPAIR_INTERVAL_MILLIS;
    for (var namespace : state.tree().children(InstanceKey.SERVICES).entrySet()) {
      Node records = namespace.getValue().child(AgentOptions.NODES_SERVICE);
      if (records != null && (repair || haveChanged(namespace.getKey(), records))) {
        return true;
      }
    }
    return false;
  }

  private boolean haveChanged(String namespace, Node records) {
    return records.stat().subtreeRevision() > upToDateAt.getOrDefault(namespace, 0L);
  }

  @Override
  protected void run(State state) {
    long nowMillis = leader.termMillis();
    boolean sweep = nowMillis - lastSweepMillis >= SWEEP_INTERVAL_MILLIS;
    lastSweepMillis = sweep ? nowMillis : lastSweepMillis;
    boolean repair = sweep || nowMillis - lastRepairMillis >= REPAIR_INTERVAL_MILLIS;
    lastRepairMillis = repair ? nowMillis : lastRepairMillis;
    Map<String, Node> all = state.tree().children(InstanceKey.SERVICES);
    upToDateAt.keySet().retainAll(all.keySet());
    List<Guard> fence = List.of(leader.fence());
    all.forEach((namespace, services) -> {
      Node records = services.child(AgentOptions.NODES_SERVICE);
      if (records == null || !(repair || haveChanged(namespace, records))) {
        return;
      }
      long since = haveChanged(namespace, records) ? 0 : upToDateAt.getOrDefault(namespace, 0L);
      List<Change> changes = updates(state, namespace, changedAfter(since, namespace, services));
      if (changes.isEmpty()) {
        upToDateAt.put(namespace, state.revision());
      }
      overlap(write(leader.store(), state, fence, changes));
      if (sweep) {
        overlap(write(leader.store(), state, fence, deleteOrphanedChecks(state, namespace)));
      }
    });
  }

  /** Returns the instances that changed after a revision. */
  private static Stream<Path> changedAfter(long revision, String namespace, Node services) {
    Path parent = InstanceKey.SERVICES.trustedChild(namespace);
    return services.children().entrySet().stream()
        .filter(service -> service.getValue().stat().subtreeRevision() > revision)
        .flatMap(service ->
            InstanceKey.instances(service.getValue()).entrySet().stream()
                .filter(instance -> instance.getValue().stat().modifiedRevision() > revision)
                .map(instance ->
                    parent.trustedChild(service.getKey()).trustedChild(instance.getKey())));
  }

  /** Returns a batch of updates for those of the instances whose stamp is outdated. */
  private static List<Change> updates(State state, String namespace, Stream<Path> instances) {
    Node records =
        state.tree().find(InstanceKey.servicePath(namespace, AgentOptions.NODES_SERVICE));
    if (records == null) {
      return List.of();
    }
    Map<String, String> stamps = new HashMap<>();
    return instances
        .filter(path -> !path.parent().name().equals(AgentOptions.NODES_SERVICE))
        .flatMap(path -> {
          String id = path.name();
          String stamp =
              stamps.computeIfAbsent(
                  id.substring(0, id.indexOf(':') + 1), node -> stamp(records, node));
          Node stored = Objects.requireNonNull(state.tree().find(path));
          return stamp.equals(stored.attributes().getOrDefault(AgentOptions.NODE_STAMP, ""))
              ? Stream.empty()
              : ServiceEntry.find(ServiceView.at(state, namespace, path.parent().name()), id)
                  .filter(entry -> entry.extras().has(Extras.Key.NODE))
                  .map(entry -> change(entry, stored, stamp, state.timeMillis()))
                  .stream();
        })
        .limit(Limits.BATCH_CHANGES_MAX)
        .toList();
  }

  /** Fingerprints records: a write raises the highest revision, a removal lowers the count. */
  private static String stamp(Node records, String nodePrefix) {
    if (nodePrefix.isEmpty()) {
      return "";
    }
    var revisions =
        InstanceKey.instances(records, nodePrefix).entrySet().stream()
            .takeWhile(record -> record.getKey().startsWith(nodePrefix))
            .mapToLong(record -> record.getValue().stat().modifiedRevision())
            .summaryStatistics();
    return stamp(revisions.getCount(), revisions.getMax());
  }

  private static String stamp(long records, long newestRevision) {
    return records == 0 ? "" : records + "@" + newestRevision;
  }

  private static Change change(ServiceEntry entry, Node stored, String stamp, long nowMillis) {
    InstanceStatus status = InstanceStatus.of(stored);
    Set<String> recovered = new TreeSet<>(status.components().keySet());
    recovered.removeIf(name -> !name.startsWith(NodeRecords.COMPONENT_PREFIX));
    for (HealthCheck check :
        entry
            .standaloneChecks()
            .filter(each -> each.status() != Health.PASSING)
            .sorted(Comparator.comparing(HealthCheck::status).reversed())
            .limit(COMPONENTS_MAX)
            .toList()) {
      String component = NodeRecords.component(check.id());
      recovered.remove(component);
      status = status.withComponentHealth(component, check.status(), check.output(), nowMillis);
      // A check that no node can run must not delete the instance.
      if (check.output().startsWith(InstanceStatus.CANNOT_CHECK)) {
        status = status.withComponentOutput(component, check.output(), nowMillis);
      }
    }
    for (String name : recovered) {
      status = status.withComponentHealth(name, Health.PASSING, "", nowMillis);
    }
    var components = new TreeMap<>(status.components());
    components.keySet().removeAll(recovered);
    var attributes =
        new InstanceStatus(
                components,
                status.history(),
                status.drainingSinceMillis(),
                status.maintenance(),
                status.protectedBy())
            .writeTo(stored.attributes());
    return new Change.SetAttributes(
        entry.key().path(),
        stamp.isEmpty()
            ? attributes.minus(AgentOptions.NODE_STAMP)
            : attributes.plus(AgentOptions.NODE_STAMP, stamp));
  }

  /** Returns deletions for the checks of instances that were removed without their agent. */
  private static List<Change> deleteOrphanedChecks(State state, String namespace) {
    Node services = Objects.requireNonNull(state.tree().find(InstanceKey.namespacePath(namespace)));
    return ServiceEntry.all(ServiceView.at(state, namespace, AgentOptions.NODES_SERVICE))
        .filter(record -> {
          String[] owner = record.extras().text(Extras.Key.OWNER, "").split("/", 2);
          Node service = services.child(owner[0]);
          return owner.length == 2 && (service == null || service.child(owner[1]) == null);
        })
        .limit(Limits.BATCH_CHANGES_MAX)
        .<Change>map(record -> new Change.Delete(record.key().path()))
        .toList();
  }

  /** Applies the changes unless one of their nodes has changed since the state. */
  private static CompletableFuture<?> write(
      ReplicatedStore store, State state, List<Guard> fence, List<Change> changes) {
    if (changes.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    List<Guard> guards = new ArrayList<>(fence);
    for (Change change : changes) {
      Node node = Objects.requireNonNull(state.tree().find(change.path()));
      guards.add(new Guard.Modified(change.path(), node.stat().modifiedRevision()));
    }
    return store.submit(new Command.Transact(guards, changes));
  }
}
