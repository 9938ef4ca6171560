package dev.muster.config;

import dev.muster.store.core.Node;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A page of a sorted list, and whether more entries follow. */
public record ListPage<T>(List<T> entries, boolean more) {
  /** Takes up to {@code limit} entries. Reads at most one more from the stream. */
  public static <T> ListPage<T> of(Stream<T> entries, int limit) {
    List<T> taken = entries.limit(limit + 1L).toList();
    return taken.size() > limit
        ? new ListPage<>(taken.subList(0, limit), true)
        : new ListPage<>(taken, false);
  }

  /** Returns a node's children whose names sort after a name. A missing node has none. */
  public static Stream<Map.Entry<String, Node>> childrenAfter(@Nullable Node parent, String name) {
    return parent == null
        ? Stream.empty()
        : parent.children().tailMap(name, false).entrySet().stream();
  }

  /** Returns the cursor of the next page, derived from the last entry, or null on the last page. */
  public <C> @Nullable C next(Function<T, C> toCursor) {
    return more ? toCursor.apply(entries.get(entries.size() - 1)) : null;
  }
}
