package dev.muster.discovery.instance;

import static dev.muster.discovery.DiscoveryLimits.INSTANCE_METADATA_BYTES_MAX;
import static dev.muster.discovery.DiscoveryLimits.INSTANCE_METADATA_MAX;
import static dev.muster.discovery.DiscoveryLimits.METADATA_BYTES_MAX;
import static dev.muster.discovery.DiscoveryLimits.METADATA_KEY_BYTES_MAX;
import static dev.muster.discovery.DiscoveryLimits.METADATA_MAX;
import static dev.muster.discovery.DiscoveryLimits.METADATA_VALUE_BYTES_MAX;
import static dev.muster.discovery.DiscoveryLimits.TAGS_MAX;
import static dev.muster.discovery.DiscoveryLimits.TAG_BYTES_MAX;

import dev.muster.discovery.InvalidInstanceException;
import dev.muster.store.core.Limits;
import dev.muster.store.core.PlainText;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Validates the text in registrations and settings: printable characters and UTF-8 size limits. */
public final class TextRules {
  private TextRules() {}

  /**
   * Returns the text, or throws {@link InvalidInstanceException} if it has unprintable characters.
   */
  public static String checkPrintable(String field, String text) {
    PlainText.firstInvalidIndex(text)
        .ifPresent(fault -> {
          throw new InvalidInstanceException(field, PlainText.describe(text, fault));
        });
    return text;
  }

  public static int utf8Length(String text) {
    return text.getBytes(StandardCharsets.UTF_8).length;
  }

  /** Validates tags and sorts them, so that a different order is not a change. */
  static SortedSet<String> checkTags(Collection<String> tags) {
    Limits.requireBetween("instance.tags", tags.size(), 0, TAGS_MAX, "tags");
    int index = 0;
    for (String tag : tags) {
      checkPrintable("tags[" + index + "]", tag);
      Limits.requireBetween("instance.tag", utf8Length(tag), 1, TAG_BYTES_MAX, "bytes");
      index++;
    }
    return Collections.unmodifiableSortedSet(new TreeSet<>(tags));
  }

  /** Validates instance metadata. Values may span lines, and only the total size is limited. */
  static SortedMap<String, String> checkInstanceMetadata(Map<String, String> metadata) {
    checkMetadataSize(metadata, INSTANCE_METADATA_MAX, INSTANCE_METADATA_BYTES_MAX);
    metadata.forEach((key, value) -> {
      Limits.requireBetween(
          "instance.metadata.key", key.length(), 1, INSTANCE_METADATA_BYTES_MAX, "bytes");
      checkPrintable("metadata", key);
      checkPrintable(
          "metadata." + key, value.replace('\t', ' ').replace('\n', ' ').replace('\r', ' '));
    });
    return Collections.unmodifiableSortedMap(new TreeMap<>(metadata));
  }

  static void checkMetadataSize(Map<String, String> metadata, int entriesMax, int bytesMax) {
    Limits.requireBetween("instance.metadata", metadata.size(), 0, entriesMax, "entries");
    long bytes = 0;
    for (Map.Entry<String, String> entry : metadata.entrySet()) {
      bytes += utf8Length(entry.getKey()) + utf8Length(entry.getValue());
    }
    Limits.requireBetween("instance.metadata.bytes", bytes, 0, bytesMax, "bytes");
  }

  public static SortedMap<String, String> checkServiceMetadata(Map<String, String> metadata) {
    checkMetadataSize(metadata, METADATA_MAX, METADATA_BYTES_MAX);
    for (Map.Entry<String, String> entry : metadata.entrySet()) {
      checkPrintable("metadata", entry.getKey());
      checkPrintable("metadata." + entry.getKey(), entry.getValue());
      long keyBytes = utf8Length(entry.getKey());
      long valueBytes = utf8Length(entry.getValue());
      Limits.requireBetween("instance.metadata.key", keyBytes, 1, METADATA_KEY_BYTES_MAX, "bytes");
      Limits.requireBetween(
          "instance.metadata.value", valueBytes, 0, METADATA_VALUE_BYTES_MAX, "bytes");
    }
    return Collections.unmodifiableSortedMap(new TreeMap<>(metadata));
  }

  /**
   * Replaces unprintable characters with spaces. Truncates a longer text and appends the marker.
   */
  public static String sanitize(String text, int bytesMax, String marker) {
    StringBuilder plain = new StringBuilder();
    int bytes = 0;
    for (int i = 0; i < text.length(); ) {
      String character = Character.toString(text.codePointAt(i));
      i += character.length();
      String printable = PlainText.firstInvalidIndex(character).isPresent() ? " " : character;
      bytes += utf8Length(printable);
      if (bytes > bytesMax) {
        return plain.append(marker).toString();
      }
      plain.append(printable);
    }
    return plain.toString();
  }
}
