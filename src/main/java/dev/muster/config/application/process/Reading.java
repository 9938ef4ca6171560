package dev.muster.config.application.process;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.config.application.ObservedRead;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Path;
import dev.muster.store.memory.Heap;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One item or effective configuration that a process reads.
 *
 * @param request the encoded {@link ObservedRead}
 * @param labels the labels that select the variants of an effective configuration
 * @param revisions the items that it consists of, with their revisions when this was recorded.
 *     Delivery records have the later ones
 */
public record Reading(
    String request, SortedMap<String, String> labels, SortedMap<String, Long> revisions) {

  private static final int DECODED_CHARS_MAX = 500_000;

  /** The decoded requests by their namespace and text, which many processes share. */
  private static final Cache<List<String>, ObservedRead> DECODED =
      Caffeine.newBuilder()
          .executor(Runnable::run)
          .maximumWeight(Heap.scaled(DECODED_CHARS_MAX))
          .weigher((List<String> key, ObservedRead read) -> key.getLast().length())
          .build();

  public static Reading ofItem(String item, long revision) {
    return new Reading(
        new ObservedRead.Item(item).encode().utf8(),
        Collections.emptySortedMap(),
        new TreeMap<>(Map.of(item, revision)));
  }

  public static Reading ofEffective(ClientSpec client, SortedMap<String, Long> revisions) {
    return new Reading(
        new ObservedRead.Effective(client).encode().utf8(), client.labels(), revisions);
  }

  /** Returns the request for an effective configuration, or null if this is a single item. */
  public @Nullable ClientSpec spec(String namespace) {
    if (!(read(namespace) instanceof ObservedRead.Effective(ClientSpec client))) {
      return null;
    }
    return labels.isEmpty() ? client : client.withLabels(labels);
  }

  /** Returns the path at which the request is recorded for an application. */
  Path path(String namespace, String application) {
    return ObservedRead.path(namespace, application, Bytes.utf8(request));
  }

  ObservedRead read(String namespace) {
    return DECODED.get(
        List.of(namespace, request), key -> ObservedRead.decode(key.getFirst(), key.getLast()));
  }

  public boolean isEffective() {
    return !request.startsWith("item\n");
  }

  /** Returns a text that is equal for two readings of the same thing at any revision. */
  public String key() {
    return labels.isEmpty() ? request : request + labels;
  }
}
