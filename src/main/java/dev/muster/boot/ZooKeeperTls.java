package dev.muster.boot;

import io.quarkus.tls.CertificateUpdatedEvent;
import io.quarkus.tls.TlsConfiguration;
import io.quarkus.tls.TlsConfigurationRegistry;
import io.quarkus.tls.runtime.config.TlsConfigUtils;
import io.vertx.core.net.NetServerOptions;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.util.Optional;
import org.eclipse.microprofile.config.ConfigProvider;

/**
 * Gives the ZooKeeper TLS port the address and certificates of the HTTPS API, including renewals.
 */
@Singleton
class ZooKeeperTls {
  private final TlsConfigurationRegistry registry;
  private final ClientAuthentication clients;

  ZooKeeperTls(TlsConfigurationRegistry registry, ClientAuthentication clients) {
    this.registry = registry;
    this.clients = clients;
  }

  private Optional<TlsConfiguration> configuration() {
    return ConfigProvider.getConfig()
        .getOptionalValue("quarkus.http.tls-configuration-name", String.class)
        .map(registry::get)
        .orElseGet(registry::getDefault);
  }

  /**
   * Returns the listener's options.
   *
   * @throws CannotStartException if there is no server certificate
   */
  NetServerOptions options(int port) {
    TlsConfiguration tls =
        configuration()
            .filter(configured -> configured.getKeyStoreOptions() != null)
            .orElseThrow(
                () ->
                    new CannotStartException(
                        StartFailures.CONFIGURATION,
                        "muster.zookeeper.tls-port requires a server certificate"
                            + " (quarkus.tls.key-store.pem.*).",
                        null));
    NetServerOptions options =
        new NetServerOptions().setHost(Exposure.host(ConfigProvider.getConfig())).setPort(port);
    TlsConfigUtils.configure(options, tls);
    clients.customize(options);
    return options;
  }

  void renew(@Observes CertificateUpdatedEvent renewed, ZooKeeperProducer.ZooKeeper zooKeeper) {
    boolean isOurs =
        configuration().filter(tls -> renewed.name().equals(tls.getName())).isPresent();
    if (isOurs && zooKeeper.server != null) {
      zooKeeper.server.renew(renewed.tlsConfiguration().getSSLOptions());
    }
  }
}
