package dev.muster.service.agent;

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
import dev.muster.store.core.State;
import dev.muster.store.leader.LeaderTask;
import dev.muster.store.leader.LeaderTerm;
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
public final class NodeCheckPropagation implements LeaderTask {
  private static final String STAMP = "node-records";
  private static final int COMPONENTS_MAX = 16;
  private static final long SWEEP_INTERVAL_MILLIS = 60_000;

  private final ReplicatedStore store;

  /** By namespace, a revision at which every instance was up to date. */
  private final Map<String, Long> upToDateAt = new HashMap<>();

  private CompletableFuture<?> inFlight = CompletableFuture.completedFuture(null);
  private LeaderTerm leaderTerm = new LeaderTerm(0);
  private long lastSweepMillis;

  public NodeCheckPropagation(ReplicatedStore store) {
    this.store = store;
  }

  /** Updates the instances on one Consul node. The leader completes any updates that remain. */
  public static CompletableFuture<?> update(ReplicatedStore store, String namespace, String node) {
    State state = store.local();
    return submit(store, state, List.of(), updates(state, namespace, InstanceIds.prefix(node), 0));
  }

  @Override
  public void begin(LeaderTerm term) {
    leaderTerm = term;
    lastSweepMillis = 0;
    upToDateAt.clear();
  }

  @Override
  public void end() {}

  @Override
  public void tick(long termMillis) {
    State state = store.local();
    Node all = state.tree().find(InstanceKey.SERVICES);
    if (all == null || !inFlight.isDone()) {
      return;
    }
    boolean sweep = termMillis - lastSweepMillis >= SWEEP_INTERVAL_MILLIS;
    lastSweepMillis = sweep ? termMillis : lastSweepMillis;
    upToDateAt.keySet().retainAll(all.children().keySet());
    List<CompletableFuture<?>> writes = new ArrayList<>();
    all.children()
        .forEach(
            (namespace, services) -> {
              if (services.child(AgentOptions.NODES_SERVICE) == null) {
                return;
              }
              long since = upToDateAt.getOrDefault(namespace, 0L);
              List<Change> changes =
                  services.stat().subtreeRevision() <= since
                      ? List.of()
                      : updates(state, namespace, "", since);
              if (changes.isEmpty()) {
                upToDateAt.put(namespace, state.revision());
              }
              for (List<Change> batch :
                  List.of(
                      changes,
                      sweep ? deleteOrphanedChecks(state, namespace) : List.<Change>of())) {
                writes.add(submit(store, state, List.of(leaderTerm.fence()), batch));
              }
            });
    inFlight = CompletableFuture.allOf(writes.toArray(CompletableFuture[]::new));
  }

  /**
   * Returns a batch of updates for the instances with an id prefix that changed after a revision.
   */
  private static List<Change> updates(State state, String namespace, String prefix, long since) {
    Node services = state.tree().find(InstanceKey.namespacePath(namespace));
    Node records = services == null ? null : services.child(AgentOptions.NODES_SERVICE);
    if (services == null || records == null) {
      return List.of();
    }
    long changedAfter = records.stat().subtreeRevision() > since ? 0 : since;
    Map<String, String> stamps = new HashMap<>();
    List<Change> changes = new ArrayList<>();
    services
        .children()
        .forEach(
            (name, service) -> {
              if (name.equals(AgentOptions.NODES_SERVICE)
                  || service.stat().subtreeRevision() <= changedAfter) {
                return;
              }
              withPrefix(service, prefix)
                  .takeWhile(each -> changes.size() < Limits.BATCH_CHANGES_MAX)
                  .forEach(
                      instance -> {
                        String id = instance.getKey();
                        String stamp =
                            stamps.computeIfAbsent(
                                id.substring(0, id.indexOf(':') + 1), node -> stamp(records, node));
                        if (!stamp.equals(
                            instance.getValue().attributes().getOrDefault(STAMP, ""))) {
                          ServiceEntry.find(ServiceView.at(state, namespace, name), id)
                              .filter(entry -> entry.extras().has(Extras.Key.NODE))
                              .ifPresent(
                                  entry ->
                                      changes.add(
                                          change(
                                              entry,
                                              instance.getValue(),
                                              stamp,
                                              state.timeMillis())));
                        }
                      });
            });
    return changes;
  }

  /** Fingerprints records: a write raises the highest revision, a removal lowers the count. */
  private static String stamp(Node records, String nodePrefix) {
    var revisions =
        withPrefix(records, nodePrefix)
            .mapToLong(record -> record.getValue().stat().modifiedRevision())
            .summaryStatistics();
    return nodePrefix.isEmpty() || revisions.getCount() == 0
        ? ""
        : revisions.getCount() + "@" + revisions.getMax();
  }

  private static Stream<Map.Entry<String, Node>> withPrefix(Node service, String prefix) {
    return InstanceKey.instances(service, prefix).entrySet().stream()
        .takeWhile(child -> child.getKey().startsWith(prefix));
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
      recovered.remove(NodeRecords.component(check.id()));
      status =
          status.withComponentHealth(
              NodeRecords.component(check.id()), check.status(), check.output(), nowMillis);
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
        stamp.isEmpty() ? attributes.minus(STAMP) : attributes.plus(STAMP, stamp));
  }

  /** Returns deletions for the checks of instances that were removed without their agent. */
  private static List<Change> deleteOrphanedChecks(State state, String namespace) {
    Node services = Objects.requireNonNull(state.tree().find(InstanceKey.namespacePath(namespace)));
    return ServiceEntry.all(ServiceView.at(state, namespace, AgentOptions.NODES_SERVICE))
        .filter(
            record -> {
              String[] owner = record.extras().text(Extras.Key.OWNER, "").split("/", 2);
              Node service = services.child(owner[0]);
              return owner.length == 2 && (service == null || service.child(owner[1]) == null);
            })
        .limit(Limits.BATCH_CHANGES_MAX)
        .<Change>map(record -> new Change.Delete(record.key().path()))
        .toList();
  }

  /** Applies the changes unless one of their nodes has changed since the state. */
  private static CompletableFuture<?> submit(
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
