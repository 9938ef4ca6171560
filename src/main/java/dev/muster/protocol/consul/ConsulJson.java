package dev.muster.protocol.consul;

import dev.muster.compat.consul.GoJson;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.adapter.Exchange;
import dev.muster.service.RequestLimits;
import dev.muster.service.Workers;
import io.smallrye.mutiny.Uni;
import io.vertx.core.buffer.Buffer;

/** Reads the bodies of requests and builds responses, in the JSON dialect of {@link GoJson}. */
public final class ConsulJson {
  private ConsulJson() {}

  /** Reads the body, whatever its Content-Type. An empty body is an empty object. */
  public static <T> Uni<T> read(Exchange exchange, Class<T> type) {
    return read(exchange, type, RequestLimits.JSON_BODY_BYTES_MAX);
  }

  public static <T> Uni<T> read(Exchange exchange, Class<T> type, int bytesMax) {
    return exchange
        .body(bytesMax)
        .flatMap(json ->
            Workers.run(json.length > Workers.INLINE_BYTES_MAX, () -> GoJson.decode(json, type)));
  }

  public static HttpResult ok(Object value) {
    return respond(200, value);
  }

  /** Returns a response without a trailing newline: some clients compare a body with "true". */
  public static HttpResult respond(int status, Object value) {
    return HttpResult.of(status).withBody(HttpResult.JSON, Buffer.buffer(GoJson.encode(value)));
  }
}
