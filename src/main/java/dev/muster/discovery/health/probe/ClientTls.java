package dev.muster.discovery.health.probe;

import dev.muster.certificate.Certificates;
import dev.muster.discovery.health.check.CheckTlsSettings;
import io.vertx.core.net.ClientOptionsBase;
import io.vertx.core.net.TrustOptions;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.TrustManagerFactory;

/** Configures TLS and the trusted certificates for probes. */
final class ClientTls {
  /** The JVM's trust store. It is loaded once, because that takes tens of milliseconds. */
  private static final TrustManagerFactory JVM_TRUST = jvmTrust();

  private ClientTls() {}

  /** Applies a check's TLS settings. The caller configures host name verification. */
  static void configure(ClientOptionsBase options, CheckTlsSettings tls, int timeoutMillis) {
    options.setSsl(true);
    options.setTrustAll(!tls.verify());
    options.setSslHandshakeTimeout(timeoutMillis);
    options.setSslHandshakeTimeoutUnit(TimeUnit.MILLISECONDS);
    if (tls.verify()) {
      options.setTrustOptions(TrustOptions.wrap(tls.ca() == null ? JVM_TRUST : customTrust(tls)));
    }
  }

  private static TrustManagerFactory customTrust(CheckTlsSettings tls) {
    try {
      return Certificates.trusting(tls.certificates());
    } catch (GeneralSecurityException | IOException impossible) {
      throw new IllegalStateException(
          "Cannot load previously validated CA certificates.", impossible);
    }
  }

  private static TrustManagerFactory jvmTrust() {
    try {
      TrustManagerFactory factory =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      factory.init((KeyStore) null);
      return factory;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("Cannot load the JVM's default trust store.", e);
    }
  }
}
