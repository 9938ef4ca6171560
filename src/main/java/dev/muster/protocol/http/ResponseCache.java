package dev.muster.protocol.http;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.format.json.Json;
import dev.muster.service.RequestLimits;
import dev.muster.store.core.Bytes;
import dev.muster.store.memory.Heap;
import jakarta.inject.Singleton;
import java.lang.ref.WeakReference;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Shares one encoding among the thousands of polls that a change wakes. Concurrent misses each
 * encode the response, so that an event loop never waits for another thread.
 */
@Singleton
public class ResponseCache {
  /** Roughly the heap that an entry needs besides its bytes. */
  static final int ENTRY_OVERHEAD_BYTES = 256;

  private record Entry(Predicate<Object> isSource, Bytes json, int weightBytes) {}

  private final Cache<String, Entry> entries =
      Caffeine.newBuilder()
          .executor(Runnable::run)
          .maximumWeight(Math.min(RequestLimits.ENCODED_BYTES_MAX, Heap.RESPONSE_CACHE_BYTES))
          .weigher(
              (String key, Entry entry) -> ENTRY_OVERHEAD_BYTES + key.length() + entry.weightBytes)
          .build();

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
    byte[] json = find(key, source);
    return json != null ? json : put(key, new WeakReference<>(source)::refersTo, encode.get(), 1);
  }

  /**
   * Like {@link #bytes}, for an immutable value that each request builds anew. The value is
   * retained and compared with {@code equals}, and should be no larger than its encoding.
   */
  public byte[] bytesOfValue(String key, Object value, Supplier<byte[]> encode) {
    byte[] json = find(key, value);
    return json != null ? json : put(key, value::equals, encode.get(), 2);
  }

  private byte[] put(String key, Predicate<Object> isSource, byte[] json, int copies) {
    if (json.length <= RequestLimits.ENCODED_RESPONSE_BYTES_MAX) {
      entries.put(key, new Entry(isSource, Bytes.wrap(json), copies * json.length));
    }
    return json;
  }

  /** Returns whether the response is cached at this moment. */
  public boolean contains(String key, Object source) {
    return find(key, source) != null;
  }

  private byte @Nullable [] find(String key, Object source) {
    Entry entry = entries.getIfPresent(key);
    return entry != null && entry.isSource.test(source) ? entry.json.array() : null;
  }
}
