package dev.muster.coordination.sync;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Life;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Builds one transaction that releases, enqueues and grants permits, based on one state. The
 * transaction requires that every synchronizer it read is unchanged, so two nodes cannot grant the
 * same permits.
 *
 * <p>A plan makes at most one grant per synchronizer. Each grant therefore has its own revision,
 * which is its strictly increasing fencing token. Further grants need another plan.
 */
final class Plan {
  /** Keeps the transaction within its size limit. The next plan continues the work. */
  private static final int CHANGES_MAX = 48;

  private static final int LOOKS_MAX = 64;

  private final State state;
  private final Map<SyncKey, Look> looks = new TreeMap<>();
  private final Set<SyncKey> prepared = new HashSet<>();
  private final List<Change> changes = new ArrayList<>();
  private final Set<Long> moved = new HashSet<>();

  Plan(State state) {
    this.state = state;
  }

  private Look look(SyncKey key) {
    return looks.computeIfAbsent(key, absent -> new Look(Synchronizer.of(state, key)));
  }

  /** Returns a synchronizer as it was before the plan, and adds it to the plan's guards. */
  Synchronizer see(SyncKey key) {
    return look(key).before;
  }

  /** Returns the number of waiters, without those that the plan removes. */
  int waiters(SyncKey key) {
    return see(key).waitersCount() - look(key).left.size();
  }

  /** Returns the keys of all synchronizers that the plan has read. */
  SortedSet<SyncKey> seen() {
    return new TreeSet<>(looks.keySet());
  }

  /** Returns the sessions that the plan makes holders or waiters. */
  Set<Long> moved() {
    return Set.copyOf(moved);
  }

  boolean isEmpty() {
    return changes.isEmpty();
  }

  Command.Transact command(Guard... more) {
    List<Guard> guards = new ArrayList<>(List.of(more));
    looks.keySet().forEach(key -> guards.addAll(key.place().unchanged(state)));
    return new Command.Transact(guards, changes);
  }

  void add(Change change) {
    changes.add(change);
  }

  /** Returns whether a new claim for these permits can be granted without waiting. */
  boolean admits(SyncKey key, long session, int permits) {
    return permits <= look(key).free && isNext(key, session);
  }

  /**
   * Returns whether no waiter has priority over the session. A waiter that waits for the session's
   * own permits has none, because the two would deadlock. Checking the head of the queue is enough,
   * since all other waiters wait for it.
   */
  private boolean isNext(SyncKey key, long session) {
    Contender head = look(key).head();
    return head == null || head.session() == session || waitsFor(head, session);
  }

  private boolean waitsFor(Contender waiter, long session) {
    if (Blockers.contended(state, session, SyncKey.Part.HOLDER).isEmpty()) {
      return false;
    }
    Blockers blockers = blockers(waiter);
    boolean waits = blockers.holds(session) && looks.size() + blockers.places().size() <= LOOKS_MAX;
    if (waits) {
      blockers.places().forEach(this::look);
    }
    return waits;
  }

  private Blockers blockers(Contender waiter) {
    return Blockers.of(
        waiter.session(),
        state,
        key -> {
          Look known = looks.get(key);
          return known == null ? new Look(Synchronizer.of(state, key)) : known;
        });
  }

  /** Grants a new claim immediately. */
  void admit(SyncKey key, long session, Claim claim, SortedMap<String, Integer> together) {
    prepare(key);
    grant(key, session, contender(session, claim, together));
  }

  void enqueue(SyncKey key, long session, Claim claim, SortedMap<String, Integer> together) {
    prepare(key);
    create(key.waiter(session), contender(session, claim, together));
  }

  private static Contender contender(
      long session, Claim claim, SortedMap<String, Integer> together) {
    return new Contender(
        session, claim.permits(), claim.note(), claim.data(), together, claim.request(), 0, 0);
  }

  /** Assigns the session's queue entry to a newer request. */
  void passOn(SyncKey key, long session, long request) {
    Contender waiter = see(key).waiter(session);
    if (waiter != null && waiter.request() != request) {
      changes.add(new Change.SetAttributes(key.waiter(session), waiter.by(request).attributes()));
    }
  }

  /** Replaces a waiter's data unless the new data is empty. A holder has to proclaim instead. */
  void restate(SyncKey key, long session, Bytes data) {
    Contender waiter = see(key).waiter(session);
    if (waiter != null && !data.isEmpty() && !data.equals(waiter.data())) {
      changes.add(new Change.SetData(key.waiter(session), data));
    }
  }

