package dev.muster.discovery.protection;

import dev.muster.discovery.health.InstanceStatusWriter;
import dev.muster.store.core.Path;
import dev.muster.store.core.Session;
import dev.muster.store.core.State;
import dev.muster.store.leader.LeaderTask;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.leader.SessionExpiry;
import dev.muster.store.leader.SessionExpiryPolicy;
import dev.muster.store.replicated.ClusterClock;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A leader task that handles instances that miss their heartbeats. An instance with an expired
 * lease turns critical, passes again on a heartbeat, and is removed after its grace period. If too
 * many expire together, {@link MassFailureProtector} keeps them in traffic and their sessions open.
 *
 * <p>A decision takes effect in memory immediately. {@link LeaseStatusWriter} writes it in batches.
 */
public final class LeaseMonitor implements LeaderTask, SessionExpiryPolicy {
  static final int EVALUATED_PER_TICK_MAX = 2_048;

  /** How long an expired session is extended while it waits to be evaluated. */
  static final long PENDING_EXTENSION_MILLIS = 250;

  /** How long a protected session is extended each time. */
  static final long PROTECTED_EXTENSION_MILLIS = 2_000;

  static final long REVIEW_INTERVAL_MILLIS = 1_000;

  /** Far more sessions than the leader can end between two batches of the history. */
  private static final int ENDED_SESSIONS_MAX = 20_000;

  private final ReplicatedStore store;
  private final MassFailureProtector protector;
  private final LeaseStatusWriter statusWriter;

  // Guarded by this, because heartbeats and write results arrive on other threads.
  private final Map<Long, ExpiredLease> expired = new HashMap<>();
  private final Set<ExpiredLease> pending = new LinkedHashSet<>();

  /** The sessions that have ended while they were expired, the oldest first. */
  private final Set<Long> endedBySilence = new LinkedHashSet<>();

  private long nowMillis;
  private long reviewedMillis;
  private LeaderTerm term = new LeaderTerm(0);
  private @Nullable SessionExpiry expiry;

  public LeaseMonitor(
      ReplicatedStore store, InstanceStatusWriter statusWriter, ClusterClock clock) {
    this.store = store;
    this.protector = new MassFailureProtector(store, clock);
    this.statusWriter =
        new LeaseStatusWriter(store, statusWriter, protector, clock::millis, this::withLock);
  }

  private synchronized void withLock(Runnable action) {
    action.run();
  }

  @Override
  public synchronized void begin(LeaderTerm leaderTerm) {
    clear();
    nowMillis = 0;
    reviewedMillis = 0;
    term = leaderTerm;
    protector.begin(leaderTerm);
    statusWriter.begin(leaderTerm);
  }

  @Override
  public synchronized void end() {
    clear();
    protector.end();
    statusWriter.end();
  }

  private void clear() {
    expired.clear();
    pending.clear();
    endedBySilence.clear();
  }

  @Override
  public synchronized long extensionMillis(Session session, long sinceHeartbeatMillis) {
    ExpiredLease lease = expired.get(session.id());
    statusWriter.onExpired(session.id());
    if (lease == null) {
      lease = ExpiredLease.of(session, store.local(), nowMillis);
      if (lease == null) {
        return 0;
      }
      expired.put(session.id(), lease);
      pending.add(lease);
    }
    if (!lease.evaluated) {
      return PENDING_EXTENSION_MILLIS;
    }
    return lease.isProtected()
        ? PROTECTED_EXTENSION_MILLIS
        : lease.remainingGraceMillis(sinceHeartbeatMillis);
  }

  @Override
  public synchronized void onHeartbeat(long session) {
    ExpiredLease lease = drop(session);
    if (lease != null) {
      protector.onHeartbeat(lease);
    }
    statusWriter.onHeartbeat(session);
  }

  @Override
  public synchronized void onSessionEnded(long session) {
    ExpiredLease lease = drop(session);
    if (lease != null) {
      protector.onClosed(lease);
      endedBySilence.add(session);
      if (endedBySilence.size() > ENDED_SESSIONS_MAX) {
        endedBySilence.remove(endedBySilence.iterator().next());
      }
    }
    statusWriter.onClosed(session);
  }

  private @Nullable ExpiredLease drop(long session) {
    ExpiredLease lease = expired.remove(session);
    if (lease != null) {
      pending.remove(lease);
      statusWriter.dequeue(lease);
    }
    return lease;
  }

  @Override
  public synchronized void attach(SessionExpiry sessionExpiry) {
    expiry = sessionExpiry;
  }

  @Override
  public void tick(long termMillis) {
    HeartbeatOutage outage;
    synchronized (this) {
      outage = pending.isEmpty() || expiry == null ? null : new HeartbeatOutage(expiry, term);
    }
    // Outside the lock, because SessionExpiry calls this class while it holds its own.
    tick(termMillis, outage == null ? Set.of() : outage.cutOffServices(store.local()));
  }

  private synchronized void tick(long termMillis, Set<Path> cutOff) {
    nowMillis = termMillis;
    State state = store.local();
    if (nowMillis - reviewedMillis >= REVIEW_INTERVAL_MILLIS) {
      reviewedMillis = nowMillis;
      protector
          .review(expired.values(), state, statusWriter.pendingDomains(), nowMillis)
          .forEach(statusWriter::enqueue);
      statusWriter.requeueRecoveries(expired::containsKey);
    }
    evaluatePending(state, cutOff);
    statusWriter.write(nowMillis);
  }

  /** Evaluates a batch of expired leases for protection, and queues their status updates. */
  private void evaluatePending(State state, Set<Path> cutOff) {
    List<ExpiredLease> batch = pending.stream().limit(EVALUATED_PER_TICK_MAX).toList();
    protector.onExpired(batch, cutOff, state, nowMillis).forEach(statusWriter::enqueue);
    for (ExpiredLease lease : batch) {
      pending.remove(lease);
      lease.evaluated = true;
      if (lease.ownLease && lease.graceMillis > 0) {
        statusWriter.enqueue(lease); // Without a grace period, the instance is removed instead.
      }
    }
  }

  /**
   * Returns whether a session of instances has expired in this term, also if it has ended since.
   */
  public synchronized boolean hasExpired(long session) {
    return expired.containsKey(session) || endedBySilence.contains(session);
  }

  /** Returns the number of protected services, or 0 if this node is not the leader. */
  public synchronized int protectedServices() {
    return protector.countProtected(FailureDomain.ServiceDomain.class);
  }

  /** Returns the number of protected zones, or 0 if this node is not the leader. */
  public synchronized int protectedZones() {
    return protector.countProtected(FailureDomain.ZoneDomain.class);
  }
}
