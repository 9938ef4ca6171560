package dev.muster.config.effective;

import static dev.muster.LimitsPage.mebibytes;
import static dev.muster.LimitsPage.number;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.effective.layer.EffectiveLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/**
 * Checks the limits in {@code docs/guides/effective-configuration.md} against {@link
 * EffectiveLimits}.
 */
class EffectivePageTest {
  @Test
  void documentsLimits() throws IOException {
    String page = Files.readString(Path.of("docs/guides/effective-configuration.md"));
    for (String row :
        new String[] {
          "| requested profiles and labels | %s and %s, names and values of %s characters |"
              .formatted(
                  number(EffectiveLimits.PROFILES_MAX),
                  number(EffectiveLimits.LABELS_MAX),
                  number(EffectiveLimits.NAME_CHARS_MAX)),
          "| active profiles | " + EffectiveLimits.ACTIVE_PROFILES_MAX + " |",
          "| layers, with includes and documents | %s, %s, %s properties |"
              .formatted(
                  number(EffectiveLimits.LAYERS_MAX),
                  mebibytes(EffectiveLimits.LAYERS_BYTES_MAX),
                  number(EffectiveLimits.PROPERTIES_MAX)),
          "| text of all keys, values and item names | "
              + mebibytes(EffectiveLimits.LAYERS_CHARS_MAX)
              + " |",
          "| a dotted key | " + number(EffectiveLimits.KEY_CHARS_MAX) + " characters |",
          "| nested includes | " + EffectiveLimits.INCLUDE_DEPTH_MAX + " |",
          "| variants of one name | " + EffectiveLimits.VARIANTS_MAX + " |",
          "| references of a configuration | " + number(EffectiveLimits.REFERENCES_MAX) + " |",
          "| chained references | " + EffectiveLimits.REFERENCE_DEPTH_MAX + " |",
          "| nested references | " + EffectiveLimits.REFERENCE_NESTING_MAX + " |",
          "| text of all resolved values | " + mebibytes(EffectiveLimits.RESOLVED_CHARS_MAX) + " |",
          "| changes of a preview | " + EffectiveLimits.PREVIEW_CHANGES_MAX + ", a body of 1 MiB |",
          "| results for one key | %s, %s of characters |"
              .formatted(
                  number(EffectiveLimits.KEYS_LOCATIONS_MAX),
                  mebibytes(EffectiveLimits.KEYS_RESULT_CHARS_MAX)),
          "%s properties read, as many merged, or %s of merged text"
              .formatted(
                  number(EffectiveLimits.KEYS_PROPERTIES_MAX),
                  mebibytes(EffectiveLimits.KEYS_MERGED_CHARS_MAX)),
          "up to %s items and %s of a namespace, and compute up to %s configurations"
              .formatted(
                  number(EffectiveLimits.KEYS_ITEMS_MAX),
                  mebibytes(EffectiveLimits.KEYS_BYTES_MAX),
                  number(EffectiveLimits.KEYS_CONFIGURATIONS_MAX)),
        }) {
      assertTrue(page.contains(row), row);
    }
  }
}
