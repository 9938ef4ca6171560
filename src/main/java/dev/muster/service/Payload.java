package dev.muster.service;

import dev.muster.store.core.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * Content embedded losslessly in JSON: as text if it is valid UTF-8, regardless of its type, or
 * else as Base64.
 */
public record Payload(@Nullable String content, @Nullable String contentBase64) {
  public static final Payload NONE = new Payload(null, null);

  public static Payload of(Bytes content) {
    String text = text(content.array());
    return text == null
        ? new Payload(null, Base64.getEncoder().encodeToString(content.array()))
        : new Payload(text, null);
  }

  /** Decodes UTF-8, or returns null if the bytes are invalid. */
  static @Nullable String text(byte[] bytes) {
    String text = new String(bytes, StandardCharsets.UTF_8);
    // U+FFFD either replaces invalid bytes or was in the input.
    if (text.indexOf('\uFFFD') < 0) {
      return text;
    }
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException binary) {
      return null;
    }
  }
}
