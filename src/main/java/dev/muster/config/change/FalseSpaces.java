package dev.muster.config.change;

import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.item.Content;
import dev.muster.config.label.SharedLabel;
import dev.muster.config.schema.ContentValidator;
import dev.muster.store.core.Node;
import org.jspecify.annotations.Nullable;

/** Decides which changes {@link ContentValidator#checkSpaces} applies to. */
final class FalseSpaces {
  private FalseSpaces() {}

  /** Returns the rejection of new content, or null. An item that has the fault stays editable. */
  static @Nullable Rejected check(CurrentItem current, Content next) {
    Rejected found =
        isNewText(current.changeSet()) ? ContentValidator.checkSpaces(current.name(), next) : null;
    Node before = current.node();
    return found != null
            && before != null
            && ContentValidator.checkSpaces(current.name(), Content.of(before)) != null
        ? null
        : found;
  }

  /**
   * The other changes repeat what has been accepted before, or come from another product's client.
   * A folder of files is checked when it is read, because a restore is an import too.
   */
  private static boolean isNewText(ChangeSet changeSet) {
    return switch (changeSet.origin().kind()) {
      case DIRECT, REQUEST -> !changeSet.terms().isExempt();
      case GIT -> !SharedLabel.isPossibleNamespace(changeSet.namespace());
      default -> false;
    };
  }
}
