package dev.muster.bridge.engine;

import dev.muster.bridge.engine.BridgeStatus.Failure;
import dev.muster.bridge.engine.Entry.Role;
import dev.muster.bridge.engine.RemoteRegistry.Listing;
import dev.muster.bridge.engine.RemoteRegistry.Problem;
import dev.muster.store.core.State;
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
import org.jspecify.annotations.Nullable;

/** The passes of one definition of a bridge. A pass lists both sides and writes the differences. */
final class BridgeSync {
  /** How long plans are reused while both sides stay the same. A quota may have been raised. */
  static final long REPLAN_MILLIS = 15_000;

  /** How many instances that are listed on both sides a pass looks up in the other registry. */
  static final int MOVED_CHECKS_MAX = 100;

  private final SyncContext context;
  private final Bridge bridge;
  private final BridgeSettings settings;
  private final BooleanSupplier cancelled;
  private final Runnable afterPut;
  private final StatusRecorder status;
  private @Nullable Connection connection;
  private @Nullable Planned planned;
  private int movedChecks;

  private record Connection(RemoteRegistry remote, ExportWriter writer) {}

  /** The result of the imports and the plans for the exports, with the inputs that led to them. */
  private record Planned(
      Object remoteInput,
      long servicesRevision,
      long atMillis,
      SyncResult imports,
      Map<String, CopyPlan> exports,
      List<RemoteInstance> ownCopies) {}

  /**
   * Creates the passes.
   *
   * @param afterPut called after each pass that may have put a copy into the other registry
   */
  BridgeSync(SyncContext context, Bridge bridge, BooleanSupplier cancelled, Runnable afterPut) {
    this.context = context;
    this.bridge = bridge;
    this.settings = bridge.settings();
    this.cancelled = cancelled;
    this.afterPut = afterPut;
    this.status = new StatusRecorder(context, bridge);
  }

  /** Runs a pass, and returns whether it has left work for the next one. Blocks. */
  boolean pass() {
    Connection open;
    Listing listing;
    Planned current;
    try {
      open = connect();
      listing = open.remote.list();
      Object inputs = List.of(listing, open.writer.sentVersion());
      current = reuseOr(inputs, () -> plan(open, listing, inputs));
    } catch (CompletionException storeFailure) {
      throw storeFailure;
    } catch (RuntimeException failure) {
      return retain(SyncContext.describe(failure));
    }
    SyncResult exports = export(open, current);
    List<Problem> problems = new ArrayList<>(current.imports.problems);
    problems.addAll(exports.problems);
    listing.problems().stream()
        .filter(problem -> settings.imports() && settings.selects(problem.service()))
        .forEach(problems::add);
    status.record(current.imports.copies, exports.copies, problems, exports.error, null);
    return current.imports.hasBacklog || exports.hasBacklog;
  }

  private Connection connect() {
    if (connection == null) {
      RemoteRegistry remote =
          context
              .connector()
              .registry(context.store().local(), bridge, bridge.definition().target());
      connection = new Connection(remote, new ExportWriter(context, remote, cancelled));
    }
    return connection;
  }

  /** Keeps the imported copies that the settings still cover, until the retention ends. */
  private boolean retain(String error) {
    if (connection != null) {
      connection.writer.reset();
    }
    BridgeStatus before = status.stored();
    Failure failure = before.failure();
    long now = context.nowMillis();
    long since =
        failure == null || failure.retainedSinceMillis() == null
            ? now
            : failure.retainedSinceMillis();
    boolean retains =
        settings.imports() && now - since < TimeUnit.SECONDS.toMillis(settings.retainSeconds());
    SyncResult imports = reuseOr(retains, () -> prune(retains)).imports;
    boolean sameRemote = before.exportGeneration() == bridge.definition().target().generation();
    status.record(imports.copies, sameRemote ? before.exported() : 0, List.of(), error, since);
    return imports.hasBacklog;
  }

  private Planned prune(boolean retains) {
    long revision = servicesRevision();
    int generation = bridge.definition().target().generation();
    SyncResult imports =
        new ImportWriter(context, bridge)
            .write(
                Set.of(),
                (service, local) -> {
                  boolean covered = retains && settings.selects(service);
                  return CopyPlan.retaining(
                      local, copy -> covered && copy.generation() == generation);
                });
    return new Planned(retains, revision, context.nowMillis(), imports, Map.of(), List.of());
  }

