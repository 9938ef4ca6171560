package dev.muster.format.selector;

import java.math.BigDecimal;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A comparable label value: a decimal number such as {@code -0.5}, or a version with at least two
 * dots such as {@code 1.10.2}. If either side is a version, both are compared part by part: {@code
 * 1.9.0 < 1.10}.
 */
record Quantity(String text) implements Comparable<Quantity> {
  /** Longer values are not quantities, which bounds the cost of parsing. */
  private static final int LENGTH_MAX = 32;

  private static final Pattern NUMBER = Pattern.compile("-?[0-9]+(\\.[0-9]+)?");
  private static final Pattern VERSION = Pattern.compile("[0-9]+(\\.[0-9]+){2,}");
  private static final Pattern SPELLED_VERSION =
      Pattern.compile("([vV]?)([0-9]++(?:\\.[0-9]++){0,7}+)[\\w.+~-]*+");
  private static final Pattern DOT = Pattern.compile("\\.");

  /** Returns null if the text is neither a number nor a version. */
  static @Nullable Quantity of(String text) {
    return text.length() <= LENGTH_MAX
            && (NUMBER.matcher(text).matches() || VERSION.matcher(text).matches())
        ? new Quantity(text)
        : null;
  }

  /**
   * Returns the numbers of a version such as {@code v2.1} or {@code 2.1.0-SNAPSHOT}, or null for
   * any other text. Without the {@code v}, a version needs a dot, unlike the commit {@code 3f2a}.
   *
   * @param isVersion whether the label is known to hold versions. If not, two dots are needed, so
   *     that {@code 2.5GB} is no version
   */
  static @Nullable Quantity ofSpelledVersion(String text, boolean isVersion) {
    Matcher version = SPELLED_VERSION.matcher(text);
    if (!version.matches()) {
      return null;
    }
    String numbers = version.group(2);
    long dots = numbers.chars().filter(c -> c == '.').count();
    // The zeros make the result compare part by part.
    return version.group(1).isEmpty() && dots < (isVersion ? 1 : 2) ? null : of(numbers + ".0.0");
  }

  /** Compares by value, so {@code 1.0} and {@code 1} are equal. */
  @Override
  public int compareTo(Quantity other) {
    if (isNumber() && other.isNumber()) {
      return new BigDecimal(text).compareTo(new BigDecimal(other.text));
    }
    return compareAsVersion(other);
  }

  /** Compares part by part even if both have a single dot, so that {@code 1.9 < 1.10}. */
  int compareAsVersion(Quantity other) {
    if (text.startsWith("-") != other.text.startsWith("-")) {
      return text.startsWith("-") ? -1 : 1; // A negative number is less than any version.
    }
    String[] left = DOT.split(text);
    String[] right = DOT.split(other.text);
    for (int i = 0; i < Math.max(left.length, right.length); i++) {
      int order = part(left, i).compareTo(part(right, i));
      if (order != 0) {
        return order;
      }
    }
    return 0;
  }

  private boolean isNumber() {
    return !VERSION.matcher(text).matches();
  }

  private static BigDecimal part(String[] parts, int index) {
    return index < parts.length ? new BigDecimal(parts[index]) : BigDecimal.ZERO;
  }
}
