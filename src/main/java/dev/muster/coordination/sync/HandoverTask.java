package dev.muster.coordination.sync;

import dev.muster.coordination.PrimitiveKey;
import dev.muster.store.core.Command;
import dev.muster.store.core.Event;
import dev.muster.store.core.Node;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.leader.LeaderTask;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.watch.Changes;
import dev.muster.store.watch.Scope;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * The leader task that grants the permits of expired holders to the next waiters, after the lock
 * delay if there is one. It scans all synchronizers at the start of a term, and then watches for
 * changes.
 */
public final class HandoverTask implements LeaderTask {
  /** The number of synchronizers checked per tick. The next tick continues with the rest. */
  static final int CHECKS_PER_TICK_MAX = 10_000;

  static final int COMMANDS_IN_FLIGHT_MAX = 64;

  /** Lock delays ended per command, to keep the command within its size limit. */
  static final int DELAYS_PER_COMMAND_MAX = 32;

  private static final Logger LOG = Logger.getLogger(HandoverTask.class);

  private final ReplicatedStore store;

  /**
   * This and the following fields are guarded by {@code this}, because replies arrive on other
   * threads.
   */
  private final Set<SyncKey> inFlight = new HashSet<>();

  private final Set<SyncKey> dirty = new LinkedHashSet<>();

  /** The end of each lock delay by session, in milliseconds since the start of the leader term. */
  private final Map<SyncKey, Map<Long, Long>> delayEnds = new HashMap<>();

  private LeaderTerm leaderTerm = new LeaderTerm(0);
  private @Nullable CompletableFuture<Changes> changes;

  /** The position of the full scan, or null once it is complete. */
  private @Nullable Cursor cursor;

  /** The last synchronizer scanned, in tree order. */
  private record Cursor(String namespace, String collection, String name) {
    static final Cursor START = new Cursor("", "", "");
  }

  public HandoverTask(ReplicatedStore store) {
    this.store = store;
  }

  @Override
  public synchronized void begin(LeaderTerm term) {
    end();
    leaderTerm = term;
    cursor = Cursor.START;
    watch(store.local().revision());
  }

  @Override
  public synchronized void end() {
    inFlight.clear();
    dirty.clear();
    delayEnds.clear();
    cursor = null;
    if (changes != null) {
      changes.cancel(false);
      changes = null;
    }
  }

  private void watch(long afterRevision) {
    changes = store.changes(Scope.SUBTREE, PrimitiveKey.ROOT, afterRevision);
  }

  @Override
  public synchronized void tick(long termMillis) {
    collectChanges();
    State state = store.local(); // Read after the events, so that it includes them.
    scan(state);
    Set<SyncKey> batch = new LinkedHashSet<>(dirty);
    dirty.clear();
    int checked = 0;
    for (SyncKey key : batch) {
      boolean withinLimits =
          checked++ < CHECKS_PER_TICK_MAX && inFlight.size() < COMMANDS_IN_FLIGHT_MAX;
      if (!withinLimits || inFlight.contains(key)) {
        dirty.add(key);
      } else {
        checkSafely(state, key, termMillis);
      }
    }
  }

  /** Marks the synchronizers that have changed since the last tick. */
  private void collectChanges() {
    CompletableFuture<Changes> pending = changes;
    if (pending == null || !pending.isDone()) {
      return;
    }
    Changes result = pending.isCompletedExceptionally() ? null : pending.join();
    State state = store.local();
    if (result instanceof Changes.Batch batch) {
      Set<Long> addedSessions = new HashSet<>();
      for (Event event : batch.events()) {
        SyncKey key = SyncKey.containing(event.path());
        if (key != null) {
          dirty.add(key);
          if (addsContender(event)) {
            addedSessions.add(Contender.session(event.path().name()));
          }
        }
      }
      addedSessions.forEach(session -> dirty.addAll(WaitForGraph.affectedKeys(state, session)));
      watch(batch.upTo());
    } else { // The history was compacted or the node has too many watchers, so rescan everything.
      cursor = Cursor.START;
      watch(state.revision());
    }
  }

  /**
   * Returns whether the event adds a holder or waiter, which can make a waiter elsewhere eligible.
   */
  private static boolean addsContender(Event event) {
    SyncKey.Part part = SyncKey.part(event.path());
    return event.type() == Event.Type.CREATED
        && (part == SyncKey.Part.HOLDER || part == SyncKey.Part.WAITER);
  }

  /** Continues the full scan. */
  private void scan(State state) {
    Cursor from = cursor;
    Node all = state.tree().find(PrimitiveKey.ROOT);
    if (from == null || all == null) {
      cursor = null;
      return;
    }
    int checked = 0;
    for (var namespace : all.children().tailMap(from.namespace).entrySet()) {
      boolean sameNamespace = namespace.getKey().equals(from.namespace);
      var collections = namespace.getValue().children();
      for (var collection :
          (sameNamespace ? collections.tailMap(from.collection) : collections).entrySet()) {
        boolean sameCollection = sameNamespace && collection.getKey().equals(from.collection);
        var names = collection.getValue().children();
        for (String name : (sameCollection ? names.tailMap(from.name, false) : names).keySet()) {
          SyncKey key =
              SyncKey.containing(
                  PrimitiveKey.parentPath(namespace.getKey(), collection.getKey()).child(name));
          if (key != null) {
            dirty.add(key);
          }
          if (++checked >= CHECKS_PER_TICK_MAX) {
            cursor = new Cursor(namespace.getKey(), collection.getKey(), name);
            return;
          }
        }
      }
    }
    cursor = null;
  }

  /**
   * Checks a synchronizer. A failure is retried in the next tick and does not affect the others.
   */
  private void checkSafely(State state, SyncKey key, long termMillis) {
    try {
      check(state, key, termMillis);
    } catch (RuntimeException unexpected) {
      dirty.add(key);
      LOG.errorf(unexpected, "Failed to process the waiters of %s; retrying", key);
    }
  }

  private void check(State state, SyncKey key, long termMillis) {
    if (state.tree().find(key.path()) == null) {
      delayEnds.remove(key);
      return;
    }
    SyncPlan plan = new SyncPlan(state);
    Map<Long, Long> previous = delayEnds.getOrDefault(key, Map.of());
    Map<Long, Long> deadlines = new HashMap<>();
    int ended = 0;
    for (LockDelayMarker marker : plan.read(key).lockDelays()) {
      long end = previous.getOrDefault(marker.session(), termMillis + marker.delayMillis());
      deadlines.put(marker.session(), end);
      if (termMillis >= end && ended < DELAYS_PER_COMMAND_MAX) {
        plan.endLockDelay(key, marker);
        ended++;
      }
    }
    if (ended == 0) {
      // A grant can exceed the data budget, so it must not share a command with ending a delay.
      plan.grantNext(key);
    }
    if (deadlines.isEmpty()) {
      delayEnds.remove(key);
    } else {
      delayEnds.put(key, deadlines);
      dirty.add(key);
    }
    if (!plan.isEmpty()) {
      propose(key, plan.command(leaderTerm.fence()));
    }
  }

  private void propose(SyncKey key, Command command) {
    CompletableFuture<Reply> proposed = store.submit(command);
    inFlight.add(key);
    LeaderTerm proposedIn = leaderTerm;
    var _ = proposed.whenComplete((reply, failure) -> onReply(proposedIn, key));
  }

  /** Schedules another check, whether the command succeeded or not. */
  private synchronized void onReply(LeaderTerm proposedIn, SyncKey key) {
    if (proposedIn.equals(leaderTerm) && inFlight.remove(key)) {
      dirty.add(key);
    }
  }
}
