package dev.muster.client.internal.codec;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/** UTF-8 helpers. */
public final class Texts {
  private Texts() {}

  public static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /**
   * Decodes content strictly.
   *
   * @param source names the content in the error message
   * @throws IllegalStateException if it is not valid UTF-8
   */
  public static String decode(byte[] content, Object source, String contentType) {
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(content)).toString();
    } catch (CharacterCodingException e) {
      throw new IllegalStateException(
          "the content of " + source + " is not UTF-8, but " + contentType + ": use bytes()", e);
    }
  }

  /** Truncates text to a number of UTF-8 bytes, without splitting a code point. */
  public static String truncate(String text, int bytesMax) {
    int bytes = 0;
    for (int i = 0; i < text.length(); ) {
      int codePoint = text.codePointAt(i);
      bytes += codePoint < 0x80 ? 1 : codePoint < 0x800 ? 2 : codePoint < 0x10000 ? 3 : 4;
      if (bytes > bytesMax) {
        return text.substring(0, i);
      }
      i += Character.charCount(codePoint);
    }
    return text;
  }
}
