package dev.muster.format;

/** String checks and error messages that the parsers share. */
public final class ParseStrings {
  /** Rejects unpaired surrogates, which an escape sequence can produce but UTF-8 cannot encode. */
  public static void requirePairedSurrogates(String text, Span span) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (Character.isHighSurrogate(c)
          && i + 1 < text.length()
          && Character.isLowSurrogate(text.charAt(i + 1))) {
        i++;
      } else if (Character.isSurrogate(c)) {
        throw new FormatException(
            Problem.at(
                span, String.format("The escape \\u%04X is an unpaired surrogate.", (int) c)));
      }
    }
  }

  public static FormatException duplicateKey(String name, Span span, Span first) {
    return new FormatException(
        Problem.at(
            span,
            "Duplicate key '" + shorten(name) + "', first defined on line " + first.line() + "."));
  }

  /** Truncates a text for use in an error message. */
  public static String shorten(String text) {
    return text.length() <= 80 ? text : text.substring(0, 77) + "...";
  }

  private ParseStrings() {}
}
