package dev.muster.protocol.rest.discovery;

import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.ResponseCache;
import dev.muster.service.Cursor;
import dev.muster.service.Versioned;
import dev.muster.service.discovery.CatalogView;
import dev.muster.service.watch.Observation;
import java.util.function.Function;

/** Encodes a view of the catalog once for all identical requests. */
record SharedJson<V extends CatalogView>(
    ResponseCache cache, String key, Function<V, byte[]> encode)
    implements Function<V, Observation<byte[]>> {
  SharedJson(ResponseCache cache, Cursor page, Function<V, byte[]> encode) {
    this(cache, page.limit() + "&" + page, encode);
  }

  @Override
  public Observation<byte[]> apply(V view) {
    return Observation.of(
            view.version(), () -> cache.bytes(key, view.identity(), () -> encode.apply(view)))
        .slowIf(view.isLarge() && !cache.contains(key, view.identity()));
  }

  static HttpResult respond(Versioned<byte[]> json) {
    return HttpResult.from(json, HttpResult::withJson);
  }
}
