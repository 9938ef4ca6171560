package dev.muster.file;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Reads text files that people write, such as tokens and certificates. Notepad and PowerShell may
 * save them with a byte order mark, in UTF-8 or UTF-16.
 */
public final class TextFiles {
  private static final byte[] UTF_8_MARK = {(byte) 0xEF, (byte) 0xBB, (byte) 0xBF};
  private static final byte[] UTF_16BE_MARK = {(byte) 0xFE, (byte) 0xFF};
  private static final byte[] UTF_16LE_MARK = {(byte) 0xFF, (byte) 0xFE};
  private static final byte[] UTF_32LE_MARK = {(byte) 0xFF, (byte) 0xFE, 0, 0};

  private TextFiles() {}

  /** Returns a file's text without a byte order mark. Fails if the file has another encoding. */
  public static String read(Path file) throws IOException {
    try {
      return decode(toPlainUtf8(Files.readAllBytes(file)), UTF_8);
    } catch (CharacterCodingException e) {
      throw new IOException(file + " is not valid UTF-8 or UTF-16. Save it as UTF-8.", e);
    }
  }

  /**
   * Converts text with a byte order mark to UTF-8 without one. Other bytes, including malformed
   * UTF-16, are returned unchanged for their parser to judge.
   */
  public static byte[] toPlainUtf8(byte[] bytes) {
    if (startsWith(bytes, UTF_8_MARK)) {
      return Arrays.copyOfRange(bytes, UTF_8_MARK.length, bytes.length);
    }
    return isUtf16(bytes) ? new String(bytes, UTF_16).getBytes(UTF_8) : bytes;
  }

  /** Returns whether the bytes are valid UTF-16 with a byte order mark. */
  public static boolean isUtf16(byte[] bytes) {
    boolean hasMark = startsWith(bytes, UTF_16BE_MARK) || startsWith(bytes, UTF_16LE_MARK);
    if (!hasMark || startsWith(bytes, UTF_32LE_MARK)) {
      return false;
    }
    try {
      decode(bytes, UTF_16);
      return true;
    } catch (CharacterCodingException malformed) {
      return false;
    }
  }

  private static String decode(byte[] bytes, Charset charset) throws CharacterCodingException {
    return charset.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
  }

  private static boolean startsWith(byte[] bytes, byte[] prefix) {
    return bytes.length >= prefix.length
        && Arrays.equals(bytes, 0, prefix.length, prefix, 0, prefix.length);
  }
}
