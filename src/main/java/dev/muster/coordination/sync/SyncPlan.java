package dev.muster.coordination.sync;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
final class SyncPlan {
  /** Keeps the transaction within its size limit. The next plan continues the work. */
  private static final int CHANGES_MAX = 48;

  private static final int SYNCHRONIZERS_MAX = 64;

  private final State state;
  private final Map<SyncKey, SyncDraft> drafts = new TreeMap<>();
  private final Set<SyncKey> ensuredNodes = new HashSet<>();
  private final List<Change> changes = new ArrayList<>();
  private final Set<Long> addedSessions = new HashSet<>();

  SyncPlan(State state) {
    this.state = state;
  }

  private SyncDraft draft(SyncKey key) {
    return drafts.computeIfAbsent(key, absent -> new SyncDraft(Synchronizer.of(state, key)));
  }

  /** Returns a synchronizer as it was before the plan, and adds it to the plan's guards. */
  Synchronizer read(SyncKey key) {
    return draft(key).before;
  }

  /** Returns the number of waiters, without those that the plan removes. */
  int waiterCount(SyncKey key) {
    return read(key).waitersCount() - draft(key).dequeued.size();
  }

  /** Returns the keys of all synchronizers that the plan has read. */
  SortedSet<SyncKey> readKeys() {
    return new TreeSet<>(drafts.keySet());
  }

  /** Returns the sessions that the plan makes holders or waiters. */
  Set<Long> addedSessions() {
    return Set.copyOf(addedSessions);
  }

  boolean isEmpty() {
    return changes.isEmpty();
  }

  Command.Transact command(Guard... extraGuards) {
    List<Guard> guards = new ArrayList<>(List.of(extraGuards));
    drafts.keySet().forEach(key -> guards.addAll(key.primitiveKey().unchangedGuards(state)));
    return new Command.Transact(guards, changes);
  }

  void add(Change change) {
    changes.add(change);
  }

  /** Returns whether a new claim for these permits can be granted without waiting. */
  boolean canGrantNow(SyncKey key, long session, int permits) {
    return permits <= draft(key).freePermits && isNext(key, session);
  }

  /**
   * Returns whether no waiter has priority over the session. A waiter that waits for the session's
   * own permits has none, because the two would deadlock. Checking the head of the queue is enough,
   * since all other waiters wait for it.
   */
  private boolean isNext(SyncKey key, long session) {
    Contender head = draft(key).firstWaiter();
    return head == null || head.session() == session || waitsFor(head, session);
  }

  private boolean waitsFor(Contender waiter, long session) {
    if (WaitForGraph.keysOf(state, session, SyncKey.Part.HOLDER).isEmpty()) {
      return false;
    }
    WaitForGraph graph = waitForGraph(waiter);
    boolean waits =
        graph.isBlockingHolder(session)
            && drafts.size() + graph.visitedKeys().size() <= SYNCHRONIZERS_MAX;
    if (waits) {
      graph.visitedKeys().forEach(this::draft);
    }
    return waits;
  }

  private WaitForGraph waitForGraph(Contender waiter) {
    return WaitForGraph.of(
        waiter.session(),
        state,
        key -> {
          SyncDraft existing = drafts.get(key);
          return existing == null ? new SyncDraft(Synchronizer.of(state, key)) : existing;
        });
  }

  /** Grants a new claim immediately. */
  void grantNow(SyncKey key, long session, Claim claim, SortedMap<String, Integer> lockSet) {
    ensureNode(key);
    grant(key, session, contender(session, claim, lockSet));
  }

  void enqueue(SyncKey key, long session, Claim claim, SortedMap<String, Integer> lockSet) {
    ensureNode(key);
    create(key.waiterPath(session), contender(session, claim, lockSet));
  }

  private static Contender contender(
      long session, Claim claim, SortedMap<String, Integer> lockSet) {
    return new Contender(
        session, claim.permits(), claim.note(), claim.data(), lockSet, claim.request(), 0, 0);
  }

  /** Assigns the session's queue entry to a newer request. */
  void reassignWaiter(SyncKey key, long session, long request) {
    Contender waiter = read(key).waiter(session);
    if (waiter != null && waiter.request() != request) {
      changes.add(
          new Change.SetAttributes(
              key.waiterPath(session), waiter.withRequest(request).attributes()));
    }
  }

  /** Replaces a waiter's data unless the new data is empty. A holder has to proclaim instead. */
  void updateWaiterData(SyncKey key, long session, Bytes data) {
    Contender waiter = read(key).waiter(session);
    if (waiter != null && !data.isEmpty() && !data.equals(waiter.data())) {
      changes.add(new Change.SetData(key.waiterPath(session), data));
    }
  }

