package dev.muster.config;

import dev.muster.error.MusterException;
import dev.muster.store.core.PlainText;
import java.util.regex.Pattern;

/** Validates and sanitizes client text that is displayed to users. */
public final class DisplayText {
  private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cntrl}\\p{Cs}]+");

  private DisplayText() {}

  /** Rejects a field whose text has a control character or an unpaired surrogate. */
  public static void requirePlain(String field, String text) {
    int invalid = PlainText.firstInvalidIndex(text).orElse(-1);
    if (invalid >= 0) {
      throw MusterException.field(field, PlainText.describe(text, invalid));
    }
  }

  /** Sanitizes and truncates untrusted text for display on one line. */
  public static String oneLine(String text, int charsMax) {
    String line = UNPRINTABLE.matcher(text).replaceAll(" ").strip();
    if (line.length() <= charsMax) {
      return line;
    }
    // Half of a surrogate pair would not survive being stored as UTF-8.
    int end = Character.isLowSurrogate(line.charAt(charsMax - 1)) ? charsMax - 2 : charsMax - 1;
    return line.substring(0, end) + "…";
  }
}
