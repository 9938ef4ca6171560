package dev.muster.config.secret;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Runs an external program that reads one line from stdin and writes one line to stdout. */
final class LineProgram {
  static final int LINE_BYTES_MAX = 16 << 10;

  private static final int STDERR_BYTES_MAX = 1_000;
  private static final long POLL_MILLIS = 20;

  private final List<String> command;
  private final Duration timeout;

  /** Creates a runner that kills the program after the timeout. */
  LineProgram(List<String> command, Duration timeout) {
    this.command = command;
    this.timeout = timeout;
  }

  /** Returns whether the text is one non-empty line of printable ASCII. */
  static boolean isLine(String text) {
    return !text.isEmpty() && text.chars().allMatch(c -> c >= ' ' && c <= '~');
  }

  /**
   * Returns whether an environment variable sets {@code muster.secrets.keys}, which child processes
   * must not inherit. Its name may use lower case, other separators and a profile prefix.
   */
  static boolean hasMasterKeys(String variable) {
    return variable
        .toUpperCase(Locale.ROOT)
        .replaceAll("[^A-Z0-9]", "_")
        .endsWith("MUSTER_SECRETS_KEYS");
  }

  /**
   * Runs the program and returns its output line.
   *
   * @throws TimeoutException if it does not exit in time
   * @throws IOException for any other failure; a non-zero exit code is reported with the program's
   *     stderr
   */
  String run(List<String> arguments, String line) throws IOException, TimeoutException {
    List<String> all = new ArrayList<>(command);
    all.addAll(arguments);
    ProcessBuilder builder = new ProcessBuilder(all);
    builder.environment().keySet().removeIf(LineProgram::hasMasterKeys);
    Process process = builder.start();
    try {
      writeInput(process, line);
      return run(process);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("this node is shutting down");
    } finally {
      kill(process);
    }
  }

  private static void writeInput(Process process, String line) {
    try (OutputStream input = process.getOutputStream()) {
      input.write((line + '\n').getBytes(StandardCharsets.US_ASCII));
    } catch (IOException e) {
      // The program has already exited, and its exit code is the better error.
    }
  }

  private String run(Process process) throws IOException, InterruptedException, TimeoutException {
    ByteArrayOutputStream stdout = new ByteArrayOutputStream();
    ByteArrayOutputStream stderr = new ByteArrayOutputStream();
    long startNanos = System.nanoTime();
    boolean exited;
    do { // Polls instead of blocking on a stream, which an orphaned child process may keep open.
      exited = process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS);
      drain(process.getInputStream(), stdout, LINE_BYTES_MAX + 1);
      drain(process.getErrorStream(), stderr, STDERR_BYTES_MAX);
      if (!exited && System.nanoTime() - startNanos > timeout.toNanos()) {
        throw new TimeoutException("the program timed out after " + timeout.toMillis() + " ms");
      }
    } while (!exited && stdout.size() <= LINE_BYTES_MAX);
    if (stdout.size() > LINE_BYTES_MAX) {
      throw new IOException("the output exceeds " + LINE_BYTES_MAX + " bytes");
    }
    if (process.exitValue() != 0) {
      String errorText = stderr.toString(StandardCharsets.UTF_8).strip().replaceAll("\\s+", " ");
      throw new IOException(
          "exit code " + process.exitValue() + (errorText.isEmpty() ? "" : ": " + errorText));
    }
    String line = stdout.toString(StandardCharsets.UTF_8).strip();
    if (!isLine(line)) {
      throw new IOException("the output is not a single line of ASCII");
    }
    return line;
  }

  /** Drains the available bytes and retains them up to a limit. */
  private static void drain(InputStream from, ByteArrayOutputStream buffer, int bytesMax)
      throws IOException {
    byte[] chunk = from.readNBytes(from.available());
    buffer.write(chunk, 0, Math.min(chunk.length, bytesMax - buffer.size()));
  }

  /** Kills the process and its descendants, any of which may be the one that hangs. */
  private static void kill(Process process) {
    List<ProcessHandle> descendants = process.descendants().toList();
    process.destroyForcibly();
    descendants.forEach(ProcessHandle::destroyForcibly);
  }
}
