package dev.muster.migration.compare;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * A value as a client sees it.
 *
 * @param secret whether its origin requires masking; evaluated only if the value differs
 */
record ComparedValue(String text, BooleanSupplier secret) {
  static ComparedValue of(String text, boolean secret) {
    return new ComparedValue(text, () -> secret);
  }

  /** Decodes content. Binary content is always masked, because it cannot be inspected. */
  static ComparedValue of(byte[] content, boolean secret) {
    try {
      return of(UTF_8.newDecoder().decode(ByteBuffer.wrap(content)).toString(), secret);
    } catch (CharacterCodingException binary) {
      // No decoded text starts with a lone surrogate.
      return of((char) 0xD800 + Base64.getEncoder().encodeToString(content), true);
    }
  }

  /** Flattens an object to dotted keys. Nulls and empty containers count as absent. */
  static Map<String, ComparedValue> fields(JsonNode object, boolean secret) {
    Map<String, ComparedValue> fields = new TreeMap<>();
    object.forEachEntry((name, value) -> {
      if (value.isObject()) {
        fields(value, secret).forEach((key, inner) -> fields.put(name + "." + key, inner));
      } else if (value.isArray() ? !value.isEmpty() : !value.isNull()) {
        fields.put(name, of(value.isArray() ? value.toString() : value.asText(), secret));
      }
    });
    return fields;
  }
}
