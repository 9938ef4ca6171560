package dev.muster.subscription;

import dev.muster.store.core.Path;
import dev.muster.store.core.State;

/** Looks up the revisions of configuration items. */
@FunctionalInterface
public interface ItemRevisions {
  /** Returns the revision that last modified the item, or 0 if it does not exist. */
  long published(State state, Path item);

  /** Returns the revision of the item's canary, or 0 if it has no rollout. */
  default long canary(State state, Path item) {
    return 0;
  }
}
