package dev.muster.format;

import java.util.ArrayList;
import java.util.List;

/**
 * Splits and joins dotted keys. A key consists of segments, which are names or list indexes: {@code
 * a.b[0].c} has the segments {@code a}, {@code b}, {@code [0]} and {@code c}.
 *
 * <p>As in Spring Boot, brackets around anything but an index quote a name that contains dots:
 * {@code level[com.acme]} is the member {@code [com.acme]} of {@code level}. A malformed key, such
 * as {@code a..b}, is a single segment.
 */
public final class PropertyKey {
  private static final int INDEX_DIGITS_MAX = 6;

  private PropertyKey() {}

  /** Splits a key into at least one segment. */
  public static List<String> steps(String key) {
    List<String> steps = new ArrayList<>();
    int at = 0;
    while (at < key.length()) {
      boolean bracket = key.charAt(at) == '[';
      if (!bracket && at > 0) {
        at++; // Skips the dot.
      }
      int end = bracket ? bracketEnd(key, at) : nameEnd(key, at);
      if (end < 0) {
        return List.of(key);
      }
      steps.add(key.substring(at, end));
      at = end;
    }
    return steps.isEmpty() ? List.of(key) : List.copyOf(steps);
  }

  /**
   * Returns the offset after the closing bracket, or -1 unless a dot, a bracket or the end follows
   * it.
   */
  private static int bracketEnd(String key, int start) {
    int end = start + 1;
    while (end < key.length() && key.charAt(end) != ']') {
      if (key.charAt(end) == '[') {
        return -1;
      }
      end++;
    }
    boolean closed = end < key.length() && end > start + 1;
    boolean goesOn = end + 1 < key.length() && "[.".indexOf(key.charAt(end + 1)) < 0;
    return closed && !goesOn ? end + 1 : -1;
  }

  /** Returns the offset after a name, or -1 if the name is empty or contains a closing bracket. */
  private static int nameEnd(String key, int start) {
    int end = start;
    while (end < key.length() && "[.".indexOf(key.charAt(end)) < 0) {
      if (key.charAt(end) == ']') {
        return -1;
      }
      end++;
    }
    return end > start ? end : -1;
  }

  /** Appends a segment to a key. The root's key is empty. */
  public static String join(String key, String step) {
    return key.isEmpty() || step.startsWith("[") ? key + step : key + "." + step;
  }

  public static boolean isIndex(String step) {
    return index(step) >= 0;
  }

  /**
   * Returns the index in a segment such as {@code [3]}, or -1 for a name. {@code [03]} is a name.
   */
  public static int index(String step) {
    int digits = step.length() - 2;
    boolean fits =
        digits >= 1
            && digits <= INDEX_DIGITS_MAX
            && step.charAt(0) == '['
            && step.charAt(digits + 1) == ']'
            && (digits == 1 || step.charAt(1) != '0');
    int index = 0;
    for (int i = 1; fits && i <= digits; i++) {
      char c = step.charAt(i);
      fits = c >= '0' && c <= '9';
      index = index * 10 + (c - '0');
    }
    return fits ? index : -1;
  }
}
