package dev.muster.discovery.health.check;

import dev.muster.discovery.InvalidInstanceException;
import dev.muster.discovery.Texts;

/**
 * Validates the fields of a check, and throws {@link InvalidInstanceException} naming the field.
 */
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
