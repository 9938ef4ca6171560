package dev.muster.service.watch;

import dev.muster.store.core.State;
import dev.muster.store.watch.Changes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A read that is repeated after every change to what it watches, and so must be cheap. */
@FunctionalInterface
public interface StateQuery<T> {
  /** Finds the current version. Throws an error that waiting would not resolve. */
  Observation<T> observe(State state);

  /** Like {@link #observe}, but returns null if this time it needs a worker thread. */
  default @Nullable Observation<T> observeInline(State state) {
    return observe(state);
  }

  /**
   * Returns whether changes to the watched part of the tree may alter the value that was last
   * observed. If not, the query is repeated only when the wait ends, to learn the newest version.
   */
  default boolean mayBeAffectedBy(Changes.Batch changes) {
    return true;
  }

  /** Returns other parts of the tree that can change the result. */
  default List<WatchPoint> dependencies() {
    return List.of();
  }
}
