package dev.muster.config.change;

import org.jspecify.annotations.Nullable;

/**
 * Computes an item's next version. It must have no side effects, because it runs again after a
 * write conflict. {@link ItemEdits} has the common edits.
 */
@FunctionalInterface
public interface ItemEdit {

  /**
   * Returns the next version, or null to delete the item.
   *
   * @throws MusterException if the edit cannot be applied
   */
  @Nullable ItemVersion apply(CurrentItem current);

  /** Returns whether planning the edit takes too long for an event loop. */
  default boolean isSlow(CurrentItem current) {
    return true;
  }

  /** Returns whether the result depends on the current content, so that other writes conflict. */
  default boolean dependsOnContent() {
    return true;
  }
}
