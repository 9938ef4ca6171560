package dev.muster.config;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.store.core.Node;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Caches a value computed from an immutable node, so that only changed subtrees are visited again.
 * The value must not refer to the node. Thread-safe.
 */
public final class NodeCache<T> {
  private final Cache<Node, T> cache;
  private final Function<Node, T> compute;
  private final int entriesMax;

  public NodeCache(int entriesMax, Function<Node, T> compute) {
    this.cache =
        Caffeine.newBuilder().executor(Runnable::run).weakKeys().maximumSize(entriesMax).build();
    this.compute = compute;
    this.entriesMax = entriesMax;
  }

  public T get(Node node) {
    // The function may recurse into this cache, which a Caffeine loader must not do.
    T value = find(node);
    if (value == null) {
      value = compute.apply(node);
      cache.put(node, value);
    }
    return value;
  }

  /** Tracking the order of use costs more than the lookup, and matters only near the limit. */
  private @Nullable T find(Node node) {
    return cache.estimatedSize() < entriesMax / 2
        ? cache.policy().getIfPresentQuietly(node)
        : cache.getIfPresent(node);
  }
}
