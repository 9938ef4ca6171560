package dev.muster.config.item;

import dev.muster.config.Outcome;
import dev.muster.config.Writes;
import dev.muster.config.history.Releases;
import dev.muster.config.review.ChangeRule;
import dev.muster.core.Change;
import dev.muster.core.Guard;
import dev.muster.core.Node;
import dev.muster.core.State;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a write makes of an item, seen from one state; asked again of a newer one when somebody else
 * was faster. Has no effects.
 */
public interface Edit {

  /**
   * What the item shall become.
   *
   * @param item absent if there is none
   */
  Result of(State state, @Nullable Node item);

  /** How many bytes are to be parsed for it. */
  default long parsedBytes(@Nullable Node item) {
    return 0;
  }

  /** Whether something is to be sealed or opened for it. */
  default boolean isOfSecret(State state, @Nullable Node item) {
    return item != null && ItemMetadata.isSecret(item.attributes());
  }

  /** Whether the content that was there is what this one is made of. */
  default boolean dependsOnContent() {
    return false;
  }

  /** Whether it ends a rollout of the item; else it has to wait for that. */
  default boolean endsRollout() {
    return false;
  }

  /** What has to hold besides what the edit was made from. */
  default List<Guard> guards() {
    return List.of();
  }

  /** What happens besides, in the same transaction. */
  default List<Change> changes() {
    return List.of();
  }

  /** What the rule of the namespace may demand of it. */
  default ChangeRule.Backing backing(State state) {
    return ChangeRule.Backing.NONE;
  }

  /** How often it is tried; see {@link Writes}. */
  default int attemptsMax() {
    return Writes.ATTEMPTS_MAX;
  }

  /** What came of an edit. */
  sealed interface Result {}

  /** It cannot be made. */
  record Impossible(Outcome.Refused why) implements Result {}

  /**
   * The item as it shall be.
   *
   * @param origin the number of the release that is published again; 0 for none
   * @param check how much of the content is known to be in order
   * @param inPlace see {@link Outcome.Written}
   */
  record Edition(
      Content content,
      ItemMetadata metadata,
      Releases.Action action,
      long origin,
      Check check,
      boolean inPlace)
      implements Result {
    /** The same with another content, which is this one sealed. */
    Edition holding(Content kept) {
      return new Edition(kept, metadata, action, origin, check, inPlace);
    }
  }

  /** What is still to be checked of a content before it is published. */
  enum Check {
    /** That it is of its format, and that it satisfies the schemas. */
    ALL,
    /** That it satisfies the schemas; its syntax was checked. */
    SCHEMAS,
    /** Nothing: it is what is published already. */
    NOTHING
  }
}
