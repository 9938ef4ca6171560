package dev.muster.format.parse;

import dev.muster.format.FormatException;
import dev.muster.format.FormatLimits;
import dev.muster.format.Span;

/**
 * Enforces the limits on the number of values, their total length and the nesting depth of one
 * file.
 */
public final class SizeCounter {
  private final String counted;
  private long values;
  private long chars;

  SizeCounter() {
    this("values");
  }

  /** Creates a counter whose error says what it has counted. */
  SizeCounter(String counted) {
    this.counted = counted;
  }

  void add(long count, int depth, Span span) {
    values += count;
    if (values > FormatLimits.VALUES_MAX) {
      throw new FormatException(
          span, "There are more than " + FormatLimits.VALUES_MAX + " " + counted + ".");
    }
    if (depth > FormatLimits.DEPTH_MAX) {
      throw tooDeep(span);
    }
  }

  /** Counts chars that can exceed the source length, for example through aliases. */
  void addChars(long count, Span span) {
    chars += count;
    if (chars > FormatLimits.VALUE_CHARS_MAX) {
      throw new FormatException(
          span,
          "The values have more than "
              + FormatLimits.VALUE_CHARS_MAX
              + " characters after expanding aliases.");
    }
  }

  public static FormatException tooDeep(Span span) {
    return new FormatException(
        span, "The content is nested deeper than " + FormatLimits.DEPTH_MAX + " levels.");
  }
}
