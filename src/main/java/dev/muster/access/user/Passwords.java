package dev.muster.access.user;

import static dev.muster.concurrent.Blocking.awaitUncancellably;

import dev.muster.access.AccessLimits;
import dev.muster.concurrent.Threads;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Limits;
import java.security.SecureRandom;
import java.text.Normalizer;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Hashes and verifies passwords on a small thread pool, because each hash is expensive in time and
 * memory. Both block, and throw {@link TooManySignInsException} if the pool's queue is full.
 */
final class Passwords {
  /** Omits characters that are easily confused. */
  private static final String LETTERS = "abcdefghijkmnpqrstuvwxyz23456789";

  private static final int GROUPS = 5;
  private static final int GROUP_LETTERS = 4;

  /** Common password fragments. Longer ones come before those that they contain. */
  private static final List<String> COMMON_FRAGMENTS =
      List.of(
          "administrator",
          "password",
          "passwort",
          "changeme",
          "welcome",
          "letmein",
          "muster",
          "qwerty",
          "qwertz",
          "123456789",
          "admin",
          "secret",
          "12345",
          "1234",
          "abcd",
          "123",
          "abc");

  /** The number of distinct characters required outside the username and the common fragments. */
  private static final int DISTINCT_CHARACTERS_MIN = 5;

  private final SecureRandom random = new SecureRandom();
  private final String dummyHash = PasswordHash.dummy(random);
  private final ExecutorService workers =
      Threads.boundedPool(
          "muster-passwords", AccessLimits.CONCURRENT_HASHES_MAX, AccessLimits.QUEUED_HASHES_MAX);

  private <T> T run(Supplier<T> work) {
    try {
      return awaitUncancellably(CompletableFuture.supplyAsync(work, workers));
    } catch (RejectedExecutionException _) {
      throw new TooManySignInsException(
          "This node is verifying too many passwords. Try again shortly.", 1_000);
    }
  }

  String hash(String password) {
    return run(() -> PasswordHash.create(normalize(password), random));
  }

  /** Verifies a password. An unknown user has a null hash, and takes just as long. */
  boolean matches(@Nullable String storedHash, String password) {
    // Normalizing a long text with many accents would take longer than hashing it.
    boolean validLength = password.length() <= 2 * AccessLimits.PASSWORD_CHARACTERS_MAX;
    String compared = validLength ? password : "";
    return run(() ->
        PasswordHash.matches(storedHash == null ? dummyHash : storedHash, normalize(compared))
            && validLength
            && storedHash != null);
  }

  /** Normalizes Unicode, because keyboards encode the same characters in different ways. */
  private static String normalize(String password) {
    return Normalizer.normalize(password, Normalizer.Form.NFKC);
  }

  /** Generates an initial password with 100 random bits. */
  String generate() {
    StringBuilder password = new StringBuilder();
    for (int i = 0; i < GROUPS * GROUP_LETTERS; i++) {
      if (i > 0 && i % GROUP_LETTERS == 0) {
        password.append('-');
      }
      password.append(LETTERS.charAt(random.nextInt(LETTERS.length())));
    }
    return password.toString();
  }

  /** Fails if a password is too short, too long, or mostly the username and common fragments. */
  static void checkStrength(String user, String password) {
    Limits.requireBetween(
        "access.password",
        password.codePointCount(0, password.length()),
        AccessLimits.PASSWORD_CHARACTERS_MIN,
        AccessLimits.PASSWORD_CHARACTERS_MAX,
        "characters");
    String remainder = password.toLowerCase(Locale.ROOT).replace(user.toLowerCase(Locale.ROOT), "");
    for (String fragment : COMMON_FRAGMENTS) {
      remainder = remainder.replace(fragment, "");
    }
    if (remainder.chars().distinct().count() < DISTINCT_CHARACTERS_MIN) {
      throw new MusterException(
          ErrorCode.WEAK_PASSWORD,
          "The password is too easy to guess. Use a passphrase of several unrelated words.");
    }
  }
}
