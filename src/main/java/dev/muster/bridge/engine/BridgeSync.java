package dev.muster.bridge.engine;

import dev.muster.bridge.engine.BridgeStatus.Failure;
import dev.muster.bridge.engine.Entry.Role;
import dev.muster.bridge.engine.RegionMonitor.Contact;
import dev.muster.bridge.engine.RemotePlatform.Reconciled;
import dev.muster.bridge.engine.RemoteRegistry.Listing;
import dev.muster.bridge.engine.RemoteRegistry.Problem;
import dev.muster.outbound.RemoteException;
import dev.muster.store.core.State;
import dev.muster.store.memory.FetchMemory;
import dev.muster.store.memory.Heap;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the passes for one revision of a bridge's definition. A pass lists both sides and writes the
 * differences. Passes must not overlap.
 */
final class BridgeSync {
  /**
   * How long a plan is reused while neither side changes. It is then made again, because a copy
   * that was rejected may fit now, for example under a raised quota.
   */
  static final long REPLAN_MILLIS = 15_000;

  /** The most instances that one pass looks up individually, in {@link #withoutMoved}. */
  static final int LOOKUPS_MAX = 100;

  /** How long every pass may leave work for the next one before that is reported as a problem. */
  static final long BACKLOG_MILLIS_MAX = 60_000;

  private final SyncContext context;
  private final Bridge bridge;
  private final BridgeSettings settings;
  private final BooleanSupplier cancelled;
  private final Runnable afterExport;
  private final StatusRecorder status;

  /** Covers the listing that the client caches, and the plans that are made from it. */
  private final FetchMemory.Retention retained = Heap.FETCHES.retention();

  private volatile @Nullable Connection connection;

  /** Whether the registry has reported a change since the latest pass began. */
  private volatile boolean hasRemoteChange;

  /**
   * The revision of the services that the latest pass has acted on, for a region that it exports to
   * or a platform. It is -1 for other registries, and after a failure.
   */
  private volatile long handledRevision = -1;

  private final long startMillis;

  /** When a pass last brought the imports up to date, or null if none has. */
  private volatile @Nullable Long importedMillis;

  /** When a pass last left no work, or else when the passes began. */
  private long caughtUpMillis;

  private @Nullable Planned planned;

  /** Whether the pod bindings of earlier definitions are gone. */
  private boolean hasReleasedPods;

  /**
   * How many originals the latest plan found on both sides, in a registry whose listing can be
   * stale.
   */
  private int listedOnBothSides;

  private record Connection(
      RemoteRegistry remote, ExportWriter writer, @Nullable RegionExporter regionExporter) {}

  /**
   * The result of the imports and the plans for the exports. Later passes reuse both while the
   * inputs stay the same.
   *
   * @param remoteInput a value that stands for what was known about the other registry. It is only
   *     compared for equality.
   * @param servicesRevision the revision that had last changed the namespace's services
   * @param exports the plans by the other registry's service names
   * @param ownCopies the listed copies that this bridge has exported
   */
  private record Planned(
      Object remoteInput,
      long servicesRevision,
      long atMillis,
      SyncResult imports,
      Map<String, CopyPlan> exports,
      List<RemoteInstance> ownCopies) {}

  /**
   * Prepares the passes without connecting to the registry.
   *
   * @param cancelled returns true once the definition has changed or the leader's term has ended
   * @param afterExport is called after each pass that may have written to the other registry
   */
  BridgeSync(SyncContext context, Bridge bridge, BooleanSupplier cancelled, Runnable afterExport) {
    this.context = context;
    this.bridge = bridge;
    this.settings = bridge.settings();
    this.cancelled = cancelled;
    this.afterExport = afterExport;
    this.status = new StatusRecorder(context, bridge);
    this.startMillis = context.monotonicMillis();
    this.caughtUpMillis = startMillis;
  }

