package dev.muster.boot;

import io.quarkus.tls.runtime.TrustAllOptions;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.TrustOptions;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.Locale;

/**
 * Makes the HTTPS server request client certificates. Quarkus' own setting for this is fixed at
 * build time.
 */
@Singleton
public class ClientAuthentication {
  private final ClientAuth clientAuth;

  @Inject
  ClientAuthentication(MusterConfig config) {
    this(config.access().clientCertificates());
  }

  ClientAuthentication(ClientAuth clientAuth) {
    this.clientAuth = clientAuth;
  }

  /** Applies the setting to any TLS server. Fails the startup if a certificate or CA is missing. */
  void customize(NetServerOptions options) {
    if (clientAuth == ClientAuth.NONE) {
      return;
    }
    TrustOptions issuers = options.getTrustOptions();
    if (options.getKeyCertOptions() == null
        || issuers == null
        || issuers instanceof TrustAllOptions) {
      throw new CannotStartException(
          "muster.access.client-certificates="
              + clientAuth.name().toLowerCase(Locale.ROOT)
              + " requires a server certificate (quarkus.tls.key-store.pem.*) and the CA"
              + " certificates of the clients (quarkus.tls.trust-store.pem.certs).",
          null);
    }
    options.setClientAuth(clientAuth);
  }
}
