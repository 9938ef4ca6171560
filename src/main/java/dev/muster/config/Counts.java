package dev.muster.config;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.store.core.Node;
import java.util.function.Function;

/**
 * Caches a value computed from an immutable node, so that only changed subtrees are visited again.
 * The value must not refer to the node. Thread-safe.
 */
public final class Counts<T> {
  private final Cache<Node, T> cache;
  private final Function<Node, T> counter;

  public Counts(int entriesMax, Function<Node, T> counter) {
    this.cache =
        Caffeine.newBuilder().executor(Runnable::run).weakKeys().maximumSize(entriesMax).build();
    this.counter = counter;
  }

  public T of(Node node) {
    // The function may recurse into this cache, which a Caffeine loader must not do.
    T count = cache.getIfPresent(node);
    if (count == null) {
      count = counter.apply(node);
      cache.put(node, count);
    }
    return count;
  }
}
