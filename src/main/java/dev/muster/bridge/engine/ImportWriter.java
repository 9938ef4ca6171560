package dev.muster.bridge.engine;

import dev.muster.bridge.engine.CopyPlan.Put;
import dev.muster.bridge.engine.RemoteRegistry.Problem;
import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.instance.Copies;
import dev.muster.discovery.instance.DiscoveryErrors;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceLimits;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.discovery.registration.HostMaintenance;
import dev.muster.discovery.registration.Presence;
import dev.muster.discovery.registration.Registration;
import dev.muster.error.MusterException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.LimitExceededException;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.RejectionReason;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.leader.ReportingStore;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ClusterClock;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * Writes a bridge's copies in Muster, with one transaction per service, and blocks until they are
 * applied. A writer serves a single pass.
 */
final class ImportWriter {
  private static final int TRANSACTION_COPIES_MAX = 2_000;
  private static final int TRANSACTION_BYTES_MAX = 1 << 20;
  private static final int TRANSACTIONS_IN_FLIGHT_MAX = 32;

  /** The estimated size that a copy adds to a transaction, apart from its data and its paths. */
  private static final int COPY_OVERHEAD_BYTES = 1_024;

  private final ReplicatedStore store;
  private final ClusterClock clock;
  private final CopyOwner bridge;
  private final InstanceLimits limits;
  private final SyncResult result = new SyncResult();
  private long instancesMax;

  /** The instances in the namespace, including the copies that this pass adds. */
  private long instances;

  ImportWriter(SyncContext context, Bridge bridge) {
    this(
        context.store(),
        context.limits(),
        context.clock(),
        CopyOwner.of(bridge, context.guards(bridge)));
  }

  ImportWriter(ReplicatedStore store, InstanceLimits limits, ClusterClock clock, CopyOwner bridge) {
    this.store = store;
    this.limits = limits;
    this.clock = clock;
    this.bridge = bridge;
  }

  /**
   * Plans and writes the given services, and every other service in which the bridge has a copy. A
   * copy that is invalid or exceeds a quota becomes a problem in the result. Writes that conflict
   * or do not fit into their transaction are left to the next pass.
   *
   * @param planner returns the plan for a service, given its name and its instances in Muster
   */
  SyncResult write(Set<String> remoteServices, BiFunction<String, List<Entry>, CopyPlan> planner) {
    Set<String> names = new TreeSet<>(remoteServices);
    services(store.local())
        .forEach((name, service) -> {
          if (InstanceKey.instances(service).values().stream().anyMatch(this::isOwnCopy)) {
            names.add(name);
          }
        });
    return writeOnly(names, planner);
  }

  /** Like {@link #write}, but leaves the bridge's copies in other services as they are. */
  SyncResult writeOnly(Set<String> names, BiFunction<String, List<Entry>, CopyPlan> planner) {
    State state = store.local();
    Node namespace = NamespaceNodes.find(state, bridge.namespace());
    instancesMax = namespace == null ? 0 : NamespaceNodes.instancesMax(namespace);
    instances = services(state).values().stream().mapToLong(InstanceKey::count).sum();
    List<ServiceWrite> inFlight = new ArrayList<>();
    for (String name : names) {
      ServiceWrite write = new ServiceWrite(store.local(), name);
      write.add(planner.apply(name, Entry.of(bridge, write.service)));
      if (write.hasChanges()) {
        write.start();
        inFlight.add(write);
      }
      if (inFlight.size() == TRANSACTIONS_IN_FLIGHT_MAX) {
        inFlight.forEach(ServiceWrite::finish);
        inFlight.clear();
      }
    }
    inFlight.forEach(ServiceWrite::finish);
    return result;
  }

  private Map<String, Node> services(State state) {
    return state.tree().children(NamespaceNodes.services(bridge.namespace()));
  }

  private boolean isOwnCopy(Node instance) {
    return bridge.name().equals(Copies.bridgeOf(instance));
  }

  /** The transaction for one service. */
  private final class ServiceWrite {
    private final State state;
    private final String name;
    private final @Nullable Node service;

    /** The removals and updates. They do not conflict with registrations of other instances. */
    private final List<Change> changes = new ArrayList<>();

    /**
     * The new copies. They require the whole service to be unchanged, so that no copy appears
     * beside an instance that has just registered at the same address and port.
     */
    private final List<Change> additions = new ArrayList<>();

    private final List<String> addedIds = new ArrayList<>();
    private int changedCopies;
    private long bytes;
    private CompletableFuture<Reply> reply = new CompletableFuture<>();

    ServiceWrite(State state, String name) {
      this.state = state;
      this.name = name;
      this.service = services(state).get(name);
    }

    /**
     * Adds as much of the plan as fits into the transaction, and leaves the rest to the next pass.
     */
    void add(CopyPlan plan) {
      result.addUnplaced(name, plan);
      result.copies += plan.unchanged();
      addUntilFull(plan.removals(), this::remove);
      addUntilFull(plan.updates(), put -> put(put, false));
      addUntilFull(plan.additions(), put -> put(put, true));
    }

    private <T> void addUntilFull(List<T> planned, Consumer<T> add) {
      for (T each : planned) {
        if (changedCopies == TRANSACTION_COPIES_MAX || bytes >= TRANSACTION_BYTES_MAX) {
          result.hasBacklog = true;
          return;
        }
        add.accept(each);
      }
    }

