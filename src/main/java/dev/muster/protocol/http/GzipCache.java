package dev.muster.protocol.http;

import com.github.benmanes.caffeine.cache.AsyncCache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.service.RequestLimits;
import dev.muster.service.watch.Views;
import dev.muster.store.memory.Heap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Caches gzip output by the identity of its input, so a popular item is compressed once. */
final class GzipCache {
  static final GzipCache BODIES = new GzipCache();
  static final GzipCache PARTS = new GzipCache();

  /** Roughly the heap that an entry needs besides its bytes. */
  private static final int ENTRY_BYTES = 256;

  private final AsyncCache<byte[], byte[]> compressed =
      Caffeine.newBuilder()
          .executor(Runnable::run)
          .weakKeys()
          // An input that has reached the old generation may not be collected for hours.
          .expireAfterAccess(Views.BODY_KEPT_FOR)
          .maximumWeight(Math.min(RequestLimits.ENCODED_BYTES_MAX, Heap.RESPONSE_CACHE_BYTES))
          .weigher((byte[] plain, byte[] gzip) -> ENTRY_BYTES + gzip.length)
          .buildAsync();

  private GzipCache() {}

  /** Returns the compressed form, which may still be in progress, or null. */
  @Nullable CompletableFuture<byte[]> find(byte[] plain) {
    return compressed.getIfPresent(plain);
  }

  /** Starts the compression on the executor, unless another request already has. */
  CompletableFuture<byte[]> compress(byte[] plain, Supplier<byte[]> gzip, Executor executor) {
    CompletableFuture<byte[]> known = find(plain);
    if (known != null) {
      return known;
    }
    var started = new CompletableFuture<byte[]>();
    var running = compressed.asMap().putIfAbsent(plain, started);
    return running != null ? running : started.completeAsync(gzip, executor);
  }
}
