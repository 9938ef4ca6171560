package dev.muster.discovery;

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
 * time, so that other writes are not starved. Guarded by the lock of {@link Leases}.
 */
final class LeaseVerdicts {
  /** The status updates in one batch, which takes a few transactions. */
  static final int WRITTEN_AT_ONCE_MAX = 120;

  static final int WRITTEN_PER_TICK_MAX = 8;

  /** The recovered sessions that are examined for one batch. */
  static final int LOOKED_AT_MAX = 20_000;

  /** A write with an unknown outcome is assumed not to commit after this long. */
  static final long DOUBT_MILLIS = 60_000;

  private final ReplicatedStore store;
  private final Verdicts verdicts;
  private final MassFailureGuard guard;
  private final LongSupplier clockMillis;
  private final Consumer<Runnable> guarded;

  private final Set<Lapse> toMark = new LinkedHashSet<>();
  private final Set<Long> heard = new LinkedHashSet<>();

  private final Map<Long, Long> damped = new HashMap<>();

  /**
   * For each session whose expiry was written with an unknown outcome, until when that may commit.
   */
  private final Map<Long, Long> doubtful = new HashMap<>();

  private LeaderTerm leaderTerm = new LeaderTerm(0);
  private long nowMillis;
  private boolean writing;
  private int writesLeft;

  /**
   * Creates a writer. {@code guarded} runs a task under the lock, because writes complete on other
   * threads.
   */
  LeaseVerdicts(
      ReplicatedStore store,
      Verdicts verdicts,
      MassFailureGuard guard,
      LongSupplier clockMillis,
      Consumer<Runnable> guarded) {
    this.store = store;
    this.verdicts = verdicts;
    this.guard = guard;
    this.clockMillis = clockMillis;
    this.guarded = guarded;
  }

  void begin(LeaderTerm newTenure) {
    end();
    leaderTerm = newTenure;
    nowMillis = 0;
  }

  void end() {
    toMark.clear();
    heard.clear();
    damped.clear();
    doubtful.clear();
    writing = false;
  }

  /** Queues an expired lease whose protection has been decided or has changed. */
  void mark(Lapse lapse) {
    toMark.add(lapse);
  }

  /** Removes a lease that is no longer expired from the queue. */
  void unmark(Lapse lapse) {
    toMark.remove(lapse);
  }

  void heard(long session) {
    heard.add(session);
  }

  void silent(long session) {
    damped.remove(session);
  }

  void gone(long session) {
    damped.remove(session);
    heard.remove(session);
  }

  /** Returns the domains that have status updates still to be written. */
  Set<FailureDomain> pending() {
    Set<FailureDomain> domains = new HashSet<>();
    for (Lapse lapse : toMark) {
      lapse.instances.forEach(instance -> domains.addAll(instance.domains()));
    }
    return domains;
  }

  /**
   * Queues the sessions whose recovery must be checked again. Those are the damped ones, and those
   * whose expiry may still commit after their heartbeats resumed.
   *
   * @param isSilent tests whether a session is currently expired
   */
  void look(LongPredicate isSilent) {
    doubtful.values().removeIf(until -> nowMillis > until);
    doubtful.keySet().stream().filter(session -> !isSilent.test(session)).forEach(heard::add);
    heard.addAll(damped.keySet());
  }

  /** Writes queued updates, and drops those that the tree already shows. */
  void write(long tenureMillis) {
    nowMillis = tenureMillis;
    writesLeft = WRITTEN_PER_TICK_MAX;
    write();
  }

