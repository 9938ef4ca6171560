package dev.muster.service.search;

import dev.muster.format.Property;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A literal text to search for, ignoring case. */
final class SearchTerm {
  /** A list index is no word, because a file does not spell it out. */
  private static final Pattern NON_WORD = Pattern.compile("\\[\\d*|[^\\p{L}\\p{N}]");

  private final String folded;

  SearchTerm(String text) {
    this.folded = fold(text);
  }

  /** Returns the first match in a line, or null if there is none. */
  @Nullable Excerpt find(String line) {
    return find(line, 0);
  }

  /** Returns the first match in a property's value, in the line {@code key=value}. */
  @Nullable Excerpt findInValue(Property property) {
    return isIn(property.value())
        ? find(
            property.key() + "=" + property.value().replace('\n', ' '), property.key().length() + 1)
        : null;
  }

  private @Nullable Excerpt find(String line, int from) {
    int start = fold(line).indexOf(folded, from);
    return start < 0 ? null : Excerpt.of(line, start, start + folded.length());
  }

  boolean isIn(String text) {
    return fold(text).contains(folded);
  }

  /** Returns whether the term has the separator of a nested key, as {@code db[0].url} does. */
  boolean isNestedKey() {
    return folded.chars().anyMatch(c -> ".[]".indexOf(c) >= 0);
  }

  boolean isOneWord() {
    return !NON_WORD.matcher(folded).find();
  }

  /** Returns whether a text contains each run of letters and digits in the term. */
  boolean hasWordsIn(String text) {
    return NON_WORD.splitAsStream(folded).allMatch(fold(text)::contains);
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
