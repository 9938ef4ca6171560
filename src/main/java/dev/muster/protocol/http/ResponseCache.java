package dev.muster.protocol.http;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.service.RequestLimits;
import dev.muster.store.core.Bytes;
import dev.muster.store.memory.Heap;
import jakarta.inject.Singleton;
import java.lang.ref.WeakReference;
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

  private record Entry(WeakReference<Object> source, long version, Bytes json) {}

  private final Cache<String, Entry> entries =
      Caffeine.newBuilder()
          .executor(Runnable::run)
          .maximumWeight(Math.min(RequestLimits.ENCODED_BYTES_MAX, Heap.RESPONSE_CACHE_BYTES))
          .weigher(
              (String key, Entry entry) ->
                  ENTRY_OVERHEAD_BYTES + key.length() + entry.json.length())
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
    return bytes(key, source, 0, encode);
  }

  /** Like {@link #json}, for a response that can change while its source does not. */
  public byte[] bytes(String key, Object source, long version, Supplier<byte[]> encode) {
    byte[] json = find(key, source, version);
    if (json == null) {
      json = encode.get();
      if (json.length <= RequestLimits.ENCODED_RESPONSE_BYTES_MAX) {
        entries.put(key, new Entry(new WeakReference<>(source), version, Bytes.wrap(json)));
      }
    }
    return json;
  }

  /** Returns whether the response is cached at this moment. */
  public boolean contains(String key, Object source) {
    return find(key, source, 0) != null;
  }

  private byte @Nullable [] find(String key, Object source, long version) {
    Entry entry = entries.getIfPresent(key);
    return entry != null && entry.version == version && entry.source.refersTo(source)
        ? entry.json.array()
        : null;
  }
}
