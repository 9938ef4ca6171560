package dev.muster.bridge.engine;

import dev.muster.bridge.engine.Bridge.Retired;
import dev.muster.bridge.engine.RegionMonitor.Contact;
import dev.muster.bridge.engine.RegionMonitor.Link;
import dev.muster.discovery.instance.InstanceLimits;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.leader.Job;
import dev.muster.store.leader.JobRunner;
import dev.muster.store.leader.Leadership;
import dev.muster.store.leader.Schedule;
import dev.muster.store.memory.FetchMemory;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ClusterClock;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;

/**
 * Repeats the passes of all bridges. Each pass runs on a thread of its own, so a slow registry
 * delays neither other bridges nor the registry that replaces it.
 */
public final class BridgeJobs implements Schedule {
  /** The pause between the end of one pass and the start of the next, unless work is left. */
  static final long INTERVAL_MILLIS = 1_000;

  /**
   * Creates the client for one of a bridge's targets. May block while it decrypts the credential.
   */
  public interface Connector {
    RemoteRegistry registry(State state, Bridge bridge, Bridge.Target target);
  }

  private final Leadership leader;
  private final SyncContext context;
  private final RegionMonitor regions;
  private final Map<Path, Sync> syncs = new HashMap<>();
  private long bridgesRevision = -1;
  private List<Bridge> bridges = List.of();

  private BridgeJobs(Leadership leader, SyncContext context) {
    this.leader = leader;
    this.context = context;
    this.regions = new RegionMonitor(leader, context.clock(), this::contacts);
  }

  public static JobRunner runner(
      ReplicatedStore store,
      Connector connector,
      InstanceLimits limits,
      ClusterClock clock,
      Executor threads) {
    return new JobRunner(
        store,
        threads,
        leader ->
            new BridgeJobs(
                leader, new SyncContext(store, leader.term(), connector, limits, clock, threads)));
  }

  @Override
  public void tick(State state) {
    long revision = state.tree().subtreeRevision(NamespaceNodes.BRIDGES);
    if (revision != bridgesRevision) {
      bridgesRevision = revision;
      bridges = Bridge.list(state);
      Set<Path> deleted = new HashSet<>(syncs.keySet());
      bridges.forEach(bridge -> deleted.remove(bridge.path()));
      deleted.forEach(path -> Objects.requireNonNull(syncs.remove(path)).cancel());
    }
    for (Bridge bridge : bridges) {
      Sync sync = syncs.get(bridge.path());
      if (sync == null) {
        // The previous leader may have exported a copy just now.
        sync = new Sync(bridge, context.monotonicMillis());
      } else if (sync.revision != bridge.revision()) {
        // The pass for the old definition must end before the first pass for the new one starts.
        // Otherwise one of its late requests could undo a newer write.
        sync.cancel();
        if (sync.isRunning()) {
          continue;
        }
        sync = new Sync(bridge, sync.lastExportMillis);
      }
      syncs.put(bridge.path(), sync);
      sync.tick(state);
      sync.tickCleanups(state, bridge);
    }
    regions.tick(state);
  }

  @Override
  public void cancel() {
    syncs.values().forEach(Sync::cancel);
  }

  private Map<Link, Contact> contacts() {
    Map<Link, Contact> contacts = new HashMap<>();
    for (Bridge bridge : bridges) {
      Sync sync = syncs.get(bridge.path());
      Contact contact = sync == null ? null : sync.bridgeSync.contact();
      BridgeSettings.Type type = bridge.settings().type();
      if (contact != null && type.isPermanent()) {
        String name = type == BridgeSettings.Type.MUSTER ? null : bridge.name();
        contacts.put(new Link(bridge.namespace(), bridge.definition().id(), name), contact);
      }
    }
    return contacts;
  }

  /** Repeats a pass after each interval, or at once if it has left work. */
  private abstract static class Passes extends Job {
    private boolean hasBacklog;

    /** Whether any pass has ended without leaving work. */
    volatile boolean hasCaughtUp;

    Passes(Leadership leader, String kind, Bridge bridge) {
      super(leader, kind + bridge.path(), bridge.revision());
    }

    /** Runs a pass, and returns whether it has left work. */
    abstract boolean pass();

    @Override
    protected boolean isDue(State state) {
      return (hasBacklog && !hasFailed()) || millisSinceEnd() >= INTERVAL_MILLIS;
    }

    @Override
    protected void run(State state) {
      hasBacklog = pass();
      if (!hasBacklog) {
        hasCaughtUp = true;
      }
    }

    @Override
    protected void onFailure(RuntimeException failure) {
      if (failure instanceof FetchMemory.TooLargeException) {
        hasCaughtUp = true; // The status names the limit, and cleanups need not wait.
      } else {
        super.onFailure(failure);
      }
    }
  }

  /**
   * Syncs one revision of a bridge's definition, or removes its imports if the bridge has been
   * deleted. It also has a cleanup for each retired registry.
   */
  private final class Sync extends Passes {
    private final long revision;
    private final boolean isDeleted;
    private final BridgeSync bridgeSync;
    private final BridgeCleanup cleanup;

    /** The cleanups by the generation of their retired registry. */
    private final Map<Integer, Cleanup> cleanups = new HashMap<>();

    /** When an earlier definition or an earlier leader may last have exported a copy. */
    private final long earlierExportMillis;

    /** When this or any earlier definition may last have exported a copy, for the next sync. */
    private volatile long lastExportMillis;

    Sync(Bridge bridge, long earlierExportMillis) {
      super(BridgeJobs.this.leader, "the sync of ", bridge);
      this.earlierExportMillis = earlierExportMillis;
      revision = bridge.revision();
      isDeleted = bridge.definition().deleted();
      lastExportMillis = earlierExportMillis;
      cleanup = new BridgeCleanup(context, bridge, this::isCancelled);
      Runnable afterExport = () -> lastExportMillis = context.monotonicMillis();
      bridgeSync = new BridgeSync(context, bridge, this::isCancelled, afterExport);
    }

    @Override
    protected boolean isDue(State state) {
      return bridgeSync.hasChange() || super.isDue(state);
    }

    @Override
    boolean pass() {
      return isDeleted ? cleanup.removeImports() : bridgeSync.pass();
    }

    @Override
    public void cancel() {
      super.cancel();
      bridgeSync.close();
    }

    /**
     * Cleanups wait until the sync has caught up. If the new URL leads to the same registry, the
     * sync has then taken over the copies, and the cleanup leaves them in place.
     */
    void tickCleanups(State state, Bridge bridge) {
      if (hasCaughtUp) {
        for (Retired retired : bridge.retired()) {
          cleanups
              .computeIfAbsent(
                  retired.target().generation(), _ -> new Cleanup(this, bridge, retired))
              .tick(state, retired);
        }
      }
    }
  }

  /** Removes a bridge's copies from a retired registry. */
  private final class Cleanup extends Passes {
    private final Sync sync;
    private volatile Retired retired;

    Cleanup(Sync sync, Bridge bridge, Retired retired) {
      super(BridgeJobs.this.leader, "cleanup " + retired.target().generation() + " of ", bridge);
      this.sync = sync;
      this.retired = retired;
    }

    void tick(State state, Retired current) {
      retired = current;
      tick(state);
    }

    @Override
    boolean pass() {
      return sync.cleanup.removeExports(retired, sync.earlierExportMillis);
    }
  }
}
