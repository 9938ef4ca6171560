package dev.muster.client.internal.codec;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Decodes a configuration item by the same rule as the server. */
public final class ItemText {
  private static final Pattern CHARSET =
      Pattern.compile(";\\s*charset=\"?([^\";]*)", Pattern.CASE_INSENSITIVE);

  private ItemText() {}

  /**
   * Decodes content in the charset that its type declares, or its byte order mark's, or UTF-8. A
   * UTF-8 byte order mark overrides the declaration, and is kept.
   *
   * @param source names the content in the error message
   * @throws IllegalStateException if the charset is unsupported, or the content is invalid in it
   */
  public static String decode(byte[] content, String contentType, Object source) {
    try {
      return charset(content, contentType).newDecoder().decode(ByteBuffer.wrap(content)).toString();
    } catch (CharacterCodingException | IllegalArgumentException e) {
      throw new IllegalStateException(
          "the content of " + source + " is not text, but " + contentType + ": use bytes()", e);
    }
  }

  private static Charset charset(byte[] content, String contentType) {
    // Some HTTP clients add ISO-8859-1 to every type.
    if (startsWith(content, 0xEF, 0xBB, 0xBF)
        || contentType.startsWith("application/octet-stream")) {
      return UTF_8;
    }
    Matcher declared = CHARSET.matcher(contentType);
    if (declared.find()) {
      Charset charset = Charset.forName(declared.group(1).strip());
      return charset.equals(US_ASCII) ? UTF_8 : charset;
    }
    boolean isUtf16 =
        startsWith(content, 0xFE, 0xFF)
            || (startsWith(content, 0xFF, 0xFE) && !startsWith(content, 0xFF, 0xFE, 0, 0));
    return isUtf16 ? UTF_16 : UTF_8;
  }

  private static boolean startsWith(byte[] content, int... mark) {
    for (int i = 0; i < mark.length; i++) {
      if (i == content.length || content[i] != (byte) mark[i]) {
        return false;
      }
    }
    return true;
  }
}
