package dev.muster.protocol.http;

/** Parses non-negative integers in requests. Only ASCII digits are allowed. */
public final class Numbers {
  private Numbers() {}

  /** Returns the number, or -1 if it is malformed or overflows. */
  public static long parseNonNegative(String text) {
    if (text.isEmpty() || text.length() > 19) {
      return -1;
    }
    long number = 0;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c < '0' || c > '9') {
        return -1;
      }
      number = number * 10 + (c - '0');
      if (number < 0) {
        return -1;
      }
    }
    return number;
  }
}
