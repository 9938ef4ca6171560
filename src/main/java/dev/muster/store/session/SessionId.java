package dev.muster.store.session;

import java.util.HexFormat;
import java.util.OptionalLong;

/** Formats and parses session ids as hexadecimal, because JSON numbers cannot hold 63 bits. */
public final class SessionId {
  private static final int DIGITS_MAX = 16;

  private SessionId() {}

  public static String format(long id) {
    return Long.toHexString(id);
  }

  /** Parses an id; empty if it is malformed. */
  public static OptionalLong parse(String text) {
    boolean isValid = text.length() <= DIGITS_MAX;
    for (int i = 0; isValid && i < text.length(); i++) {
      isValid = "0123456789abcdef".indexOf(text.charAt(i)) >= 0;
    }
    long id = isValid ? HexFormat.fromHexDigitsToLong(text) : 0;
    return id > 0 ? OptionalLong.of(id) : OptionalLong.empty();
  }
}
