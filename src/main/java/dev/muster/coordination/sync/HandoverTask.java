package dev.muster.coordination.sync;

import dev.muster.coordination.PrimitiveKey;
import dev.muster.store.core.Event;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.leader.Job;
import dev.muster.store.leader.Leadership;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.watch.Changes;
import dev.muster.store.watch.Scope;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jboss.logging.Logger;

/**
 * Grants the permits of expired holders to the next waiters, after the lock delay if there is one.
 * It scans all synchronizers at the start of a term, and then watches for changes.
 */
public final class HandoverTask extends Job {
  /** Lock delays ended per command, to keep the command within its size limit. */
  static final int DELAYS_PER_COMMAND_MAX = 32;

  private static final Logger LOG = Logger.getLogger(HandoverTask.class);

  private final ReplicatedStore store;

  private final Set<SyncKey> dirty = new LinkedHashSet<>();

  /** The end of each lock delay by session, in milliseconds since the start of the leader term. */
  private final Map<SyncKey, Map<Long, Long>> delayEnds = new HashMap<>();

  private CompletableFuture<Changes> changes;
  private boolean needsScan = true;

  public HandoverTask(Leadership leader) {
    super(leader, "the handover of locks");
    this.store = leader.store();
    this.changes = watch(store.local().revision());
  }

  private CompletableFuture<Changes> watch(long afterRevision) {
    return store.changes(Scope.SUBTREE, PrimitiveKey.ROOT, afterRevision);
  }

  @Override
  public void cancel() {
    super.cancel();
    changes.cancel(false);
  }

  @Override
  protected boolean isDue(State state) {
    collectChanges();
    return needsScan || !dirty.isEmpty();
  }

  @Override
  protected void run(State beforeChanges) {
    State state = store.local(); // Read after the events, so that it includes them.
    if (needsScan) {
      scan(state);
      needsScan = false;
    }
    for (SyncKey key : List.copyOf(dirty)) {
      try {
        check(state, key);
      } catch (RuntimeException failure) { // It must not affect the other synchronizers.
        if (isCancelled()) {
          return;
        }
        LOG.errorf(failure, "Failed to process the waiters of %s; retrying", key);
      }
    }
  }

  /** Marks the synchronizers that have changed since the last tick. */
  private void collectChanges() {
    if (!changes.isDone()) {
      return;
    }
    Changes result = changes.isCompletedExceptionally() ? null : changes.join();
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
      changes = watch(batch.upTo());
    } else { // The history was compacted or the node has too many watchers, so rescan everything.
      needsScan = true;
      changes = watch(state.revision());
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

  /** Marks all synchronizers. */
  private void scan(State state) {
    for (var namespace : state.tree().children(PrimitiveKey.ROOT).entrySet()) {
      for (var collection : namespace.getValue().children().entrySet()) {
        Path parent = PrimitiveKey.parentPath(namespace.getKey(), collection.getKey());
        collection.getValue().children().keySet().stream()
            .map(name -> SyncKey.containing(parent.child(name)))
            .filter(Objects::nonNull)
            .forEach(dirty::add);
      }
    }
  }

  /** Checks a synchronizer. It stays marked until it needs no command and has no lock delay. */
  private void check(State state, SyncKey key) {
    if (state.tree().find(key.path()) == null) {
      delayEnds.remove(key);
      dirty.remove(key);
      return;
    }
    long termMillis = leader.termMillis();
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
    }
    if (!plan.isEmpty()) {
      overlap(store.submit(plan.command(leader.fence())));
    } else if (deadlines.isEmpty()) {
      dirty.remove(key);
    }
  }
}
