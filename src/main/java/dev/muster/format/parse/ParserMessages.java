package dev.muster.format.parse;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Normalizes a parser's error message to one short sentence. */
public final class ParserMessages {
  private static final int CHARS_MAX = 300;

  public static String of(@Nullable String message) {
    String text = (message == null ? "" : message).replaceAll("\\s+", " ").strip();
    if (text.length() > CHARS_MAX) {
      text = text.substring(0, CHARS_MAX - 3) + "...";
    }
    if (text.isEmpty()) {
      return "Syntax error.";
    }
    String start = text.substring(0, 1).toUpperCase(Locale.ROOT);
    String end = text.endsWith(".") ? "" : ".";
    return start + text.substring(1) + end;
  }

  private ParserMessages() {}
}
