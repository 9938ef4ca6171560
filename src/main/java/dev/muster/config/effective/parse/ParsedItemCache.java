package dev.muster.config.effective.parse;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.layer.EffectiveLimits;
import dev.muster.config.item.Content;
import dev.muster.format.Format;
import dev.muster.format.parse.Document;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Node;
import dev.muster.store.memory.Heap;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Caches parsed items by the identity of their content. Parsing holds no lock, so an event loop
 * never waits for a worker, and two threads may parse the same item.
 */
public final class ParsedItemCache {
  private enum Rules {
    MUSTER,
    SPRING,
    ENV_FILE
  }

  /**
   * A cache key that compares content by identity, because comparing bytes would cost as much as
   * parsing.
   */
  private record Key(Bytes content, String type, Format format, Rules rules) {
    static Key of(String item, Node node, Rules rules) {
      Content content = Content.of(node);
      return new Key(content.data(), content.type(), content.format(item), rules);
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Key key
          && key.content == content
          && key.format == format
          && key.rules == rules
          && key.type.equals(type);
    }

    @Override
    public int hashCode() {
      return System.identityHashCode(content) * 31 + format.hashCode();
    }
  }

  /** Compares content by value. An item's name can decide its format. */
  private record EqualContent(String item, Content content, Rules rules) {}

  /** An {@link #inlineReader} for each set of rules. */
  public record InlineReaders(Reader muster, Reader spring) {}

  /** Supplies the parsed form of an item. */
  public interface Reader {
    ParsedItem read(String item, Node node);
  }

  /** Thrown by the inline reader when parsing must move to a worker. */
  public static final class NeedsWorkerException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private NeedsWorkerException() {
      super("parsing needs a worker", null, false, false);
    }
  }

  /** A minimum weight also bounds the number of entries. */
  private static final long WEIGHT_MIN =
      EffectiveLimits.PARSED_BYTES_MAX / EffectiveLimits.PARSED_ENTRIES_MAX;

  /**
   * Each publish leaves a version that nobody reads again. The files of running applications are
   * not parsed again after this time, because their searches keep them in {@link #BY_CONTENT}.
   */
  private static final Duration UNUSED_KEPT_FOR = Duration.ofMinutes(1);

  /**
   * The results by their content, for as long as a cache holds them. The check parses a content
   * before it is written, and the polls then find the result for the copy that the log delivers.
   */
  private static final Cache<EqualContent, ParsedItem> BY_CONTENT =
      Caffeine.newBuilder().executor(Runnable::run).weakValues().build();

  /** One cache for the process, because its limit is a share of the heap. */
  public static final ParsedItemCache SHARED = new ParsedItemCache();

  private final Cache<Key, ParsedItem> cache;
  private final boolean forSpring;
  private final List<String> envFiles;

  ParsedItemCache() {
    this(
        Caffeine.newBuilder()
            .executor(Runnable::run)
            .expireAfterAccess(UNUSED_KEPT_FOR)
            .maximumWeight(Math.min(EffectiveLimits.PARSED_BYTES_MAX, Heap.PARSED_CACHE_BYTES))
            .weigher((Key key, ParsedItem item) ->
                (int) Math.max(WEIGHT_MIN, item.size().retainedBytes()))
            .build(),
        false,
        List.of());
  }

  private ParsedItemCache(Cache<Key, ParsedItem> cache, boolean forSpring, List<String> envFiles) {
    this.cache = cache;
    this.forSpring = forSpring;
    this.envFiles = envFiles;
  }

  /** Returns a view of the same cache that parses by the client's rules. */
  public ParsedItemCache forClient(ClientSpec client) {
    return new ParsedItemCache(cache, client.configServer() != null, client.envFiles());
  }

  /** Returns a view of the same cache that parses by Spring's rules, or by Muster's. */
  public ParsedItemCache forSpring(boolean isSpring) {
    return new ParsedItemCache(cache, isSpring, List.of());
  }

  private Rules rules(String item) {
    if (forSpring) {
      return Rules.SPRING;
    }
    return envFiles.contains(item) ? Rules.ENV_FILE : Rules.MUSTER;
  }

  public ParsedItem parse(String item, Content content) {
    return switch (rules(item)) {
      case MUSTER -> ParsedItem.of(item, content);
      case SPRING -> SpringItems.parse(item, content);
      case ENV_FILE -> ParsedItem.ofEnvFile(content);
    };
  }

  public @Nullable ParsedItem getIfCached(String item, Node node) {
    return cache.getIfPresent(Key.of(item, node, rules(item)));
  }

  /** Returns the cached item, or parses it without caching the result. */
  public ParsedItem peekOrParse(String item, Node node) {
    ParsedItem cached = getIfCached(item, node);
    return cached == null ? parse(item, Content.of(node)) : cached;
  }

  /**
   * Returns a reader for one search on an event loop. It parses for about two milliseconds in
   * total, and then throws {@link NeedsWorkerException}.
   */
  public Reader inlineReader() {
    int[] bytesLeft = {EffectiveLimits.INLINE_BYTES_MAX};
    return (item, node) -> {
      if (Content.of(node).isEncrypted()) {
        throw new NeedsWorkerException(); // Decryption may block on a key service.
      }
      ParsedItem cached = getIfCached(item, node);
      if (cached != null) {
        return cached;
      }
      bytesLeft[0] -= node.data().length();
      if (bytesLeft[0] < 0
          || Content.of(node).isOpaque()
          || Document.mayExpand(Content.of(node).format(item), node.data().array())) {
        throw new NeedsWorkerException();
      }
      return get(item, node);
    };
  }

  public InlineReaders inlineReaders() {
    return new InlineReaders(forSpring(false).inlineReader(), forSpring(true).inlineReader());
  }

  public ParsedItem get(String item, Node node) {
    ParsedItem cached = getIfCached(item, node);
    if (cached != null) {
      return cached;
    }
    var equal = new EqualContent(item, Content.of(node), rules(item));
    ParsedItem parsed = BY_CONTENT.getIfPresent(equal);
    if (parsed == null) {
      parsed = parse(item, equal.content);
      BY_CONTENT.put(equal, parsed);
    }
    cache.put(Key.of(item, node, rules(item)), parsed);
    return parsed;
  }
}
