package dev.muster.boot;

import io.quarkus.tls.runtime.TrustAllOptions;
import io.quarkus.vertx.http.HttpServerOptionsCustomizer;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.TrustOptions;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.Locale;

/**
 * Has the HTTPS server ask its clients for certificates. Quarkus' own setting is fixed when Muster
 * is built.
 */
@Singleton
public class ClientAuthentication implements HttpServerOptionsCustomizer {
  private final ClientAuth wanted;

  @Inject
  ClientAuthentication(MusterConfig config) {
    this(config.access().clientCertificates());
  }

  ClientAuthentication(ClientAuth wanted) {
    this.wanted = wanted;
  }

  @Override
  public void customizeHttpsServer(HttpServerOptions options) {
    customize(options);
  }

  /** Has any server with TLS do so. */
  void customize(NetServerOptions options) {
    if (wanted == ClientAuth.NONE) {
      return;
    }
    TrustOptions issuers = options.getTrustOptions();
    if (options.getKeyCertOptions() == null
        || issuers == null
        || issuers instanceof TrustAllOptions) {
      throw new CannotStartException(
          StartFailures.CONFIGURATION,
          "muster.access.client-certificates="
              + wanted.name().toLowerCase(Locale.ROOT)
              + " requires a server certificate (quarkus.tls.key-store.pem.*) and the CA"
              + " certificates of the clients (quarkus.tls.trust-store.pem.certs).",
          null);
    }
    options.setClientAuth(wanted);
  }
}
