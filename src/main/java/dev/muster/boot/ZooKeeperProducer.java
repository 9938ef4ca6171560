package dev.muster.boot;

import dev.muster.access.identity.AuthenticationMode;
import dev.muster.access.token.Tokens;
import dev.muster.boot.observe.CommandMetrics;
import dev.muster.compat.zookeeper.ZnodeService;
import dev.muster.compat.zookeeper.model.ZnodeAuthenticator;
import dev.muster.protocol.zookeeper.ZooKeeperServer;
import dev.muster.protocol.zookeeper.ZooKeeperSettings;
import dev.muster.protocol.zookeeper.sasl.SaslAuthenticator;
import dev.muster.service.Policy;
import dev.muster.service.access.AuthenticationService;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.session.Sessions;
import dev.muster.subscription.InstanceCaching;
import dev.muster.subscription.SubscriptionRegistry;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.quarkus.runtime.StartupEvent;
import io.quarkus.tls.CertificateUpdatedEvent;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetServerOptions;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Disposes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.net.BindException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.eclipse.microprofile.config.ConfigProvider;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Creates and starts the ZooKeeper server, if it is enabled. */
class ZooKeeperProducer {
  private static final Logger LOG = Logger.getLogger("muster");
  private static final int DEFAULT_PORT = 2181;
  private static final long LISTEN_SECONDS = 10;

  /** The server, which is null if the adapter is disabled. */
  record OptionalZooKeeperServer(@Nullable ZooKeeperServer server) {}

  @Produces
  @Singleton
  OptionalZooKeeperServer zooKeeper(
      MusterConfig config,
      Vertx vertx,
      ReplicatedStore store,
      Sessions sessions,
      ZnodeAuthenticator authenticator,
      CommandMetrics metrics) {
    MusterConfig.ZooKeeper zooKeeperConfig = config.zookeeper();
    if (!zooKeeperConfig.enabled()) {
      return new OptionalZooKeeperServer(null);
    }
    try {
      ZooKeeperSettings settings =
          ZooKeeperSettings.of(
              zooKeeperConfig.address(),
              zooKeeperConfig.port().orElse(DEFAULT_PORT),
              zooKeeperConfig.tick(),
              zooKeeperConfig.minSessionTimeout(),
              zooKeeperConfig.maxSessionTimeout(),
              zooKeeperConfig.requestBytes(),
              zooKeeperConfig.connectionsPerAddress(),
              zooKeeperConfig.superUser(),
              zooKeeperConfig.quotas(),
              zooKeeperConfig.readOnlyMode(),
              zooKeeperConfig.words());
      var znodes = new ZnodeService(store, sessions, authenticator, settings.enforcesQuotas());
      return new OptionalZooKeeperServer(
          new ZooKeeperServer(
              vertx,
              znodes,
              settings,
              SaslAuthenticator.load(zooKeeperConfig.sasl()),
              metrics.fsync()));
    } catch (IllegalArgumentException invalid) {
      throw StartFailures.invalidConfiguration(invalid);
    }
  }

  @Produces
  @Singleton
  ZnodeAuthenticator authenticator(
      MusterConfig config,
      AuthenticationMode authenticationMode,
      Policy policy,
      AuthenticationService authentication,
      Tokens tokens) {
    boolean trusted =
        Exposure.trustsAnonymousClientsAt(config.zookeeper().address(), authenticationMode);
    return new ZnodeAuthenticator(
        policy, authentication, tokens, trusted, config.zookeeper().superUser());
  }

  void start(
      @Observes StartupEvent event,
      OptionalZooKeeperServer zooKeeper,
      HttpsTls tls,
      MusterConfig config,
      SubscriptionRegistry subscriptions,
      MeterRegistry registry)
      throws InterruptedException {
    ZooKeeperServer server = zooKeeper.server;
    if (server == null) {
      return;
    }
    server.onInstancesListed((client, service, revision) ->
        subscriptions.recordInstancesSent(client, service, revision, InstanceCaching.ON_DEMAND));
    MusterConfig.ZooKeeper zooKeeperConfig = config.zookeeper();
    FreePorts.checkAddress(zooKeeperConfig.address(), "muster.zookeeper.address");
    boolean isListening =
        awaitListening(
            server.listen(),
            zooKeeperConfig.address() + " port " + zooKeeperConfig.port().orElse(DEFAULT_PORT),
            "muster.zookeeper.address and muster.zookeeper.port",
            zooKeeperConfig.port().isEmpty());
    if (zooKeeperConfig.tlsPort().isPresent()) {
      NetServerOptions tlsOptions =
          new NetServerOptions()
              .setHost(Exposure.host(ConfigProvider.getConfig()))
              .setPort(zooKeeperConfig.tlsPort().getAsInt());
      if (!tls.applyTo(tlsOptions)) {
        throw new CannotStartException(
            "muster.zookeeper.tls-port requires a server certificate (quarkus.tls.key-store.pem.*).",
            null);
      }
      String endpoint = tlsOptions.getHost() + " port " + tlsOptions.getPort() + " (TLS)";
      isListening |=
          awaitListening(server.listen(tlsOptions), endpoint, "muster.zookeeper.tls-port", false);
    }
    if (!isListening) {
      server.close();
      return;
    }
    subscriptions.listConnections(server::clients);
    Gauge.builder("muster.zookeeper.connections", server, ZooKeeperServer::connections)
        .description("ZooKeeper clients connected to this node")
        .register(registry);
    FunctionCounter.builder("muster.zookeeper.requests", server, ZooKeeperServer::requests)
        .description("ZooKeeper requests received by this node")
        .register(registry);
  }

  /**
   * Waits until the server listens. Returns false if the default port is in use.
   *
   * @param settings the settings to name in an error
   * @param isDefaultPort whether the port is the unconfigured default, so that a conflict is only a
   *     warning
   */
  private static boolean awaitListening(
      Future<Integer> listening, String endpoint, String settings, boolean isDefaultPort)
      throws InterruptedException {
    try {
      Integer port =
          listening.toCompletionStage().toCompletableFuture().get(LISTEN_SECONDS, TimeUnit.SECONDS);
      LOG.infof("Serving ZooKeeper clients at %s", endpoint.replace(" port 0", " port " + port));
      return true;
    } catch (ExecutionException | TimeoutException failure) {
      Throwable cause = failure.getCause() == null ? failure : failure.getCause();
      if (cause instanceof BindException && isDefaultPort) {
        // The port is often held by the ZooKeeper that Muster is about to replace.
        LOG.warnf(
            "Port %d is in use, so ZooKeeper clients are not served on it. Set"
                + " muster.zookeeper.port to a free port.",
            DEFAULT_PORT);
        return false;
      }
      throw new CannotStartException(
          "Cannot listen for ZooKeeper clients on %s: %s. Check %s."
              .formatted(endpoint, StartFailures.oneLine(cause), settings),
          failure);
    }
  }

  void reloadCertificate(
      @Observes CertificateUpdatedEvent renewed, OptionalZooKeeperServer zooKeeper, HttpsTls tls) {
    if (tls.isAffectedBy(renewed) && zooKeeper.server != null) {
      CertificateReload.await(
          zooKeeper.server.updateTls(renewed.tlsConfiguration().getSSLOptions()), "ZooKeeper");
    }
  }

  void close(@Disposes OptionalZooKeeperServer zooKeeper) {
    if (zooKeeper.server != null) {
      zooKeeper.server.close();
    }
  }
}
