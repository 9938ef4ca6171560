package dev.muster.discovery.protection;

import dev.muster.discovery.health.FlapDamping;
import dev.muster.discovery.health.InstanceStatusWriter;
import dev.muster.discovery.health.InstanceStatusWriter.HealthResult;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceLifetime;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.discovery.instance.InstanceStatus.ProtectionScope;
import dev.muster.discovery.instance.Safeguards;
import dev.muster.discovery.protection.ExpiredLease.OwnedInstance;
import dev.muster.store.core.Change;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.Session;
import dev.muster.store.core.State;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes lease expiries and recoveries to the status of instances. Only one batch is in flight at a
 * time, so that other writes are not starved. Guarded by the lock of {@link LeaseMonitor}.
 */
final class LeaseStatusWriter {
  /** The status updates in one batch, which takes a few transactions. */
  static final int BATCH_UPDATES_MAX = 120;

  static final int BATCHES_PER_TICK_MAX = 8;

  /** The recovered sessions that are examined for one batch. */
  static final int BATCH_SESSIONS_MAX = 20_000;

  /** A write with an unknown outcome is assumed not to commit after this long. */
  static final long LATE_COMMIT_MILLIS = 60_000;

  private final ReplicatedStore store;
  private final InstanceStatusWriter statusWriter;
  private final MassFailureProtector protector;
  private final LongSupplier clockMillis;
  private final Consumer<Runnable> withLock;

  private final Set<ExpiredLease> expired = new LinkedHashSet<>();
  private final Set<Long> recovered = new LinkedHashSet<>();

  private final Map<Long, Long> dampedSince = new HashMap<>();

  /** By session, the time until which an expiry write with an unknown outcome may still commit. */
  private final Map<Long, Long> unconfirmedUntil = new HashMap<>();

  private LeaderTerm leaderTerm = new LeaderTerm(0);
  private long nowMillis;
  private boolean writing;
  private int batchesLeftInTick;

  /** Creates a writer. Writes complete on other threads, which must use {@code withLock}. */
  LeaseStatusWriter(
      ReplicatedStore store,
      InstanceStatusWriter statusWriter,
      MassFailureProtector protector,
      LongSupplier clockMillis,
      Consumer<Runnable> withLock) {
    this.store = store;
    this.statusWriter = statusWriter;
    this.protector = protector;
    this.clockMillis = clockMillis;
    this.withLock = withLock;
  }

  void begin(LeaderTerm term) {
    end();
    leaderTerm = term;
    nowMillis = 0;
  }

  void end() {
    expired.clear();
    recovered.clear();
    dampedSince.clear();
    unconfirmedUntil.clear();
    writing = false;
  }

  /** Queues an expired lease whose protection has been decided or has changed. */
  void enqueue(ExpiredLease lease) {
    expired.add(lease);
  }

  void dequeue(ExpiredLease lease) {
    expired.remove(lease);
  }

  void onHeartbeat(long session) {
    recovered.add(session);
  }

  void onExpired(long session) {
    dampedSince.remove(session);
  }

  void onClosed(long session) {
    dampedSince.remove(session);
    recovered.remove(session);
  }

  /** Returns the domains that have status updates still to be written. */
  Set<FailureDomain> pendingDomains() {
    Set<FailureDomain> domains = new HashSet<>();
    for (ExpiredLease lease : expired) {
      lease.instances.forEach(instance -> domains.addAll(instance.domains()));
    }
    return domains;
  }

  /**
   * Queues the sessions whose recovery must be checked again. Those are the damped ones, and those
   * whose expiry may still commit after their heartbeats resumed.
   *
   * @param isExpired tests whether a session is currently expired
   */
  void requeueRecoveries(LongPredicate isExpired) {
    unconfirmedUntil.values().removeIf(until -> nowMillis > until);
    unconfirmedUntil.keySet().stream()
        .filter(session -> !isExpired.test(session))
        .forEach(recovered::add);
    recovered.addAll(dampedSince.keySet());
  }

  /** Writes queued updates, and drops those that the tree already shows. */
  void write(long termMillis) {
    nowMillis = termMillis;
    batchesLeftInTick = BATCHES_PER_TICK_MAX;
    write();
  }

  private void write() {
    if (writing || batchesLeftInTick == 0) {
      return;
    }
    State state = store.local();
    List<CompletableFuture<Integer>> writes = new ArrayList<>();
    Set<Long> sessions = new HashSet<>();
    // Recoveries get half of the batch, so that they do not wait behind a mass expiry.
    int recoveriesMax = expired.isEmpty() ? BATCH_UPDATES_MAX : BATCH_UPDATES_MAX / 2;
    int count = writeRecoveries(state, recoveriesMax, writes);
    writeExpiries(state, BATCH_UPDATES_MAX - count, writes, sessions);
    if (writes.isEmpty()) {
      return;
    }
    writing = true;
    batchesLeftInTick--;
    LeaderTerm term = leaderTerm;
    var _ =
        CompletableFuture.allOf(writes.toArray(CompletableFuture[]::new))
            .whenComplete((all, failed) ->
                withLock.accept(() -> {
                  if (failed == null) {
                    onWritten(term, sum(writes), Set.of());
                  } else {
                    onWritten(term, 0, sessions);
                  }
                }));
  }

