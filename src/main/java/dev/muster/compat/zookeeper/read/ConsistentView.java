package dev.muster.compat.zookeeper.read;

import dev.muster.store.core.Event;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.watch.Changes;
import dev.muster.store.watch.Scope;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The state that clients read. It advances only after all watch events up to it are queued, so a
 * client gets an event before any response that shows the change.
 *
 * <p>A thread that needs a newer state advances the view itself, which saves a thread hop. While
 * there are watches, a subscription to the store advances it too. Thread-safe.
 */
public final class ConsistentView implements AutoCloseable {
  private final ReplicatedStore store;
  private final ZnodeWatches watches = new ZnodeWatches();
  private volatile State state = State.EMPTY;

  /** Guarded by this. */
  private final PriorityQueue<Waiter> waiters =
      new PriorityQueue<>(Comparator.comparingLong(Waiter::revision));

  /** Set while clients may have events that {@link #state} does not reflect yet. */
  private volatile boolean isDispatching;

  private final AtomicBoolean isSubscribed = new AtomicBoolean();
  private volatile boolean isWatched;
  private volatile boolean closed;
  private volatile @Nullable CompletableFuture<Changes> subscription;

  private record Waiter(long revision, Runnable task) {}

  public ConsistentView(ReplicatedStore store) {
    this.store = store;
  }

  public ZnodeSnapshot snapshot() {
    return new ZnodeSnapshot(state());
  }

  private State state() {
    // Without a subscription nothing else advances the view. During a dispatch, wait for it.
    if ((isDispatching || !isSubscribed.get()) && store.local().applied() > state.applied()) {
      advance();
    }
    return state;
  }

  /** Runs a task once the view has reached the revision, on this thread if possible. */
  public void whenAt(long revision, Runnable task) {
    if (state.revision() < revision) {
      synchronized (this) {
        waiters.add(new Waiter(revision, task));
      }
      advance();
    } else {
      task.run();
    }
  }

  /**
   * Reads and changes watches atomically. The action must queue its response before it returns, so
   * that the response precedes the events of the new watches.
   */
  public void withWatches(ZnodeClient client, Consumer<ClientWatches> action) {
    updateWatches(() -> action.accept(new ClientWatches(state(), watches, client)));
  }

  public void removeWatches(ZnodeClient client) {
    updateWatches(() -> watches.removeAll(client));
  }

  public synchronized int watchCount() {
    return watches.count();
  }

  public synchronized Map<String, Set<Long>> watchingSessionsByPath() {
    return watches.sessionsByPath();
  }

  private void updateWatches(Runnable update) {
    synchronized (this) {
      update.run();
      isWatched = !watches.isEmpty();
    }
    if (isWatched) {
      subscribe();
    } else {
      unsubscribe();
    }
  }

  /** Advances to the state that this node has applied. */
  public void advance() {
    List<Runnable> ready = new ArrayList<>();
    synchronized (this) {
      State target = store.local();
      if (target.applied() > state.applied() && dispatch(target)) {
        state = target;
      }
      isDispatching = false;
      while (!waiters.isEmpty() && waiters.peek().revision() <= state.revision()) {
        ready.add(waiters.remove().task());
      }
    }
    if (!isWatched) {
      unsubscribe();
    }
    ready.forEach(Runnable::run);
  }

  /**
   * Fires the watches for all changes up to the target. Returns false if those are not available
   * yet.
   */
  private boolean dispatch(State target) {
    if (watches.isEmpty()) {
      return true;
    }
    long last = target.tree().subtreeRevision(Path.ROOT);
    List<Event> events = new ArrayList<>();
    for (long from = state.revision(); from < last; ) {
      CompletableFuture<Changes> next = store.changes(Scope.SUBTREE, Path.ROOT, from);
      if (!next.isDone()) { // The change is still being applied.
        var _ = next.thenRun(this::advance);
        return false;
      }
      if (next.isCompletedExceptionally()) {
        return false;
      }
      if (!(next.join() instanceof Changes.Batch batch)) {
        watches.watchers().forEach(ZnodeClient::onEventsLost);
        return true;
      }
      for (Event event : batch.events()) {
        if (event.revision() <= target.revision()) {
          events.add(event);
        }
      }
      from = batch.upTo();
    }
    isDispatching = true;
    watches.fire(events, state, target);
    isWatched = !watches.isEmpty();
    return true;
  }

  /**
   * Subscribes to changes while there are watches. Call it periodically to recover from failures.
   */
  public void subscribe() {
    if (!isWatched || !isSubscribed.compareAndSet(false, true)) {
      return;
    }
    while (!closed) {
      advance();
      CompletableFuture<Changes> next = store.changes(Scope.SUBTREE, Path.ROOT, state.revision());
      subscription = next;
      if (!isWatched) { // From here on, the thread that fires the last watch unsubscribes.
        unsubscribe();
      }
      if (!next.isDone()) {
        var _ =
            next.whenComplete((changes, failed) -> {
              isSubscribed.set(false);
              if (failed == null || failed instanceof CancellationException) {
                subscribe();
              }
            });
        return;
      }
      if (next.isCompletedExceptionally()) {
        isSubscribed.set(false);
        if (next.isCancelled()) {
          subscribe(); // A watch may have been added since.
        }
        return;
      }
    }
    isSubscribed.set(false);
  }

  private void unsubscribe() {
    CompletableFuture<Changes> current = subscription;
    if (current != null && !current.isDone()) {
      current.cancel(false);
    }
  }

  @Override
  public void close() {
    closed = true;
    unsubscribe();
  }
}
