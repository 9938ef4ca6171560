package dev.muster.protocol.consul;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.muster.error.MusterException;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.Json;
import dev.muster.protocol.http.SurrogateCheck;
import dev.muster.protocol.http.adapter.Exchange;
import dev.muster.service.RequestLimits;
import dev.muster.service.Workers;
import io.smallrye.mutiny.Uni;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * Reads and writes JSON as Go does. The record component {@code lockIndex} is written as {@code
 * LockIndex}, even if it is null. Reading ignores unknown fields and the case of field names, and
 * treats null as absent.
 */
public final class ConsulJson {
  private static final byte[] EMPTY_OBJECT = {'{', '}'};
  private static final JsonMapper MAPPER =
      JsonMapper.builder(
              JsonFactory.builder()
                  .streamReadConstraints(
                      StreamReadConstraints.builder()
                          .maxNestingDepth(RequestLimits.JSON_DEPTH_MAX)
                          .build())
                  .build())
          .propertyNamingStrategy(PropertyNamingStrategies.UPPER_CAMEL_CASE)
          .enable(MapperFeature.ACCEPT_CASE_INSENSITIVE_PROPERTIES)
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
          .addModule(SurrogateCheck.module())
          .build();

  private ConsulJson() {}

  /** Reads the body, whatever its Content-Type. An empty body is an empty object. */
  public static <T> Uni<T> read(Exchange exchange, Class<T> type) {
    return read(exchange, type, RequestLimits.JSON_BODY_BYTES_MAX);
  }

  public static <T> Uni<T> read(Exchange exchange, Class<T> type, int bytesMax) {
    return exchange
        .body(bytesMax)
        .flatMap(
            json -> Workers.run(json.length > Workers.INLINE_BYTES_MAX, () -> decode(json, type)));
  }

  public static <T> T decode(byte[] json, Class<T> type) {
    try {
      T value = json.length == 0 ? null : MAPPER.readValue(json, type);
      return value == null ? MAPPER.readValue(EMPTY_OBJECT, type) : value;
    } catch (IOException malformed) {
      MusterException cause = Json.decodingError(malformed);
      throw new MusterException(cause.code(), "Request decode failed: " + cause.detail());
    }
  }

  public static byte[] encode(Object value) {
    try {
      return MAPPER.writeValueAsBytes(value);
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }

  public static HttpResult ok(Object value) {
    return respond(200, value);
  }

  /** Returns a response without a trailing newline: some clients compare a body with "true". */
  public static HttpResult respond(int status, Object value) {
    return HttpResult.of(status).withBody(HttpResult.JSON, Buffer.buffer(encode(value)));
  }
}
