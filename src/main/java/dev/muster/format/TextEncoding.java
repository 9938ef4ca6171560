package dev.muster.format;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Converts between bytes and text strictly: nothing is guessed or replaced. */
public final class TextEncoding {
  static final String BOM = "\uFEFF";

  private static final Pattern CHARSET =
      Pattern.compile("\\s*;\\s*charset=\"?([^\";]*)\"?", Pattern.CASE_INSENSITIVE);

  /**
   * Returns the charset of some content: the one that its type declares, or its byte order mark's,
   * or UTF-8. A UTF-8 byte order mark overrides the declaration, because some HTTP clients declare
   * ISO-8859-1 by default.
   *
   * @throws FormatException if the charset is not supported
   */
  public static Charset charset(String contentType, byte[] content) {
    if (startsWith(content, BOM.getBytes(UTF_8))) {
      return UTF_8;
    }
    String declared = declaredName(contentType);
    if (declared != null) {
      return forName(declared);
    }
    return hasUtf16Mark(content) ? UTF_16 : UTF_8;
  }

  /**
   * Returns the charset with a name or alias. ASCII counts as UTF-8, which includes it.
   *
   * @throws FormatException if the charset is not supported
   */
  public static Charset forName(String name) {
    try {
      Charset charset = Charset.forName(name);
      return charset.equals(US_ASCII) ? UTF_8 : charset;
    } catch (IllegalArgumentException e) {
      throw new FormatException("Unsupported charset '" + name + "'.");
    }
  }

  /** Returns the value of a content type's parameter {@code charset}, or null if it has none. */
  public static @Nullable String declaredName(String contentType) {
    Matcher declared = CHARSET.matcher(contentType);
    return declared.find() ? declared.group(1).strip() : null;
  }

  /** Returns a content type that declares a charset instead of its own, or none for null. */
  public static String withCharset(String contentType, @Nullable String name) {
    return CHARSET.matcher(contentType).replaceAll("") + (name == null ? "" : "; charset=" + name);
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
    String message =
        hasUtf16Mark(bytes) && in.position() == 0
            ? "The text is UTF-16, but its 'charset' is %s. Save it as UTF-8.".formatted(charset)
            : "Byte 0x%02X is not valid %s. Save the file as UTF-8, or set 'charset' to its encoding, such as ISO-8859-1 or GBK."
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
  public static byte[] encodeLike(byte[] original, Charset declared, String edited) {
    // Java's UTF-16 encoder always writes a big-endian mark.
    Charset ordered = startsWith(original, BOM.getBytes(UTF_16LE)) ? UTF_16LE : UTF_16BE;
    Charset charset = declared.equals(UTF_16) ? ordered : declared;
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
    return (before.startsWith(BOM) ? BOM + withoutBom(edited) : edited).getBytes(charset);
  }

  public static String withoutBom(String text) {
    return text.startsWith(BOM) ? text.substring(1) : text;
  }

  /** The mark of UTF-32LE starts with that of UTF-16LE. */
  private static boolean hasUtf16Mark(byte[] bytes) {
    return startsWith(bytes, BOM.getBytes(UTF_16BE))
        || (startsWith(bytes, BOM.getBytes(UTF_16LE))
            && !startsWith(bytes, (BOM + '\0').getBytes(UTF_16LE)));
  }

  private static boolean startsWith(byte[] bytes, byte[] prefix) {
    return bytes.length >= prefix.length
        && Arrays.equals(bytes, 0, prefix.length, prefix, 0, prefix.length);
  }

  private TextEncoding() {}
}