  private void write() {
    if (writing || writesLeft == 0) {
      return;
    }
    State state = store.local();
    List<CompletableFuture<Integer>> parts = new ArrayList<>();
    Set<Long> sessions = new HashSet<>();
    // Recoveries get half of the batch, so that they do not wait behind a mass expiry.
    int heardMax = toMark.isEmpty() ? WRITTEN_AT_ONCE_MAX : WRITTEN_AT_ONCE_MAX / 2;
    int count = writeHeard(state, heardMax, parts);
    writeLapses(state, WRITTEN_AT_ONCE_MAX - count, parts, sessions);
    if (parts.isEmpty()) {
      return;
    }
    writing = true;
    writesLeft--;
    LeaderTerm writtenIn = leaderTerm;
    var unused =
        CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new))
            .whenComplete(
                (all, failed) ->
                    guarded.accept(
                        () -> {
                          if (failed == null) {
                            written(writtenIn, sum(parts), Set.of());
                          } else {
                            written(writtenIn, 0, sessions);
                          }
                        }));
  }

  private static int sum(List<CompletableFuture<Integer>> parts) {
    return parts.stream().mapToInt(CompletableFuture::join).sum();
  }

  /** Starts the next batch if this one changed something. Otherwise the next tick retries. */
  private void written(LeaderTerm writtenIn, int changes, Set<Long> unconfirmed) {
    if (!writtenIn.equals(leaderTerm)) {
      return;
    }
    unconfirmed.forEach(session -> doubtful.put(session, nowMillis + DOUBT_MILLIS));
    writing = false;
    if (changes > 0) {
      write();
    }
  }

  private void writeLapses(
      State state, int max, List<CompletableFuture<Integer>> parts, Set<Long> sessions) {
    List<Verdicts.Finding> plain = new ArrayList<>();
    Map<InstanceStatus.Kept, List<Verdicts.Finding>> kept =
        new EnumMap<>(InstanceStatus.Kept.class);
    Set<FailureDomain> domains = new LinkedHashSet<>();
    int count = 0;
    Iterator<Lapse> lapsed = toMark.iterator();
    while (lapsed.hasNext() && count < max) {
      Lapse lapse = lapsed.next();
      boolean done = true;
      for (Lapse.Instance instance : lapse.instances) {
        Node node = Lapse.nodeOf(instance, state);
        InstanceStatus.Kept mark = lapse.mark(instance);
        if (node == null || !Lifetime.belongsTo(node, lapse.session) || isMarked(node, mark)) {
          continue;
        }
        Verdicts.Finding finding =
            finding(
                instance.key(),
                node,
                Health.CRITICAL,
                StatusWording.LEASE_EXPIRED + lapse.ttlMillis / 1_000 + " s");
        (mark == null ? plain : kept.computeIfAbsent(mark, each -> new ArrayList<>())).add(finding);
        if (mark != null) {
          domains.addAll(instance.domains());
        }
        sessions.add(lapse.session);
        done = false;
        count++;
      }
      if (done) {
        lapsed.remove();
      }
    }
    // A protection that is not stored yet commits with the first instances that it covers.
    List<Change> first = guard.unwritten(domains, state, nowMillis);
    for (Map.Entry<InstanceStatus.Kept, List<Verdicts.Finding>> each : kept.entrySet()) {
      parts.add(report(first, each.getValue(), each.getKey()));
      first = List.of();
    }
    if (!plain.isEmpty()) {
      parts.add(report(List.of(), plain, null));
    }
  }

  private static boolean isMarked(Node node, InstanceStatus.@Nullable Kept mark) {
    return InstanceStatus.health(node) == Health.CRITICAL
        && InstanceStatus.kept(node) == mark
        && InstanceStatus.of(node).isLeaseExpired();
  }

  private int writeHeard(State state, int max, List<CompletableFuture<Integer>> parts) {
    List<Verdicts.Finding> findings = new ArrayList<>();
    int looks = 0;
    Iterator<Long> sessions = heard.iterator();
    while (sessions.hasNext() && findings.size() < max && looks++ < LOOKED_AT_MAX) {
      long id = sessions.next();
      Session session = state.sessions().get(id);
      int before = findings.size();
      boolean isDamped = false;
      if (session != null) {
        for (Path path : session.ephemerals()) {
          isDamped |= isDamped(id, path, state);
          if (!isDamped) {
            addIfLapsed(path, state, findings);
          }
        }
      }
      if (findings.size() == before) {
        sessions.remove();
        if (!isDamped) {
          damped.remove(id);
        }
      }
    }
    if (!findings.isEmpty()) {
      parts.add(report(List.of(), findings, null));
    }
    return findings.size();
  }

  private static void addIfLapsed(Path path, State state, List<Verdicts.Finding> findings) {
    Node node = InstanceKey.isInstance(path) ? state.tree().find(path) : null;
    if (node == null || InstanceStatus.health(node) == Health.PASSING) {
      return;
    }
    if (InstanceStatus.of(node).isLeaseExpired() || InstanceStatus.isKept(node)) {
      findings.add(
          finding(InstanceKey.of(path), node, Health.PASSING, StatusWording.HEARTBEATS_RESUMED));
    }
  }

  /** Returns whether flap damping still delays the recovery of an instance. */
  private boolean isDamped(long session, Path path, State state) {
    Node node = InstanceKey.isInstance(path) ? state.tree().find(path) : null;
    if (node == null || InstanceStatus.health(node) == Health.PASSING) {
      return false;
    }
    InstanceStatus status = InstanceStatus.of(node);
    long hold = FlapDamping.holdMillis(status.history(), clockMillis.getAsLong());
    if (hold == 0
        || !Safeguards.of(node).flapDamping()
        || !status.isLeaseExpired()
        || InstanceStatus.isKept(node)) {
      return false;
    }
    Long since = damped.putIfAbsent(session, nowMillis);
    return since == null || nowMillis - since < hold;
  }

  private static Verdicts.Finding finding(
      InstanceKey key, Node node, Health health, String output) {
    return new Verdicts.Finding(
        key, node.stat().createdRevision(), InstanceStatus.LEASE, health, output);
  }

  private CompletableFuture<Integer> report(
      List<Change> first, List<Verdicts.Finding> findings, InstanceStatus.@Nullable Kept mark) {
    return verdicts.reportAll(
        List.of(leaderTerm.fence()), first, findings, status -> status.withKept(mark));
  }
}
