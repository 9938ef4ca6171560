package dev.muster.format;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import org.apache.commons.codec.DecoderException;
import org.apache.commons.codec.net.URLCodec;

/** Decodes the percent-encoding of URLs and forms, and rejects malformed input. */
public final class PercentEncoding {
  private PercentEncoding() {}

  /**
   * Decodes URL-encoded UTF-8 that was read as Latin-1.
   *
   * @param part the part of the request to name in the error
   */
  public static String decode(String raw, String part) {
    if (raw.chars().allMatch(c -> c != '%' && c != '+' && c < 0x80)) {
      return raw;
    }
    if (!ISO_8859_1.newEncoder().canEncode(raw)) {
      throw malformed(part);
    }
    try {
      byte[] bytes = URLCodec.decodeUrl(raw.getBytes(ISO_8859_1));
      return UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (DecoderException | CharacterCodingException e) {
      throw malformed(part);
    }
  }

  /** Returns the error for a part of a request that is not percent-encoded UTF-8. */
  public static MusterException malformed(String part) {
    return new MusterException(
        ErrorCode.INVALID_PARAMETER,
        "The " + part + " must be percent-encoded UTF-8. Encode '%' as %25.");
  }
}
