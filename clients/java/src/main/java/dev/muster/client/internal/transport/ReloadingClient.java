package dev.muster.client.internal.transport;

import dev.muster.client.internal.concurrent.Timer;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.http.HttpClient;
import java.util.function.Supplier;

/**
 * Supplies an HTTP client with the current TLS files. A change replaces the whole client, so that
 * no pooled connection or resumed session keeps using the old certificate. Thread-safe.
 */
final class ReloadingClient implements Supplier<HttpClient> {
  private static final Logger LOG = System.getLogger(ReloadingClient.class.getName());
  private static final long CHECK_INTERVAL_MILLIS = 10_000;

  private final HttpClient.Builder builder;
  private final TlsFiles files;
  private final Timer timer;
  private HttpClient client;
  private int fingerprint;
  private long checkedMillis;
  private boolean isFailing;

  ReloadingClient(HttpClient.Builder builder, TlsFiles files, Timer timer) {
    this.builder = builder;
    this.files = files;
    this.timer = timer;
    this.fingerprint = files.fingerprint();
    this.client = builder.sslContext(files.load()).build();
    this.checkedMillis = timer.nowMillis();
  }

  @Override
  public synchronized HttpClient get() {
    if (timer.nowMillis() - checkedMillis >= CHECK_INTERVAL_MILLIS) {
      checkedMillis = timer.nowMillis();
      reloadIfChanged();
    }
    return client;
  }

  private void reloadIfChanged() {
    try {
      int current = files.fingerprint();
      if (current != fingerprint) {
        client = builder.sslContext(files.load()).build();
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
