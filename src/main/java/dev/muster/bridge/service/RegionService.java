package dev.muster.bridge.service;

import static dev.muster.error.MusterException.invalidField;

import dev.muster.bridge.engine.Bridge;
import dev.muster.bridge.engine.RegionExport;
import dev.muster.bridge.engine.RegionExport.Exported;
import dev.muster.bridge.engine.RegionExport.RemovedCopy;
import dev.muster.bridge.engine.RegionImporter;
import dev.muster.bridge.engine.RegionInstance;
import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.catalog.ServiceSettings;
import dev.muster.discovery.instance.AgentOptions;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.service.Action;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.Versioned;
import dev.muster.service.Workers;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.ChangeStream;
import dev.muster.service.watch.ReadOptions;
import dev.muster.service.watch.StreamEvent;
import dev.muster.service.watch.WatchPoint;
import dev.muster.store.core.Event;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.memory.Heap;
import dev.muster.store.replicated.ReplicatedStore;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Serves the bridges of other regions, which read a namespace's instances and export their own. */
@Singleton
public class RegionService {
  /** A listing is built in memory, where it takes several times the size of the stored services. */
  private static final long LISTED_BYTES_MAX = Heap.DATA_BYTES / 2;

  private final ReplicatedStore store;
  private final BlockingQueries queries;
  private final RegionImporter importer;

  RegionService(ReplicatedStore store, BlockingQueries queries, RegionImporter importer) {
    this.store = store;
    this.queries = queries;
    this.importer = importer;
  }

  /**
   * All instances of a namespace.
   *
   * @param bridges the namespace's own bridges, by which a bridge recognizes its own cluster
   */
  public record RegionListing(List<RegionBridge> bridges, List<RegionInstance> instances) {}

  public record RegionBridge(String id) {}

  public Uni<Versioned<RegionListing>> list(Call call, String namespace, ReadOptions options) {
    return call.perform(Action.READ, Addresses.services(NamespaceChecks.requireName(namespace)))
        .run(() -> queries.readOnWorker(call, options, state -> listing(state, namespace)));
  }

  private static RegionListing listing(State state, String namespace) {
    NamespaceChecks.requireExists(state, namespace);
    Node services = Objects.requireNonNull(state.tree().find(InstanceKey.namespacePath(namespace)));
    Limits.requireAtMost("region.listing", services.subtreeBytes(), LISTED_BYTES_MAX, "bytes");
    return new RegionListing(
        // A restored bridge has the id of one that may still run in the cluster of the backup.
        Bridge.list(state, namespace).stream()
            .filter(bridge -> !bridge.isRestored(state))
            .map(bridge -> new RegionBridge(bridge.definition().id()))
            .toList(),
        services.children().entrySet().stream()
            .flatMap(service -> instances(service.getKey(), service.getValue()))
            .toList());
  }

  private static Stream<RegionInstance> instances(String name, @Nullable Node service) {
    if (service == null || name.equals(AgentOptions.NODES_SERVICE)) {
      return Stream.empty();
    }
    ServiceSettings settings = ServiceSettings.of(service);
    return InstanceKey.instances(service).entrySet().stream()
        .map(child -> RegionInstance.of(name, settings, child.getKey(), child.getValue()));
  }

  /** Streams the changes of a listing. */
  public Uni<Versioned<ChangeStream>> watch(
      Call call, String namespace, ReadOptions options, long after) {
    var point = WatchPoint.subtree(InstanceKey.namespacePath(namespace));
    var stream = new ChangeStream(queries, call, point, this::describe);
    return call.perform(Action.READ, Addresses.services(namespace))
        .run(() ->
            stream.open(options, after, state -> NamespaceChecks.requireExists(state, namespace)));
  }

  /**
   * Describes a change. One that affects no instance becomes a bookmark, so that the reader can
   * tell when it has caught up with a version of the namespace's services.
   */
  private StreamEvent describe(Event event) {
    Path path = event.path();
    List<StreamEvent> events = new ArrayList<>();
    if (path.depth() == InstanceKey.SERVICE_DEPTH + 1
        && !path.parent().name().equals(AgentOptions.NODES_SERVICE)) {
      String name = path.parent().name();
      // The current service may be newer than the event. If so, the events of its changes follow.
      Node service = store.local().tree().find(path.parent());
      if (path.name().equals(ServiceSettings.NODE)) {
        instances(name, service).forEach(each -> events.add(new StreamEvent("put", each)));
      } else if (InstanceKey.isId(path.name())) {
        return event.type() == Event.Type.DELETED
            ? new StreamEvent("deleted", new RemovedCopy(name, path.name()))
            : new StreamEvent(
                "put",
                RegionInstance.of(name, ServiceSettings.of(service), path.name(), event.node()));
      }
    }
    events.add(new StreamEvent("bookmark", Map.of("revision", event.revision())));
    return StreamEvent.sequence(events);
  }

  public Uni<Versioned<Exported>> export(Call call, String namespace, RegionExport export) {
    return call.perform(
            Action.INSTANCE_PUT, Addresses.services(NamespaceChecks.requireName(namespace)))
        .run(() ->
            queries
                .read(call, ReadOptions.LINEARIZABLE, state -> check(state, namespace, export))
                .chain(valid -> Workers.offload(() -> importer.write(namespace, valid.get())))
                .map(exported -> Versioned.at(store.local().revision(), exported)));
  }

  private static RegionExport check(State state, String namespace, RegionExport export) {
    NamespaceChecks.requireExists(state, namespace);
    if (!export.bridgeId().matches("[0-9a-f]{16}")) {
      throw invalidField("bridgeId", "must be 16 hexadecimal digits in lower case");
    }
    Limits.requireBetween(
        "bridge.retainSeconds",
        export.retainSeconds(),
        BridgeRules.RETAIN_SECONDS_MIN,
        BridgeRules.RETAIN_SECONDS_MAX,
        "seconds");
    Limits.requireAtMost(
        "region.export",
        (long) export.put().size() + export.remove().size(),
        RegionExport.COPIES_MAX,
        "instances");
    if (export.put().stream().anyMatch(Objects::isNull)
        || export.remove().stream().anyMatch(Objects::isNull)) {
      throw invalidField("put", "and 'remove' must not contain null");
    }
    export.remove().forEach(copy -> DiscoveryLimits.checkName("service", copy.service()));
    return export;
  }
}
