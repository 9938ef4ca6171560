package dev.muster.bridge.follow;

import dev.muster.bridge.engine.Bridge;
import dev.muster.concurrent.Threads;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.secret.Secrets;
import dev.muster.store.core.Command;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.leader.GuardedStore;
import dev.muster.store.leader.JobSupervisor;
import dev.muster.store.leader.LeaderTask;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.namespace.StandbyNodes;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;

/**
 * The leader task that polls the old server of each bridge that follows configuration. Each poll
 * runs on a thread of its own. The task also deletes the records that no bridge uses any more, and
 * runs the {@link StandbyUpkeep}.
 */
public final class FollowScheduler implements LeaderTask {
  /**
   * The most polls that run at once. A bridge whose last poll failed starts only while more than
   * half of the slots are free, so unreachable servers cannot hold up the others.
   */
  private static final int POLLS_MAX = 16;

  private static final long UPKEEP_INTERVAL_MILLIS = 2_000;

  private static final Logger LOG = Logger.getLogger(FollowScheduler.class);

  /** Creates the client that reads a bridge's keys. May block while it decrypts the credential. */
  public interface Connector {
    RemoteKeys keys(State state, Bridge bridge);
  }

  private final ReplicatedStore store;
  private final Secrets secrets;
  private final Connector connector;
  private final RegionLag lag;
  private final Semaphore slots = new Semaphore(POLLS_MAX);

  /** The schedules by the id of their {@link FollowRecord}. */
  private Map<String, Schedule> schedules = Map.of();

  private final Map<String, UpkeepSchedule> upkeeps = new HashMap<>();

  private long bridgesRevision = -1;
  private LeaderTerm term = new LeaderTerm(0);
  private CompletableFuture<?> cleanup = CompletableFuture.completedFuture(null);

  public FollowScheduler(
      ReplicatedStore store, Secrets secrets, Connector connector, RegionLag lag) {
    this.store = store;
    this.secrets = secrets;
    this.connector = connector;
    this.lag = lag;
  }

  @Override
  public void begin(LeaderTerm newTerm) {
    term = newTerm;
    end();
  }

  @Override
  public void end() {
    schedules = Map.of();
    upkeeps.clear();
    bridgesRevision = -1;
  }

  @Override
  public void tick(long termMillis) {
    State state = store.local();
    long revision = state.tree().subtreeRevision(NamespaceNodes.BRIDGES);
    if (revision != bridgesRevision) {
      bridgesRevision = revision;
      reschedule(state);
    }
    // The bridge that has waited longest goes first. Otherwise slow servers could keep every slot.
    schedules.values().stream()
        .sorted(Comparator.comparingLong(schedule -> schedule.startedMillis))
        .forEachOrdered(schedule -> schedule.tick(state, termMillis));
    Set<String> namespaces = state.tree().children(StandbyNodes.ALL).keySet();
    upkeeps.keySet().retainAll(namespaces);
    namespaces.forEach(name -> upkeeps.computeIfAbsent(name, UpkeepSchedule::new).tick(termMillis));
    Node records = state.tree().find(FollowRecord.ALL);
    if (records != null && cleanup.isDone()) {
      records.children().keySet().stream()
          .filter(id -> !schedules.containsKey(id))
          .findFirst()
          .map(id -> FollowRecord.find(state, id).deleteSome())
          .ifPresent(changes ->
              cleanup = store.submit(new Command.Transact(List.of(term.fence()), changes)));
    }
  }

  /** Keeps the schedules of unchanged bridges, and creates new ones for the others. */
  private void reschedule(State state) {
    Map<String, Schedule> kept = new HashMap<>();
    for (Bridge bridge : Bridge.list(state)) {
      if (FollowedServers.follows(bridge)) {
        FollowPlan.Target target = FollowedServers.target(state, bridge);
        Schedule old = schedules.get(target.recordId());
        kept.put(
            target.recordId(),
            old != null && old.target.equals(target) ? old : new Schedule(bridge, target));
      }
    }
    schedules = kept;
  }

