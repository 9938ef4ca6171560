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
 * Grants what holders leave who die without having released: at once, or once their permits have
 * been kept back for the lock-delay. Looks at every synchronizer when it begins, from then on at
 * those that something happens to.
 */
public final class Successions implements LeaderTask {
  /** Synchronizers looked at in one tick; the next one goes on behind them. */
  static final int LOOKED_AT_MAX = 10_000;

  static final int COMMANDS_UNDER_WAY_MAX = 64;

  /** Of one synchronizer, so that the command is not too large. */
  static final int LIFTED_AT_ONCE_MAX = 32;

  private static final Logger LOG = Logger.getLogger(Successions.class);

  private final ReplicatedStore store;

  /** Guarded by this, as all that follows: answers come on other threads. */
  private final Set<SyncKey> underWay = new HashSet<>();

  private final Set<SyncKey> toLookAt = new LinkedHashSet<>();

  /** When what is kept back of a session is free, by the tenure's clock. */
  private final Map<SyncKey, Map<Long, Long>> ends = new HashMap<>();

  private LeaderTerm leaderTerm = new LeaderTerm(0);
  private @Nullable CompletableFuture<Changes> changes;

  /** Where the look at all that are there goes on; absent once it is through. */
  private @Nullable Cursor cursor;

  /** The last one looked at, in the order of the tree. */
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
    State state = store.local(); // has all that was taken note of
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

  /** Takes note of what has changed since. */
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
      moved.forEach(session -> toLookAt.addAll(Blockers.places(state, session)));
      follow(batch.upTo());
    } else { // too much for the memory of changes, or too many wait on this node: look at all
      cursor = Cursor.START;
      follow(state.revision());
    }
  }

  /** Whether a session holds something now, or waits: elsewhere somebody may be next for that. */
  private static boolean isEntangling(Event event) {
    SyncKey.Part part = SyncKey.part(event.path());
    return event.type() == Event.Type.CREATED
        && (part == SyncKey.Part.HOLDER || part == SyncKey.Part.WAITER);
  }

  /** Goes on to look at all that are there. */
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

  /** One's trouble is not the others'; it is looked at again. */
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
    if (lifted == 0) { // else in the next look: a grant may be refused, what is lifted is not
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

  /** Whatever became of it: another look tells. */
  private synchronized void settled(LeaderTerm proposedIn, SyncKey key) {
    if (proposedIn.equals(leaderTerm) && underWay.remove(key)) {
      toLookAt.add(key);
    }
  }
}
