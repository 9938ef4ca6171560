package dev.muster.protocol.http;

import dev.muster.format.json.Json;
import dev.muster.service.config.Renderer;
import dev.muster.service.config.Renderer.CacheKey;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Encodes results, sharing the bytes between requests.
 *
 * @param format distinguishes the encodings of one result
 */
public record CachingRenderer<T>(ResponseCache cache, String format, Function<T, byte[]> encoder)
    implements Renderer<T, byte[]> {
  public static <T> CachingRenderer<T> json(ResponseCache cache) {
    return new CachingRenderer<>(cache, "JSON", Json::encode);
  }

  @Override
  public byte[] render(@Nullable CacheKey key, Supplier<T> result) {
    Supplier<byte[]> encode = () -> encoder.apply(result.get());
    return key == null ? encode.get() : cache.bytes(format + key.query(), key.source(), encode);
  }

  @Override
  public boolean isCached(CacheKey key) {
    return cache.contains(format + key.query(), key.source());
  }

  @Override
  public int size(byte[] rendered) {
    return rendered.length;
  }
}