  /**
   * Runs one pass and records its result in the bridge's status. Blocks. A failure of the registry
   * becomes part of the status, and a failure of the store is thrown. A listing that is too large
   * for the heap is both recorded and thrown, so that the scheduler backs off.
   *
   * @return whether the pass has left work, so that the next one should start at once
   */
  boolean pass() {
    hasRemoteChange = false;
    handledRevision = -1;
    hasReleasedPods = hasReleasedPods || PodBinding.releaseOrphans(context, bridge);
    long startRevision = servicesRevision();
    Connection open;
    Listing listing;
    Reconciled reconciled;
    Planned current;
    try {
      open = connect();
      listing = Heap.FETCHES.call(() -> retain(open.remote.list()));
      if (open.remote instanceof RemoteRegion region
          && region.bridgeIds().contains(bridge.definition().id())) {
        throw new RemoteException("The URL leads to the bridge's own cluster and namespace");
      }
      reconciled =
          open.remote instanceof RemotePlatform platform
              ? platform.reconcile(context, bridge, listing)
              : null;
      Listing imports = reconciled == null ? listing : reconciled.imports();
      Object inputs = List.of(imports, open.writer.sentVersion());
      current = reuseOrReplan(inputs, () -> importAndPlanExports(open, imports, inputs));
    } catch (CompletionException storeFailure) {
      throw storeFailure; // The store failed, not the registry, so the status stays as it is.
    } catch (FetchMemory.TooLargeException tooLarge) {
      disconnect(); // Frees whatever the client has cached.
      retained.resize(0);
      if (retainImports(SyncContext.describe(tooLarge))) {
        return true;
      }
      throw tooLarge;
    } catch (RuntimeException failure) {
      return retainImports(SyncContext.describe(failure));
    }
    importedMillis = context.monotonicMillis();
    SyncResult exports = reconciled == null ? export(open, current) : SyncResult.of(reconciled);
    if (reconciled != null) {
      handledRevision = startRevision;
    } else if (open.regionExporter != null && settings.exports() && exports.error == null) {
      handledRevision = current.servicesRevision;
    }
    List<Problem> problems = new ArrayList<>(current.imports.problems);
    problems.addAll(exports.problems);
    listing.problems().stream()
        .filter(problem -> settings.imports() && settings.selects(problem.service()))
        .forEach(problems::add);
    boolean hasBacklog = current.imports.hasBacklog || exports.hasBacklog;
    if (!hasBacklog) {
      caughtUpMillis = context.monotonicMillis();
    } else if (context.monotonicMillis() - caughtUpMillis >= BACKLOG_MILLIS_MAX) {
      problems.add(
          new Problem("*", Problem.UNKNOWN_IDS, "The bridge has not caught up for a minute."));
    } else if (exports.error == null && status.stored().revision() != bridge.revision()) {
      return true; // The bridge is still starting, because some copies have never been written.
    }
    status.record(current.imports.copies, exports.copies, problems, exports.error, null);
    return hasBacklog;
  }

  private Listing retain(Listing listing) {
    retained.resize(listing.heapBytes());
    return listing;
  }

  /** Returns whether a change on either side should be copied without the usual pause. */
  boolean hasChange() {
    long handled = handledRevision;
    return hasRemoteChange || (handled >= 0 && handled != servicesRevision());
  }

  /** Returns whether the imports are being kept up to date, or null if it is too early to tell. */
  @Nullable Contact contact() {
    Long imported = importedMillis;
    long silentMillis = context.monotonicMillis() - (imported == null ? startMillis : imported);
    if (silentMillis >= RegionMonitor.SILENCE_MILLIS) {
      return Contact.UNREACHABLE;
    }
    return imported == null ? null : Contact.REACHABLE;
  }

  /** Stops watching and frees the listing, once no further pass will start. */
  void close() {
    disconnect();
    retained.close();
  }

  private void disconnect() {
    Connection open = connection;
    connection = null;
    if (open != null) {
      open.remote.close();
    }
  }

  private Connection connect() {
    Connection open = connection;
    if (open == null) {
      RemoteRegistry remote =
          context
              .connector()
              .registry(context.store().local(), bridge, bridge.definition().target());
      open =
          new Connection(
              remote,
              new ExportWriter(context, remote, cancelled),
              remote instanceof RemoteRegion region
                  ? new RegionExporter(context, bridge, region)
                  : null);
      connection = open;
      remote.watch(() -> hasRemoteChange = true);
      if (cancelled.getAsBoolean()) {
        remote.close(); // The schedule may have been cancelled before there was a client to close.
      }
    }
    return open;
  }

