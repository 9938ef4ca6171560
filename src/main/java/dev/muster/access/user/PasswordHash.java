package dev.muster.access.user;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bouncycastle.crypto.generators.Argon2BytesGenerator;
import org.bouncycastle.crypto.params.Argon2Parameters;

/**
 * Argon2id password hashes in the PHC string format. A hash includes its parameters, so they can be
 * raised without invalidating existing hashes.
 */
final class PasswordHash {
  // The parameters that OWASP recommends.
  private static final int KIBIBYTES = 19_456;
  private static final int PASSES = 2;
  private static final int LANES = 1;

  private static final String PARAMETERS =
      "$argon2id$v=19$m=" + KIBIBYTES + ",t=" + PASSES + ",p=" + LANES + "$";

  private static final int SALT_BYTES = 16;
  private static final int HASH_BYTES = 32;
  private static final Pattern FORMAT =
      Pattern.compile("\\$argon2id\\$v=19\\$m=(\\d+),t=(\\d+),p=(\\d+)\\$([^$]+)\\$([^$]+)");

  private PasswordHash() {}

  /** Hashes a password with a new salt. Deliberately takes tens of milliseconds. */
  static String create(String password, SecureRandom random) {
    byte[] salt = randomBytes(SALT_BYTES, random);
    return format(salt, hash(password, salt, KIBIBYTES, PASSES, LANES, HASH_BYTES));
  }

  /** Returns a hash that matches no password, but takes as long to verify as a real one. */
  static String dummy(SecureRandom random) {
    return format(randomBytes(SALT_BYTES, random), randomBytes(HASH_BYTES, random));
  }

  /** Verifies a password, which takes as long as hashing it. */
  static boolean matches(String stored, String password) {
    Matcher parts = FORMAT.matcher(stored);
    if (!parts.matches()) {
      throw new IllegalStateException("The stored password hash has an unknown format.");
    }
    byte[] salt = Base64.getDecoder().decode(parts.group(4));
    byte[] expected = Base64.getDecoder().decode(parts.group(5));
    int kibibytes = Integer.parseInt(parts.group(1));
    int passes = Integer.parseInt(parts.group(2));
    int lanes = Integer.parseInt(parts.group(3));
    byte[] actual = hash(password, salt, kibibytes, passes, lanes, expected.length);
    return MessageDigest.isEqual(expected, actual);
  }

  /** Returns whether the hash was made with other parameters than the current ones. */
  static boolean isOutdated(String stored) {
    return !stored.startsWith(PARAMETERS);
  }

  private static byte[] hash(
      String password, byte[] salt, int kibibytes, int passes, int lanes, int length) {
    Argon2BytesGenerator generator = new Argon2BytesGenerator();
    generator.init(
        new Argon2Parameters.Builder(Argon2Parameters.ARGON2_id)
            .withVersion(Argon2Parameters.ARGON2_VERSION_13)
            .withMemoryAsKB(kibibytes)
            .withIterations(passes)
            .withParallelism(lanes)
            .withSalt(salt)
            .build());
    byte[] hash = new byte[length];
    generator.generateBytes(password.getBytes(StandardCharsets.UTF_8), hash);
    return hash;
  }

  private static String format(byte[] salt, byte[] hash) {
    Base64.Encoder base64 = Base64.getEncoder().withoutPadding();
    return PARAMETERS + base64.encodeToString(salt) + '$' + base64.encodeToString(hash);
  }

  private static byte[] randomBytes(int length, SecureRandom random) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }
}
