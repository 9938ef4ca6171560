package dev.muster.protocol.apollo;

import dev.muster.config.transfer.archive.ApolloNames;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.format.Format;
import dev.muster.format.FormatException;
import dev.muster.format.edit.PropertyText;
import dev.muster.format.parse.Document;
import dev.muster.format.parse.PropertyView;
import dev.muster.protocol.http.Numbers;
import dev.muster.service.config.fallback.FallbackService.SelectedItem;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * The items that make up an Apollo namespace for one client.
 *
 * @param items at least one; a later one overrides an earlier one
 */
record ApolloRelease(List<SelectedItem> items, long version) {
  /** Returns the version in a release key, or -1 if Muster did not issue the key. */
  static long versionOf(String key) {
    int dot = key.indexOf('.');
    return dot < 0 ? -1 : Numbers.parseNonNegative(key.substring(0, dot));
  }

  String key() {
    return version + "." + fingerprint();
  }

  /** Returns whether a release key stands for this content, even if its version is older. */
  boolean matches(String key) {
    return key.endsWith("." + fingerprint());
  }

  SelectedItem winningItem() {
    return items.get(items.size() - 1);
  }

  boolean isProperties() {
    return winningItem().name().endsWith(ApolloNames.PROPERTIES);
  }

  /**
   * Returns the merged properties or, for other formats, the text under the key {@code content}.
   */
  Map<String, String> configurations() {
    if (!isProperties()) {
      return Map.of("content", text(winningItem()));
    }
    Map<String, String> merged = new LinkedHashMap<>();
    for (SelectedItem item : items) {
      try {
        for (Document document : Document.parseAll(Format.PROPERTIES, item.content().utf8())) {
          PropertyView.of(document).forEach((key, property) -> merged.put(key, property.value()));
        }
      } catch (FormatException malformed) {
        throw unreadable(item, "a properties file");
      }
    }
    return Collections.unmodifiableMap(merged);
  }

  String asProperties() {
    return configurations().entrySet().stream()
        .map(entry -> PropertyText.line(entry.getKey(), entry.getValue()) + "\n")
        .collect(Collectors.joining());
  }

  String asRaw() {
    return isProperties() ? asProperties() : text(winningItem());
  }

  /**
   * Includes the names, because items that were published together share a revision, and the
   * contents, because another cluster uses the same revisions for other contents.
   */
  private UUID fingerprint() {
    String revisions =
        items.stream()
            .map(item ->
                item.revision() + " " + item.content().data().hashCode() + " " + item.name())
            .collect(Collectors.joining("\n"));
    return UUID.nameUUIDFromBytes(revisions.getBytes(StandardCharsets.UTF_8));
  }

  private static String text(SelectedItem item) {
    String text = item.content().text();
    if (text == null) {
      throw unreadable(item, "text");
    }
    return text;
  }

  private static MusterException unreadable(SelectedItem item, String expected) {
    return new MusterException(
        ErrorCode.UNREADABLE_LAYER, "Item '" + item.name() + "' is not " + expected + ".");
  }
}