  /**
   * Finishes a pass that could not read the registry, and records the error. The imported copies
   * keep their last state for {@code retainSeconds} after the first such pass, and are then
   * removed, unless it is unlimited. The start of that period is stored, so a new leader keeps the
   * deadline.
   *
   * @return whether copies remain to be removed
   */
  private boolean retainImports(String error) {
    Connection open = connection;
    if (open != null) {
      open.writer.reset();
    }
    BridgeStatus before = status.stored();
    Failure failure = before.failure();
    long now = context.clock().millis();
    long since =
        failure == null || failure.retainedSinceMillis() == null
            ? now
            : failure.retainedSinceMillis();
    boolean isRetaining =
        settings.imports()
            && (settings.retainSeconds() == BridgeSettings.RETAIN_UNLIMITED
                || context.clock().ageMillis(since)
                    < TimeUnit.SECONDS.toMillis(settings.retainSeconds()));
    SyncResult imports = reuseOrReplan(isRetaining, () -> pruneImports(isRetaining)).imports;
    boolean sameRemote = before.exportGeneration() == bridge.definition().target().generation();
    status.record(imports.copies, sameRemote ? before.exported() : 0, List.of(), error, since);
    return imports.hasBacklog;
  }

  /**
   * Removes all imported copies or, while they are being retained, only those that the settings no
   * longer cover: the copies of unselected services and of earlier registries.
   */
  private Planned pruneImports(boolean isRetaining) {
    long revision = servicesRevision();
    int generation = bridge.definition().target().generation();
    SyncResult imports =
        new ImportWriter(context, bridge)
            .write(
                Set.of(),
                (service, local) -> {
                  boolean covered = isRetaining && settings.selects(service);
                  return CopyPlan.retaining(
                      local, copy -> covered && copy.generation() == generation);
                });
    return new Planned(
        isRetaining, revision, context.monotonicMillis(), imports, Map.of(), List.of());
  }

  /**
   * Returns the previous plan if it is complete and its inputs are unchanged, or else a new one.
   */
  private Planned reuseOrReplan(Object remoteInput, Supplier<Planned> plan) {
    // The result of a lookup can change while the listing stays the same, so a plan with lookups is
    // made again. A plan that exceeded the limit is reused, to avoid that many lookups per pass.
    boolean repeatsLookups = listedOnBothSides > 0 && listedOnBothSides <= LOOKUPS_MAX;
    if (planned == null
        || planned.imports.hasBacklog
        || repeatsLookups
        || planned.servicesRevision != servicesRevision()
        || context.monotonicMillis() - planned.atMillis >= REPLAN_MILLIS
        || !planned.remoteInput.equals(remoteInput)) {
      listedOnBothSides = 0;
      planned = plan.get();
    }
    return planned;
  }

  /** Writes the imports for a listing, and then plans the exports from the resulting state. */
  private Planned importAndPlanExports(Connection open, Listing listing, Object inputs) {
    long revision = servicesRevision();
    Map<String, List<Entry>> remoteEntries = new HashMap<>();
    List<RemoteInstance> ownCopies = new ArrayList<>();
    Set<String> abandoned = AbandonedBridges.ids(context.store().local());
    for (RemoteInstance listed : listing.instances()) {
      Entry entry = Entry.of(bridge, listed);
      if (entry.role() == Role.OWN_COPY) {
        ownCopies.add(listed);
        // A stale listing can show a copy that has been removed. If its original has registered
        // again since, the plan must put the copy again instead of counting it as up to date.
        entry = open.writer.isOutdated(listed) ? entry.outdated() : entry;
      } else if (settings.exports() && settings.selects(listed.service())) {
        entry = entry.abandonedIfMadeBy(abandoned);
      }
      remoteEntries.computeIfAbsent(listed.service(), name -> new ArrayList<>()).add(entry);
    }
    Set<String> incomplete = listing.incompleteServices();
    Set<String> imported =
        Stream.concat(remoteEntries.keySet().stream(), incomplete.stream())
            .filter(service -> settings.imports() && settings.selects(service))
            .collect(Collectors.toSet());
    SyncResult imports =
        new ImportWriter(context, bridge)
            .write(
                imported,
                (service, local) -> {
                  if (!imported.contains(service)) {
                    return CopyPlan.retaining(local, copy -> false);
                  }
                  CopyPlan plan =
                      CopyPlan.of(
                          remoteEntries.getOrDefault(service, List.of()),
                          local,
                          bridge::importMark,
                          RemoteRegistry::defaultCopyIds);
                  return incomplete.contains(service) ? plan.withoutRemovals() : plan;
                });
    return new Planned(
        inputs,
        revision,
        context.monotonicMillis(),
        imports,
        planExports(open.remote, remoteEntries),
        ownCopies);
  }

