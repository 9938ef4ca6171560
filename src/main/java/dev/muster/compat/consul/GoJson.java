package dev.muster.compat.consul;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.muster.error.MusterException;
import dev.muster.format.json.Json;
import dev.muster.format.json.SurrogateCheck;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * Reads and writes JSON as Go does. The record component {@code lockIndex} is written as {@code
 * LockIndex}, even if it is null. Reading ignores unknown fields and the case of field names, and
 * treats null as absent.
 */
public final class GoJson {
  private static final byte[] EMPTY_OBJECT = {'{', '}'};
  private static final JsonMapper MAPPER =
      JsonMapper.builder(
              JsonFactory.builder()
                  .streamReadConstraints(
                      StreamReadConstraints.builder().maxNestingDepth(Json.DEPTH_MAX).build())
                  .build())
          .propertyNamingStrategy(PropertyNamingStrategies.UPPER_CAMEL_CASE)
          .enable(MapperFeature.ACCEPT_CASE_INSENSITIVE_PROPERTIES)
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
          .addModule(SurrogateCheck.module())
          .build();

  private GoJson() {}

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
}
