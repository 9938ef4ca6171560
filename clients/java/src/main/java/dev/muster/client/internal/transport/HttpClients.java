package dev.muster.client.internal.transport;

import dev.muster.client.internal.concurrent.Timer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.URI;
import java.net.http.HttpClient;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/**
 * Supplies HTTP clients with the current TLS files. A change replaces the clients, so that no
 * pooled connection or resumed session keeps using the old certificate. Thread-safe.
 */
final class HttpClients {
  private static final Logger LOG = System.getLogger(HttpClients.class.getName());
  private static final long CHECK_INTERVAL_MILLIS = 10_000;

  /**
   * Identifies a client, and so a pool of connections.
   *
   * @param serverName the name to ask for and verify, or null for the host of each URL
   */
  private record Key(@Nullable String serverName, boolean isForPolls) {}

  private final Executor executor;
  private final Duration connectTimeout;
  private final TlsFiles files;
  private final Timer timer;
  private final Map<Key, HttpClient> secure = new HashMap<>();
  private @Nullable HttpClient plain;
  private SSLContext context;
  private int fingerprint;
  private long checkedMillis;
  private boolean isFailing;

  HttpClients(Executor executor, Duration connectTimeout, TlsFiles files, Timer timer) {
    this.executor = executor;
    this.connectTimeout = connectTimeout;
    this.files = files;
    this.timer = timer;
    this.fingerprint = files.fingerprint();
    this.context = files.isEmpty() ? defaultContext() : files.load();
    this.checkedMillis = timer.nowMillis();
  }

  /**
   * Returns the client for one of a server's URLs. It verifies the server's name at any of them.
   */
  synchronized HttpClient get(URI server, URI url, boolean isForPolls) {
    if (!HttpTransport.usesTls(server)) {
      if (plain == null) {
        plain = builder().connectTimeout(connectTimeout).build();
      }
      return plain;
    }
    if (timer.nowMillis() - checkedMillis >= CHECK_INTERVAL_MILLIS) {
      checkedMillis = timer.nowMillis();
      reloadIfChanged();
    }
    String name = url.equals(server) ? null : server.getHost().replaceFirst("\\.$", "");
    return secure.computeIfAbsent(new Key(name, isForPolls), key -> newSecure(name));
  }

  /** Sets no connect timeout, because the JDK would apply it to the handshake too. */
  private HttpClient newSecure(@Nullable String serverName) {
    if (serverName == null) {
      return builder().sslContext(context).build();
    }
    SSLParameters parameters = context.getDefaultSSLParameters();
    parameters.setServerNames(List.of(new SNIHostName(serverName)));
    return builder()
        .sslContext(new NamedPeerContext(context, serverName))
        .sslParameters(parameters)
        .build();
  }

  private HttpClient.Builder builder() {
    return HttpClient.newBuilder()
        .version(HttpClient.Version.HTTP_1_1)
        .followRedirects(HttpClient.Redirect.NEVER)
        .executor(executor);
  }

  private static SSLContext defaultContext() {
    try {
      return SSLContext.getDefault();
    } catch (NoSuchAlgorithmException e) {
      throw new UncheckedIOException(new IOException("cannot load the JVM's TLS settings", e));
    }
  }

  private void reloadIfChanged() {
    try {
      int current = files.fingerprint();
      if (current != fingerprint) {
        context = files.load();
        secure.clear();
        fingerprint = current;
        LOG.log(Level.INFO, "Reloaded the TLS files");
      }
      isFailing = false;
    } catch (IllegalArgumentException e) {
      if (!isFailing) {
        LOG.log(Level.WARNING, "Keeping the previous TLS files: " + e.getMessage());
      }
      isFailing = true;
    }
  }
}
