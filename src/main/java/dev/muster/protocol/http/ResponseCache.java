package dev.muster.protocol.http;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Scheduler;
import dev.muster.format.json.Json;
import dev.muster.service.RequestLimits;
import dev.muster.service.Workers;
import dev.muster.service.discovery.CatalogView;
import dev.muster.service.watch.Observation;
import dev.muster.store.memory.Heap;
import jakarta.inject.Singleton;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Shares one encoding among the thousands of polls that a change wakes. Concurrent misses each
 * encode the response, so that an event loop never waits for another thread. {@link #observe}
 * prevents concurrent misses of a slow response.
 */
@Singleton
public class ResponseCache {
  /** Roughly the heap that an entry needs besides its bytes. */
  static final int ENTRY_OVERHEAD_BYTES = 256;

  private static final Duration LARGE_SHARED_FOR = Duration.ofSeconds(10);

  /** A response may contain a secret, or a version that nobody asks for after the next publish. */
  static final Duration UNUSED_KEPT_FOR = Duration.ofMinutes(1);

  private record Entry(
      Predicate<Object> isSource,
      long variant,
      Supplier<byte @Nullable []> json,
      int weightBytes) {}

  private final Cache<String, Entry> entries =
      Caffeine.newBuilder()
          .executor(Runnable::run)
          .scheduler(Scheduler.systemScheduler())
          .expireAfterAccess(UNUSED_KEPT_FOR)
          .maximumWeight(Math.min(RequestLimits.ENCODED_BYTES_MAX, Heap.RESPONSE_CACHE_BYTES))
          .weigher(
              (String key, Entry entry) -> ENTRY_OVERHEAD_BYTES + key.length() + entry.weightBytes)
          .build();

  /**
   * Weak references to large responses. The cache may reject such a response or evict it at once,
   * but the clients of one change still share it while any of them holds it.
   */
  private final Cache<String, Entry> inUse =
      Caffeine.newBuilder().executor(Runnable::run).expireAfterWrite(LARGE_SHARED_FOR).build();

  /**
   * Observes a response that identical requests share. It is encoded once for each change of the
   * view, and on a worker if it is slow.
   *
   * @param variant changes with any data outside the view that the response depends on
   */
  public Observation<byte[]> observe(
      String key, CatalogView view, long variant, boolean isSlow, Supplier<byte[]> encode) {
    return Observation.of(view.version(), () -> bytes(key, view.identity(), variant, encode))
        .slowIf(isSlow && !contains(key, view.identity(), variant))
        .cachedAs(key);
  }

  /**
   * Returns a response as JSON.
   *
   * @param key identifies the request, including its path
   * @param source the immutable object that the response derives from; held weakly and compared by
   *     identity
   */
  public byte[] json(String key, Object source, Supplier<Object> response) {
    return bytes(key, source, () -> Json.encode(response.get()));
  }

  /** Like {@link #json}, for a response that encodes itself. */
  public byte[] bytes(String key, Object source, Supplier<byte[]> encode) {
    return bytes(key, source, 0, encode);
  }

  private byte[] bytes(String key, Object source, long variant, Supplier<byte[]> encode) {
    byte[] cached = find(key, source, variant);
    if (cached != null) {
      return cached;
    }
    byte[] json = encode.get();
    Predicate<Object> isSource = new WeakReference<>(source)::refersTo;
    if (json.length > Workers.INLINE_BYTES_MAX) {
      inUse.put(key, new Entry(isSource, variant, new WeakReference<>(json)::get, 0));
    }
    return put(key, isSource, variant, json, 1);
  }

  /**
   * Like {@link #bytes}, for an immutable value that each request builds anew. The value is
   * retained and compared with {@code equals}, and should be no larger than its encoding.
   */
  public byte[] bytesOfValue(String key, Object value, Supplier<byte[]> encode) {
    byte[] json = find(key, value, 0);
    return json != null ? json : put(key, value::equals, 0, encode.get(), 2);
  }

  private byte[] put(
      String key, Predicate<Object> isSource, long variant, byte[] json, int copies) {
    if (json.length <= RequestLimits.ENCODED_RESPONSE_BYTES_MAX) {
      entries.put(key, new Entry(isSource, variant, () -> json, copies * json.length));
    }
    return json;
  }

  /** Returns whether the response is cached at this moment. */
  public boolean contains(String key, Object source) {
    return contains(key, source, 0);
  }

  private boolean contains(String key, Object source, long variant) {
    return read(entries.getIfPresent(key), source, variant) != null;
  }

  private byte @Nullable [] find(String key, Object source, long variant) {
    byte[] json = read(entries.getIfPresent(key), source, variant);
    return json != null ? json : read(inUse.getIfPresent(key), source, variant);
  }

  private static byte @Nullable [] read(@Nullable Entry entry, Object source, long variant) {
    return entry != null && entry.variant == variant && entry.isSource.test(source)
        ? entry.json.get()
        : null;
  }
}
