package dev.muster.coordination.sync;

import dev.muster.coordination.Place;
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
public final class Successions implements LeaderTask {
  /** The number of synchronizers checked per tick. The next tick continues with the rest. */
  static final int LOOKED_AT_MAX = 10_000;

  static final int COMMANDS_UNDER_WAY_MAX = 64;

  /** Lock delays ended per command, to keep the command within its size limit. */
  static final int LIFTED_AT_ONCE_MAX = 32;

  private static final Logger LOG = Logger.getLogger(Successions.class);

  private final ReplicatedStore store;

  /**
   * This and the following fields are guarded by {@code this}, because replies arrive on other
   * threads.
   */
  private final Set<SyncKey> underWay = new HashSet<>();

  private final Set<SyncKey> toLookAt = new LinkedHashSet<>();

  /** The end of each lock delay by session, in milliseconds since the start of the leader term. */
  private final Map<SyncKey, Map<Long, Long>> ends = new HashMap<>();

  private LeaderTerm leaderTerm = new LeaderTerm(0);
  private @Nullable CompletableFuture<Changes> changes;

  /** The position of the full scan, or null once it is complete. */
  private @Nullable Cursor cursor;

  /** The last synchronizer scanned, in tree order. */
  private record Cursor(String namespace, String collection, String name) {
    static final Cursor START = new Cursor("", "", "");
  }

  public Successions(ReplicatedStore store) {
    this.store = store;
  }

  @Override
  public synchronized void begin(LeaderTerm newTenure) {
    end();
    leaderTerm = newTenure;
    cursor = Cursor.START;
    follow(store.local().revision());
  }

  @Override
  public synchronized void end() {
    underWay.clear();
    toLookAt.clear();
    ends.clear();
    cursor = null;
    if (changes != null) {
      changes.cancel(false);
      changes = null;
    }
  }

  private void follow(long afterRevision) {
    changes = store.changes(Scope.SUBTREE, Place.ALL, afterRevision);
  }

  @Override
  public synchronized void tick(long tenureMillis) {
    take();
    State state = store.local(); // Read after the events, so that it includes them.
    scan(state);
    Set<SyncKey> now = new LinkedHashSet<>(toLookAt);
    toLookAt.clear();
    int looks = 0;
    for (SyncKey key : now) {
      boolean room = looks++ < LOOKED_AT_MAX && underWay.size() < COMMANDS_UNDER_WAY_MAX;
      if (!room || underWay.contains(key)) {
        toLookAt.add(key);
      } else {
        lookGuarded(state, key, tenureMillis);
      }
    }
  }

  /** Marks the synchronizers that have changed since the last tick. */
  private void take() {
    CompletableFuture<Changes> asked = changes;
    if (asked == null || !asked.isDone()) {
      return;
    }
    Changes answer = asked.isCompletedExceptionally() ? null : asked.join();
    State state = store.local();
    if (answer instanceof Changes.Batch batch) {
      Set<Long> moved = new HashSet<>();
      for (Event event : batch.events()) {
        SyncKey key = SyncKey.at(event.path());
        if (key != null) {
          toLookAt.add(key);
          if (isEntangling(event)) {
            moved.add(Contender.session(event.path().name()));
          }
        }
      }
      moved.forEach(session -> toLookAt.addAll(Blockers.affectedKeys(state, session)));
      follow(batch.upTo());
    } else { // The history was compacted or the node has too many watchers, so rescan everything.
      cursor = Cursor.START;
      follow(state.revision());
    }
  }

  /**
   * Returns whether the event adds a holder or waiter, which can make a waiter elsewhere eligible.
   */
  private static boolean isEntangling(Event event) {
    SyncKey.Part part = SyncKey.part(event.path());
    return event.type() == Event.Type.CREATED
        && (part == SyncKey.Part.HOLDER || part == SyncKey.Part.WAITER);
  }

  /** Continues the full scan. */
  private void scan(State state) {
    Cursor from = cursor;
    Node all = state.tree().find(Place.ALL);
    if (from == null || all == null) {
      cursor = null;
      return;
    }
    int looks = 0;
    for (var namespace : all.children().tailMap(from.namespace).entrySet()) {
      boolean same = namespace.getKey().equals(from.namespace);
      var collections = namespace.getValue().children();
      for (var collection :
          (same ? collections.tailMap(from.collection) : collections).entrySet()) {
        boolean within = same && collection.getKey().equals(from.collection);
        var names = collection.getValue().children();
        for (String name : (within ? names.tailMap(from.name, false) : names).keySet()) {
          SyncKey key = SyncKey.at(Place.of(namespace.getKey(), collection.getKey()).child(name));
          if (key != null) {
            toLookAt.add(key);
          }
          if (++looks >= LOOKED_AT_MAX) {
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
  private void lookGuarded(State state, SyncKey key, long tenureMillis) {
    try {
      look(state, key, tenureMillis);
    } catch (RuntimeException unexpected) {
      toLookAt.add(key);
      LOG.errorf(unexpected, "Failed to process the waiters of %s; retrying", key);
    }
  }

  private void look(State state, SyncKey key, long tenureMillis) {
    if (state.tree().find(key.path()) == null) {
      ends.remove(key);
      return;
    }
    Plan plan = new Plan(state);
    Map<Long, Long> before = ends.getOrDefault(key, Map.of());
    Map<Long, Long> keptBack = new HashMap<>();
    int lifted = 0;
    for (Embargo embargo : plan.see(key).embargoes()) {
      long end = before.getOrDefault(embargo.session(), tenureMillis + embargo.delayMillis());
      keptBack.put(embargo.session(), end);
      if (tenureMillis >= end && lifted < LIFTED_AT_ONCE_MAX) {
        plan.lift(key, embargo);
        lifted++;
      }
    }
    if (lifted == 0) {
      // A grant can exceed the data budget, so it must not share a command with ending a delay.
      plan.settle(key);
    }
    if (keptBack.isEmpty()) {
      ends.remove(key);
    } else {
      ends.put(key, keptBack);
      toLookAt.add(key);
    }
    if (!plan.isEmpty()) {
      propose(key, plan.command(leaderTerm.fence()));
    }
  }

  private void propose(SyncKey key, Command command) {
    CompletableFuture<Reply> proposed = store.submit(command);
    underWay.add(key);
    LeaderTerm proposedIn = leaderTerm;
    var unused = proposed.whenComplete((reply, failed) -> settled(proposedIn, key));
  }

  /** Schedules another check, whether the command succeeded or not. */
  private synchronized void settled(LeaderTerm proposedIn, SyncKey key) {
    if (proposedIn.equals(leaderTerm) && underWay.remove(key)) {
      toLookAt.add(key);
    }
  }
}
