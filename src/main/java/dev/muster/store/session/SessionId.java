package dev.muster.store.session;

import java.util.OptionalLong;
import java.util.regex.Pattern;

/** Formats and parses session ids as hexadecimal, because JSON numbers cannot hold 63 bits. */
public final class SessionId {
  private static final Pattern FORMAT = Pattern.compile("[0-9a-f]{1,16}");

  private SessionId() {}

  public static String format(long id) {
    return Long.toHexString(id);
  }

  /** Parses an id; empty if it is malformed. */
  public static OptionalLong parse(String text) {
    long id = FORMAT.matcher(text).matches() ? Long.parseUnsignedLong(text, 16) : 0;
    return id > 0 ? OptionalLong.of(id) : OptionalLong.empty();
  }
}
