package dev.muster.format;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/** Decodes the percent-encoding of URLs and forms, and rejects malformed input. */
public final class PercentEncoding {
  private PercentEncoding() {}

  /**
   * Decodes URL-encoded UTF-8 that was read as Latin-1.
   *
   * @param part the part of the request to name in the error
   */
  public static String decode(String raw, String part) {
    if (isPlain(raw)) {
      return raw;
    }
    ByteBuffer bytes = ByteBuffer.allocate(raw.length());
    for (int i = 0; i < raw.length(); i++) {
      char c = raw.charAt(i);
      if (c == '%') {
        int high = i + 2 < raw.length() ? Character.digit(raw.charAt(i + 1), 16) : -1;
        int low = i + 2 < raw.length() ? Character.digit(raw.charAt(i + 2), 16) : -1;
        if (high < 0 || low < 0) {
          throw malformed(part);
        }
        bytes.put((byte) (high * 16 + low));
        i += 2;

      } else {
        bytes.put((byte) (c == '+' ? ' ' : c));
      }
    }
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(bytes.flip()).toString();

    } catch (CharacterCodingException e) {
      throw malformed(part);
    }
  }

  private static boolean isPlain(String raw) {
    for (int i = 0; i < raw.length(); i++) {
      char c = raw.charAt(i);
      if (c == '%' || c == '+' || c >= 0x80) {
        return false;
      }
    }
    return true;
  }

  /** Returns the error for a part of a request that is not percent-encoded UTF-8. */
  public static MusterException malformed(String part) {
    return new MusterException(
        ErrorCode.INVALID_PARAMETER,
        "The " + part + " must be percent-encoded UTF-8. Encode '%' as %25.");
  }
}
