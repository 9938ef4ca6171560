package dev.muster.protocol.http;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.service.RequestLimits;
import dev.muster.store.memory.Heap;
import org.jspecify.annotations.Nullable;

/** Caches gzip output by the identity of its input, so a popular item is compressed once. */
final class GzipCache {
  private static final Cache<byte[], byte[]> COMPRESSED =
      Caffeine.newBuilder()
          .executor(Runnable::run)
          .weakKeys()
          .maximumWeight(Math.min(RequestLimits.ENCODED_BYTES_MAX, Heap.RESPONSE_CACHE_BYTES))
          .weigher((byte[] plain, byte[] gzip) -> ResponseCache.ENTRY_OVERHEAD_BYTES + gzip.length)
          .build();

  private GzipCache() {}

  static byte @Nullable [] find(byte[] plain) {
    return COMPRESSED.getIfPresent(plain);
  }

  static void put(byte[] plain, byte[] compressed) {
    if (compressed.length <= RequestLimits.ENCODED_RESPONSE_BYTES_MAX) {
      COMPRESSED.put(plain, compressed);
    }
  }
}
