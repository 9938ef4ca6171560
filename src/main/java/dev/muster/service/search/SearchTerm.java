package dev.muster.service.search;

import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A literal text to search for, ignoring case. */
final class SearchTerm {
  private static final Pattern KEY_SEPARATOR = Pattern.compile("\\.|\\[\\d*]?|]");

  private final String folded;

  SearchTerm(String text) {
    this.folded = fold(text);
  }

  /** Returns the first match in a line, or null if there is none. */
  @Nullable Excerpt find(String line) {
    int start = fold(line).indexOf(folded);
    return start < 0 ? null : Excerpt.of(line, start, start + folded.length());
  }

  boolean isIn(String text) {
    return fold(text).contains(folded);
  }

  /**
   * Returns the names in a nested key, such as {@code db} and {@code url} for {@code db[0].url}.
   * Returns none if the term has no separator.
   */
  List<SearchTerm> keySegments() {
    return KEY_SEPARATOR.matcher(folded).find()
        ? KEY_SEPARATOR
            .splitAsStream(folded)
            .filter(segment -> !segment.isEmpty())
            .map(SearchTerm::new)
            .toList()
        : List.of();
  }

  /** Unlike {@link String#toLowerCase}, this keeps the length, so offsets stay valid. */
  private static String fold(String text) {
    char[] chars = text.toCharArray();
    for (int i = 0; i < chars.length; i++) {
      chars[i] = Character.toLowerCase(chars[i]);
    }
    return new String(chars);
  }
}