  /**
   * Detaches a held claim from another request, whose end must not release what this request
   * reports as held.
   */
  void keep(SyncKey key, long session, long request) {
    Contender holder = see(key).holder(session);
    if (holder != null && holder.isOfAnother(request)) {
      changes.add(
          new Change.SetAttributes(key.holder(session), holder.by(Claim.NO_REQUEST).attributes()));
    }
  }

  void prepare(SyncKey key) {
    if (prepared.add(key)) {
      changes.addAll(key.place().prepare(state));
    }
  }

  void release(SyncKey key, Contender holder) {
    Look look = look(key);
    changes.add(new Change.Delete(key.holder(holder.session())));
    Path embargo = key.embargo(holder.session());
    if (state.tree().find(embargo) != null) {
      changes.add(new Change.Delete(embargo));
    }
    look.free += holder.permits();
    look.released.add(holder.session());
  }

  /** Ends a lock delay, which frees the expired holder's permits. */
  void lift(SyncKey key, Embargo embargo) {
    changes.add(new Change.Delete(key.embargo(embargo.session())));
    look(key).free += embargo.permits();
  }

  /** Removes a waiter from the queues of all the locks that it claimed together. */
  void leave(SyncKey key, Contender waiter) {
    for (SyncKey each : group(key, waiter)) {
      Look look = look(each);
      if (look.before.waiter(waiter.session()) != null && look.left.add(waiter.session())) {
        changes.add(new Change.Delete(each.waiter(waiter.session())));
      }
    }
  }

  /** Returns the keys that the waiter claimed atomically. */
  private static Set<SyncKey> group(SyncKey key, Contender waiter) {
    if (!waiter.isTogether()) {
      return Set.of(key);
    }
    Set<SyncKey> group = new TreeSet<>();
    waiter.together().keySet().forEach(name -> group.add(key.sibling(name)));
    return group;
  }

  /**
   * Grants the next eligible waiter its claim if the permits are free. First removes waiters that
   * need more permits than a shrunken semaphore has.
   *
   * @return whether the plan changed
   */
  boolean settle(SyncKey key) {
    int before = changes.size();
    while (changes.size() <= CHANGES_MAX && looks.size() <= LOOKS_MAX) {
      Contender head = look(key).head();
      if (head == null || head.permits() <= look(key).before.capacity()) {
        boolean granted = head != null && (grant(key, head) || grantBehind(key, head));
        return granted || changes.size() > before;
      }
      leave(key, head);
    }
    return changes.size() > before;
  }

  /** Grants a waiter all keys of its claim, if it is next and the permits are free for each. */
  private boolean grant(SyncKey key, Contender next) {
    long session = next.session();
    Set<SyncKey> group = group(key, next);
    for (SyncKey each : group) {
      if (!look(each).hasRoomFor(session)) {
        return false;
      }
    }
    for (SyncKey each : group) {
      if (!isNext(each, session)) {
        return false;
      }
    }
    Map<SyncKey, Contender> waiting = new TreeMap<>();
    for (SyncKey each : group) {
      Contender waiter = look(each).waiter(session);
      if (waiter != null) {
        waiting.put(each, waiter);
      }
    }
    waiting.forEach(
        (each, waiter) -> {
          look(each).left.add(session);
          changes.add(new Change.Delete(each.waiter(session)));
          grant(each, session, waiter);
        });
    return true;
  }

  /** Grants the permits to a later waiter that the blocked head of the queue waits for. */
  private boolean grantBehind(SyncKey key, Contender head) {
    Look look = look(key);
    if (look.granted || look.free <= 0 || look.before.waitersCount() - look.left.size() < 2) {
      return false;
    }
    Blockers blockers = blockers(head);
    for (Contender waiter : look.waiters()) {
      if (blockers.holds(waiter.session()) && grant(key, waiter)) {
        return true;
      }
    }
    return false;
  }

  /** Makes the next grant in every synchronizer that the plan has read. */
  void settleAll() {
    seen().forEach(this::settle);
  }

  private void grant(SyncKey key, long session, Contender contender) {
    Look look = look(key);
    look.free -= contender.permits();
    look.granted = true;
    create(key.holder(session), contender);
    long delayMillis = look.before.settings().lockDelayMillis();
    if (delayMillis > 0) {
      changes.add(
          new Change.Create(
              key.embargo(session),
              Bytes.EMPTY,
              Embargo.attributes(contender.permits(), delayMillis),
              Life.persistent(),
              false));
    }
  }

  private void create(Path path, Contender contender) {
    moved.add(contender.session());
    changes.add(
        new Change.Create(
            path,
            contender.data(),
            contender.attributes(),
            new Life.Ephemeral(contender.session()),
            false));
  }
}
