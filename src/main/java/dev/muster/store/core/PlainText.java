package dev.muster.store.core;

import java.util.Locale;
import java.util.OptionalInt;

/**
 * Checks that text is safe to log, display and encode as UTF-8: it must not contain control
 * characters or unpaired surrogates.
 */
public final class PlainText {
  private PlainText() {}

  /** Returns the index of the first invalid character, if any. */
  public static OptionalInt firstInvalidIndex(String text) {
    for (int i = 0; i < text.length(); ) {
      int point = text.codePointAt(i);
      boolean surrogate = point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE;
      if (surrogate || Character.isISOControl(point)) {
        return OptionalInt.of(i);
      }
      i += Character.charCount(point);
    }
    return OptionalInt.empty();
  }

  /** Returns an error message that gives the invalid character and its position. */
  public static String describe(String text, int index) {
    return String.format(
        Locale.ROOT,
        "character U+%04X at position %d is not allowed",
        (int) text.charAt(index),
        index);
  }

  /**
   * Returns whether the text starts with an ASCII letter or digit and has only those and the given
   * punctuation. Requests check names many times, so this avoids a regular expression.
   */
  public static boolean isName(String text, String punctuation, int charsMax) {
    if (text.isEmpty() || text.length() > charsMax) {
      return false;
    }
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      boolean alphanumeric = c < 0x80 && Character.isLetterOrDigit(c);
      if (!alphanumeric && (i == 0 || punctuation.indexOf(c) < 0)) {
        return false;
      }
    }
    return true;
  }
}
