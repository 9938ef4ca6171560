package dev.muster.boot;

import io.quarkus.vertx.http.HttpServerOptionsCustomizer;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.OpenSSLEngineOptions;
import io.vertx.core.net.PemKeyCertOptions;
import jakarta.inject.Singleton;

/**
 * Serves HTTPS with BoringSSL where its library loads. It lacks some of the JDK's key types and
 * ignores a choice of TLS 1.3 ciphers, so setups that may depend on those keep the JDK's engine.
 */
@Singleton
record TlsEngine(MusterConfig config) implements HttpServerOptionsCustomizer {
  @Override
  public void customizeHttpsServer(HttpServerOptions options) {
    if (config.access().clientCertificates() == ClientAuth.NONE
        && options.getEnabledCipherSuites().isEmpty()
        && options.getKeyCertOptions() instanceof PemKeyCertOptions // Always RSA or EC.
        && OpenSSLEngineOptions.isAvailable()) {
      options.setSslEngineOptions(new OpenSSLEngineOptions());
    }
  }
}
