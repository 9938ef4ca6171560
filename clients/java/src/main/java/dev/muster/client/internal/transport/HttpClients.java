package dev.muster.client.internal.transport;

import dev.muster.client.internal.Log;
import dev.muster.client.internal.concurrent.Timer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Supplies HTTP clients with the current TLS files. A change replaces the clients, so that no
 * pooled connection or resumed session keeps using the old certificate. Thread-safe.
 */
final class HttpClients {
  private static final Logger LOG = new Log(HttpClients.class);
  private static final long CHECK_INTERVAL_MILLIS = 10_000;

  /** Beyond this number, most clients are for addresses that the names no longer have. */
  private static final int CLIENTS_MAX = 4 * ServerAddresses.ADDRESSES_MAX;

  /**
   * Identifies a client, and so a pool of connections.
   *
   * @param proxy leads to an address that is not the first of its name, or null
   * @param isForPolls keeps long polls from taking the TLS connection that heartbeats use
   */
  private record Key(boolean usesTls, @Nullable InetSocketAddress proxy, boolean isForPolls) {}

  private final Executor executor;
  private final Duration connectTimeout;
  private final TlsFiles files;
  private final Timer timer;
  private final Map<Key, HttpClient> clients = new HashMap<>();
  private final Map<InetSocketAddress, Tunnel> tunnels = new HashMap<>();
  private boolean isClosed;

  /** Null to use the JVM's default, which takes long to load. */
  private @Nullable SSLContext context;

  private int fingerprint;
  private long checkedMillis;
  private boolean isFailing;

  HttpClients(Executor executor, Duration connectTimeout, TlsFiles files, Timer timer) {
    this.executor = executor;
    this.connectTimeout = connectTimeout;
    this.files = files;
    this.timer = timer;
    this.fingerprint = files.fingerprint();
    this.context = files.isEmpty() ? null : files.load();
    this.checkedMillis = timer.nowMillis();
  }

  /**
   * Returns the client for a server.
   *
   * @param address where to connect, or null for the first address of the server's name
   */
  synchronized HttpClient get(URI server, @Nullable InetSocketAddress address, boolean isForPolls) {
    boolean usesTls = HttpTransport.usesTls(server);
    if (usesTls && timer.nowMillis() - checkedMillis >= CHECK_INTERVAL_MILLIS) {
      checkedMillis = timer.nowMillis();
      reloadIfChanged();
    }
    InetSocketAddress proxy = address == null ? null : proxyFor(address, usesTls);
    return clients.computeIfAbsent(new Key(usesTls, proxy, usesTls && isForPolls), this::create);
  }

  synchronized void close() {
    isClosed = true;
    dropProxies();
  }

  /** Without TLS, the server is its own proxy: HTTP/1.1 servers accept an absolute URL. */
  private InetSocketAddress proxyFor(InetSocketAddress address, boolean usesTls) {
    if (isClosed) {
      throw new IllegalStateException("this client is closed");
    }
    if (clients.size() > CLIENTS_MAX) {
      dropProxies();
    }
    tunnels.values().removeIf(tunnel -> !tunnel.isOpen());
    return usesTls ? tunnels.computeIfAbsent(address, this::openTunnel).address() : address;
  }

  private Tunnel openTunnel(InetSocketAddress target) {
    try {
      return new Tunnel(target, (int) connectTimeout.toMillis());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void dropProxies() {
    tunnels.values().forEach(Tunnel::close);
    clients.keySet().removeIf(key -> key.proxy != null);
  }

  private HttpClient create(Key key) {
    HttpClient.Builder builder =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .followRedirects(HttpClient.Redirect.NEVER)
            .executor(executor);
    if (key.proxy != null) {
      builder.proxy(ProxySelector.of(key.proxy));
    }
    if (!key.usesTls) {
      // With TLS, the JDK would apply a connect timeout to the handshake too.
      builder.connectTimeout(connectTimeout).sslContext(TlsFiles.trustingNobody());
    } else if (context != null) {
      builder.sslContext(context);
    }
    return builder.build();
  }

  private void reloadIfChanged() {
    try {
      int current = files.fingerprint();
      if (current != fingerprint) {
        context = files.load();
        clients.clear();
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
