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
  public static List<String> split(String key) {
    List<String> segments = new ArrayList<>();
    int offset = 0;
    while (offset < key.length()) {
      boolean bracket = key.charAt(offset) == '[';
      if (!bracket && offset > 0) {
        offset++; // Skips the dot.
      }
      int end = bracket ? bracketEnd(key, offset) : nameEnd(key, offset);
      if (end < 0) {
        return List.of(key);
      }
      segments.add(key.substring(offset, end));
      offset = end;
    }
    return segments.isEmpty() ? List.of(key) : List.copyOf(segments);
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
    boolean hasTrailingText = end + 1 < key.length() && "[.".indexOf(key.charAt(end + 1)) < 0;
    return closed && !hasTrailingText ? end + 1 : -1;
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
  public static String join(String key, String segment) {
    return key.isEmpty() || segment.startsWith("[") ? key + segment : key + "." + segment;
  }

  public static boolean isIndex(String segment) {
    return index(segment) >= 0;
  }

  /**
   * Returns the index in a segment such as {@code [3]}, or -1 for a name. {@code [03]} is a name.
   */
  public static int index(String segment) {
    int digits = segment.length() - 2;
    boolean isValid =
        digits >= 1
            && digits <= INDEX_DIGITS_MAX
            && segment.charAt(0) == '['
            && segment.charAt(digits + 1) == ']'
            && (digits == 1 || segment.charAt(1) != '0');
    int index = 0;
    for (int i = 1; isValid && i <= digits; i++) {
      char c = segment.charAt(i);
      isValid = c >= '0' && c <= '9';
      index = index * 10 + (c - '0');
    }
    return isValid ? index : -1;
  }
}
