package dev.muster.config;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.muster.store.core.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Encodes the records that are stored as JSON. Fields of a newer version are ignored. */
public final class JsonRecords {
  private static final ObjectMapper JSON =
      new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

  private JsonRecords() {}

  public static Bytes encode(Object value) {
    return Bytes.utf8(JSON.valueToTree(value).toString());
  }

  public static <T> T decode(Bytes json, Class<T> type) {
    try {
      return JSON.readValue(json.array(), type);
    } catch (IOException corrupt) {
      throw new UncheckedIOException(corrupt);
    }
  }
}
