package dev.muster.format;

/** String checks and error messages that the parsers share. */
public final class ParseStrings {
  /** Rejects unpaired surrogates, which an escape sequence can produce but UTF-8 cannot encode. */
  public static void requirePairedSurrogates(String text, Span span) {
    int index = indexOfUnpairedSurrogate(text);
    if (index >= 0) {
      throw new FormatException(
          span, "The escape \\u%04X is an unpaired surrogate.".formatted((int) text.charAt(index)));
    }
  }

  /** Returns the index of the first unpaired surrogate, or -1. */
  public static int indexOfUnpairedSurrogate(String text) {
    for (int i = 0; i < text.length(); i += Character.charCount(text.codePointAt(i))) {
      if (Character.isSurrogate(text.charAt(i)) && Character.isBmpCodePoint(text.codePointAt(i))) {
        return i;
      }
    }
    return -1;
  }

  public static FormatException duplicateKey(String name, Span span, Span first) {
    return new FormatException(
        span, "Duplicate key '" + shorten(name) + "', first defined on line " + first.line() + ".");
  }

  /** Truncates a text for use in an error message. */
  public static String shorten(String text) {
    return text.length() <= 80 ? text : text.substring(0, 77) + "...";
  }

  private ParseStrings() {}
}
