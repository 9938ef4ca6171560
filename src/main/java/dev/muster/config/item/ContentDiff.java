package dev.muster.config.item;

import dev.muster.format.Format;
import dev.muster.format.FormatException;
import dev.muster.format.diff.SemanticDiff;
import dev.muster.format.diff.TextDiff;
import dev.muster.format.parse.Documents;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The difference between two versions of an item's content.
 *
 * @param same whether their bytes and content types are equal
 * @param lines null if either is not text
 * @param keys null if either is unstructured or malformed
 */
public record ContentDiff(
    boolean same, @Nullable TextDiff lines, @Nullable List<SemanticDiff.KeyChange> keys) {
  private static final int CONTEXT_LINES = 3;

  /** Compares two contents, treating null as empty. Large ones can take many milliseconds. */
  public static ContentDiff between(
      String item, @Nullable Content before, @Nullable Content after) {
    boolean same = before == null ? after == null : before.equals(after);
    return new ContentDiff(same, lines(before, after), keys(item, before, after));
  }

  /** Returns a unified diff, or null if either side is not text. A null side is /dev/null. */
  public static @Nullable String unified(
      String oldName, @Nullable Content before, String newName, @Nullable Content after) {
    TextDiff lines = lines(before, after);
    return lines == null
        ? null
        : lines.unified(
            before == null ? "/dev/null" : oldName,
            after == null ? "/dev/null" : newName,
            CONTEXT_LINES);
  }

  private static @Nullable TextDiff lines(@Nullable Content before, @Nullable Content after) {
    String oldText = text(before);
    String newText = text(after);
    return oldText == null || newText == null ? null : TextDiff.between(oldText, newText);
  }

  private static @Nullable String text(@Nullable Content content) {
    return content == null ? "" : content.text();
  }

  private static @Nullable List<SemanticDiff.KeyChange> keys(
      String item, @Nullable Content before, @Nullable Content after) {
    if (before == null && after == null) {
      return List.of();
    }
    try {
      return SemanticDiff.between(
          before == null ? emptyDocuments() : before.documents(item),
          after == null ? emptyDocuments() : after.documents(item));
    } catch (FormatException unstructured) {
      return null;
    }
  }

  private static Documents emptyDocuments() {
    return Documents.parse(Format.PROPERTIES, new byte[0]);
  }
}
