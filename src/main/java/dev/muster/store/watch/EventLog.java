package dev.muster.store.watch;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Event;
import dev.muster.store.core.Path;
import dev.muster.store.memory.Heap;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Holds the events of recent revisions, and the watches that wait for more. Only the thread that
 * applies the log appends. It never waits for a reader, visits only the waiters that it wakes, and
 * never completes a future itself. Any thread may read.
 *
 * <p><b>No wake-up is lost.</b> The appender (1) publishes revision R, (2) removes the path's
 * waiters and (3) schedules their wake-up. A reader (a) registers at the path, (b) searches the
 * history and (c) moves from SEARCHING to PARKED. If 1 precedes b, the search finds R. Otherwise a
 * precedes 2, and the appender finds the waiter.
 *
 * <p>If both happen, the waiter's stage decides which thread completes it. A SEARCHING waiter is
 * only marked NOTIFIED, and its own thread registers and searches again. For a PARKED waiter, R is
 * the first matching change since b, because an earlier one would have removed it. So R's events
 * are the result for the whole group, even if the history has discarded R meanwhile.
 */
public final class EventLog implements AutoCloseable {
  public static final int EVENTS_MAX = 100_000;
  public static final long BYTES_MAX = 128L << 20;
  public static final int BATCH_EVENTS_MAX = 1_000;
  public static final int WAITERS_MAX = 200_000;

  /**
   * A search through more revisions than this runs on the executor instead of the caller's thread.
   */
  private static final int INLINE_SEARCH_REVISIONS_MAX = 4_096;

  /** Limits the futures completed per task, so that several threads wake a large group. */
  private static final int WAKEUPS_PER_TASK_MAX = 256;

  private final EventHistory history;
  private final Waiters waiters = new Waiters();
  private final int batchMax;
  private final int waitersMax;
  private final Executor executor;
  private volatile @Nullable RuntimeException closed;

  public EventLog(Executor executor) {
    this(
        EVENTS_MAX,
        Math.min(BYTES_MAX, Heap.WATCH_HISTORY_BYTES),
        BATCH_EVENTS_MAX,
        WAITERS_MAX,
        executor);
  }

  /**
   * Creates a log.
   *
   * @param eventsMax the number of events to retain; the newest revision is always retained
   * @param bytesMax the memory that the retained events may use
   * @param batchMax a batch ends with the revision that reaches this number of events
   * @param waitersMax the number of watches that may wait
   * @param executor completes the futures; must accept every task until this log is closed
   */
  public EventLog(int eventsMax, long bytesMax, int batchMax, int waitersMax, Executor executor) {
    if (eventsMax < 1 || eventsMax > 1 << 24 || batchMax < 1) {
      throw new IllegalArgumentException(
          "eventsMax must be 1 to 16777216 and batchMax at least 1, but they are "
              + eventsMax
              + " and "
              + batchMax);
    }
    this.history = new EventHistory(eventsMax, bytesMax);
    this.batchMax = batchMax;
    this.waitersMax = waitersMax;
    this.executor = callerRunsIfRejected(executor);
  }

  /** Returns a revision's events in order. Empty if it had none or was compacted. */
  public List<Event> eventsAt(long revision) {
    return history.eventsAt(revision);
  }

  // Called by the appending thread

  /**
   * Appends the events applied since the last call.
   *
   * @param revision the newest applied revision, which may have no events
   * @param events in order; a revision's events must not be split across calls
   */
  public void append(long revision, List<Event> events) {
    for (int from = 0; from < events.size(); ) {
      long eventRevision = events.get(from).revision();
      int to = from + 1;
      while (to < events.size() && events.get(to).revision() == eventRevision) {
        to++;
      }
      if (eventRevision <= history.window().last() || eventRevision > revision) {
        throw new IllegalArgumentException(
            "Event revision "
                + eventRevision
                + " must be after "
                + history.window().last()
                + " and at most "
                + revision);
      }
      wake(
          history.append(
              eventRevision, events.subList(from, to).stream().map(EventLog::toRetain).toList()));
      from = to;
    }
    if (revision > history.window().last()) {
      history.skipTo(revision);
    }
  }

  /**
   * Pages of delivery records are read only from the state. Every publish writes and replaces many,
   * so their data would fill the history, and displace the events that clients resume from.
   */
  private static Event toRetain(Event event) {
    return event.path().isAtOrUnder(NamespaceNodes.DELIVERIES) ? event.withoutData() : event;
  }

  /**
   * Discards the history after a snapshot of this revision was restored. Watches from older
   * revisions complete with {@link Changes.Compacted}.
   */
  public void reset(long revision) {
    history.reset(revision);
    // Waiters are removed on this thread, or a later append could hide the gap from them.
    Changes result = new Changes.Compacted(revision);
    for (Waiters.Group group : waiters.takeAll()) {
      executor.execute(() -> wakeAll(group, revision, result));
    }
  }

  private void wake(EventHistory.Slot slot) {
    if (waiters.size() == 0) {
      return;
    }
    boolean nodes = waiters.anyIn(Scope.NODE);
    boolean children = waiters.anyIn(Scope.CHILDREN);
    boolean subtrees = waiters.anyIn(Scope.SUBTREE);
    Path previousParent = null;
    for (Event event : slot.events()) {
      Path path = event.path();
      Path parent = path.parent();
      // The ancestors' waiters were already removed if the previous event was for a sibling.
      boolean wakeAncestors =
          !path.isRoot() && (previousParent == null || !parent.equals(previousParent));
      if (nodes) {
        wake(Scope.NODE, path, slot);
      }
      if (children) {
        wake(Scope.CHILDREN, path, slot);
        if (wakeAncestors) {
          wake(Scope.CHILDREN, parent, slot);
        }
      }
      if (subtrees) {
        wake(Scope.SUBTREE, path, slot);
        for (int depth = path.depth() - 1; wakeAncestors && depth >= 0; depth--) {
          wake(Scope.SUBTREE, path.ancestor(depth), slot);
        }
      }
      previousParent = parent;
    }
  }

