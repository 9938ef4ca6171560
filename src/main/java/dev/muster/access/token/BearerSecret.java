package dev.muster.access.token;

import dev.muster.access.role.Role;
import dev.muster.store.hash.Sha256;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * A bearer credential: a prefix for its kind, the name of a token or user, an underscore and 160
 * random bits in hexadecimal. The prefix lets scanners recognize leaked secrets. Only a SHA-256
 * digest is stored; 160 random bits need neither a salt nor a slow hash.
 */
public record BearerSecret(String prefix, String name, String random) {
  static final String TOKEN_PREFIX = "muster_";

  /** The prefix of a user's sign-in session. */
  public static final String SESSION_PREFIX = "muster-session_";

  /** The prefix of a device that a user has signed in from. */
  public static final String DEVICE_PREFIX = "muster-browser_";

  private static final int RANDOM_BYTES = 20;
  private static final HexFormat HEX = HexFormat.of();

  public static BearerSecret create(String prefix, String name, SecureRandom source) {
    byte[] bytes = new byte[RANDOM_BYTES];
    source.nextBytes(bytes);
    return new BearerSecret(prefix, name, HEX.formatHex(bytes));
  }

  /** Parses a secret, or returns null if the text is not a secret with this prefix. */
  public static @Nullable BearerSecret parse(String prefix, String text) {
    int digits = text.length() - 2 * RANDOM_BYTES;
    if (!text.startsWith(prefix) || digits <= prefix.length() || text.charAt(digits - 1) != '_') {
      return null;
    }
    String name = text.substring(prefix.length(), digits - 1);
    return Role.isValidName(name) ? new BearerSecret(prefix, name, text.substring(digits)) : null;
  }

  public String digest() {
    return Sha256.hex(random.getBytes(StandardCharsets.UTF_8));
  }

  /** Compares with a stored digest in constant time. */
  boolean matches(String digest) {
    byte[] actual = Sha256.of(random.getBytes(StandardCharsets.UTF_8));
    if (digest.length() != 2 * actual.length) {
      return false;
    }
    int difference = 0;
    for (int i = 0; i < actual.length; i++) {
      difference |= digest.charAt(2 * i) ^ HEX.toHighHexDigit(actual[i]);
      difference |= digest.charAt(2 * i + 1) ^ HEX.toLowHexDigit(actual[i]);
    }
    return difference == 0;
  }

  /** Returns the complete secret, as clients send it. */
  public String text() {
    return prefix + name + '_' + random;
  }

  /** Omits the random part, so that it is safe to log. */
  @Override
  public String toString() {
    return prefix + name + "_...";
  }
}
