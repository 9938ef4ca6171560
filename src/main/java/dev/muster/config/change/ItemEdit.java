package dev.muster.config.change;

import dev.muster.config.RejectedWriteException;
import dev.muster.config.WriteResult;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.review.ChangeRule;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * Computes an item's next version from a state. It must have no side effects, because it runs again
 * after a write conflict.
 */
public interface ItemEdit {

  /**
   * Computes the item's new version.
   *
   * @param item null if it does not exist
   * @throws RejectedWriteException if the edit cannot be applied
   */
  NewVersion apply(State state, @Nullable Node item);

  /** Returns how many bytes the edit parses. */
  default long parsedBytes(@Nullable Node item) {
    return 0;
  }

  /** Returns whether the edit needs encryption or decryption. */
  default boolean involvesSecret(State state, @Nullable Node item) {
    return item != null && ItemMetadata.isSecret(item.attributes());
  }

  /** Returns whether the result depends on the current content. */
  default boolean dependsOnContent() {
    return false;
  }

  /** Returns whether the edit ends the item's rollout. An active rollout blocks other edits. */
  default boolean endsRollout() {
    return false;
  }

  default List<Guard> guards() {
    return List.of();
  }

  default List<Change> changes() {
    return List.of();
  }

  /** Returns the edit's review status, for the namespace's change rule. */
  default ChangeRule.ReviewStatus reviewStatus(State state) {
    return ChangeRule.ReviewStatus.NONE;
  }

  /** Returns the maximum number of attempts; see {@link ConfigWrites}. */
  default int attemptsMax() {
    return ConfigWrites.ATTEMPTS_MAX;
  }

  /**
   * The item's new version.
   *
   * @param origin the number of the republished release, or 0
   * @param validation the validation that is still needed
   * @param inPlace see {@link WriteResult.Written}
   */
  record NewVersion(
      Content content,
      ItemMetadata metadata,
      Releases.Action action,
      long origin,
      Validation validation,
      boolean inPlace) {
    NewVersion withContent(Content encrypted) {
      return new NewVersion(encrypted, metadata, action, origin, validation, inPlace);
    }

    public PSortedMap<String, String> attributes() {
      return metadata.addTo(TreePMap.singleton(Configs.CONTENT_TYPE, content.type()));
    }
  }

  /** The validation that content still needs before it is published. */
  enum Validation {
    /** Syntax and schemas. */
    ALL,
    /** Schemas only; the syntax is already validated. */
    SCHEMAS,
    /** None; the content is already published. */
    NONE
  }
}
