package dev.muster.access;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Limits;
import java.security.SecureRandom;
import java.text.Normalizer;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes and compares what is kept of passwords, a few at a time: each takes a processor for tens of
 * milliseconds, and much memory. Futures may end with {@link TooManySignInsException}.
 */
final class Passwords {
  /** Without those that look like others. */
  private static final String LETTERS = "abcdefghijkmnpqrstuvwxyz23456789";

  private static final int GROUPS = 5;
  private static final int GROUP_LETTERS = 4;

  /** What guessing begins with, alone or together; the longer ones first. */
  private static final List<String> GUESSED_FIRST =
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

  /** A password needs as many different characters that do not belong to those. */
  private static final int OWN_CHARACTERS_MIN = 5;

  private final SecureRandom random = new SecureRandom();
  private final String ofNobody = PasswordHash.ofNobody(random);
  private final ThreadPoolExecutor workers = workers();

  private static ThreadPoolExecutor workers() {
    ThreadPoolExecutor workers =
        new ThreadPoolExecutor(
            AccessLimits.HASHES_AT_ONCE_MAX,
            AccessLimits.HASHES_AT_ONCE_MAX,
            10,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(AccessLimits.HASHES_WAITING_MAX),
            work -> {
              Thread thread = new Thread(work, "muster-passwords");
              thread.setDaemon(true);
              return thread;
            });
    workers.allowCoreThreadTimeOut(true);
    return workers;
  }

  private <T> CompletableFuture<T> run(Supplier<T> work) {
    try {
      return CompletableFuture.supplyAsync(work, workers);
    } catch (RejectedExecutionException full) {
      return CompletableFuture.failedFuture(
          new TooManySignInsException(
              "This node is verifying too many passwords. Try again shortly.", 1_000));
    }
  }

  /** What is to be kept of a password. */
  CompletableFuture<String> hash(String password) {
    return run(() -> PasswordHash.of(normal(password), random));
  }

  /**
   * Whether this is the password that something is kept of.
   *
   * @param kept null for a user who does not exist: that takes as long
   */
  CompletableFuture<Boolean> matches(@Nullable String kept, String password) {
    // To normalise a long text of many accents takes longer than all the rest.
    boolean possible = password.length() <= 2 * AccessLimits.PASSWORD_CHARACTERS_MAX;
    String compared = possible ? password : "";
    return run(
        () ->
            PasswordHash.isOf(kept == null ? ofNobody : kept, normal(compared))
                && possible
                && kept != null);
  }

  /** Another keyboard may write the same letters in another way. */
  private static String normal(String password) {
    return Normalizer.normalize(password, Normalizer.Form.NFKC);
  }

  /** A password for somebody who will choose their own: 100 random bits. */
  String draw() {
    StringBuilder password = new StringBuilder();
    for (int i = 0; i < GROUPS * GROUP_LETTERS; i++) {
      if (i > 0 && i % GROUP_LETTERS == 0) {
        password.append('-');
      }
      password.append(LETTERS.charAt(random.nextInt(LETTERS.length())));
    }
    return password.toString();
  }

  /**
   * Refuses a password that would be guessed.
   *
   * @throws MusterException if it is what guessing begins with
   * @throws dev.muster.store.core.LimitExceededException if it is too short or too long
   */
  static void check(String user, String password) {
    Limits.between(
        "access.password",
        password.codePointCount(0, password.length()),
        AccessLimits.PASSWORD_CHARACTERS_MIN,
        AccessLimits.PASSWORD_CHARACTERS_MAX,
        "characters");
    String own = password.toLowerCase(Locale.ROOT).replace(user.toLowerCase(Locale.ROOT), "");
    for (String guessed : GUESSED_FIRST) {
      own = own.replace(guessed, "");
    }
    if (own.chars().distinct().count() < OWN_CHARACTERS_MIN) {
      throw new MusterException(
          ErrorCode.WEAK_PASSWORD,
          "The password is too easy to guess. Use a passphrase of several unrelated words.");
    }
  }
}
