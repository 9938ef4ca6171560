package dev.muster.format;

import java.math.BigInteger;
import java.util.regex.Pattern;

/** Reads numbers of bounded length. */
public final class NumberLiterals {
  /**
   * Matches a JSON number that is short enough to parse cheaply. Group 1 is the fraction and
   * exponent.
   */
  public static final Pattern LITERAL =
      Pattern.compile("-?(?:0|[1-9]\\d{0,99})((?:\\.\\d{1,99})?(?:[eE][+-]?\\d{1,3})?)");

  /** Returns the integer in canonical decimal form, without a plus sign or leading zeros. */
  public static String canonicalInteger(String digits, int radix, Span span) {
    return new BigInteger(checkLength(digits, span), radix).toString();
  }

  public static String checkLength(String number, Span span) {
    if (number.length() > FormatLimits.NUMBER_CHARS_MAX) {
      throw new FormatException(
          span,
          "A number of %s digits; %s are allowed."
              .formatted(number.length(), FormatLimits.NUMBER_CHARS_MAX));
    }
    return number;
  }

  private NumberLiterals() {}
}
