package dev.muster.bridge.follow;

import dev.muster.bridge.engine.Bridge;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.secret.Secrets;
import dev.muster.store.core.Change;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.leader.GuardedStore;
import dev.muster.store.leader.Job;
import dev.muster.store.leader.JobGroup;
import dev.muster.store.leader.JobRunner;
import dev.muster.store.leader.Leadership;
import dev.muster.store.leader.Schedule;
import dev.muster.store.leader.WriteJob;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.namespace.StandbyNodes;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;

/**
 * Polls the other server for one revision of a bridge that follows configuration, at its interval
 * or after a trigger.
 */
public final class FollowJob extends Job {
  /**
   * The most polls that run at once. A bridge whose last poll failed starts only while more than
   * half of the slots are free, so unreachable servers cannot hold up the others.
   */
  private static final int POLLS_MAX = 16;

  /** Creates the client that reads a bridge's keys. May block while it decrypts the credential. */
  public interface Connector {
    RemoteKeys keys(State state, Bridge bridge);
  }

  private final FollowPlan.Target target;
  private final Follower follower;
  private final long intervalMillis;
  private final boolean isRegion;
  private long startedTrigger;

  /** A bridge that follows configuration. */
  private record Following(Bridge bridge, FollowPlan.Target target) {
    static List<Following> list(State state) {
      return Bridge.list(state).stream()
          .filter(FollowedServers::follows)
          .map(bridge -> new Following(bridge, FollowedServers.target(state, bridge)))
          .toList();
    }
  }

  private FollowJob(
      Leadership leader, Secrets secrets, Connector connector, RegionLag lag, Following following) {
    Bridge bridge = following.bridge();
    super(leader, "the configuration sync of " + bridge.path(), bridge.revision());
    ReplicatedStore store = leader.store();
    this.target = following.target();
    this.intervalMillis = TimeUnit.SECONDS.toMillis(target.config().intervalSeconds());
    this.isRegion = FollowedServers.followsRegion(bridge);
    this.follower =
        new Follower(
            new GuardedStore(store, leader.fence(), bridge.definitionUnchanged()),
            secrets,
            target,
            () -> connector.keys(store.local(), bridge),
            store.clock()::millis,
            lag);
  }

  /**
   * Returns the runner of all bridges' polls. It also runs each {@link StandbyUpkeep}, and deletes
   * the records that no bridge uses any more.
   */
  public static JobRunner runner(
      ReplicatedStore store,
      Secrets secrets,
      Connector connector,
      RegionLag lag,
      Executor threads) {
    return new JobRunner(
        store,
        threads,
        POLLS_MAX,
        leader -> {
          var polls =
              new JobGroup<Following, FollowJob>(
                  NamespaceNodes.BRIDGES,
                  Following::list,
                  Following::target,
                  following -> new FollowJob(leader, secrets, connector, lag, following));
          var upkeeps =
              new JobGroup<String, Upkeep>(
                  StandbyNodes.ALL,
                  state -> state.tree().children(StandbyNodes.ALL).keySet(),
                  namespace -> namespace,
                  namespace -> new Upkeep(leader, secrets, connector, namespace));
          return Schedule.of(polls, upkeeps, new RecordRemoval(leader, polls));
        });
  }

  @Override
  protected Slot slot(State state) {
    return follower.hasFailed() ? Slot.SPARE : Slot.ANY;
  }

  @Override
  protected boolean isDue(State state) {
    return millisSinceStart() >= intervalMillis || trigger(state) > startedTrigger;
  }

  @Override
  protected void run(State state) {
    startedTrigger = trigger(state);
    follower.poll();
  }

  /**
   * Returns the revision that last called for a poll. A region's follower also polls after a change
   * on its own side, so that a rollback does not leave it {@code synced} for an interval.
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

  /** Runs the upkeep of one namespace. It takes no slot, so that no dead region delays it. */
  private static final class Upkeep extends Job {
    private static final long INTERVAL_MILLIS = 2_000;
    private static final Logger LOG = Logger.getLogger(StandbyUpkeep.class);

    private final String namespace;
    private final StandbyUpkeep upkeep;

    Upkeep(Leadership leader, Secrets secrets, Connector connector, String namespace) {
      super(leader, "the upkeep of " + namespace);
      this.namespace = namespace;
      this.upkeep =
          new StandbyUpkeep(
              new GuardedStore(leader.store(), leader.fence()), secrets, connector, namespace);
    }

    @Override
    protected boolean isDue(State state) {
      return millisSinceStart() >= INTERVAL_MILLIS;
    }

    /** Does not throw, because a backoff would delay a change of roles. */
    @Override
    protected void run(State state) {
      try {
        upkeep.poll();
      } catch (RuntimeException failure) {
        LOG.logf(
            GuardedStore.isInterruption(failure) ? Logger.Level.DEBUG : Logger.Level.WARN,
            "Namespace '%s': cannot update its role among regions: %s",
            namespace,
            Follower.describe(GuardedStore.unwrap(failure)));
      }
    }
  }

  private static final class RecordRemoval extends WriteJob {
    private final JobGroup<Following, FollowJob> polls;

    RecordRemoval(Leadership leader, JobGroup<Following, FollowJob> polls) {
      super(leader, "the removal of unused sync records");
      this.polls = polls;
    }

    @Override
    protected List<Change> plan(State state) {
      Set<String> unused = new HashSet<>(state.tree().children(FollowRecord.ALL).keySet());
      polls.jobs().forEach(job -> unused.remove(job.target.recordId()));
      return unused.isEmpty()
          ? List.of()
          : FollowRecord.find(state, unused.iterator().next()).deleteSome();
    }
  }
}
