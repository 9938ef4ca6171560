package dev.muster.compat.consul;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses durations in Go's syntax, such as {@code 1m30s} or {@code 1.5s}. */
public final class GoDuration {
  private static final int CHARS_MAX = 64;
  private static final Pattern TERM =
      Pattern.compile("\\G(\\d+\\.?\\d*|\\.\\d+)(ns|[uµμ]s|ms|s|m|h)");

  private GoDuration() {}

  /**
   * Parses a duration that is not negative.
   *
   * @param name the parameter or field to name in the error
   */
  public static Duration parse(String name, String text) {
    if (text.equals("0")) {
      return Duration.ZERO;
    }
    double nanos = 0;
    int end = 0;
    Matcher term = TERM.matcher(text);
    while (text.length() <= CHARS_MAX && term.find()) {
      nanos += Double.parseDouble(term.group(1)) * unitNanos(term.group(2));
      end = term.end();
    }
    boolean complete = end > 0 && end == text.length();
    if (!complete || nanos >= (double) Long.MAX_VALUE) {
      throw new MusterException(
          ErrorCode.BAD_REQUEST,
          "Invalid " + name + ": expected a duration with a unit, such as 10s or 1m30s.");
    }
    return Duration.ofNanos(Math.round(nanos));
  }

  private static double unitNanos(String unit) {
    return switch (unit) {
      case "h" -> 3_600e9;
      case "m" -> 60e9;
      case "s" -> 1e9;
      case "ms" -> 1e6;
      case "ns" -> 1;
      default -> 1e3;
    };
  }
}
