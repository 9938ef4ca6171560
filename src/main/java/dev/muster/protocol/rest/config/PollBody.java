package dev.muster.protocol.rest.config;

import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import dev.muster.config.delivery.Watchlist;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.protocol.rest.binding.JsonBodyReader;
import dev.muster.protocol.rest.binding.RevisionDeserializer;
import dev.muster.service.RequestLimits;
import dev.muster.service.config.ItemKey;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** The request of a batch poll. */
public record PollBody(
    @Schema(maxItems = Watchlist.ITEMS_MAX) @Nullable List<@Nullable PolledItem> items,
    @Schema(maxItems = RequestLimits.POLL_WATCHES_MAX) @Nullable List<@Nullable Watch> watches,
    @Nullable Boolean content,
    @Nullable Long revision) {
  /** An item to watch and the revision that the client has: 0 or omitted if it has none. */
  public record PolledItem(
      String namespace,
      String name,
      @JsonDeserialize(using = RevisionDeserializer.class) @Nullable Long revision) {}

  /** Another resource to watch, and the ETag that the client has, if any. */
  @Schema(name = "PolledWatch")
  public record Watch(
      String path, @JsonDeserialize(using = RevisionDeserializer.class) @Nullable Long etag) {
    List<Long> etags() {
      return etag == null ? List.of() : List.of(etag);
    }
  }

  int itemCount() {
    return items == null ? 0 : items.size();
  }

  List<Watch> validWatches() {
    List<@Nullable Watch> listed = Objects.requireNonNullElse(watches, List.of());
    Limits.requireAtMost("poll.watches", listed.size(), RequestLimits.POLL_WATCHES_MAX, "watches");
    List<Watch> valid = new ArrayList<>();
    for (Watch watch : listed) {
      String field = "watches[" + valid.size() + "]";
      if (watch == null) {
        throw MusterException.invalidField(field, "must be an object");
      }
      requireRevision(field + ".etag", watch.etag);
      valid.add(watch);
    }
    return valid;
  }

  long minRevision() {
    return requireRevision("revision", revision);
  }

  /** Validates the items and returns their revisions by path. */
  SortedMap<Path, Long> revisionsByPath() {
    JsonBodyReader.requireFields(this, "");
    if (itemCount() == 0 && (watches == null || watches.isEmpty())) {
      throw new MusterException(
              ErrorCode.MISSING_FIELD,
              "The field 'items' or 'watches' must list something to poll.")
          .with("field", "items");
    }
    Limits.requireAtMost("poll.items", itemCount(), Watchlist.ITEMS_MAX, "items");
    SortedMap<Path, Long> known = new TreeMap<>();
    for (int i = 0; items != null && i < items.size(); i++) {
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
