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
 * A change of synchronizers, planned on one state: whoever leaves, whoever comes, and who gets what
 * they leave. It is guarded by all that was looked at being as it was, so that what was decided
 * here is decided for all: no two nodes can grant the same permits.
 *
 * <p>A plan grants each synchronizer's permits once at most. Every grant so has a revision of its
 * own, which is its fencing token: they strictly increase. What could be granted beyond that is for
 * {@link #settle} of a next plan.
 */
final class Plan {
  /** Plans end before they are too large for a transaction; a next one goes on. */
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

  /** A synchronizer as it is before the plan; that it stays so until then is a guard. */
  Synchronizer see(SyncKey key) {
    return look(key).before;
  }

  /** How many wait for it, but for those whom the plan has leave. */
  int waiters(SyncKey key) {
    return see(key).waitersCount() - look(key).left.size();
  }

  /** All that was looked at. */
  SortedSet<SyncKey> seen() {
    return new TreeSet<>(looks.keySet());
  }

  /** The sessions that hold more after it, or wait for more. */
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

  // ---- those who come

  /** Whether a session that comes now would get so many permits without having to wait. */
  boolean admits(SyncKey key, long session, int permits) {
    return permits <= look(key).free && isNext(key, session);
  }

  /**
   * Whether nobody stands in the way of a session but holders. Whoever is ahead, and waits for what
   * the session itself holds, does not: both would wait for ever. If the first one of the queue
   * does so, all others do who are ahead, for they wait for the first one.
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

  /** A session gets what it claims, at once. */
  void admit(SyncKey key, long session, Claim claim, SortedMap<String, Integer> together) {
    prepare(key);
    grant(key, session, contender(session, claim, together));
  }

  /** A session begins to wait. */
  void enqueue(SyncKey key, long session, Claim claim, SortedMap<String, Integer> together) {
    prepare(key);
    create(key.waiter(session), contender(session, claim, together));
  }

  private static Contender contender(
      long session, Claim claim, SortedMap<String, Integer> together) {
    return new Contender(
        session, claim.permits(), claim.note(), claim.data(), together, claim.request(), 0, 0);
  }

  // ---- those who ask again

  /** A session waits on behalf of this request now, not of the one that asked before. */
  void passOn(SyncKey key, long session, long request) {
    Contender waiter = see(key).waiter(session);
    if (waiter != null && waiter.request() != request) {
      changes.add(new Change.SetAttributes(key.waiter(session), waiter.by(request).attributes()));
    }
  }

  /** Who waits says something else of itself. Who holds it has told all: it proclaims. */
  void restate(SyncKey key, long session, Bytes data) {
    Contender waiter = see(key).waiter(session);
    if (waiter != null && !data.isEmpty() && !data.equals(waiter.data())) {
      changes.add(new Change.SetData(key.waiter(session), data));
    }
  }

  /** What this request tells a session to hold is not given back when another one ends. */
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

  // ---- those who go

  /** A holder gives back what it holds. */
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

  /** What was kept back of a dead one is free. */
  void lift(SyncKey key, Embargo embargo) {
    changes.add(new Change.Delete(key.embargo(embargo.session())));
    look(key).free += embargo.permits();
  }

  /** A waiter waits no longer, here and wherever it waits together with this. */
  void leave(SyncKey key, Contender waiter) {
    for (SyncKey each : group(key, waiter)) {
      Look look = look(each);
      if (look.before.waiter(waiter.session()) != null && look.left.add(waiter.session())) {
        changes.add(new Change.Delete(each.waiter(waiter.session())));
      }
    }
  }

  /** What a waiter wants all or none of. */
  private static Set<SyncKey> group(SyncKey key, Contender waiter) {
    if (!waiter.isTogether()) {
      return Set.of(key);
    }
    Set<SyncKey> group = new TreeSet<>();
    waiter.together().keySet().forEach(name -> group.add(key.sibling(name)));
    return group;
  }

  // ---- those who get it

  /**
   * Grants whoever is next what it wants, if that is free now, in all that it waits for. Who wants
   * more than there is, since a semaphore was made smaller, waits no longer.
   *
   * @return whether there was anything to do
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

  /** Grants a waiter all that it waits for together, if it is next everywhere. */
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

  /** Grants what the first one cannot have yet to one behind, if the first one waits for that. */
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

  /** Grants what can be granted now in all that was looked at. */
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
