package dev.muster.discovery.registration;

import static dev.muster.concurrent.Blocking.awaitUncancellably;
import static dev.muster.discovery.DiscoveryLimits.MAINTENANCE_BYTES_MAX;
import static java.util.concurrent.CompletableFuture.supplyAsync;

import dev.muster.discovery.InvalidInstanceException;
import dev.muster.discovery.catalog.Failover;
import dev.muster.discovery.catalog.ServiceSettings;
import dev.muster.discovery.catalog.StoredInstance;
import dev.muster.discovery.catalog.TrafficCounts;
import dev.muster.discovery.catalog.TrafficStatus;
import dev.muster.discovery.catalog.TrafficStatus.Reason;
import dev.muster.discovery.health.InstanceStatusWriter;
import dev.muster.discovery.instance.AgentOptions;
import dev.muster.discovery.instance.DiscoveryErrors;
import dev.muster.discovery.instance.InstanceAddresses;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.discovery.instance.TextRules;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.replicated.RejectedException;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.RetryLoop;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * Puts hosts into maintenance, which takes all current and future instances at an address out of
 * traffic, in all namespaces.
 *
 * <p>The host's record is written first, and then each instance is updated. A registration in
 * between reads the record itself. Both writes block, go on if their caller is cancelled, and fail
 * like those of {@link ReplicatedStore}.
 */
public final class HostMaintenance {
  /** Has a child for each host in maintenance, whose data is the reason. */
  public static final Path ALL = Path.of("/muster/hosts");

  private static final int BATCH_INSTANCES_MAX = 500;

  private final ReplicatedStore store;
  private final InstanceStatusWriter statusWriter;
  private final Executor workers;

  /**
   * Creates the service. The workers scan all instances, which takes about a second per million.
   */
  public HostMaintenance(
      ReplicatedStore store, InstanceStatusWriter statusWriter, Executor workers) {
    this.store = store;
    this.statusWriter = statusWriter;
    this.workers = workers;
  }

  /** Returns a service whose updates of instances name their actor. */
  public HostMaintenance by(String actor) {
    return new HostMaintenance(store, statusWriter.by(actor), workers);
  }

  /** The number of affected instances, and a revision at which all of them are updated. */
  public record Updated(String address, int instances, long revision) {}

  /**
   * What a host's maintenance takes out of traffic.
   *
   * @param stoppedServices the paths of the services that serve only from this host
   */
  public record Impact(String address, int instances, List<Path> stoppedServices) {}

  /**
   * Returns the impact of a host's maintenance, which is the same before and after it has begun.
   * Call it on a worker, because it scans all instances.
   *
   * @throws InvalidInstanceException if the address is invalid
   */
  public static Impact impact(State state, String address) {
    String host = path(address).name();
    List<HostedInstance> found = findInstances(host, false, state);
    Map<Path, List<String>> idsByService = new LinkedHashMap<>();
    for (HostedInstance each : found) {
      idsByService
          .computeIfAbsent(each.key.servicePath(), first -> new ArrayList<>())
          .add(each.key.id());
    }
    idsByService
        .entrySet()
        .removeIf(each -> !servesOnlyFrom(state.tree().find(each.getKey()), each.getValue()));
    return new Impact(host, found.size(), List.copyOf(idsByService.keySet()));
  }

  /**
   * Returns whether one of these instances would serve without a maintenance, and no other does.
   */
  private static boolean servesOnlyFrom(@Nullable Node service, List<String> ids) {
    ServiceSettings settings = ServiceSettings.of(Objects.requireNonNull(service));
    Map<String, Node> own = Failover.OWN.instances(service);
    List<TrafficStatus> hosted =
        ids.stream()
            .filter(own::containsKey)
            .map(id -> TrafficStatus.of(settings, id, Objects.requireNonNull(own.get(id))))
            .toList();
    return hosted.stream().anyMatch(each -> each.ignoring(Reason.MAINTENANCE).isServing())
        && hosted.stream().filter(TrafficStatus::isServing).count()
            == TrafficCounts.of(service).serving();
  }

  /**
   * Begins a maintenance or changes its reason. Repeating it updates any instances that were
   * missed.
   *
   * @throws InvalidInstanceException if the address or the reason is invalid
   */
  public Updated begin(String address, String reason) {
    Path path = path(address);
    TextRules.checkPrintable("reason", reason);
    Limits.requireBetween(
        "host.reason", TextRules.utf8Length(reason), 1, MAINTENANCE_BYTES_MAX, "bytes");
    List<Change> changes =
        List.of(
            new Change.Ensure(ALL, NodeLifetime.persistent()),
            new Change.Put(path, Bytes.utf8(reason), TreePMap.empty()));
    Reply reply = awaitUncancellably(store.submit(new Command.Transact(List.of(), changes)));
    Guard guard = new Guard.Modified(path, RejectedException.requireDone(reply).revision());
    return updateInstances(path.name(), reason, guard);
  }

