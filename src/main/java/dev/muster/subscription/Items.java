package dev.muster.subscription;

import dev.muster.store.core.Path;
import dev.muster.store.core.State;

/** What revisions configuration items have. */
@FunctionalInterface
public interface Items {
  /** The one that last modified an item; 0 if it is not there. */
  long revision(State state, Path item);

  /** That of another content which some clients are given instead; 0 for none. */
  default long ofRollout(State state, Path item) {
    return 0;
  }
}
