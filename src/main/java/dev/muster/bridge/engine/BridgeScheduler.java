package dev.muster.bridge.engine;

import dev.muster.bridge.engine.Bridge.Retired;
import dev.muster.bridge.engine.RegionMonitor.Contact;
import dev.muster.bridge.engine.RegionMonitor.Link;
import dev.muster.concurrent.Threads;
import dev.muster.discovery.instance.InstanceLimits;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.leader.JobSupervisor;
import dev.muster.store.leader.LeaderTask;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.memory.FetchMemory;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ClusterClock;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jboss.logging.Logger;

/**
 * The leader task that repeats the passes of all bridges. Each pass runs on a thread of its own, so
 * a slow registry delays neither other bridges nor the registry that replaces it.
 */
public final class BridgeScheduler implements LeaderTask {
  /** The pause between the end of one pass and the start of the next, unless work is left. */
  static final long INTERVAL_MILLIS = 1_000;

  private static final Logger LOG = Logger.getLogger(BridgeScheduler.class);

  /**
   * Creates the client for one of a bridge's targets. May block while it decrypts the credential.
   */
  public interface Connector {
    RemoteRegistry registry(State state, Bridge bridge, Bridge.Target target);
  }

  private final Map<Path, Schedule> schedules = new HashMap<>();
  private SyncContext context;
  private RegionMonitor regions;
  private long bridgesRevision = -1;
  private List<Bridge> bridges = List.of();

  public BridgeScheduler(ReplicatedStore store, Connector connector, InstanceLimits limits) {
    this(store, connector, limits, store.clock(), Threads.cachedPool("muster-bridge"));
  }

  BridgeScheduler(
      ReplicatedStore store,
      Connector connector,
      InstanceLimits limits,
      ClusterClock clock,
      Executor threads) {
    context = new SyncContext(store, new LeaderTerm(0), connector, limits, clock, threads);
    regions = new RegionMonitor(context);
  }

  @Override
  public void begin(LeaderTerm term) {
    end();
    context = context.withTerm(term);
    regions = new RegionMonitor(context);
  }

  @Override
  public void end() {
    schedules.values().forEach(Schedule::cancel);
    schedules.clear();
  }

  @Override
  public void tick(long termMillis) {
    State state = context.store().local();
    long revision = state.tree().subtreeRevision(NamespaceNodes.BRIDGES);
    if (revision != bridgesRevision) {
      bridgesRevision = revision;
      bridges = Bridge.list(state);
      Set<Path> paths = bridges.stream().map(Bridge::path).collect(Collectors.toSet());
      for (Path deleted : List.copyOf(schedules.keySet())) {
        if (!paths.contains(deleted)) {
          Objects.requireNonNull(schedules.remove(deleted)).cancel();
        }
      }
    }
    for (Bridge bridge : bridges) {
      Schedule schedule = schedules.get(bridge.path());
      if (schedule == null) {
        // The previous leader may have exported a copy just now.
        schedule = new Schedule(bridge, context.monotonicMillis());
      } else if (schedule.revision != bridge.revision()) {
        // The pass for the old definition must end before the first pass for the new one starts.
        // Otherwise one of its late requests could undo a newer write.
        schedule.cancel();
        if (schedule.sync.running) {
          continue;
        }
        schedule = new Schedule(bridge, schedule.lastExportMillis);
      }
      schedules.put(bridge.path(), schedule);
      schedule.tick(bridge, termMillis);
    }
    regions.tick(contacts());
  }

  private Map<Link, Contact> contacts() {
    Map<Link, Contact> contacts = new HashMap<>();
    for (Bridge bridge : bridges) {
      Schedule schedule = schedules.get(bridge.path());
      Contact contact = schedule == null ? null : schedule.bridgeSync.contact();
      BridgeSettings.Type type = bridge.settings().type();
      if (contact != null && type.isPermanent()) {
        String name = type == BridgeSettings.Type.MUSTER ? null : bridge.name();
        contacts.put(new Link(bridge.namespace(), bridge.definition().id(), name), contact);
      }
    }
    return contacts;
  }

