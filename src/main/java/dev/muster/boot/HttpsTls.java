package dev.muster.boot;

import io.quarkus.tls.CertificateUpdatedEvent;
import io.quarkus.tls.TlsConfiguration;
import io.quarkus.tls.TlsConfigurationRegistry;
import io.quarkus.tls.runtime.config.TlsConfigUtils;
import io.quarkus.vertx.http.HttpServerOptionsCustomizer;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.OpenSSLEngineOptions;
import io.vertx.core.net.PemKeyCertOptions;
import jakarta.inject.Singleton;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.Config;

/** The TLS settings of the HTTPS API, which the ZooKeeper and Nacos ports share. */
@Singleton
record HttpsTls(Config config, TlsConfigurationRegistry registry, ClientAuthentication clients)
    implements HttpServerOptionsCustomizer {
  /** Prefers BoringSSL, unless the setup may need a key type or cipher that only the JDK has. */
  @Override
  public void customizeHttpsServer(HttpServerOptions options) {
    clients.customize(options);
    if (options.getClientAuth() == ClientAuth.NONE
        && options.getEnabledCipherSuites().isEmpty()
        && options.getKeyCertOptions() instanceof PemKeyCertOptions // Always RSA or EC.
        && OpenSSLEngineOptions.isAvailable()) {
      options.setSslEngineOptions(new OpenSSLEngineOptions());
    }
  }

  boolean hasCertificate() {
    return configuration().isPresent();
  }

  /** Enables TLS on a listener. Returns false and changes nothing without a server certificate. */
  boolean applyTo(NetServerOptions options) {
    Optional<TlsConfiguration> tls = configuration();
    if (tls.isPresent()) {
      TlsConfigUtils.configure(options, tls.get());
      clients.customize(options);
    }
    return tls.isPresent();
  }

  /** Returns the server's certificates, with the issuers that it sends. */
  List<X509Certificate> certificates() throws KeyStoreException {
    List<X509Certificate> all = new ArrayList<>();
    KeyStore store = configuration().map(TlsConfiguration::getKeyStore).orElse(null);
    if (store != null) {
      for (String alias : Collections.list(store.aliases())) {
        Stream.ofNullable(store.getCertificateChain(alias))
            .flatMap(Stream::of)
            .forEach(each -> all.add((X509Certificate) each));
      }
    }
    return all;
  }

  /** Returns the CAs of the clients' certificates. */
  List<X509Certificate> clientAuthorities() throws KeyStoreException {
    List<X509Certificate> all = new ArrayList<>();
    KeyStore store = configuration().map(TlsConfiguration::getTrustStore).orElse(null);
    if (store != null) {
      for (String alias : Collections.list(store.aliases())) {
        if (store.getCertificate(alias) instanceof X509Certificate authority) {
          all.add(authority);
        }
      }
    }
    return all;
  }

  boolean isAffectedBy(CertificateUpdatedEvent renewal) {
    return configuration().filter(tls -> renewal.name().equals(tls.getName())).isPresent();
  }

  private Optional<TlsConfiguration> configuration() {
    return config
        .getOptionalValue("quarkus.http.tls-configuration-name", String.class)
        .map(registry::get)
        .orElseGet(registry::getDefault)
        .filter(tls -> tls.getKeyStoreOptions() != null);
  }
}
