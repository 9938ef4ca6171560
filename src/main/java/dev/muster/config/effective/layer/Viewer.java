package dev.muster.config.effective.layer;

import dev.muster.config.rollout.Rollout;
import org.jspecify.annotations.Nullable;

/** The caller that a configuration is computed for: its permissions and its canaries. */
@FunctionalInterface
public interface Viewer {
  /** Returns whether the caller may see a secret item. If not, the item is reported as withheld. */
  boolean mayReveal(String item);

  /** Called before an item is used; throws if the caller may not read it. */
  default void checkRead(String item) {}

  /**
   * Called for each name, such as {@code shared/db}, whose files the search looks for in all
   * formats and with all active profiles. The name's folder may have wildcards.
   */
  default void lookedFor(String stem) {}

  /**
   * Called for each folder or missing name whose nearest existing folder adds its list of children
   * to the layers' revision.
   */
  default void listed(String name) {}

  /**
   * Returns whether the caller gets the canary. The result must be the same for all of its items.
   */
  default boolean receives(Rollout rollout) {
    return false;
  }

  /** Returns the name under which a retest may serve the caller earlier content, or null. */
  default @Nullable String client() {
    return null;
  }
}
