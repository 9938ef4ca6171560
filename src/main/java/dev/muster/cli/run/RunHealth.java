package dev.muster.cli.run;

import dev.muster.cli.api.CliException;
import dev.muster.client.internal.framework.LocalAddress;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import org.jspecify.annotations.Nullable;

/**
 * Checks a program's health. Without a port or a URL, it is healthy once it has run for a moment.
 */
final class RunHealth {
  private static final int TIMEOUT_MILLIS = 3_000;
  private static final long INTERVAL_MILLIS = 2_000;
  private static final long UNCHECKED_START_MILLIS = 3_000;
  private static final int FAILURES_MAX = 3;
  private static final int BODY_BYTES_MAX = 8 << 10;

  private final RunClient client;
  private volatile @Nullable String address;
  private volatile @Nullable String failure = "It is still starting.";
  private boolean hasPassed;
  private int failures;

  RunHealth(RunClient client) {
    this.client = client;
    this.address = client.options.address;
  }

  void start() {
    client.repeat("check the health", this::check);
  }

  /** Returns why the program is not healthy, or null if it is. */
  @Nullable String failure() {
    return failure;
  }

  /** Returns the address at which callers reach the program. */
  String address() {
    String known = address;
    if (known == null) {
      known =
          LocalAddress.facing(client.connection.servers())
              .filter(local -> !local.isAnyLocalAddress())
              .map(LocalAddress::text)
              .orElseThrow(
                  () -> new CliException("no address of this host faces Muster; set --address"));
      address = known;
    }
    return known;
  }

  /**
   * Returns whether the check passes before the program has started, so that another process
   * answers it.
   */
  boolean passesWithoutProgram() throws InterruptedException {
    return client.options.hasHealthCheck() && probe() == null;
  }

  private void check() throws InterruptedException {
    if (hasPassed) {
      Thread.sleep(INTERVAL_MILLIS);
    }
    String result = probe();
    failures = result == null ? 0 : failures + 1;
    if (failure != null || failures >= FAILURES_MAX) {
      failure = result;
    }
    hasPassed |= result == null;
  }

  private @Nullable String probe() throws InterruptedException {
    String path = client.options.health;
    Integer port = client.options.port;
    String target = "the program";
    try {
      if (path != null) {
        URI uri = URI.create(path.startsWith("/") ? "http://" + authority() + path : path);
        target = path.startsWith("/") ? authority() : uri.getHost();
        int status = get(uri);
        return status >= 200 && status < 400
            ? null
            : "The health check returned HTTP " + status + ".";
      } else if (port != null) {
        target = authority();
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
          socket.connect(new InetSocketAddress(address(), port), TIMEOUT_MILLIS);
        }
      } else {
        Thread.sleep(UNCHECKED_START_MILLIS);
      }
      return null;
    } catch (IOException | CliException | IllegalArgumentException e) {
      return "The health check of " + target + " failed: " + e.getMessage() + ".";
    }
  }

  private String authority() {
    String host = address();
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + client.options.port;
  }

  /** Uses a new connection, because an idle one would block a server that has a single thread. */
  private static int get(URI uri) throws IOException {
    var connection = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
    try {
      connection.setConnectTimeout(TIMEOUT_MILLIS);
      connection.setReadTimeout(TIMEOUT_MILLIS);
      connection.setInstanceFollowRedirects(false);
      connection.setRequestProperty("Accept", "*/*");
      connection.setRequestProperty("Connection", "close");
      int status = connection.getResponseCode();
      // Some servers log an error if the client leaves before the body.
      try (InputStream body =
          status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
        if (body != null) {
          var _ = body.readNBytes(BODY_BYTES_MAX);
        }
      }
      return status;
    } finally {
      connection.disconnect();
    }
  }
}
