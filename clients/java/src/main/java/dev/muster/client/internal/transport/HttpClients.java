package dev.muster.client.internal.transport;

import dev.muster.client.internal.concurrent.Timer;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.http.HttpClient;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLParameters;

/**
 * Supplies HTTP clients with the current TLS files. A change replaces the clients, so that no
 * pooled connection or resumed session keeps using the old certificate. Thread-safe.
 */
final class HttpClients {
  private static final Logger LOG = System.getLogger(HttpClients.class.getName());
  private static final long CHECK_INTERVAL_MILLIS = 10_000;

  private final Supplier<HttpClient.Builder> builder;
  private final TlsFiles files;
  private final Timer timer;
  private final Map<String, HttpClient> byServerName = new HashMap<>();
  private HttpClient client;
  private int fingerprint;
  private long checkedMillis;
  private boolean isFailing;

  HttpClients(Supplier<HttpClient.Builder> builder, TlsFiles files, Timer timer) {
    this.builder = builder;
    this.files = files;
    this.timer = timer;
    this.fingerprint = files.fingerprint();
    this.client =
        (files.isEmpty() ? builder.get() : builder.get().sslContext(files.load())).build();
    this.checkedMillis = timer.nowMillis();
  }

  /** Returns a client that verifies the server's certificate against the host of each URL. */
  synchronized HttpClient standard() {
    if (timer.nowMillis() - checkedMillis >= CHECK_INTERVAL_MILLIS) {
      checkedMillis = timer.nowMillis();
      reloadIfChanged();
    }
    return client;
  }

  /** Returns a client that asks for this name and verifies it, whatever the URL's host is. */
  synchronized HttpClient verifying(String serverName) {
    HttpClient standard = standard();
    return byServerName.computeIfAbsent(
        serverName.replaceFirst("\\.$", ""),
        name -> {
          SSLParameters parameters = standard.sslParameters();
          parameters.setServerNames(List.of(new SNIHostName(name)));
          return builder
              .get()
              .sslContext(new NamedPeerContext(standard.sslContext(), name))
              .sslParameters(parameters)
              .build();
        });
  }

  private void reloadIfChanged() {
    try {
      int current = files.fingerprint();
      if (current != fingerprint) {
        client = builder.get().sslContext(files.load()).build();
        byServerName.clear();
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
