package dev.muster.service.config;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Converts a result to an adapter's representation. One change can wake thousands of clients, so an
 * adapter may cache the representation instead of having the result built for each.
 */
@FunctionalInterface
public interface Renderer<T, R> {
  /** A cache key. The same query on the same source object ({@code ==}) gives the same result. */
  record CacheKey(String query, Object source) {}

  /** Renders a result. The key is null if the result must not be cached. */
  R render(@Nullable CacheKey key, Supplier<T> result);

  /** Returns whether rendering is known to be cheap enough for an event loop. */
  default boolean isCached(CacheKey key) {
    return false;
  }

  /** Returns the encoded size in bytes, or 0 if it is unknown. */
  default int size(R rendered) {
    return 0;
  }
}