  private void wake(Scope scope, Path path, EventHistory.Slot slot) {
    Waiters.Group group = waiters.take(scope, path);
    if (group != null) {
      executor.execute(() -> {
        List<Event> matching = new ArrayList<>();
        EventHistory.addMatching(scope, path, slot, matching);
        wakeAll(group, slot.revision(), new Changes.Batch(slot.revision(), matching));
      });
    }
  }

  // Called by any thread

  /**
   * Completes with the changes at a path after a revision, and waits if there are none yet.
   * Completes with {@link Changes.Compacted} if they may have been discarded. The revision may be
   * in the future. To time out, the caller cancels or completes the future, which unregisters it.
   *
   * <p>Fails with {@link #tooManyWaiters}, or with the reason given to {@link
   * #close(RuntimeException)}.
   */
  public CompletableFuture<Changes> changes(Scope scope, Path path, long after) {
    RuntimeException reason = closed;
    if (reason != null) {
      return CompletableFuture.failedFuture(reason);
    }
    boolean isLongSearch = history.slotsAfter(after) > INLINE_SEARCH_REVISIONS_MAX;
    Changes known = isLongSearch ? null : history.changesAfter(scope, path, after, batchMax);
    if (known != null) {
      return CompletableFuture.completedFuture(known);
    }
    Waiter waiter = waiters.admit(scope, path, after, waitersMax);
    if (waiter == null) {
      return CompletableFuture.failedFuture(tooManyWaiters(waitersMax));
    }
    if (isLongSearch) {
      executor.execute(() -> park(waiter));
    } else {
      park(waiter);
    }
    return waiter;
  }

  /** Performs steps a to c of the class comment. The waiter must be SEARCHING. */
  private void park(Waiter waiter) {
    while (!waiter.isDone()) {
      waiters.add(waiter);
      RuntimeException reason = closed;
      if (reason != null) {
        waiter.completeExceptionally(reason);
        return;
      }
      Changes found = history.changesAfter(waiter.scope, waiter.path, waiter.after, batchMax);
      if (found != null) {
        waiter.complete(found);
        return;
      }
      if (waiter.tryTransition(Waiter.Stage.SEARCHING, Waiter.Stage.PARKED)) {
        return;
      }
      waiter.tryTransition(Waiter.Stage.NOTIFIED, Waiter.Stage.SEARCHING);
    }
  }

  /** Wakes a group that was removed from the registry, in tasks of bounded size. */
  private void wakeAll(Waiters.Group group, long revision, Changes result) {
    // Waking may link a waiter into another group, so copy the list first.
    List<Waiter> woken = group.toList();
    for (int from = WAKEUPS_PER_TASK_MAX; from < woken.size(); from += WAKEUPS_PER_TASK_MAX) {
      List<Waiter> part = woken.subList(from, Math.min(from + WAKEUPS_PER_TASK_MAX, woken.size()));
      executor.execute(() -> part.forEach(waiter -> wake(waiter, revision, result)));
    }
    woken
        .subList(0, Math.min(WAKEUPS_PER_TASK_MAX, woken.size()))
        .forEach(waiter -> wake(waiter, revision, result));
  }

  private void wake(Waiter waiter, long revision, Changes result) {
    if (waiter.tryTransition(Waiter.Stage.SEARCHING, Waiter.Stage.NOTIFIED)) {
      return;
    }
    if (waiter.after < revision) {
      waiter.complete(result);
    } else if (waiter.tryTransition(Waiter.Stage.PARKED, Waiter.Stage.SEARCHING)) {
      park(waiter); // The waiter's revision is still in the future.
    }
  }

  /** Wraps an executor so that the caller runs the tasks that it rejects while shutting down. */
  public static Executor callerRunsIfRejected(Executor executor) {
    return task -> {
      try {
        executor.execute(task);
      } catch (RejectedExecutionException closing) {
        task.run(); // Running on the wrong thread is better than never completing the futures.
      }
    };
  }

  public int waitingCount() {
    return waiters.size();
  }

  /** Returns the number of watched paths, counted once per scope. */
  public int watchedPaths() {
    return waiters.watchedPathCount();
  }

  public long events() {
    return history.window().events();
  }

  /** Returns the approximate memory of the retained events, including data shared with the tree. */
  public long bytes() {
    return history.window().bytes();
  }

  /** Returns the oldest revision that can be watched from. */
  public long oldest() {
    return history.window().floor();
  }

  public long newest() {
    return history.window().last();
  }

  /** Fails all pending and future watches with the given exception. */
  public void close(RuntimeException reason) {
    closed = reason;
    for (Waiters.Group group : waiters.takeAll()) {
      executor.execute(
          () -> group.toList().forEach(waiter -> waiter.completeExceptionally(reason)));
    }
  }

  @Override
  public void close() {
    close(new IllegalStateException("The event log is closed."));
  }

  /** Returns the error for a request beyond the limit of waiting requests. */
  public static MusterException tooManyWaiters(int max) {
    return new MusterException(
            ErrorCode.TOO_MANY_WATCHERS,
            "This node has reached the limit of " + max + " waiting requests.")
        .with("max", max)
        .header("Retry-After", "1");
  }
}
