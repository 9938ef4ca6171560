package dev.muster.compat.consul.kv;

import dev.muster.config.item.Configs;
import dev.muster.coordination.PrimitiveKey;
import dev.muster.store.core.Change;
import dev.muster.store.core.State;
import dev.muster.store.leader.Job;
import dev.muster.store.leader.Leadership;
import dev.muster.store.namespace.Segments;
import dev.muster.store.replicated.write.OptimisticWriter;
import dev.muster.store.replicated.write.WriteQueues;
import java.util.List;
import java.util.Set;

/**
 * Invalidates the sessions whose TTL has expired or whose checks have failed. It also removes the
 * locks of items that another protocol has deleted.
 */
public final class SessionReaper extends Job {
  private static final long SWEEP_INTERVAL_MILLIS = 60_000;

  private final OptimisticWriter writer;
  private long lastSweepMillis;

  /** The latest revision at which every session was live. */
  private long liveAtRevision;

  public SessionReaper(Leadership leader) {
    super(leader, "the invalidation of Consul sessions");
    this.writer = new OptimisticWriter(leader.store(), new WriteQueues());
  }

  @Override
  protected boolean isDue(State state) {
    return (state.revision() > liveAtRevision || isSweepDue())
        && state.tree().find(PrimitiveKey.ROOT) != null;
  }

  private boolean isSweepDue() {
    return leader.termMillis() - lastSweepMillis >= SWEEP_INTERVAL_MILLIS;
  }

  @Override
  protected void run(State state) {
    Set<String> namespaces = state.tree().children(PrimitiveKey.ROOT).keySet();
    boolean allLive = true;
    for (String namespace : namespaces) {
      allLive &= !invalidateEnded(state, namespace);
    }
    if (allLive) {
      liveAtRevision = state.revision();
    }
    if (isSweepDue()) {
      lastSweepMillis = leader.termMillis();
      namespaces.forEach(namespace -> removeOrphanedLocks(state, namespace));
    }
  }

  /** Invalidates the sessions that have ended, and returns whether there were any. */
  private boolean invalidateEnded(State state, String namespace) {
    boolean ended = false;
    for (var session : KvNodes.SESSIONS.members(state, namespace).entrySet()) {
      if (!KvSession.isLive(state, namespace, session.getValue(), liveAtRevision)) {
        ended = true;
        var cause = SessionInvalidation.Cause.of(state, session.getValue());
        overlap(
            SessionInvalidation.run(
                writer, namespace, session.getKey(), cause, List.of(leader.fence())));
      }
    }
    return ended;
  }

  private void removeOrphanedLocks(State state, String namespace) {
    KvNodes.LOCKS.members(state, namespace).keySet().stream()
        .map(Segments::decode)
        .filter(item -> Configs.find(state, namespace, item) == null)
        .map(item -> StoredKey.ofItem(state, namespace, item))
        .forEach(key -> submit(key.unchanged(), List.of(new Change.Delete(key.lockPath()))));
  }
}
