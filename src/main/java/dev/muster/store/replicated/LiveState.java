package dev.muster.store.replicated;

import dev.muster.store.core.ApplyResult;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.watch.Changes;
import dev.muster.store.watch.EventLog;
import dev.muster.store.watch.KeyIndex;
import dev.muster.store.watch.Scope;
import dev.muster.store.watch.TrackedFuture;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Publishes a node's applied state to readers. Only the thread that applies the log publishes; it
 * never waits and never completes a future itself. Any thread may read.
 *
 * <p>The state is published first, then its events, and then the waiters for its revision are
 * woken. So a revision reported by any future is already visible in {@link #local}. A reader that
 * sees a state before its events are published waits briefly for them.
 */
public final class LiveState implements AutoCloseable {
  /** The limit on futures that wait for a revision. */
  public static final int WAITERS_MAX = 100_000;

  /** A waiter's sort key. The number distinguishes waiters for the same revision. */
  private record WaiterKey(long revision, long number) {}

  private final EventLog log;
  private final Executor executor;
  private final List<KeyIndex> indexes = new ArrayList<>();
  private volatile State state = State.EMPTY;
  private volatile @Nullable RuntimeException closed;

  private final ConcurrentSkipListMap<WaiterKey, RevisionWaiter> waiters =
      new ConcurrentSkipListMap<>(
          Comparator.comparingLong(WaiterKey::revision).thenComparingLong(WaiterKey::number));
  private final AtomicLong waiterNumbers = new AtomicLong();
  private final AtomicInteger waiting = new AtomicInteger();

  /**
   * Creates an empty state.
   *
   * @param executor completes the futures; must accept every task until this is closed
   */
  public LiveState(EventLog log, Executor executor) {
    this.log = log;
    this.executor = EventLog.callerRunsIfRejected(executor);
  }

  // Called by the thread that applies the log

  /** Publishes the result of applying an entry. */
  public void publish(ApplyResult result) {
    if (result.omitsEvents()) {
      restore(result.state());
      return;
    }
    setState(result.state(), (index, wakeUps) -> index.append(result.events(), wakeUps));
    log.append(result.state().revision(), result.events());
    wakeWaiters(result.state());
  }

  /** Replaces the state with one that no events lead to, such as a snapshot's. */
  public void restore(State restored) {
    setState(restored, (index, wakeUps) -> index.reset(restored.revision(), wakeUps));
    log.reset(restored.revision());
    wakeWaiters(restored);
  }

  /** Updates the indexes first, so that they cover any state that a reader can have. */
  private void setState(State next, BiConsumer<KeyIndex, List<Runnable>> update) {
    if (next.applied() < state.applied() || next.revision() < state.revision()) {
      throw new IllegalStateException(
          "Position %d, revision %d cannot follow position %d, revision %d."
              .formatted(next.applied(), next.revision(), state.applied(), state.revision()));
    }
    List<Runnable> wakeUps = new ArrayList<>();
    synchronized (indexes) {
      indexes.forEach(index -> update.accept(index, wakeUps));
      state = next;
    }
    wakeUps.forEach(executor::execute);
  }

  private void wakeWaiters(State reached) {
    List<RevisionWaiter> ready = new ArrayList<>();
    for (Map.Entry<WaiterKey, RevisionWaiter> first = waiters.firstEntry();
        first != null && first.getKey().revision <= reached.revision();
        first = waiters.firstEntry()) {
      waiters.remove(first.getKey());
      ready.add(first.getValue());
    }
    if (!ready.isEmpty()) {
      executor.execute(() -> ready.forEach(waiter -> waiter.complete(reached)));
    }
  }

  // Called by any thread

  public State local() {
    return state;
  }

  /**
   * Completes with the state once it has reached the revision. There is no timeout: the caller
   * cancels or completes the future, which unregisters it.
   */
  public CompletableFuture<State> at(long revision) {
    State current = state;
    if (current.revision() >= revision) {
      return CompletableFuture.completedFuture(current);
    }
    if (waiting.incrementAndGet() > WAITERS_MAX) {
      waiting.decrementAndGet();
      return CompletableFuture.failedFuture(EventLog.tooManyWaiters(WAITERS_MAX));
    }
    RevisionWaiter waiter =
        new RevisionWaiter(new WaiterKey(revision, waiterNumbers.incrementAndGet()));
    waiters.put(waiter.key, waiter);
    // The revision may have been published since the check above. The publisher sets the state
    // before it looks for waiters, so at least one side sees the other.
    current = state;
    if (current.revision() >= revision) {
      waiter.complete(current);
    }
    RuntimeException reason = closed;
    if (reason != null) {
      waiter.completeExceptionally(reason);
    }
    return waiter;
  }

  /**
   * Like {@link EventLog#changes}, but consults the tree first, so that a watch on an unchanged
   * path is never compacted.
   */
  public CompletableFuture<Changes> changes(Scope scope, Path path, long after) {
    State current = state;
    // If the path is unchanged since the revision, watching from the current revision is
    // equivalent. That needs no search, and works even if the history does not reach back that far.
    long from = scope.isCurrent(current, path, after) ? Math.max(after, current.revision()) : after;
    return log.changes(scope, path, from);
  }

  /** Keeps a new index current from this state on. */
  public void maintain(KeyIndex index) {
    synchronized (indexes) {
      index.reset(state.revision(), List.of());
      indexes.add(index);
    }
  }

  /** Counts the watches of paths and of keys. */
  public int waitingWatches() {
    synchronized (indexes) {
      return log.waitingCount() + indexes.stream().mapToInt(KeyIndex::waitingCount).sum();
    }
  }

  public int waitingForRevision() {
    return waiting.get();
  }

  /** Fails all pending futures, including watches, with {@link UnavailableException}. */
  @Override
  public void close() {
    RuntimeException reason =
        new UnavailableException(
            UnavailableException.Outcome.NOT_DONE, "This node is shutting down.");
    closed = reason;
    log.close(reason);
    List<RevisionWaiter> pending = List.copyOf(waiters.values());
    executor.execute(() -> pending.forEach(waiter -> waiter.completeExceptionally(reason)));
  }

  /** A future returned by {@link #at}, which unregisters itself however it completes. */
  private final class RevisionWaiter extends TrackedFuture<State> {
    private final WaiterKey key;

    RevisionWaiter(WaiterKey key) {
      this.key = key;
    }

    @Override
    protected void onDone() {
      waiters.remove(key);
      waiting.decrementAndGet();
    }
  }
}