  private static int sum(List<CompletableFuture<Integer>> writes) {
    return writes.stream().mapToInt(CompletableFuture::join).sum();
  }

  /** Starts the next batch if this one changed something. Otherwise the next tick retries. */
  private void onWritten(LeaderTerm term, int changes, Set<Long> unconfirmed) {
    if (!term.equals(leaderTerm)) {
      return;
    }
    unconfirmed.forEach(session -> unconfirmedUntil.put(session, nowMillis + LATE_COMMIT_MILLIS));
    writing = false;
    if (changes > 0) {
      write();
    }
  }

  private void writeExpiries(
      State state, int max, List<CompletableFuture<Integer>> writes, Set<Long> sessions) {
    List<HealthResult> unprotected = new ArrayList<>();
    Map<ProtectionScope, List<HealthResult>> byScope = new EnumMap<>(ProtectionScope.class);
    Set<FailureDomain> domains = new LinkedHashSet<>();
    int count = 0;
    Iterator<ExpiredLease> leases = expired.iterator();
    while (leases.hasNext() && count < max) {
      ExpiredLease lease = leases.next();
      boolean done = true;
      for (OwnedInstance instance : lease.instances) {
        Node node = ExpiredLease.findNode(instance, state);
        ProtectionScope scope = lease.protectionScope(instance);
        if (node == null
            || !InstanceLifetime.belongsTo(node, lease.session)
            || isExpiryStored(node, scope)) {
          continue;
        }
        HealthResult result =
            leaseResult(instance.key(), node, Health.CRITICAL, expiryOutput(lease));
        (scope == null ? unprotected : byScope.computeIfAbsent(scope, each -> new ArrayList<>()))
            .add(result);
        if (scope != null) {
          domains.addAll(instance.domains());
        }
        sessions.add(lease.session);
        done = false;
        count++;
      }
      if (done) {
        leases.remove();
      }
    }
    // A protection that is not stored yet commits with the first instances that it covers.
    List<Change> protections = protector.unstoredProtections(domains, state, nowMillis);
    for (var each : byScope.entrySet()) {
      writes.add(report(protections, each.getValue(), each.getKey()));
      protections = List.of();
    }
    if (!unprotected.isEmpty()) {
      writes.add(report(List.of(), unprotected, null));
    }
  }

  private static String expiryOutput(ExpiredLease lease) {
    return "no heartbeat for " + lease.ttlMillis / 1_000 + " s";
  }

  private static boolean isExpiryStored(Node node, @Nullable ProtectionScope scope) {
    return InstanceStatus.health(node) == Health.CRITICAL
        && InstanceStatus.protectedBy(node) == scope
        && InstanceStatus.of(node).isLeaseExpired();
  }

  private int writeRecoveries(State state, int max, List<CompletableFuture<Integer>> writes) {
    List<HealthResult> results = new ArrayList<>();
    int examined = 0;
    Iterator<Long> sessions = recovered.iterator();
    while (sessions.hasNext() && results.size() < max && examined++ < BATCH_SESSIONS_MAX) {
      long id = sessions.next();
      Session session = state.sessions().get(id);
      int before = results.size();
      boolean isDamped = false;
      if (session != null) {
        for (Path path : session.ephemerals()) {
          Node node = InstanceKey.isInstance(path) ? state.tree().find(path) : null;
          if (node == null || InstanceStatus.health(node) == Health.PASSING) {
            continue;
          }
          isDamped |= isDamped(id, node) && FlapDamping.hasSubstitute(InstanceKey.of(path), state);
          if (!isDamped
              && (InstanceStatus.of(node).isLeaseExpired() || InstanceStatus.isProtected(node))) {
            results.add(
                leaseResult(
                    InstanceKey.of(path), node, Health.PASSING, InstanceStatus.HEARTBEATS_RESUMED));
          }
        }
      }
      if (results.size() == before) {
        sessions.remove();
        if (!isDamped) {
          dampedSince.remove(id);
        }
      }
    }
    if (!results.isEmpty()) {
      writes.add(report(List.of(), results, null));
    }
    return results.size();
  }

  /** Returns whether flap damping still delays the recovery of an instance. */
  private boolean isDamped(long session, Node node) {
    InstanceStatus status = InstanceStatus.of(node);
    long hold = FlapDamping.holdMillis(status.history(), clockMillis.getAsLong());
    if (hold == 0
        || !Safeguards.of(node).flapDamping()
        || !status.isLeaseExpired()
        || InstanceStatus.isProtected(node)) {
      return false;
    }
    Long since = dampedSince.putIfAbsent(session, nowMillis);
    return since == null || nowMillis - since < hold;
  }

  private static HealthResult leaseResult(
      InstanceKey key, Node node, Health health, String output) {
    return new HealthResult(
        key, node.stat().createdRevision(), InstanceStatus.LEASE, health, output);
  }

  private CompletableFuture<Integer> report(
      List<Change> protections, List<HealthResult> results, @Nullable ProtectionScope scope) {
    return statusWriter.reportAll(
        List.of(leaderTerm.fence()), protections, results, status -> status.withProtection(scope));
  }
}
