package dev.muster.config.effective;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.config.item.Content;
import dev.muster.format.Format;
import dev.muster.format.parse.Document;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Node;
import dev.muster.store.memory.Heap;
import org.jspecify.annotations.Nullable;

/**
 * Caches parsed items by the identity of their content. Parsing holds no lock, so an event loop
 * never waits for a worker, and two threads may parse the same item.
 */
final class ParsedItems {
  /** The same bytes, not equal ones: comparing must not cost what parsing does. */
  private record Key(Bytes content, String type, Format format, boolean forSpring) {
    static Key of(String item, Node node, boolean forSpring) {
      Content content = Content.of(node);
      return new Key(content.data(), content.type(), content.format(item), forSpring);
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Key key
          && key.content == content
          && key.format == format
          && key.forSpring == forSpring
          && key.type.equals(type);
    }

    @Override
    public int hashCode() {
      return System.identityHashCode(content) * 31 + format.hashCode();
    }
  }

  /** What tells what an item says. */
  interface Reader {
    ParsedItem read(String item, Node node);
  }

  /** Thrown where more would have to be parsed than may be at once. */
  static final class TooLongException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private TooLongException() {
      super("too long", null, false, false);
    }
  }

  /** A minimum weight also bounds the number of entries. */
  private static final long WEIGHT_MIN =
      EffectiveLimits.PARSED_BYTES_MAX / EffectiveLimits.PARSED_ENTRIES_MAX;

  private final Cache<Key, ParsedItem> cache;
  private final boolean forSpring;

  ParsedItems() {
    this(
        Caffeine.newBuilder()
            .executor(Runnable::run)
            .maximumWeight(Math.min(EffectiveLimits.PARSED_BYTES_MAX, Heap.PARSED_CACHE_BYTES))
            .weigher(
                (Key key, ParsedItem item) -> (int) Math.max(WEIGHT_MIN, item.extent().keptBytes()))
            .build(),
        false);
  }

  private ParsedItems(Cache<Key, ParsedItem> cache, boolean forSpring) {
    this.cache = cache;
    this.forSpring = forSpring;
  }

  /** Returns a view of the same cache that parses by the client's rules. */
  ParsedItems of(Client client) {
    return new ParsedItems(cache, client.configServer() != null);
  }

  ParsedItem parse(String item, Content content) {
    return forSpring ? SpringItems.parse(item, content) : ParsedItem.of(item, content);
  }

  /** The item parsed, if that is known. */
  @Nullable ParsedItem known(String item, Node node) {
    return cache.getIfPresent(Key.of(item, node, forSpring));
  }

  /** The item parsed, for once: what nobody has asked for since is not kept. */
  ParsedItem once(String item, Node node) {
    ParsedItem known = known(item, node);
    return known == null ? parse(item, Content.of(node)) : known;
  }

  /**
   * Parses for one search what takes no more than about two milliseconds together, and throws a
   * {@link TooLongException} for what may take longer.
   */
  Reader atOnce() {
    int[] bytesLeft = {EffectiveLimits.AT_ONCE_BYTES_MAX};
    return (item, node) -> {
      if (Content.of(node).isSealed()) {
        throw new TooLongException(); // its key may be elsewhere
      }
      ParsedItem known = known(item, node);
      if (known != null) {
        return known;
      }
      bytesLeft[0] -= node.data().length();
      if (bytesLeft[0] < 0
          || Content.of(node).isOpaque()
          || Document.mayGrow(Content.of(node).format(item), node.data().array())) {
        throw new TooLongException();
      }
      return get(item, node);
    };
  }

  ParsedItem get(String item, Node node) {
    ParsedItem known = known(item, node);
    if (known != null) {
      return known;
    }
    ParsedItem parsed = parse(item, Content.of(node));
    cache.put(Key.of(item, node, forSpring), parsed);
    return parsed;
  }
}
