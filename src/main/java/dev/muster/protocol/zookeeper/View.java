package dev.muster.protocol.zookeeper;

import dev.muster.core.Event;
import dev.muster.core.Path;
import dev.muster.core.State;
import dev.muster.ledger.Ledger;
import dev.muster.watch.Changes;
import dev.muster.watch.Scope;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What this door's clients see of the tree: a state that goes on only after every watch was told of
 * all that led to it. So a client hears of a change before any answer that shows its effect, as
 * ZooKeeper promises.
 *
 * <p>Whoever needs a newer state brings the view there itself ({@link #reach}), so that no other
 * thread is in the way of an answer; a follower of all changes does it while nobody asks. Any
 * thread.
 */
final class View implements AutoCloseable {
  private final Ledger ledger;
  private final Watches watches = new Watches();
  private volatile State state = State.EMPTY;

  /** Guarded by this. */
  private final PriorityQueue<Arrival> arrivals = new PriorityQueue<>();

  /** Somebody may have heard already of what {@link #state} does not hold yet. */
  private volatile boolean isTelling;

  private final AtomicBoolean isFollowing = new AtomicBoolean();
  private volatile boolean isWatched;
  private volatile boolean closed;
  private volatile @Nullable CompletableFuture<Changes> following;

  private record Arrival(long revision, Runnable then) implements Comparable<Arrival> {
    @Override
    public int compareTo(Arrival other) {
      return Long.compare(revision, other.revision);
    }
  }

  View(Ledger ledger) {
    this.ledger = ledger;
  }

  /** The state that clients are answered from now. */
  State state() {
    // While nobody watches, nobody else does it; while watches are told, it waits for that.
    if ((isTelling || !isFollowing.get()) && ledger.local().applied() > state.applied()) {
      advance();
    }
    return state;
  }

  /** Runs as soon as the view holds the revision: at once, on this thread, where it can. */
  void reach(long revision, Runnable then) {
    if (state.revision() < revision) {
      synchronized (this) {
        arrivals.add(new Arrival(revision, then));
      }
      advance();
    } else {
      then.run();
    }
  }

  /**
   * Reads, and sets or removes watches, with nothing happening in between. What is to be sent for
   * it has to be in the client's {@link Outbox} before this returns: an event that it causes comes
   * after.
   */
  <T> T watching(Function<Watches, T> work) {
    T result;
    synchronized (this) {
      result = work.apply(watches);
      isWatched = !watches.isEmpty();
    }
    if (isWatched) {
      follow();
    } else {
      rest();
    }
    return result;
  }

  /** Brings the view up to what this node has applied. */
  void advance() {
    List<Runnable> arrived = new ArrayList<>();
    synchronized (this) {
      State target = ledger.local();
      if (target.applied() > state.applied() && tell(target)) {
        state = target;
      }
      isTelling = false;
      while (!arrivals.isEmpty() && arrivals.peek().revision() <= state.revision()) {
        arrived.add(arrivals.remove().then());
      }
    }
    if (!isWatched) {
      rest();
    }
    arrived.forEach(Runnable::run);
  }

  /** Tells the watches of all that led to a state; false if that is not known yet. */
  private boolean tell(State target) {
    if (watches.isEmpty()) {
      return true;
    }
    long last = target.tree().subtreeRevision(Path.ROOT);
    List<Event> events = new ArrayList<>();
    for (long from = state.revision(); from < last; ) {
      CompletableFuture<Changes> next = ledger.changes(Scope.SUBTREE, Path.ROOT, from);
      if (!next.isDone()) { // it is being applied at this moment
        var unused = next.thenRun(this::advance);
        return false;
      }
      if (next.isCompletedExceptionally()) {
        return false;
      }
      if (!(next.join() instanceof Changes.Batch batch)) {
        watches.missed();
        return true;
      }
      for (Event event : batch.events()) {
        if (event.revision() <= target.revision()) {
          events.add(event);
        }
      }
      from = batch.upTo();
    }
    isTelling = true;
    watches.fire(events, target);
    isWatched = !watches.isEmpty();
    return true;
  }

  /**
   * Follows all changes as long as anybody watches, and nothing fails: then it is to be called
   * again.
   */
  void follow() {
    if (!isWatched || !isFollowing.compareAndSet(false, true)) {
      return;
    }
    while (!closed) {
      advance();
      CompletableFuture<Changes> next = ledger.changes(Scope.SUBTREE, Path.ROOT, state.revision());
      following = next;
      if (!isWatched) { // whoever fires the last watch from now on lets this rest itself
        rest();
      }
      if (!next.isDone()) {
        var unused =
            next.whenComplete(
                (changes, failed) -> {
                  isFollowing.set(false);
                  if (failed == null || failed instanceof CancellationException) {
                    follow();
                  }
                });
        return;
      }
      if (next.isCompletedExceptionally()) {
        isFollowing.set(false);
        if (next.isCancelled()) {
          follow(); // somebody may have begun to watch meanwhile
        }
        return;
      }
    }
    isFollowing.set(false);
  }

  /** Waits for nothing any more. */
  private void rest() {
    CompletableFuture<Changes> now = following;
    if (now != null && !now.isDone()) {
      now.cancel(false);
    }
  }

  @Override
  public void close() {
    closed = true;
    rest();
  }
}
