package dev.muster.bridge.follow;

import dev.muster.bridge.engine.Bridge;
import dev.muster.concurrent.Threads;
import dev.muster.config.secret.Secrets;
import dev.muster.store.core.Command;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.leader.GuardedStore;
import dev.muster.store.leader.LeaderTask;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;

/**
 * The leader task that polls the configuration of each bridge's server, on a thread per poll, and
 * deletes the records of bridges that no longer follow one.
 */
public final class FollowScheduler implements LeaderTask {
  /** The polls that run at once. Bridges whose last poll failed get only half of them. */
  private static final int POLLS_MAX = 16;

  private static final Logger LOG = Logger.getLogger(FollowScheduler.class);

  /** Creates the client that reads a bridge's keys. May block while it decrypts the credential. */
  public interface Connector {
    RemoteKeys keys(State state, Bridge bridge);
  }

  private final ReplicatedStore store;
  private final Secrets secrets;
  private final Connector connector;
  private final Semaphore slots = new Semaphore(POLLS_MAX);

  /** By the id of the record. */
  private Map<String, Schedule> schedules = Map.of();

  private long bridgesRevision = -1;
  private LeaderTerm term = new LeaderTerm(0);
  private CompletableFuture<?> cleanup = CompletableFuture.completedFuture(null);

  public FollowScheduler(ReplicatedStore store, Secrets secrets, Connector connector) {
    this.store = store;
    this.secrets = secrets;
    this.connector = connector;
  }

  @Override
  public void begin(LeaderTerm newTerm) {
    term = newTerm;
    end();
  }

  @Override
  public void end() {
    schedules = Map.of();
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
    // The longest wait goes first, or else slow servers could keep all slots.
    schedules.values().stream()
        .sorted(Comparator.comparingLong(schedule -> schedule.startedMillis))
        .forEachOrdered(schedule -> schedule.tick(state, termMillis));
    Node records = state.tree().find(FollowRecord.ALL);
    if (records != null && cleanup.isDone()) {
      records.children().keySet().stream()
          .filter(id -> !schedules.containsKey(id))
          .findFirst()
          .map(id -> FollowRecord.find(state, id).deleteSome())
          .ifPresent(
              changes ->
                  cleanup = store.submit(new Command.Transact(List.of(term.fence()), changes)));
    }
  }

  private void reschedule(State state) {
    Map<String, Schedule> kept = new HashMap<>();
    for (Bridge bridge : Bridge.list(state)) {
      if (FollowedServers.follows(bridge)) {
        FollowPlan.Target target = FollowedServers.target(bridge);
        Schedule old = schedules.get(target.recordId());
        kept.put(
            target.recordId(),
            old != null && old.target.equals(target) ? old : new Schedule(bridge, target));
      }
    }
    schedules = kept;
  }

  /** When one version of a bridge's settings was last polled. */
  private final class Schedule {
    private final FollowPlan.Target target;
    private final Follower follower;
    private final long intervalMillis;
    private long startedMillis = Long.MIN_VALUE / 2;
    private long startedTrigger;
    private volatile boolean running;

    Schedule(Bridge bridge, FollowPlan.Target target) {
      this.target = target;
      this.intervalMillis =
          TimeUnit.SECONDS.toMillis(
              Objects.requireNonNull(bridge.settings().config()).intervalSeconds());
      this.follower =
          new Follower(
              new GuardedStore(store, term.fence(), bridge.definitionUnchanged()),
              secrets,
              target,
              () -> connector.keys(store.local(), bridge),
              System::currentTimeMillis);
    }

    void tick(State state, long termMillis) {
      long trigger = FollowRecord.find(state, target.recordId()).trigger();
      boolean isDue = termMillis - startedMillis >= intervalMillis || trigger > startedTrigger;
      boolean mustYield = follower.hasFailed() && slots.availablePermits() <= POLLS_MAX / 2;
      if (!running && isDue && !mustYield && slots.tryAcquire()) {
        running = true;
        startedMillis = termMillis;
        startedTrigger = trigger;
        Threads.create("muster-bridge-config", this::poll).start();
      }
    }

    private void poll() {
      try {
        follower.poll();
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
}
