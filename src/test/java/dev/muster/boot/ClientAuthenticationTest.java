package dev.muster.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quarkus.tls.runtime.TrustAllOptions;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import org.junit.jupiter.api.Test;

class ClientAuthenticationTest {
  private final HttpServerOptions server =
      new HttpServerOptions().setKeyCertOptions(new PemKeyCertOptions());

  private void customize(ClientAuth clientAuth) {
    new ClientAuthentication(clientAuth).customize(server);
  }

  @Test
  void requiresServerCertificateAndTrustedCa() {
    customize(ClientAuth.NONE);
    assertThrows(CannotStartException.class, () -> customize(ClientAuth.REQUEST));
    server.setTrustOptions(TrustAllOptions.INSTANCE);
    assertThrows(CannotStartException.class, () -> customize(ClientAuth.REQUIRED));
    server.setTrustOptions(new PemTrustOptions());
    customize(ClientAuth.REQUIRED);
    assertEquals(ClientAuth.REQUIRED, server.getClientAuth());
    server.setKeyCertOptions(null);
    assertThrows(CannotStartException.class, () -> customize(ClientAuth.REQUEST));
  }
}