    boolean hasChanges() {
      return !changes.isEmpty() || !additions.isEmpty();
    }

    void start() {
      reply = submit(!additions.isEmpty());
    }

    private void remove(Entry copy) {
      Path path = path().child(copy.id());
      changes.add(new Change.Require(Guard.asRead(path, state.tree().find(path))));
      changes.add(new Change.Delete(path));
      count(path, 0);
    }

    /** Adds the changes for a copy, or reports a problem if Muster does not accept the copy. */
    private void put(Put put, boolean isAddition) {
      try {
        InstanceKey key = new InstanceKey(bridge.namespace(), name, put.id());
        (isAddition ? additions : changes).addAll(store(key, put.copy()));
        result.copies++;
        if (isAddition) {
          addedIds.add(put.id());
        }
      } catch (MusterException | LimitExceededException invalid) {
        result.problems.add(
            new Problem(name, put.original().id(), String.valueOf(invalid.getMessage())));
        if (put.replaced() != null) {
          // The old copy can no longer follow the original's health, so it must not stay.
          remove(put.replaced());
        }
      }
    }

    /**
     * Returns the changes that store a copy, which keeps its drain and its health history if it
     * exists. Fails if the copy exceeds a limit or a quota.
     */
    private List<Change> store(InstanceKey key, Entry copy) {
      limits.check(key, copy.instance());
      Bytes data =
          new Registration(copy.instance(), new Presence.Persistent()).encode(copy.payload());
      Node before = state.tree().find(key.path());
      if (before == null) {
        reserveQuota();
      }
      String address = copy.instance().address();
      InstanceStatus status =
          (before == null ? InstanceStatus.none() : InstanceStatus.of(before))
              .withComponentHealth(
                  InstanceStatus.HEARTBEAT,
                  copy.health(),
                  copy.health().text()
                      + " in "
                      + (bridge.isRegion() ? "its own region" : bridge.type().text()),
                  clock.millis())
              .withMaintenance(HostMaintenance.maintenanceReason(state, address));
      count(key.path(), data.length() + (before == null ? 0 : before.subtreeBytes()));
      var attributes =
          Copies.writeTo(status.writeTo(TreePMap.empty()), bridge.name(), copy.instance());
      if (bridge.isRegion()) {
        attributes = Copies.withOriginalDrain(attributes, before, copy.drained(), clock.millis());
        attributes = Copies.asRemote(attributes, bridge.bridgeId());
      }
      return List.of(
          new Change.Require(Guard.asRead(key.path(), before)),
          new Change.Require(HostMaintenance.unchangedGuard(state, address)),
          new Change.Put(key.path(), data, attributes));
    }

    /**
     * Counts a new copy against the namespace's quota. Fails if no instance or no new service fits.
     */
    private void reserveQuota() {
      Node services = state.tree().find(NamespaceNodes.services(bridge.namespace()));
      if (service == null && services != null) {
        DiscoveryLimits.checkServiceLimit(services);
      }
      if (instances >= instancesMax) {
        throw DiscoveryErrors.tooManyInstances(bridge.namespace(), instances, instancesMax);
      }
      instances++;
    }

    /** Counts a written or removed copy against the limits of the transaction. */
    private void count(Path path, long dataBytes) {
      changedCopies++;
      bytes += dataBytes + 2L * path.toString().length() + COPY_OVERHEAD_BYTES;
    }

    private CompletableFuture<Reply> submit(boolean withAdditions) {
      // A transaction with the leader's fence among its guards may use the reserve of the data
      // budget. Copies must not use it, so the guards are sent as Require changes.
      List<Change> all = new ArrayList<>();
      bridge.guards().forEach(guard -> all.add(new Change.Require(guard)));
      if (withAdditions) {
        all.add(
            new Change.Require(
                service == null
                    ? new Guard.Absent(path())
                    : new Guard.Unchanged(path(), state.revision())));
        all.add(new Change.Ensure(path(), NodeLifetime.container()));
      }
      all.add(Copies.touch(path()));
      all.addAll(changes);
      all.addAll(withAdditions ? additions : List.of());
      return store.submit(new Command.Transact(List.of(), all));
    }

    /**
     * Waits for the transaction. If it is rejected, the removals and updates are submitted again
     * without the additions, which must not delay them. A conflict leaves work for the next pass,
     * and any other rejection is reported as a problem.
     */
    void finish() {
      if (!(reply.join() instanceof Reply.Rejected rejected)) {
        return;
      }
      result.copies -= addedIds.size();
      if (!additions.isEmpty() && !changes.isEmpty()) {
        submit(false).join();
      }
      if (ReportingStore.Reason.of(rejected.reason()) == ReportingStore.Reason.CONFLICT) {
        result.hasBacklog = true;
        return;
      }
      String detail =
          rejected.reason() == RejectionReason.DATA_BUDGET
              ? "The cluster's data budget is used up."
              : rejected.detail();
      (addedIds.isEmpty() ? List.of("") : addedIds)
          .forEach(id -> result.problems.add(new Problem(name, id, detail)));
    }

    private Path path() {
      return InstanceKey.servicePath(bridge.namespace(), name);
    }
  }
}
