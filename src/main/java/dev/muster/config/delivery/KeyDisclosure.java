package dev.muster.config.delivery;

import dev.muster.config.history.Releases;
import dev.muster.config.label.SharedLabel;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.secret.DataKeys;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.State;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which keys in the reports on one item may be stored and shown. Not thread-safe.
 *
 * <p>A typing error can make a secret's value part of a key, and a client may report that key on
 * any of its items. The secret may be gone by then. In a namespace that has had a secret, a key
 * therefore passes only if the item's own text already shows it to the same readers.
 */
public final class KeyDisclosure {
  /** The releases to search, so that a key that was just removed is still named. */
  private static final int RELEASES_MAX = 4;

  /** YAML and JSON spell the segments of a key apart, and list indexes not at all. */
  private static final Pattern SEPARATOR = Pattern.compile("\\[\\d+]|[.\\[\\]\"]");

  private final State state;
  private final String namespace;
  private final String item;
  private final Map<UnusedKeys, UnusedKeys> filtered = new HashMap<>();
  private @Nullable List<String> texts;

  public KeyDisclosure(State state, String namespace, String item) {
    this.state = state;
    this.namespace = namespace;
    this.item = item;
  }

  /** Removes the keys that may come from a secret. */
  public UnusedKeys filter(UnusedKeys keys) {
    return keys.equals(UnusedKeys.NONE) ? keys : filtered.computeIfAbsent(keys, this::check);
  }

  private UnusedKeys check(UnusedKeys keys) {
    if (Deliveries.mayQuoteSecret(state, namespace, item)) {
      return keys.withoutNames();
    }
    boolean hasHadSecret =
        Stream.of(namespace, SharedLabel.ownerOf(state, namespace))
            .anyMatch(name -> state.tree().find(DataKeys.of(name)) != null);
    return hasHadSecret ? keys.retain(this::isInItem) : keys;
  }

  private boolean isInItem(String key) {
    if (texts == null) {
      Stream<Bytes> canary =
          Stream.ofNullable(Rollouts.find(state, namespace, item))
              .map(rollout -> rollout.content().data());
      Stream<Bytes> published =
          Releases.newestFirst(state, namespace, item)
              .limit(RELEASES_MAX)
              .map(Releases.Release::content);
      texts = Stream.concat(canary, published).map(Bytes::utf8).toList();
    }
    return texts.stream().anyMatch(text -> SEPARATOR.splitAsStream(key).allMatch(text::contains));
  }
}
