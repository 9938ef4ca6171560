package dev.muster.compat.consul.kv;

import dev.muster.config.item.Configs;
import dev.muster.coordination.PrimitiveKey;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.leader.LeaderTask;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.namespace.Segments;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.OptimisticWriter;
import dev.muster.store.replicated.write.WriteQueues;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jboss.logging.Logger;

/**
 * Invalidates the sessions whose TTL has expired or whose checks have failed. It also removes the
 * locks of items that another protocol has deleted.
 */
public final class SessionReaper implements LeaderTask {
  private static final Logger LOG = Logger.getLogger(SessionReaper.class);
  private static final int IN_FLIGHT_MAX = 256;
  private static final long SWEEP_INTERVAL_MILLIS = 60_000;

  private final OptimisticWriter writer;
  private final Set<Path> inFlight = ConcurrentHashMap.newKeySet();
  private LeaderTerm leaderTerm = new LeaderTerm(0);
  private long lastSweepMillis;

  /** The latest revision at which every session was live. */
  private long liveAtRevision;

  public SessionReaper(ReplicatedStore store) {
    this.writer = new OptimisticWriter(store, new WriteQueues());
  }

  @Override
  public void begin(LeaderTerm term) {
    leaderTerm = term;
    lastSweepMillis = 0;
    liveAtRevision = 0;
  }

  @Override
  public void end() {}

  @Override
  public void tick(long termMillis) {
    State state = writer.store().local();
    Node all = state.tree().find(PrimitiveKey.ROOT);
    if (all == null) {
      return;
    }
    boolean allLive = true;
    for (String namespace : all.children().keySet()) {
      allLive &= !invalidateEnded(state, namespace);
    }
    if (allLive) {
      liveAtRevision = state.revision();
    }
    if (termMillis - lastSweepMillis >= SWEEP_INTERVAL_MILLIS) {
      lastSweepMillis = termMillis;
      all.children().keySet().forEach(namespace -> removeOrphanedLocks(state, namespace));
    }
  }

  /** Invalidates the sessions that have ended, and returns whether there were any. */
  private boolean invalidateEnded(State state, String namespace) {
    boolean ended = false;
    for (var session : KvNodes.SESSIONS.members(state, namespace).entrySet()) {
      if (!KvSession.isLive(state, namespace, session.getValue(), liveAtRevision)) {
        ended = true;
        if (inFlight.size() >= IN_FLIGHT_MAX) {
          break;
        }
        invalidate(
            namespace, session.getKey(), SessionInvalidation.Cause.of(state, session.getValue()));
      }
    }
    return ended;
  }

  private void invalidate(String namespace, String id, SessionInvalidation.Cause cause) {
    Path path = KvNodes.SESSIONS.path(namespace, id);
    if (inFlight.add(path)) {
      var _ =
          SessionInvalidation.run(writer, namespace, id, cause, List.of(leaderTerm.fence()))
              .whenComplete((revision, failure) -> {
                inFlight.remove(path);
                if (failure != null) {
                  LOG.debugf(failure, "Failed to invalidate %s; retrying", path);
                }
              });
    }
  }

  private void removeOrphanedLocks(State state, String namespace) {
    List<StoredKey> orphans =
        KvNodes.LOCKS.members(state, namespace).keySet().stream()
            .map(Segments::decode)
            .filter(item -> Configs.find(state, namespace, item) == null)
            .limit(IN_FLIGHT_MAX)
            .map(item -> StoredKey.ofItem(state, namespace, item))
            .toList();
    for (StoredKey key : orphans) {
      List<Guard> guards = new ArrayList<>(key.unchanged());
      guards.add(leaderTerm.fence());
      var _ =
          writer
              .store()
              .submit(new Command.Transact(guards, List.of(new Change.Delete(key.lockPath()))));
    }
  }
}