  /**
   * The jobs for one revision of a bridge's definition: the sync, and a cleanup for each retired
   * registry. If the bridge has been deleted, the sync job removes its imports instead.
   */
  private final class Schedule {
    private final long revision;
    private final BooleanSupplier pass;
    private final BridgeSync bridgeSync;
    private final BridgeCleanup cleanup;
    private final Job sync;

    /** The cleanups by the generation of their retired registry. */
    private final Map<Integer, Job> cleanups = new HashMap<>();

    /** When an earlier definition or an earlier leader may last have exported a copy. */
    private final long earlierExportMillis;

    /** When this or any earlier definition may last have exported a copy, for the next schedule. */
    private volatile long lastExportMillis;

    private volatile boolean cancelled;

    Schedule(Bridge bridge, long earlierExportMillis) {
      revision = bridge.revision();
      this.earlierExportMillis = earlierExportMillis;
      lastExportMillis = earlierExportMillis;
      cleanup = new BridgeCleanup(context, bridge, () -> cancelled);
      Runnable afterExport = () -> lastExportMillis = context.monotonicMillis();
      bridgeSync = new BridgeSync(context, bridge, () -> cancelled, afterExport);
      pass = bridge.definition().deleted() ? cleanup::removeImports : bridgeSync::pass;
      sync = new Job(bridge, "the sync of ");
    }

    void cancel() {
      cancelled = true;
      bridgeSync.close();
    }

    void tick(Bridge bridge, long termMillis) {
      sync.startIfDue(bridge, termMillis, bridgeSync.hasChange(), pass);
      // Cleanups wait until the sync has caught up. If the new URL leads to the same registry, the
      // sync has then taken over the copies, and the cleanup leaves them in place.
      if (sync.hasCaughtUp) {
        for (Retired retired : bridge.retired()) {
          cleanups
              .computeIfAbsent(
                  retired.target().generation(),
                  generation -> new Job(bridge, "cleanup " + generation + " of "))
              .startIfDue(
                  bridge,
                  termMillis,
                  false,
                  () -> cleanup.removeExports(retired, earlierExportMillis));
        }
      }
    }
  }

  /**
   * Repeats a pass, never running two at once. The pass returns whether it has left work, in which
   * case the next one starts without a pause.
   */
  private final class Job {
    private final JobSupervisor supervisor;
    private long lastBusyMillis = -INTERVAL_MILLIS;
    private volatile boolean running;
    private volatile boolean hasBacklog;

    /** Whether any pass has ended without leaving work. */
    private volatile boolean hasCaughtUp;

    Job(Bridge bridge, String kind) {
      supervisor =
          new JobSupervisor(
              context.store(), context.term(), kind + bridge.path(), bridge.revision());
    }

    void startIfDue(Bridge bridge, long termMillis, boolean isUrgent, BooleanSupplier pass) {
      if (running) {
        lastBusyMillis = termMillis;
      } else if (!supervisor.isPaused(termMillis)
          && (isUrgent || hasBacklog || termMillis - lastBusyMillis >= INTERVAL_MILLIS)) {
        lastBusyMillis = termMillis;
        running = true;
        hasBacklog = false;
        context.threads().execute(() -> run(bridge, pass));
      }
    }

    private void run(Bridge bridge, BooleanSupplier pass) {
      try {
        supervisor.run(() -> hasBacklog = pass.getAsBoolean());
        if (!hasBacklog) {
          hasCaughtUp = true;
        }
      } catch (FetchMemory.TooLargeException recorded) {
        hasCaughtUp = true; // The status names the limit, and cleanups need not wait.
      } catch (RuntimeException failure) {
        // A CompletionException comes from the store, which logs its own outages.
        LOG.logf(
            failure instanceof CompletionException ? Logger.Level.DEBUG : Logger.Level.WARN,
            failure,
            "A pass of the bridge %s failed",
            bridge.path());
      } finally {
        running = false;
      }
    }
  }
}
