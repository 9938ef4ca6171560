package dev.muster.protocol.rest.config;

import dev.muster.config.delivery.Watchlist;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.protocol.rest.binding.JsonBodyReader;
import dev.muster.service.config.ItemKey;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** The request of a batch poll. */
public record PollBody(
    @Schema(maxItems = Watchlist.ITEMS_MAX) List<@Nullable PolledItem> items,
    @Nullable Boolean content,
    @Nullable Long revision) {
  /** An item to watch and the revision that the client has: 0 or omitted if it has none. */
  public record PolledItem(String namespace, String name, @Nullable Long revision) {}

  long minRevision() {
    return requireRevision("revision", revision);
  }

  /** Validates the items and returns their revisions by path. */
  SortedMap<Path, Long> revisionsByPath() {
    JsonBodyReader.requireFields(this, "");
    if (items.isEmpty()) {
      throw new MusterException(
              ErrorCode.MISSING_FIELD, "The field 'items' must list at least one item to poll.")
          .with("field", "items");
    }
    Limits.requireAtMost("poll.items", items.size(), Watchlist.ITEMS_MAX, "items");
    SortedMap<Path, Long> known = new TreeMap<>();
    for (int i = 0; i < items.size(); i++) {
      String field = "items[" + i + "]";
      PolledItem item = items.get(i);
      if (item == null) {
        throw MusterException.invalidField(field, "must be an object");
      }
      if (known.put(key(field, item).path(), requireRevision(field + ".revision", item.revision))
          != null) {
        throw MusterException.invalidField(
            field, "repeats item '" + item.name + "' of namespace '" + item.namespace + "'");
      }
    }
    return known;
  }

  private static ItemKey key(String field, PolledItem item) {
    try {
      return new ItemKey(item.namespace, item.name);
    } catch (MusterException invalid) {
      throw invalid.with("field", field + ".namespace");
    }
  }

  private static long requireRevision(String field, @Nullable Long revision) {
    if (revision != null && revision < 0) {
      throw MusterException.invalidField(field, "must be a revision (a non-negative integer)");
    }
    return revision == null ? 0 : revision;
  }
}