  /** Ends a maintenance. Repeating it updates any instances that an interrupted call missed. */
  public Updated end(String address) {
    Path path = path(address);
    List<Change> deletion = List.of(new Change.Delete(path));
    boolean wasMissing =
        awaitUncancellably(RetryLoop.commit(store, DiscoveryErrors.CONFLICTS, List.of(), deletion))
            .isRetry();
    Updated result = updateInstances(path.name(), null, new Guard.Absent(path));
    if (wasMissing && result.instances() == 0) {
      throw DiscoveryErrors.unknownHost(address);
    }
    return result;
  }

  /** Ends a maintenance, or fails unless this revision has been the last to write it. */
  public Updated end(String address, long expectedRevision) {
    Path path = path(address);
    List<Guard> unchanged = List.of(new Guard.Modified(path, expectedRevision));
    List<Change> deletion = List.of(new Change.Delete(path));
    if (awaitUncancellably(RetryLoop.commit(store, DiscoveryErrors.CONFLICTS, unchanged, deletion))
        .isRetry()) {
      throw new MusterException(
          ErrorCode.REVISION_CONFLICT, "The maintenance of " + address + " has just changed.");
    }
    return updateInstances(path.name(), null, new Guard.Absent(path));
  }

  /**
   * Updates the host's instances in batches.
   *
   * @param reason the reason, or null to end the maintenance of the instances that are in one
   * @param guard fails once another call has begun or ended the maintenance
   */
  private Updated updateInstances(String host, @Nullable String reason, Guard guard) {
    List<HostedInstance> found =
        awaitUncancellably(
            supplyAsync(() -> findInstances(host, reason == null, store.local()), workers));
    for (var batch : found.stream().gather(Gatherers.windowFixed(BATCH_INSTANCES_MAX)).toList()) {
      awaitUncancellably(
          CompletableFuture.allOf(
              batch.stream()
                  .map(each -> update(each, reason == null ? each.otherReason : reason, guard))
                  .toArray(CompletableFuture[]::new)));
    }
    return new Updated(host, found.size(), store.local().revision());
  }

  private CompletableFuture<?> update(
      HostedInstance instance, @Nullable String reason, Guard guard) {
    return statusWriter.update(
        instance.key,
        instance.createdRevision,
        List.of(guard),
        status -> status.withMaintenance(reason));
  }

  /** An affected instance, with the maintenance reason of its other (agent or advertised) host. */
  private record HostedInstance(
      InstanceKey key, long createdRevision, @Nullable String otherReason) {}

  private static List<HostedInstance> findInstances(
      String host, boolean onlyInMaintenance, State state) {
    List<HostedInstance> found = new ArrayList<>();
    for (var service : InstanceKey.allServices(state).entrySet()) {
      for (var instance : InstanceKey.instances(service.getValue()).entrySet()) {
        Node node = instance.getValue();
        if (onlyInMaintenance && !InstanceStatus.isInMaintenance(node)) {
          continue;
        }
        String address = StoredInstance.scanAddress(node);
        String agent = AgentOptions.agentHost(node);
        boolean advertised = InstanceAddresses.canonical(address).equals(host);
        if (advertised || host.equals(agent)) {
          String other = advertised ? agent : address;
          String otherReason = other == null ? null : maintenanceReason(state, other);
          InstanceKey key = InstanceKey.of(service.getKey().child(instance.getKey()));
          found.add(new HostedInstance(key, node.stat().createdRevision(), otherReason));
        }
      }
    }
    return found;
  }

  /** Returns the reason why the host is in maintenance, or null if it is not. */
  public static @Nullable String maintenanceReason(State state, String address) {
    Node node = state.tree().find(path(address));
    return node == null ? null : node.data().utf8();
  }

  /** Returns a guard that holds while the host's maintenance is unchanged since the state. */
  public static Guard unchangedGuard(State state, String address) {
    Path path = path(address);
    return Guard.asRead(path, state.tree().find(path));
  }

  private static Path path(String address) {
    return ALL.child(InstanceAddresses.canonical(InstanceAddresses.check(address)));
  }
}