  /**
   * Plans the exports of each selected service in Muster, and of each service in the listing. The
   * latter have no source unless they are selected, so their plans remove any leftover copies.
   */
  private Map<String, CopyPlan> planExports(
      RemoteRegistry remote, Map<String, List<Entry>> remoteEntries) {
    State state = context.store().local();
    Map<String, List<Entry>> localEntries = new HashMap<>();
    remoteEntries.keySet().forEach(service -> localEntries.put(service, new ArrayList<>()));
    bridge
        .services(state)
        .forEach((name, service) -> {
          if (settings.exports() && settings.selects(name)) {
            localEntries
                .computeIfAbsent(remote.serviceName(name), key -> new ArrayList<>())
                .addAll(Entry.of(CopyOwner.of(bridge, List.of()), service));
          }
        });
    Map<String, CopyPlan> plans = new TreeMap<>();
    localEntries.forEach((service, source) ->
        plans.put(
            service,
            CopyPlan.of(
                source,
                withoutMoved(
                    remote, service, source, remoteEntries.getOrDefault(service, List.of())),
                bridge::exportMark,
                remote::copyIds)));
    return plans;
  }

  /**
   * Returns a service's listed instances without the originals that have moved to Muster.
   *
   * <p>A stale listing still shows such an original, which would keep the bridge from exporting the
   * moved instance until the listing is refreshed. The registry's clients would then miss the
   * instance for another refresh. So each original that is listed on both sides is looked up
   * individually, which bypasses the registry's cache.
   */
  private List<Entry> withoutMoved(
      RemoteRegistry remote, String service, List<Entry> localEntries, List<Entry> remoteEntries) {
    Set<String> endpoints =
        localEntries.stream()
            .filter(Entry::isOriginal)
            .map(Entry::endpoint)
            .collect(Collectors.toSet());
    List<Entry> remaining = new ArrayList<>();
    for (Entry entry : remoteEntries) {
      boolean isOnBothSides =
          remote.staleMillis() > 0 && entry.isOriginal() && endpoints.contains(entry.endpoint());
      if (isOnBothSides) {
        listedOnBothSides++;
        if (listedOnBothSides <= LOOKUPS_MAX && remote.isGone(entry.toRemote(service))) {
          continue;
        }
      }
      remaining.add(entry);
    }
    return remaining;
  }

  /**
   * Sends the planned writes and the renewals that are due. A restored bridge sends nothing.
   *
   * <p>Before it changes any copy, the pass records that the registry may hold copies, and confirms
   * that its leader and its definition are still current. It sends nothing if either step fails.
   */
  private SyncResult export(Connection open, Planned current) {
    if (bridge.isRestored(context.store().local())) {
      return new SyncResult();
    }
    boolean hasWrites = current.exports.values().stream().anyMatch(CopyPlan::hasWrites);
    if (hasWrites) {
      boolean isRecorded = status.recordExport();
      if (!isRecorded || !context.isCurrent(bridge)) {
        return new SyncResult();
      }
    }
    SyncResult result =
        open.regionExporter != null
            ? open.regionExporter.write(current.exports)
            : open.writer.write(
                current.exports, open.remote.renewMillis() > 0 ? current.ownCopies : List.of());
    if (hasWrites) {
      afterExport.run();
    }
    return result;
  }

  private long servicesRevision() {
    return context
        .store()
        .local()
        .tree()
        .subtreeRevision(NamespaceNodes.services(bridge.namespace()));
  }
}
