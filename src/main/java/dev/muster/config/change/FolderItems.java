package dev.muster.config.change;

import dev.muster.config.ConfigLimits;
import dev.muster.config.item.ConfigPages;
import dev.muster.config.item.Configs;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.LimitExceededException;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.util.List;

/** The items of a folder that is renamed or deleted, which always takes one transaction. */
public final class FolderItems {
  private FolderItems() {}

  /**
   * Returns the items below a folder.
   *
   * @throws LimitExceededException if there are too many
   */
  static List<ConfigPages.Item> of(State state, String namespace, String folder) {
    Node node = Configs.withItems(state, namespace).tree().find(Configs.path(namespace, folder));
    int count = node == null ? 0 : Configs.count(node);
    Limits.requireAtMost("folder.items", count, ConfigLimits.FOLDER_ITEMS_MAX, "items");
    return ConfigPages.page(state, namespace, folder + '/', "", Integer.MAX_VALUE).items();
  }

  /** Returns the deletions of the items below a folder. Fails if there are none, or too many. */
  public static List<ItemChange> deletions(State state, String namespace, String folder) {
    List<ItemChange> changes =
        of(state, namespace, folder).stream()
            .map(item -> new ItemChange(item.name(), ItemEdits.DELETE))
            .toList();
    if (changes.isEmpty()) {
      throw new MusterException(
          ErrorCode.UNKNOWN_ITEM,
          "Namespace '%s' has no folder '%s'.".formatted(namespace, folder));
    }
    return changes;
  }
}
