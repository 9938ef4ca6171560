package dev.muster.protocol.rest.discovery;

import dev.muster.protocol.http.HttpResult;
import dev.muster.service.Cursor;
import dev.muster.service.Versioned;
import dev.muster.service.discovery.CatalogView;
import dev.muster.service.watch.Observation;
import dev.muster.service.watch.Views;
import java.util.function.Function;

/** Encodes a view of the catalog once for all identical requests. */
record SharedJson<V extends CatalogView>(Views views, String key, Function<V, byte[]> encode)
    implements Function<V, Observation<byte[]>> {
  SharedJson(Views views, Cursor page, Function<V, byte[]> encode) {
    this(views, page.limit() + "&" + page, encode);
  }

  @Override
  public Observation<byte[]> apply(V view) {
    return view.isCallerSpecific()
        ? Observation.of(view.version(), () -> encode.apply(view)).slowIf(view.isLarge())
        : view.observe(views, key, 0, view.isLarge(), () -> encode.apply(view));
  }

  static HttpResult respond(Versioned<byte[]> json) {
    return HttpResult.from(json, HttpResult::withJson);
  }
}
