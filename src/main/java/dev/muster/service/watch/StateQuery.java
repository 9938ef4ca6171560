package dev.muster.service.watch;

import dev.muster.store.core.State;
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

  /** Returns other parts of the tree that can change the result. */
  default List<WatchPoint> dependencies() {
    return List.of();
  }
}