  /** Detaches a held claim from another request, whose cancellation must not release it. */
  void detachHolder(SyncKey key, long session, long request) {
    Contender holder = read(key).holder(session);
    if (holder != null && holder.belongsToOtherThan(request)) {
      changes.add(
          new Change.SetAttributes(
              key.holderPath(session), holder.withRequest(Claim.NO_REQUEST).attributes()));
    }
  }

  void ensureNode(SyncKey key) {
    if (ensuredNodes.add(key)) {
      changes.addAll(key.primitiveKey().ensureNode(state));
    }
  }

  void release(SyncKey key, Contender holder) {
    SyncDraft draft = draft(key);
    changes.add(new Change.Delete(key.holderPath(holder.session())));
    Path marker = key.lockDelayPath(holder.session());
    if (state.tree().find(marker) != null) {
      changes.add(new Change.Delete(marker));
    }
    draft.freePermits += holder.permits();
    draft.released.add(holder.session());
  }

  /** Ends a lock delay, which frees the expired holder's permits. */
  void endLockDelay(SyncKey key, LockDelayMarker marker) {
    changes.add(new Change.Delete(key.lockDelayPath(marker.session())));
    draft(key).freePermits += marker.permits();
  }

  /** Removes a waiter from the queues of all the locks that it claimed together. */
  void dequeue(SyncKey key, Contender waiter) {
    for (SyncKey member : claimedKeys(key, waiter)) {
      SyncDraft draft = draft(member);
      if (draft.before.waiter(waiter.session()) != null && draft.dequeued.add(waiter.session())) {
        changes.add(new Change.Delete(member.waiterPath(waiter.session())));
      }
    }
  }

  /** Returns the keys that the waiter claimed atomically. */
  private static Set<SyncKey> claimedKeys(SyncKey key, Contender waiter) {
    if (!waiter.isMultiLock()) {
      return Set.of(key);
    }
    Set<SyncKey> keys = new TreeSet<>();
    waiter.together().keySet().forEach(name -> keys.add(key.sibling(name)));
    return Collections.unmodifiableSet(keys);
  }

  /**
   * Grants the next eligible waiter its claim if the permits are free. First removes waiters that
   * need more permits than a shrunken semaphore has.
   *
   * @return whether the plan changed
   */
  boolean grantNext(SyncKey key) {
    int before = changes.size();
    while (changes.size() <= CHANGES_MAX && drafts.size() <= SYNCHRONIZERS_MAX) {
      Contender head = draft(key).firstWaiter();
      if (head == null || head.permits() <= draft(key).before.capacity()) {
        boolean granted = head != null && (grant(key, head) || grantOutOfOrder(key, head));
        return granted || changes.size() > before;
      }
      dequeue(key, head);
    }
    return changes.size() > before;
  }

  /** Grants a waiter all keys of its claim, if it is next and the permits are free for each. */
  private boolean grant(SyncKey key, Contender next) {
    long session = next.session();
    Set<SyncKey> keys = claimedKeys(key, next);
    if (!keys.stream().allMatch(member -> draft(member).hasPermitsFor(session))
        || !keys.stream().allMatch(member -> isNext(member, session))) {
      return false;
    }
    for (SyncKey member : keys) {
      Contender waiter = Objects.requireNonNull(draft(member).waiter(session));
      draft(member).dequeued.add(session);
      changes.add(new Change.Delete(member.waiterPath(session)));
      grant(member, session, waiter);
    }
    return true;
  }

  /** Grants the permits to a later waiter that the blocked head of the queue waits for. */
  private boolean grantOutOfOrder(SyncKey key, Contender head) {
    SyncDraft draft = draft(key);
    if (draft.granted
        || draft.freePermits <= 0
        || draft.before.waitersCount() - draft.dequeued.size() < 2) {
      return false;
    }
    WaitForGraph graph = waitForGraph(head);
    for (Contender waiter : draft.waiters()) {
      if (graph.isBlockingHolder(waiter.session()) && grant(key, waiter)) {
        return true;
      }
    }
    return false;
  }

  /** Makes the next grant in every synchronizer that the plan has read. */
  void grantNextInAll() {
    readKeys().forEach(this::grantNext);
  }

  private void grant(SyncKey key, long session, Contender contender) {
    SyncDraft draft = draft(key);
    draft.freePermits -= contender.permits();
    draft.granted = true;
    create(key.holderPath(session), contender);
    long delayMillis = draft.before.settings().lockDelayMillis();
    if (delayMillis > 0) {
      changes.add(
          new Change.Create(
              key.lockDelayPath(session),
              Bytes.EMPTY,
              LockDelayMarker.attributes(contender.permits(), delayMillis),
              NodeLifetime.persistent(),
              false));
    }
  }

  private void create(Path path, Contender contender) {
    addedSessions.add(contender.session());
    changes.add(
        new Change.Create(
            path,
            contender.data(),
            contender.attributes(),
            new NodeLifetime.Ephemeral(contender.session()),
            false));
  }
}