  /**
   * Starts the polls for one revision of a bridge's definition, at its interval or after a trigger.
   */
  private final class Schedule {
    private final FollowPlan.Target target;
    private final Follower follower;
    private final JobSupervisor supervisor;
    private final long intervalMillis;
    private final boolean isRegion;
    private long startedMillis = Long.MIN_VALUE / 2;
    private long startedTrigger;
    private volatile boolean running;

    Schedule(Bridge bridge, FollowPlan.Target target) {
      this.target = target;
      this.isRegion = FollowedServers.followsRegion(bridge);
      this.supervisor =
          new JobSupervisor(
              store, term, "the configuration sync of " + bridge.path(), bridge.revision());
      this.intervalMillis =
          TimeUnit.SECONDS.toMillis(
              Objects.requireNonNull(bridge.settings().config()).intervalSeconds());
      this.follower =
          new Follower(
              new GuardedStore(store, term.fence(), bridge.definitionUnchanged()),
              secrets,
              target,
              () -> connector.keys(store.local(), bridge),
              store.clock()::millis,
              lag);
    }

    void tick(State state, long termMillis) {
      long trigger = trigger(state);
      boolean isDue = termMillis - startedMillis >= intervalMillis || trigger > startedTrigger;
      boolean mustYield = follower.hasFailed() && slots.availablePermits() <= POLLS_MAX / 2;
      if (running || supervisor.isPaused(termMillis) || !isDue || mustYield) {
        return;
      }
      if (slots.tryAcquire()) {
        running = true;
        startedMillis = termMillis;
        startedTrigger = trigger;
        Threads.create("muster-bridge-config", this::poll).start();
      }
    }

    /**
     * Returns the revision that last called for a poll. A region's follower also polls after a
     * change on its own side, so that a rollback does not leave it {@code synced} for an interval.
     */
    private long trigger(State state) {
      long requested = FollowRecord.find(state, target.recordId()).trigger();
      if (!isRegion) {
        return requested;
      }
      Node items = state.tree().find(NamespaceNodes.configs(target.namespace()));
      long edited = items == null ? 0 : items.stat().subtreeRevision();
      return Math.max(requested, Math.max(edited, Rollouts.lastChanged(state, target.namespace())));
    }

    private void poll() {
      try {
        supervisor.run(follower::poll);
      } catch (RuntimeException failure) {
        LOG.logf(
            GuardedStore.isInterruption(failure) ? Logger.Level.DEBUG : Logger.Level.WARN,
            failure,
            "Namespace '%s', bridge '%s': the configuration sync recorded no result",
            target.namespace(),
            target.bridge());
      } finally {
        slots.release();
        running = false;
      }
    }
  }

  /** Starts the upkeep of one namespace. It takes no slot, so that no dead region delays it. */
  private final class UpkeepSchedule {
    private final String namespace;
    private final StandbyUpkeep upkeep;
    private long startedMillis = Long.MIN_VALUE / 2;
    private volatile boolean running;

    UpkeepSchedule(String namespace) {
      this.namespace = namespace;
      this.upkeep =
          new StandbyUpkeep(new GuardedStore(store, term.fence()), secrets, connector, namespace);
    }

    void tick(long termMillis) {
      if (!running && termMillis - startedMillis >= UPKEEP_INTERVAL_MILLIS) {
        running = true;
        startedMillis = termMillis;
        Threads.create("muster-standby", this::poll).start();
      }
    }

    private void poll() {
      try {
        upkeep.poll();
      } catch (RuntimeException failure) {
        LOG.logf(
            GuardedStore.isInterruption(failure) ? Logger.Level.DEBUG : Logger.Level.WARN,
            "Namespace '%s': cannot update its role among regions: %s",
            namespace,
            Follower.describe(GuardedStore.unwrap(failure)));
      } finally {
        running = false;
      }
    }
  }
}
