package dev.muster.subscription;

import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.function.LongPredicate;

/** Looks up the revisions of configuration items. */
@FunctionalInterface
public interface ItemRevisions {
  /** Returns the revision that last modified the item, or 0 if it does not exist. */
  long published(State state, Path item);

  /** Returns a test of whether a client with some revision of the item is behind. */
  default LongPredicate behind(State state, Path item) {
    return revision -> revision != published(state, item);
  }
}
