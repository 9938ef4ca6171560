package dev.muster.error;

import java.util.stream.IntStream;

/** Measures how much two names differ, so that an error can suggest the one that was meant. */
public final class EditDistance {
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
}
