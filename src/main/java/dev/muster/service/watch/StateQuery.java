package dev.muster.service.watch;

import dev.muster.store.core.State;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One caller's read, which is repeated after every change to what it watches, and so must be cheap.
 * Its methods run one after another, on the event loop or on a worker.
 */
@FunctionalInterface
public interface StateQuery<T> {
  /** Finds the current version. Throws an error that waiting would not resolve. */
  Observation<T> observe(State state);

  /** Like {@link #observe}, but returns null if this time it needs a worker thread. */
  default @Nullable Observation<T> observeInline(State state) {
    return observe(state);
  }

  /** Returns a key if {@link #observe} fills a cache. Equal queries then take turns on a worker. */
  default @Nullable Object cacheKey() {
    return null;
  }

  /** Returns other parts of the tree that can change the result. */
  default List<WatchPoint> dependencies() {
    return List.of();
  }

  /** Returns the inputs of the last observation that no {@link WatchPoint} describes, or null. */
  default @Nullable Inputs furtherInputs() {
    return null;
  }

  /** Returns how many waiting calls the query counts as. */
  default int weight() {
    return 1;
  }

  /** Reports large data that a waiting query holds to {@link WaitingCalls.Ticket#retain}. */
  default void retain(WaitingCalls.Ticket ticket) {}
}
