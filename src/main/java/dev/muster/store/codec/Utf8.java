package dev.muster.store.codec;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * UTF-8 that preserves every Java string. The JDK replaces an unpaired surrogate with a question
 * mark, which could merge two map keys, and make the proposer's state differ from that of the nodes
 * that decode its entry. Here it takes three bytes, as in WTF-8 (simonsapin.github.io/wtf-8).
 * Non-canonical encodings are rejected.
 */
final class Utf8 {
  private Utf8() {}

  static int length(String text) {
    int chars = text.length();
    int length = chars;
    for (int i = 0; i < chars; i++) {
      char c = text.charAt(i);
      if (c >= 0x80) {
        if (c < 0x800) {
          length += 1;
        } else if (isSurrogatePair(text, i)) {
          length += 2; // A pair of chars takes four bytes.
          i++;
        } else {
          length += 2;
        }
      }
    }
    return length;
  }

  /** Writes {@link #length} bytes at the offset. */
  static void encode(String text, byte[] to, int offset) {
    int chars = text.length();
    int at = offset;
    for (int i = 0; i < chars; i++) {
      char c = text.charAt(i);
      if (c < 0x80) {
        to[at++] = (byte) c;
      } else if (c < 0x800) {
        to[at++] = (byte) (0xC0 | (c >> 6));
        to[at++] = (byte) (0x80 | (c & 0x3F));
      } else if (isSurrogatePair(text, i)) {
        int codePoint = Character.toCodePoint(c, text.charAt(++i));
        to[at++] = (byte) (0xF0 | (codePoint >> 18));
        to[at++] = (byte) (0x80 | ((codePoint >> 12) & 0x3F));
        to[at++] = (byte) (0x80 | ((codePoint >> 6) & 0x3F));
        to[at++] = (byte) (0x80 | (codePoint & 0x3F));
      } else {
        to[at++] = (byte) (0xE0 | (c >> 12));
        to[at++] = (byte) (0x80 | ((c >> 6) & 0x3F));
        to[at++] = (byte) (0x80 | (c & 0x3F));
      }
    }
  }

  /** Decodes a string, or returns null if the bytes are invalid. */
  static @Nullable String decode(byte[] from, int offset, int length) {
    int end = offset + length;
    int at = offset;
    while (at < end && from[at] >= 0) {
      at++;
    }
    return at == end
        ? new String(from, offset, length, StandardCharsets.ISO_8859_1) // ASCII needs only a copy.
        : decodeNonAscii(from, offset, end);
  }

  private static @Nullable String decodeNonAscii(byte[] from, int offset, int end) {
    StringBuilder text = new StringBuilder(end - offset);
    int at = offset;
    while (at < end) {
      int first = from[at] & 0xFF;
      int continuationBytes = first < 0x80 ? 0 : first < 0xE0 ? 1 : first < 0xF0 ? 2 : 3;
      if ((first >= 0x80 && first < 0xC2) || first > 0xF4 || end - at <= continuationBytes) {
        return null;
      }
      int codePoint = continuationBytes == 0 ? first : first & (0x3F >> continuationBytes);
      for (int i = 1; i <= continuationBytes; i++) {
        int next = from[at + i];
        if ((next & 0xC0) != 0x80) {
          return null;
        }
        codePoint = (codePoint << 6) | (next & 0x3F);
      }
      at += continuationBytes + 1;
      boolean overlong =
          (continuationBytes == 2 && codePoint < 0x800)
              || (continuationBytes == 3 && codePoint < 0x10000);
      if (overlong || codePoint > Character.MAX_CODE_POINT || completesPair(text, codePoint)) {
        return null;
      }
      text.appendCodePoint(codePoint);
    }
    return text.toString();
  }

  private static boolean isSurrogatePair(String text, int i) {
    return Character.isHighSurrogate(text.charAt(i))
        && i + 1 < text.length()
        && Character.isLowSurrogate(text.charAt(i + 1));
  }

  /**
   * Returns whether this completes a surrogate pair, whose canonical form has four bytes, not six.
   */
  private static boolean completesPair(StringBuilder text, int codePoint) {
    return codePoint >= Character.MIN_LOW_SURROGATE
        && codePoint <= Character.MAX_LOW_SURROGATE
        && text.length() > 0
        && Character.isHighSurrogate(text.charAt(text.length() - 1));
  }
}
