package dev.muster.discovery;

import dev.muster.store.core.Session;
import dev.muster.store.core.State;
import dev.muster.store.leader.LeaderTask;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.leader.Reprieve;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A leader task that handles instances that miss their heartbeats. An instance with an expired
 * lease turns critical, passes again on a heartbeat, and is removed after its grace period. If too
 * many expire together, {@link MassFailureGuard} keeps them in traffic and their sessions open.
 *
 * <p>A decision takes effect in memory immediately. {@link LeaseVerdicts} writes it in batches.
 */
public final class Leases implements LeaderTask, Reprieve {
  static final int DECIDED_AT_ONCE_MAX = 2_048;

  /** How long an expired session is extended while it waits to be evaluated. */
  static final long DECISION_MILLIS = 250;

  /** How long a protected session is extended each time. */
  static final long KEPT_MILLIS = 2_000;

  static final long LOOK_MILLIS = 1_000;

  private final ReplicatedStore store;
  private final MassFailureGuard guard;
  private final LeaseVerdicts verdicts;

  // Guarded by this, because heartbeats and write results arrive on other threads.
  private final Map<Long, Lapse> lapses = new HashMap<>();
  private final Set<Lapse> undecided = new LinkedHashSet<>();
  private long nowMillis;
  private long lookedMillis;

  public Leases(ReplicatedStore store, Verdicts verdicts, LongSupplier clockMillis) {
    this.store = store;
    this.guard = new MassFailureGuard(store, clockMillis);
    this.verdicts = new LeaseVerdicts(store, verdicts, guard, clockMillis, this::guarded);
  }

  private synchronized void guarded(Runnable action) {
    action.run();
  }

  @Override
  public synchronized void begin(LeaderTerm leaderTerm) {
    forget();
    nowMillis = 0;
    lookedMillis = 0;
    guard.begin(leaderTerm);
    verdicts.begin(leaderTerm);
  }

  @Override
  public synchronized void end() {
    forget();
    guard.end();
    verdicts.end();
  }

  private void forget() {
    lapses.clear();
    undecided.clear();
  }

  @Override
  public synchronized long keepMillis(Session session, long silentMillis) {
    Lapse lapse = lapses.get(session.id());
    verdicts.silent(session.id());
    if (lapse == null) {
      lapse = Lapse.of(session, store.local(), nowMillis);
      if (lapse == null) {
        return 0;
      }
      lapses.put(session.id(), lapse);
      undecided.add(lapse);
    }
    if (!lapse.decided) {
      return DECISION_MILLIS;
    }
    return lapse.isKept() ? KEPT_MILLIS : lapse.graceLeftMillis(silentMillis);
  }

  @Override
  public synchronized void heard(long session) {
    Lapse lapse = drop(session);
    if (lapse != null) {
      guard.heard(lapse);
    }
    verdicts.heard(session);
  }

  @Override
  public synchronized void gone(long session) {
    Lapse lapse = drop(session);
    if (lapse != null) {
      guard.gone(lapse);
    }
    verdicts.gone(session);
  }

  private @Nullable Lapse drop(long session) {
    Lapse lapse = lapses.remove(session);
    if (lapse != null) {
      undecided.remove(lapse);
      verdicts.unmark(lapse);
    }
    return lapse;
  }

  @Override
  public synchronized void tick(long tenureMillis) {
    nowMillis = tenureMillis;
    State state = store.local();
    if (nowMillis - lookedMillis >= LOOK_MILLIS) {
      lookedMillis = nowMillis;
      guard.look(state, verdicts.pending(), nowMillis).forEach(verdicts::mark);
      verdicts.look(lapses::containsKey);
    }
    decide(state);
    verdicts.write(nowMillis);
  }

  /** Evaluates a batch of expired leases for protection, and queues their status updates. */
  private void decide(State state) {
    List<Lapse> some = undecided.stream().limit(DECIDED_AT_ONCE_MAX).toList();
    guard.lost(some, state, nowMillis).forEach(verdicts::mark);
    for (Lapse lapse : some) {
      undecided.remove(lapse);
      lapse.decided = true;
      if (lapse.own && lapse.graceMillis > 0) {
        verdicts.mark(lapse); // Without a grace period, the instance is removed instead.
      }
    }
  }

  /** Returns the number of protected services, or 0 if this node is not the leader. */
  public synchronized int protectedServices() {
    return guard.protectedDomains(FailureDomain.Service.class);
  }

  /** Returns the number of protected zones, or 0 if this node is not the leader. */
  public synchronized int protectedZones() {
    return guard.protectedDomains(FailureDomain.Zone.class);
  }
}
