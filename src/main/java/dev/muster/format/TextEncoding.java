package dev.muster.format;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Converts between bytes and text strictly: nothing is guessed or replaced. */
public final class TextEncoding {
  static final String BOM = "\uFEFF";

  private static final Pattern CHARSET =
      Pattern.compile(";\\s*charset=\"?([^\";]*)", Pattern.CASE_INSENSITIVE);

  /**
   * Returns the charset that a content type declares, or UTF-8. A UTF-8 byte order mark overrides
   * the declaration, because some HTTP clients declare ISO-8859-1 by default.
   *
   * @throws FormatException if the charset is not supported
   */
  public static Charset charset(String contentType, byte[] content) {
    Matcher declared = CHARSET.matcher(contentType);
    if (!declared.find() || startsWith(content, BOM.getBytes(UTF_8))) {
      return UTF_8;
    }
    try {
      Charset charset = Charset.forName(declared.group(1).strip());
      return charset.equals(US_ASCII) ? UTF_8 : charset;
    } catch (IllegalArgumentException e) {
      throw new FormatException("Unsupported charset '" + declared.group(1) + "'.");
    }
  }

  /** Returns whether the content type or a byte order mark names the charset. */
  public static boolean isDeclared(String contentType, byte[] content) {
    return CHARSET.matcher(contentType).find() || startsWith(content, BOM.getBytes(UTF_8));
  }

  /**
   * Decodes text, keeping a byte order mark.
   *
   * @throws FormatException with the position of the first invalid byte
   */
  public static String decode(byte[] bytes, Charset charset) {
    if (charset.equals(UTF_8)) {
      String text = new String(bytes, UTF_8); // Much faster, but replaces invalid bytes.
      if (text.indexOf('\uFFFD') < 0) {
        return text;
      }
    }
    CharsetDecoder decoder = charset.newDecoder();
    ByteBuffer in = ByteBuffer.wrap(bytes);
    CharBuffer out = CharBuffer.allocate(bytes.length * (int) Math.ceil(decoder.maxCharsPerByte()));
    if (!decoder.decode(in, out, true).isError()) {
      decoder.flush(out);
      return out.flip().toString();
    }
    boolean utf16 =
        startsWith(bytes, (byte) 0xFE, (byte) 0xFF) || startsWith(bytes, (byte) 0xFF, (byte) 0xFE);
    String message =
        utf16 && in.position() == 0
            ? "The text is UTF-16. Save it as UTF-8."
            : "Byte 0x%02X is not valid %s. Convert the file or declare its charset."
                .formatted(bytes[in.position()], charset);
    String valid = withoutBom(out.flip().toString());
    throw new FormatException(new SourceText(valid).problem(valid.length(), message));
  }

  /** Transcodes text. UTF-8 is returned as is, neither copied nor validated. */
  public static byte[] toUtf8(byte[] bytes, Charset charset) {
    return charset.equals(UTF_8) ? bytes : decode(bytes, charset).getBytes(UTF_8);
  }

  /**
   * Encodes edited text with the charset and byte order mark of the original.
   *
   * @throws FormatException if the charset lacks a character, or if unedited bytes would change
   */
  public static byte[] encodeLike(byte[] original, Charset charset, String edited) {
    String before = decode(original, charset);
    if (!charset.canEncode() || !Arrays.equals(before.getBytes(charset), original)) {
      throw new FormatException(
          "This " + charset + " file cannot be edited in place. Publish the whole file instead.");
    }
    if (!charset.newEncoder().canEncode(edited)) {
      throw new FormatException(
          "The change has characters that "
              + charset
              + " cannot encode. Publish the file as UTF-8 first.");
    }
    return (before.startsWith(BOM) ? BOM + edited : edited).getBytes(charset);
  }

  public static String withoutBom(String text) {
    return text.startsWith(BOM) ? text.substring(1) : text;
  }

  private static boolean startsWith(byte[] bytes, byte... prefix) {
    return bytes.length >= prefix.length
        && Arrays.equals(bytes, 0, prefix.length, prefix, 0, prefix.length);
  }

  private TextEncoding() {}
}
