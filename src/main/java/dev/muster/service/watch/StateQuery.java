package dev.muster.service.watch;

import dev.muster.store.core.State;
import java.util.List;
import java.util.concurrent.CompletableFuture;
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
   * Starts a further watch, for the inputs of the last observation that no {@link WatchPoint}
   * describes. Returns null if there are none.
   */
  default @Nullable CompletableFuture<?> watch(long afterRevision) {
    return null;
  }

  /**
   * Returns whether an unwatched change after a revision may have raised the version. The query is
   * then repeated when the wait ends, so that the caller's next poll has the newest version.
   */
  default boolean mayHaveNewVersion(State state, long afterRevision) {
    return false;
  }

  /** Returns other parts of the tree that can change the result. */
  default List<WatchPoint> dependencies() {
    return List.of();
  }
}
