package dev.muster.config.secret;

import dev.muster.error.ErrorCode;
import dev.muster.store.hash.Sha256;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Delegates wrapping and unwrapping to an external program, usually a client of a key management
 * service, so that no node holds the master keys. The program is run with the arguments {@code wrap
 * ID} or {@code unwrap ID}, reads one line and writes one line.
 */
public final class KeyCommand {
  /** Allows for a remote key service. */
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** A run that takes longer than this to fail counts as hanging. */
  private static final Duration SLOW_FAILURE = Duration.ofSeconds(1);

  private static final Duration WARN_INTERVAL = Duration.ofMinutes(1);

  /** The maximum number of concurrent runs. Further callers wait. */
  private static final int CONCURRENT_RUNS_MAX = 8;

  private static final int HASH_BYTES = 32;
  private static final Logger LOG = Logger.getLogger("muster");

  /**
   * The program's path for log messages. Its arguments are omitted because they may contain a
   * password.
   */
  private final String file;

  private final LineProgram program;
  private final Semaphore permits = new Semaphore(CONCURRENT_RUNS_MAX);

  /**
   * True if the last run failed slowly. In that state only one caller at a time runs the program
   * and the others fail immediately, so that they do not occupy the shared workers.
   */
  private volatile boolean isHanging;

  private final AtomicBoolean isProbing = new AtomicBoolean();

  private long lastWarningNanos = System.nanoTime() - 2 * WARN_INTERVAL.toNanos();

  KeyCommand(List<String> command, Duration timeout) {
    this.file = command.get(0);
    this.program = new LineProgram(command, timeout);
  }

  /**
   * Parses a command line of a program and its leading arguments, separated by whitespace.
   *
   * @throws IllegalArgumentException if the program is not an executable file with an absolute path
   */
  public static KeyCommand of(String command) {
    List<String> parts = List.of(command.strip().split("\\s+"));
    Path file = Path.of(parts.get(0));
    if (!file.isAbsolute()) {
      throw new IllegalArgumentException(
          "'" + file + "' must be the absolute path of a program, for example /etc/muster/kms.");
    }
    if (!Files.isRegularFile(file)) {
      throw new IllegalArgumentException("The program " + file + " does not exist.");
    }
    if (!Files.isExecutable(file)) {
      throw new IllegalArgumentException(
          "The server's user cannot execute " + file + ". Check its permissions ('chmod +x').");
    }
    return new KeyCommand(parts, TIMEOUT);
  }

  /** Returns the master key that the program manages under this id. */
  MasterKey key(String id) {
    return new MasterKey() {
      @Override
      public byte[] wrap(byte[] dataKey, byte[] context) {
        byte[] plaintext =
            ByteBuffer.allocate(dataKey.length + HASH_BYTES)
                .put(dataKey)
                .put(hash(dataKey, context))
                .array();
        String line = invoke("wrap", id, Base64.getEncoder().encodeToString(plaintext));
        byte[] wrapped = line.getBytes(StandardCharsets.US_ASCII);
        if (!Arrays.equals(
            dataKey,
            unwrap(
                wrapped, context))) { // Verifies the round trip before the key encrypts anything.
          throw failure(id, "did not return the original key after wrap and unwrap");
        }
        return wrapped;
      }

      @Override
      public byte @Nullable [] unwrap(byte[] wrapped, byte[] context) {
        String line = new String(wrapped, StandardCharsets.ISO_8859_1);
        return LineProgram.isLine(line)
            ? parseDataKey(id, invoke("unwrap", id, line), context)
            : null;
      }
    };
  }

  /**
   * Extracts the data key from the program's output, or returns null if its hash does not match.
   * The hash binds the key to its context, because not every key service authenticates its data.
   */
  private byte @Nullable [] parseDataKey(String id, String output, byte[] context) {
    byte[] plaintext;
    try {
      plaintext = Base64.getDecoder().decode(output);
    } catch (IllegalArgumentException malformed) {
      throw failure(id, "returned invalid base64 for 'unwrap'");
    }
    if (plaintext.length != Aes.KEY_BYTES + HASH_BYTES) {
      return null;
    }
    byte[] dataKey = Arrays.copyOf(plaintext, Aes.KEY_BYTES);
    byte[] hash = Arrays.copyOfRange(plaintext, Aes.KEY_BYTES, plaintext.length);
    return MessageDigest.isEqual(hash, hash(dataKey, context)) ? dataKey : null;
  }

  private static byte[] hash(byte[] dataKey, byte[] context) {
    MessageDigest hash = Sha256.newDigest();
    hash.update(dataKey);
    return hash.digest(context);
  }

  private String invoke(String verb, String id, String line) {
    permits.acquireUninterruptibly();
    try {
      if (!isHanging) {
        return run(verb, id, line);
      }
      if (!isProbing.compareAndSet(false, true)) {
        throw unusable(id);
      }
      try {
        return run(verb, id, line);
      } finally {
        isProbing.set(false);
      }
    } finally {
      permits.release();
    }
  }

  private String run(String verb, String id, String line) {
    long startNanos = System.nanoTime();
    try {
      String output = program.run(List.of(verb, id), line);
      isHanging = false;
      return output;
    } catch (IOException | TimeoutException e) {
      isHanging = System.nanoTime() - startNanos > SLOW_FAILURE.toNanos();
      throw failure(id, "failed to " + verb + ": " + e.getMessage());
    }
  }

  /**
   * Logs the cause for operators, at a limited rate, and returns an error that hides it from
   * clients.
   */
  private synchronized SecretException failure(String id, String cause) {
    long now = System.nanoTime();
    if (now - lastWarningNanos > WARN_INTERVAL.toNanos()) {
      lastWarningNanos = now;
      LOG.warnf("Secrets: %s %s (master key '%s')", file, cause, id);
    }
    return unusable(id);
  }

  private static SecretException unusable(String id) {
    return new SecretException(
        ErrorCode.NO_MASTER_KEY,
        "This node cannot use the master key '"
            + id
            + "' because muster.secrets.key-command failed. See the node's log for details.");
  }
}
