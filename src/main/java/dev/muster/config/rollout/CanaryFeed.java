package dev.muster.config.rollout;

import dev.muster.config.item.Configs;
import dev.muster.store.core.Event;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ChangeFeed;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.watch.Changes;
import dev.muster.store.watch.Scope;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Adds one client's canaries to a feed of item changes. When the client enters a rollout, it gets
 * an event with the rollout's path and content; when it leaves, an event with the published item.
 *
 * <p>These events are derived from the current state and carry the reader's own revision, so they
 * never move it past an item change. They precede each batch of item changes, so a reader that
 * resumes may see one again but never misses one.
 */
public final class CanaryFeed implements ChangeFeed {
  /** Marks an item for which the client may still have a canary from an earlier connection. */
  private static final long UNKNOWN = -1;

  private final ReplicatedStore store;
  private final ChangeFeed items;
  private final String namespace;
  private final Predicate<String> isWatched;
  private final Audience.Recipient recipient;

  /** The revision of each canary that the client has, by item. */
  private final Map<String, Long> sentCanaries = new HashMap<>();

  /** The revision up to which missed rollout changes have been replayed; negative when done. */
  private long replayedRevision;

  private long reconciledRevision;

  /** Creates one connection's feed, which resumes after a revision or, if negative, from now. */
  public CanaryFeed(
      ReplicatedStore store,
      ChangeFeed items,
      String namespace,
      Predicate<String> isWatched,
      Audience.Recipient recipient,
      long resumeFrom) {
    this.store = store;
    this.items = items;
    this.namespace = namespace;
    this.isWatched = isWatched;
    this.recipient = recipient;
    this.replayedRevision = resumeFrom;
  }

  @Override
  public synchronized boolean isCurrent(State state, long revision) {
    return items.isCurrent(state, revision)
        && Rollouts.lastChanged(state, namespace) <= Math.max(revision, reconciledRevision);
  }

  @Override
  public synchronized CompletableFuture<Changes> changes(long after) {
    State state = store.local();
    if (replayedRevision >= 0 && Rollouts.lastChanged(state, namespace) > replayedRevision) {
      return rolloutChanges(replayedRevision).thenApply(missed -> replay(missed, after));
    }
    replayedRevision = -1;
    List<Event> pending = reconcile(state, after);
    if (!pending.isEmpty()) {
      return CompletableFuture.completedFuture(new Changes.Batch(after, pending));
    }
    reconciledRevision = state.revision();
    CompletableFuture<Changes> nextItemChanges = items.changes(after);
    CompletableFuture<Changes> nextRolloutChanges = rolloutChanges(reconciledRevision);
    CompletableFuture<Changes> next =
        nextItemChanges.applyToEither(
            nextRolloutChanges.<Changes>thenApply(any -> new Changes.Batch(after, List.of())),
            changes -> merge(changes, after));
    var _ =
        next.whenComplete((changes, failure) -> {
          nextItemChanges.cancel(false);
          nextRolloutChanges.cancel(false);
        });
    return next;
  }

  private CompletableFuture<Changes> rolloutChanges(long after) {
    return store.changes(Scope.SUBTREE, Rollouts.path(namespace), after);
  }

  private synchronized Changes replay(Changes missed, long after) {
    if (!(missed instanceof Changes.Batch batch)) {
      return missed;
    }
    batch.events().stream()
        .map(event -> Rollouts.item(event.path()))
        .filter(item -> !item.isEmpty() && isWatched.test(item))
        .forEach(item -> sentCanaries.put(item, UNKNOWN));
    replayedRevision = batch.upTo();
    return new Changes.Batch(after, List.of());
  }

  private synchronized Changes merge(Changes changes, long after) {
    if (!(changes instanceof Changes.Batch batch)) {
      return changes;
    }
    List<Event> events = reconcile(store.local(), after);
    for (Event event : batch.events()) {
      events.add(event);
      sentCanaries.remove(Configs.name(event.path()));
    }
    return new Changes.Batch(batch.upTo(), events);
  }

  /** Returns an event for each item whose canary differs from the one that the client has. */
  private List<Event> reconcile(State state, long after) {
    Set<String> names = new TreeSet<>(sentCanaries.keySet());
    Rollouts.page(state, namespace, "", Integer.MAX_VALUE, item -> true).entries().stream()
        .map(Rollout::item)
        .filter(isWatched)
        .forEach(names::add);
    Withdrawals.items(state, namespace).stream().filter(isWatched).forEach(names::add);
    List<Event> events = new ArrayList<>();
    for (String name : names) {
      Node item = Configs.find(state, namespace, name);
      if (item != null && item.stat().modifiedRevision() > after) {
        continue; // The item's own event must be sent first.
      }
      Node selected = Rollouts.select(state, namespace, name, item, recipient);
      // A change to a node that is no item is a deletion.
      Node sent = selected != null ? selected : state.tree().root();
      Long revision = selected == null ? 0 : selected.stat().modifiedRevision();
      if (selected == item && sentCanaries.remove(name) != null) {
        events.add(new Event(after, Event.Type.DATA_CHANGED, Configs.path(namespace, name), sent));
      } else if (selected != item && !revision.equals(sentCanaries.put(name, revision))) {
        events.add(new Event(after, Event.Type.DATA_CHANGED, Rollouts.path(namespace, name), sent));
      }
    }
    return events;
  }
}
