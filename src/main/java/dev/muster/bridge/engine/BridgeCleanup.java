package dev.muster.bridge.engine;

import dev.muster.bridge.engine.Bridge.Retired;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.memory.Heap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jboss.logging.Logger;

/**
 * Removes the copies that a bridge no longer maintains: the imports of a deleted bridge, and the
 * exports in a retired registry. The scheduler repeats each method until its work is done. All
 * methods block.
 */
final class BridgeCleanup {
  /** How long after its retirement a registry may still fail before its copies are abandoned. */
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
   * Removes a deleted bridge's copies and pod bindings from Muster. Deletes the bridge itself once
   * those copies are gone and no retired registry is left.
   *
   * @return whether the next pass should start at once, because copies remain or a write conflicted
   */
  boolean removeImports() {
    if (!PodBinding.releaseOrphans(context, bridge)) {
      return true;
    }
    SyncResult result =
        new ImportWriter(context, bridge)
            .write(Set.of(), (service, local) -> CopyPlan.retaining(local, copy -> false));
    if (result.hasBacklog || !result.problems.isEmpty()) {
      return result.hasBacklog;
    }
    State state = context.store().local();
    Bridge current = Bridge.find(state, bridge.namespace(), bridge.name());
    if (current == null || !current.retired().isEmpty()) {
      return false;
    }
    boolean isDeleted = context.commit(bridge, deleteBridge(state));
    return !isDeleted;
  }

  /** Returns the changes that delete the bridge, and its parent node if it is the last bridge. */
  private List<Change> deleteBridge(State state) {
    Path parent = bridge.path().parent();
    Change delete = new Change.DeleteSubtree(bridge.path());
    if (Bridge.list(state, bridge.namespace()).size() == 1) {
      return List.of(delete, new Change.Delete(parent));
    }
    // If the last two bridges are deleted at once, this guard makes the second one try again and
    // delete the parent. A parent that remained would prevent the deletion of the namespace.
    return List.of(new Change.Require(new Guard.Unchanged(parent, state.revision())), delete);
  }

  /**
   * Removes the bridge's copies from a retired registry, and deletes the registry's record once
   * none can be left. If the registry fails, the error is stored in the record and a later pass
   * tries again. Does nothing if the leader has been deposed or the definition has changed.
   *
   * @param lastExportMillis when the bridge last exported a copy. The registry caches its listing,
   *     so that copy may be missing from it. The record is kept until the cache has expired.
   * @return whether the next pass should start at once, because this one left removals unsent
   */
  boolean removeExports(Retired retired, long lastExportMillis) {
    State state = context.store().local();
    Node record = state.tree().find(bridge.retiredPath(retired.target()));
    if (record == null || !context.isCurrent(bridge)) {
      return false;
    }
    if (record.stat().createdRevision() < state.restoredRevision()) {
      // The record comes from a backup. The cluster that made the backup removes these copies.
      deleteRecord(retired);
      return false;
    }
    try {
      RemoteRegistry remote = context.connector().registry(state, bridge, retired.target());
      boolean listsAllCopies = context.monotonicMillis() - lastExportMillis >= remote.staleMillis();
      SyncResult result = send(remote, planRemovals(remote, retired));
      if (result.error != null) {
        handleFailure(retired, result.error);
        return false;
      }
      if (listsAllCopies && !result.hasBacklog) {
        deleteRecord(retired);
      }
      return result.hasBacklog;
    } catch (RuntimeException failure) {
      handleFailure(retired, SyncContext.describe(failure));
      return false;
    }
  }

  private SyncResult send(RemoteRegistry remote, Map<String, CopyPlan> removals) {
    if (!(remote instanceof RemoteRegion region)) {
      return new ExportWriter(context, remote, cancelled).write(removals, List.of());
    }
    SyncResult result = new RegionExporter(context, bridge, region).write(removals);
    // A region skips a removal that conflicts, so only the next listing shows that all are gone.
    result.hasBacklog = removals.values().stream().anyMatch(CopyPlan::hasWrites);
    return result;
  }

  /**
   * Lists the registry, and plans the removal of the copies of the retired generation and of
   * earlier ones. Copies of later generations stay, because the bridge's new URL may lead to the
   * same registry.
   */
  private Map<String, CopyPlan> planRemovals(RemoteRegistry remote, Retired retired) {
    int generation = retired.target().generation();
    return Heap.FETCHES.call(remote::list).instances().stream()
        .collect(
            Collectors.groupingBy(
                RemoteInstance::service,
                Collectors.collectingAndThen(
                    Collectors.mapping(listed -> Entry.of(bridge, listed), Collectors.toList()),
                    all -> CopyPlan.retaining(all, copy -> copy.generation() > generation))));
  }

  /** Stores the first error in the record, or gives up after {@link #ABANDON_MILLIS}. */
  private void handleFailure(Retired retired, String error) {
    if (context.clock().ageMillis(retired.sinceMillis()) >= ABANDON_MILLIS) {
      LOG.warnf(
          "Namespace '%s': the bridge %s abandons its copies at %s: %s",
          bridge.namespace(), bridge.name(), retired.target().settings().url(), error);
      if (bridge.definition().deleted()) {
        context.commit(bridge, AbandonedBridges.add(context.store().local(), bridge));
      }
      deleteRecord(retired);
    } else if (retired.error().isEmpty()) {
      Retired failed = new Retired(retired.target(), retired.sinceMillis(), error);
      context.commit(bridge, List.of(bridge.putRetired(failed)));
    }
  }

  /** Deletes the record, and returns false because no work is left. */
  private void deleteRecord(Retired retired) {
    context.commit(bridge, List.of(new Change.Delete(bridge.retiredPath(retired.target()))));
  }
}