  private Planned reuseOr(Object remoteInput, Supplier<Planned> plan) {
    if (planned == null
        || planned.imports.hasBacklog
        || (movedChecks > 0 && movedChecks <= MOVED_CHECKS_MAX)
        || planned.servicesRevision != servicesRevision()
        || context.nowMillis() - planned.atMillis >= REPLAN_MILLIS
        || !planned.remoteInput.equals(remoteInput)) {
      movedChecks = 0;
      planned = plan.get();
    }
    return planned;
  }

  private Planned plan(Connection open, Listing listing, Object inputs) {
    long revision = servicesRevision();
    Map<String, List<Entry>> theirs = new HashMap<>();
    List<RemoteInstance> ownCopies = new ArrayList<>();
    for (RemoteInstance listed : listing.instances()) {
      Entry entry = Entry.of(bridge, listed);
      if (entry.role() == Role.OWN_COPY) {
        ownCopies.add(listed);
        // Otherwise an instance that restarts would seem to have its copy, and be missing later.
        entry = open.writer.isOutdated(listed) ? entry.outdated() : entry;
      }
      theirs.computeIfAbsent(listed.service(), name -> new ArrayList<>()).add(entry);
    }
    Set<String> imported =
        theirs.keySet().stream()
            .filter(service -> settings.imports() && settings.selects(service))
            .collect(Collectors.toSet());
    SyncResult imports =
        new ImportWriter(context, bridge)
            .write(
                imported,
                (service, local) ->
                    CopyPlan.of(
                        imported.contains(service)
                            ? theirs.getOrDefault(service, List.of())
                            : List.of(),
                        local,
                        bridge::importMark,
                        RemoteRegistry::defaultCopyIds));
    return new Planned(
        inputs,
        revision,
        context.nowMillis(),
        imports,
        planExports(open.remote, theirs),
        ownCopies);
  }

  private Map<String, CopyPlan> planExports(
      RemoteRegistry remote, Map<String, List<Entry>> theirs) {
    State state = context.store().local();
    Map<String, List<Entry>> ours = new HashMap<>();
    theirs.keySet().forEach(service -> ours.put(service, new ArrayList<>()));
    bridge
        .services(state)
        .forEach(
            (name, service) -> {
              if (settings.exports() && settings.selects(name)) {
                ours.computeIfAbsent(remote.serviceName(name), key -> new ArrayList<>())
                    .addAll(Entry.of(bridge, service));
              }
            });
    Map<String, CopyPlan> plans = new TreeMap<>();
    ours.forEach(
        (service, source) ->
            plans.put(
                service,
                CopyPlan.of(
                    source,
                    withoutMoved(remote, service, source, theirs.getOrDefault(service, List.of())),
                    bridge::exportMark,
                    remote::copyIds)));
    return plans;
  }

  /**
   * Drops the originals that have moved to Muster but are still in a stale listing. If their copies
   * waited for the listing, the registry's clients would miss them until its next refresh.
   */
  private List<Entry> withoutMoved(
      RemoteRegistry remote, String service, List<Entry> ours, List<Entry> theirs) {
    Set<String> endpoints =
        ours.stream().filter(Entry::isOriginal).map(Entry::endpoint).collect(Collectors.toSet());
    List<Entry> remaining = new ArrayList<>();
    for (Entry entry : theirs) {
      boolean isOnBothSides =
          remote.staleMillis() > 0 && entry.isOriginal() && endpoints.contains(entry.endpoint());
      if (!isOnBothSides
          || ++movedChecks > MOVED_CHECKS_MAX
          || !remote.isGone(entry.toRemote(service))) {
        remaining.add(entry);
      }
    }
    return remaining;
  }

  private SyncResult export(Connection open, Planned current) {
    boolean hasWrites = current.exports.values().stream().anyMatch(CopyPlan::hasWrites);
    if (bridge.isRestored(context.store().local())
        || (hasWrites && !(status.recordExport() && context.isCurrent(bridge)))) {
      return new SyncResult();
    }
    SyncResult result =
        open.writer.write(
            current.exports, open.remote.renewMillis() > 0 ? current.ownCopies : List.of());
    if (hasWrites) {
      afterPut.run();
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
