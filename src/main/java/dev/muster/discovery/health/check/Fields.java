package dev.muster.discovery.health.check;

import dev.muster.discovery.InvalidInstanceException;
import dev.muster.discovery.Texts;

/** What is asked of the fields of a check. */
final class Fields {
  private Fields() {}

  static void between(String field, long value, long min, long max, String unit) {
    if (value < min || value > max) {
      throw new InvalidInstanceException(
          field,
          "is "
              + value
              + "; the allowed range is "
              + min
              + " to "
              + max
              + (unit.isEmpty() ? "" : " " + unit));
    }
  }

  /** Plain, and bounded in UTF-8. */
  static void plainAtMost(String field, String text, int min, int max) {
    Texts.checkPlain(field, text);
    utf8AtMost(field, text, min, max);
  }

  static void utf8AtMost(String field, String text, int min, int max) {
    int length = Texts.utf8Length(text);
    if (length < min || length > max) {
      throw new InvalidInstanceException(
          field, "has " + length + " bytes; the allowed range is " + min + " to " + max);
    }
  }
}
