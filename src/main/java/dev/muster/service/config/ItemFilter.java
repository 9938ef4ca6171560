package dev.muster.service.config;

import dev.muster.config.ConfigLimits;
import dev.muster.config.item.ConfigPages;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.service.Cursor;
import dev.muster.service.RequestLimits;
import dev.muster.service.Visibility;
import dev.muster.service.Workers;
import dev.muster.store.core.Node;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Selects the items of a list.
 *
 * @param labels required labels; a null value matches any value
 * @param inName a substring of the name, ignoring case
 * @param inContent an exact substring of text content
 */
public record ItemFilter(
    String prefix,
    Map<String, @Nullable String> labels,
    @Nullable String inName,
    @Nullable String inContent) {
  boolean isSearch() {
    return inName != null || inContent != null;
  }

  ConfigPages.Selection select(
      String namespace, Cursor cursor, boolean withContent, Visibility visibility) {
    return new ConfigPages.Selection(
        namespace,
        prefix,
        cursor.after(),
        cursor.limit(),
        withContent ? RequestLimits.CONTENTS_BYTES_MAX : Long.MAX_VALUE,
        name -> visibility.includesItem(namespace, name),
        item ->
            matchesLabels(item.node()) && matchesName(item.name()) && matchesContent(item.node()),
        new ConfigPages.ScanLimit(
            ConfigLimits.PAGE_SCAN_MAX,
            inContent == null ? Long.MAX_VALUE : RequestLimits.SEARCH_BYTES_MAX));
  }

  /** Returns whether a page may need to scan too much for an event loop. */
  boolean isSlow(Node folder, boolean withContent) {
    return ((withContent || inContent != null) && folder.subtreeBytes() > Workers.INLINE_BYTES_MAX)
        || ((isSearch() || !labels.isEmpty())
            && folder.subtreeNodes() > RequestLimits.PAGE_ITEMS_MAX);
  }

  private boolean matchesLabels(Node item) {
    if (labels.isEmpty()) {
      return true;
    }
    Map<String, String> actual = ItemMetadata.of(item.attributes()).labels();
    return labels.entrySet().stream()
        .allMatch(label ->
            label.getValue() == null
                ? actual.containsKey(label.getKey())
                : actual.entrySet().contains(label));
  }

  private boolean matchesName(String name) {
    return inName == null
        || name.toLowerCase(Locale.ROOT).contains(inName.toLowerCase(Locale.ROOT));
  }

  private boolean matchesContent(Node item) {
    return inContent == null
        || Objects.requireNonNullElse(Content.of(item).text(), "").contains(inContent);
  }
}
