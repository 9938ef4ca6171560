package dev.muster.cli.sync;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The proof that a program has loaded its files: a word in them that it serves on loopback ports.
 *
 * <p>A reload command proves less. {@code nginx -s reload} only sends a signal, and exits with 0
 * also if nginx then keeps its old configuration.
 */
record Generation(String word, Set<Integer> ports) {
  static final Generation NONE = new Generation("", Set.of());

  private static final int REQUEST_MILLIS_MAX = 2_000;
  private static final int PAUSE_MILLIS = 100;

  /**
   * Derives the word from the files, so that the same files need no reload.
   *
   * @param salt keeps local users from testing guesses of a secret against the word
   */
  static Generation of(Map<String, byte[]> files, String salt, Set<Integer> ports) {
    var all = new ByteArrayOutputStream();
    files.values().forEach(all::writeBytes);
    all.writeBytes(salt.getBytes(UTF_8));
    return new Generation(UUID.nameUUIDFromBytes(all.toByteArray()).toString(), ports);
  }

  /** Waits until each port serves the word. Returns the failure, or null. */
  @Nullable String await(Duration timeout) throws InterruptedException {
    long deadlineNanos = System.nanoTime() + timeout.toNanos();
    for (int port : ports) {
      URI uri = URI.create("http://127.0.0.1:" + port + "/");
      while (!isServedAt(uri)) {
        if (System.nanoTime() - deadlineNanos > 0) {
          return "The program does not serve the new files: %s lacks their generation after %d s. See its log."
              .formatted(uri, timeout.toSeconds());
        }
        Thread.sleep(PAUSE_MILLIS);
      }
    }
    return null;
  }

  /** Uses a new connection, because an open one would stay with the program's old process. */
  private boolean isServedAt(URI uri) {
    try {
      var connection = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
      connection.setConnectTimeout(REQUEST_MILLIS_MAX);
      connection.setReadTimeout(REQUEST_MILLIS_MAX);
      connection.setInstanceFollowRedirects(false);
      connection.setRequestProperty("Connection", "close");
      try (InputStream body = connection.getInputStream()) {
        return word.equals(new String(body.readNBytes(word.length()), UTF_8));
      } finally {
        connection.disconnect();
      }
    } catch (IOException notYet) {
      return false;
    }
  }
}
