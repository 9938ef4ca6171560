package dev.muster.store.session;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Session;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;

/**
 * A session's credential: 16 random bytes, written as 32 hexadecimal digits. It is returned only
 * when the session is opened.
 */
public final class SessionSecret {
  private static final int BYTES = 16;
  private static final HexFormat HEX = HexFormat.of();

  private SessionSecret() {}

  static Bytes random(SecureRandom random) {
    byte[] secret = new byte[BYTES];
    random.nextBytes(secret);
    return Bytes.wrap(secret);
  }

  static String format(Bytes secret) {
    return HEX.formatHex(secret.array());
  }

  /** Compares the text with the session's secret in constant time. */
  public static boolean matches(Session session, String text) {
    byte[] offered;
    try {
      offered = HEX.parseHex(text);
    } catch (IllegalArgumentException notHexadecimal) {
      offered = new byte[0];
    }
    return MessageDigest.isEqual(session.secret().array(), offered) && offered.length > 0;
  }
}
