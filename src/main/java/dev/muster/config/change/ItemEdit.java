package dev.muster.config.change;

import dev.muster.store.core.Change;
import java.util.List;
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

  /** Returns whether the edit names the keys that it sets or removes, and leaves the others. */
  default boolean isPartial() {
    return false;
  }

  /**
   * Returns the attributes that the edit sets or removes, as {@link Change.Merge.Base} names them.
   * The item keeps its other attributes. Only needed if the edit does not depend on the content.
   */
  default List<String> replacedAttributes() {
    return List.of();
  }

  /** Returns the number of the release that created the item, if a rollback deletes it, or 0. */
  default long undoneCreation() {
    return 0;
  }
}
