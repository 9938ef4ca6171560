package dev.muster.protocol.http.adapter;

import dev.muster.error.MusterException;
import dev.muster.protocol.http.HttpResult;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.vertx.ext.web.RoutingContext;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;

/** Encodes errors in Spring Boot's format, for adapters that replace a server built on it. */
public final class SpringBootErrors {
  private SpringBootErrors() {}

  public static HttpResult encode(RoutingContext context, MusterException error) {
    Map<String, Object> body = new LinkedHashMap<>();
    body.put("timestamp", Instant.now().toString());
    body.put("status", error.status());
    body.put("error", HttpResponseStatus.valueOf(error.status()).reasonPhrase());
    body.put("message", error.detail());
    body.put("path", context.request().path());
    return HttpResult.of(error.status()).withJson(body);
  }
}
