package dev.muster.access;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * What proves who one is, as its owner has it: {@code muster_NAME_} for a token, and 160 random
 * bits in hexadecimal. Scanners for leaked secrets know it by its form. Only a digest is kept; it
 * needs no salt and no slow function, for nobody can go through 160 bits.
 *
 * @param prefix says what it is good for
 * @param name of the token, or of the user
 * @param random the hexadecimal digits
 */
public record Secret(String prefix, String name, String random) {
  static final String TOKEN = "muster_";

  /** Of a user who has signed in. */
  static final String SIGN_IN = "muster-session_";

  /** Of a browser that a user has signed in with. */
  static final String BROWSER = "muster-browser_";

  private static final int BYTES = 20;
  private static final HexFormat HEX = HexFormat.of();

  public static Secret create(String prefix, String name, SecureRandom source) {
    byte[] bytes = new byte[BYTES];
    source.nextBytes(bytes);
    return new Secret(prefix, name, HEX.formatHex(bytes));
  }

  /** Reads what a client sent; null if it has not the form of a secret for this. */
  public static @Nullable Secret parse(String prefix, String text) {
    int digits = text.length() - 2 * BYTES;
    if (!text.startsWith(prefix) || digits <= prefix.length() || text.charAt(digits - 1) != '_') {
      return null;
    }
    String name = text.substring(prefix.length(), digits - 1);
    return Role.isName(name) ? new Secret(prefix, name, text.substring(digits)) : null;
  }

  /** What is kept of it. */
  public String digest() {
    try {
      byte[] bytes = random.getBytes(StandardCharsets.UTF_8);
      return HEX.formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
    } catch (NoSuchAlgorithmException missing) {
      throw new IllegalStateException(missing); // every JDK has it
    }
  }

  /** Takes as long for a wrong one as for the right one. */
  boolean isOf(String digest) {
    return MessageDigest.isEqual(
        digest().getBytes(StandardCharsets.UTF_8), digest.getBytes(StandardCharsets.UTF_8));
  }

  /** As its owner writes it. */
  public String text() {
    return prefix + name + '_' + random;
  }

  /** Never the secret: this gets into logs. */
  @Override
  public String toString() {
    return prefix + name + "_...";
  }
}
