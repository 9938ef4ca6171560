package dev.muster.config.transfer.archive;

import dev.muster.config.item.Content;
import dev.muster.format.Format;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/** Infers the content type of an imported file. */
public final class ContentTypes {
  private ContentTypes() {}

  /**
   * Infers the type from the name. Otherwise, valid UTF-8 without NUL bytes is text and the rest is
   * binary.
   */
  public static String of(String name, byte[] content) {
    return Content.inferType(name).orElseGet(() -> ofContent(content).contentType());
  }

  private static Format ofContent(byte[] content) {
    try {
      String text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(content)).toString();
      return text.indexOf(0) < 0 ? Format.TEXT : Format.BINARY;
    } catch (CharacterCodingException e) {
      return Format.BINARY;
    }
  }
}
