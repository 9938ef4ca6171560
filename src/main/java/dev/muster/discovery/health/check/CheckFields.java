package dev.muster.discovery.health.check;

import dev.muster.discovery.InvalidInstanceException;
import dev.muster.discovery.instance.TextRules;

/**
 * Validates the fields of a check, and throws {@link InvalidInstanceException} naming the field.
 */
final class CheckFields {
  private CheckFields() {}

  static void checkRange(String field, long value, long min, long max, String unit) {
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

  static void checkPrintable(String field, String text, int min, int max) {
    TextRules.checkPrintable(field, text);
    checkUtf8Length(field, text, min, max);
  }

  static void checkUtf8Length(String field, String text, int min, int max) {
    int length = TextRules.utf8Length(text);
    if (length < min || length > max) {
      throw new InvalidInstanceException(
          field, "has " + length + " bytes; the allowed range is " + min + " to " + max);
    }
  }
}
