package dev.muster.bridge.engine;

import dev.muster.bridge.engine.Bridge.Retired;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jboss.logging.Logger;

/** Removes the copies of a deleted bridge, and those in a registry that a bridge has left. */
final class BridgeCleanup {
  /** After this long, the copies in a registry that still fails are abandoned. */
  static final long ABANDON_MILLIS = TimeUnit.DAYS.toMillis(1);

  private static final Logger LOG = Logger.getLogger(BridgeCleanup.class);

  private final SyncContext context;
  private final Bridge bridge;
  private final BooleanSupplier cancelled;

  BridgeCleanup(SyncContext context, Bridge bridge, BooleanSupplier cancelled) {
    this.context = context;
    this.bridge = bridge;
    this.cancelled = cancelled;
  }

  /**
   * Removes a deleted bridge's copies from Muster, and the bridge once it has none on either side.
   * Returns whether work is left for the next pass.
   */
  boolean removeImports() {
    SyncResult result =
        new ImportWriter(context, bridge)
            .write(Set.of(), (service, local) -> CopyPlan.retaining(local, copy -> false));
    State state = context.store().local();
    Bridge current = Bridge.find(state, bridge.namespace(), bridge.name());
    if (!result.hasBacklog
        && result.problems.isEmpty()
        && current != null
        && current.retired().isEmpty()) {
      List<Change> changes = new ArrayList<>(List.of(new Change.DeleteSubtree(bridge.path())));
      Path parent = bridge.path().parent();
      if (Bridge.list(state, bridge.namespace()).size() == 1) {
        changes.add(new Change.Delete(parent));
      } else {
        // Of two bridges that are deleted together, the second must see that it is the last.
        changes.add(0, new Change.Require(new Guard.Unchanged(parent, state.revision())));
      }
      return !context.commit(bridge, changes);
    }
    return result.hasBacklog;
  }

  /**
   * Removes the copies from a retired registry, and then its record. Returns whether work is left
   * for the next pass.
   *
   * @param lastPutMillis no copy was put later. The registry's listing may not show the last yet
   */
  boolean removeExports(Retired retired, long lastPutMillis) {
    State state = context.store().local();
    Node record = state.tree().find(bridge.retiredPath(retired.target()));
    if (record == null || !context.isCurrent(bridge)) {
      return false;
    }
    if (record.stat().createdRevision() < state.restoredRevision()) {
      return forget(retired); // The cluster that made the backup is responsible for them.
    }
    try {
      RemoteRegistry remote = context.connector().registry(state, bridge, retired.target());
      boolean isComplete = context.nowMillis() - lastPutMillis >= remote.staleMillis();
      SyncResult result =
          new ExportWriter(context, remote, cancelled).write(plan(remote, retired), List.of());
      if (result.error != null) {
        return fail(retired, result.error);
      }
      return result.hasBacklog || (isComplete && forget(retired));
    } catch (RuntimeException failure) {
      return fail(retired, SyncContext.describe(failure));
    }
  }

  /** Keeps later generations, because the new URL may lead to the same registry. */
  private Map<String, CopyPlan> plan(RemoteRegistry remote, Retired retired) {
    int generation = retired.target().generation();
    return remote.list().instances().stream()
        .collect(
            Collectors.groupingBy(
                RemoteInstance::service,
                Collectors.collectingAndThen(
                    Collectors.mapping(listed -> Entry.of(bridge, listed), Collectors.toList()),
                    all -> CopyPlan.retaining(all, copy -> copy.generation() > generation))));
  }

  private boolean fail(Retired retired, String error) {
    if (context.nowMillis() - retired.sinceMillis() >= ABANDON_MILLIS) {
      LOG.warnf(
          "Namespace '%s': the bridge %s abandons its copies at %s: %s",
          bridge.namespace(), bridge.name(), retired.target().settings().url(), error);
      return forget(retired);
    }
    if (retired.error().isEmpty()) {
      Retired failed = new Retired(retired.target(), retired.sinceMillis(), error);
      context.commit(bridge, List.of(bridge.putRetired(failed)));
    }
    return false;
  }

  /** Deletes the record, and returns false because no work is left. */
  private boolean forget(Retired retired) {
    context.commit(bridge, List.of(new Change.Delete(bridge.retiredPath(retired.target()))));
    return false;
  }
}
