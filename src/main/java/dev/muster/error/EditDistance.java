package dev.muster.error;

import java.util.Arrays;
import java.util.Locale;
import java.util.stream.IntStream;

/** Measures how much two names differ, so that an error can suggest the one that was meant. */
public final class EditDistance {
  /** Shorter names often differ in one letter on purpose, as {@code api} and {@code app} do. */
  private static final int REPLACEMENT_CHARS_MIN = 4;

  private EditDistance() {}

  /** Returns the Levenshtein distance. */
  public static int between(String from, String to) {
    int[] row = IntStream.rangeClosed(0, to.length()).toArray();
    for (int i = 0; i < from.length(); i++) {
      int[] previous = row.clone();
      row[0] = i + 1;
      for (int j = 0; j < to.length(); j++) {
        int replaced = previous[j] + (from.charAt(i) == to.charAt(j) ? 0 : 1);
        row[j + 1] = Math.min(replaced, Math.min(row[j], previous[j + 1]) + 1);
      }
    }
    return row[to.length()];
  }

  /**
   * Returns whether two names differ only in case, in one character, or in the order of two
   * neighboring characters. Names that differ only in digits are numbered on purpose.
   */
  public static boolean isTypo(String typed, String known) {
    if (typed.replaceAll("\\d", "").equals(known.replaceAll("\\d", ""))) {
      return false;
    }
    String first = typed.toLowerCase(Locale.ROOT);
    String second = known.toLowerCase(Locale.ROOT);
    if (first.length() != second.length()) {
      return between(first, second) == 1;
    }
    int at = Arrays.mismatch(first.toCharArray(), second.toCharArray());
    if (at < 0) {
      return true;
    }
    if (first.substring(at + 1).equals(second.substring(at + 1))) {
      return first.length() >= REPLACEMENT_CHARS_MIN;
    }
    return first.charAt(at) == second.charAt(at + 1)
        && first.charAt(at + 1) == second.charAt(at)
        && first.substring(at + 2).equals(second.substring(at + 2));
  }
}
