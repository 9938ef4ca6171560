package dev.muster.boot;

import dev.muster.access.Admittance;
import dev.muster.access.Tokens;
import dev.muster.boot.observe.CommandMeters;
import dev.muster.protocol.zookeeper.ZooKeeperServer;
import dev.muster.protocol.zookeeper.ZooKeeperSettings;
import dev.muster.protocol.zookeeper.sasl.SaslAuthenticator;
import dev.muster.service.Policy;
import dev.muster.service.access.AuthenticationService;
import dev.muster.service.znode.ZnodeAuthenticator;
import dev.muster.service.znode.ZnodeService;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.session.Sessions;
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
  private static final int USUAL_PORT = 2181;
  private static final long LISTEN_SECONDS = 10;

  /** The server, which is null if the adapter is disabled. */
  record ZooKeeper(@Nullable ZooKeeperServer server) {}

  @Produces
  @Singleton
  ZooKeeper zooKeeper(
      MusterConfig config,
      Vertx vertx,
      ReplicatedStore store,
      Sessions sessions,
      ZnodeAuthenticator authenticator,
      CommandMeters meters) {
    MusterConfig.ZooKeeper door = config.zookeeper();
    if (!door.enabled()) {
      return new ZooKeeper(null);
    }
    try {
      ZooKeeperSettings settings =
          ZooKeeperSettings.of(
              door.address(),
              door.port().orElse(USUAL_PORT),
              door.tick(),
              door.minSessionTimeout(),
              door.maxSessionTimeout(),
              door.requestBytes(),
              door.connectionsPerAddress(),
              door.superUser(),
              door.quotas(),
              door.readOnlyMode(),
              door.words());
      var znodes = new ZnodeService(store, sessions, authenticator, settings.enforcesQuotas());
      return new ZooKeeper(
          new ZooKeeperServer(
              vertx, znodes, settings, SaslAuthenticator.load(door.sasl()), meters.fsync()));
    } catch (IllegalArgumentException wrong) {
      throw StartFailures.wrongConfiguration(wrong);
    }
  }

  @Produces
  @Singleton
  ZnodeAuthenticator authenticator(
      MusterConfig config,
      Admittance admittance,
      Policy policy,
      AuthenticationService authentication,
      Tokens tokens) {
    boolean trusted = Exposure.trustsAllAt(config.zookeeper().address(), admittance);
    return new ZnodeAuthenticator(
        policy, authentication, tokens, trusted, config.zookeeper().superUser());
  }

  void start(
      @Observes StartupEvent event,
      ZooKeeper zooKeeper,
      HttpsTls tls,
      MusterConfig config,
      MeterRegistry registry)
      throws InterruptedException {
    ZooKeeperServer server = zooKeeper.server;
    if (server == null) {
      return;
    }
    MusterConfig.ZooKeeper door = config.zookeeper();
    boolean isServed =
        await(
            server.listen(),
            door.address() + " port " + door.port().orElse(USUAL_PORT),
            "muster.zookeeper.address and muster.zookeeper.port",
            door.port().isEmpty());
    if (door.tlsPort().isPresent()) {
      NetServerOptions secured =
          new NetServerOptions()
              .setHost(Exposure.host(ConfigProvider.getConfig()))
              .setPort(door.tlsPort().getAsInt());
      if (!tls.applyTo(secured)) {
        throw new CannotStartException(
            "muster.zookeeper.tls-port requires a server certificate (quarkus.tls.key-store.pem.*).",
            null);
      }
      String where = secured.getHost() + " port " + secured.getPort() + " (TLS)";
      isServed |= await(server.listen(secured), where, "muster.zookeeper.tls-port", false);
    }
    if (!isServed) {
      server.close();
      return;
    }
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
   * @param isUsual whether the port is the unconfigured default, so that a conflict is only a
   *     warning
   */
  private static boolean await(
      Future<Integer> listening, String where, String settings, boolean isUsual)
      throws InterruptedException {
    try {
      Integer port =
          listening.toCompletionStage().toCompletableFuture().get(LISTEN_SECONDS, TimeUnit.SECONDS);
      LOG.infof("Serving ZooKeeper clients at %s", where.replace(" port 0", " port " + port));
      return true;
    } catch (ExecutionException | TimeoutException failed) {
      Throwable cause = failed.getCause() == null ? failed : failed.getCause();
      if (cause instanceof BindException && isUsual) {
        // The port is often held by the ZooKeeper that Muster is about to replace.
        LOG.warnf(
            "Port %d is in use, so ZooKeeper clients are not served on it. Set"
                + " muster.zookeeper.port to a free port.",
            USUAL_PORT);
        return false;
      }
      throw new CannotStartException(
          "Cannot listen for ZooKeeper clients on "
              + where
              + ": "
              + StartFailures.oneLine(cause)
              + ". Check "
              + settings
              + ".",
          failed);
    }
  }

  void reloadCertificate(
      @Observes CertificateUpdatedEvent renewed, ZooKeeper zooKeeper, HttpsTls tls) {
    if (tls.isAffectedBy(renewed) && zooKeeper.server != null) {
      zooKeeper.server.renew(renewed.tlsConfiguration().getSSLOptions());
    }
  }

  void close(@Disposes ZooKeeper zooKeeper) {
    if (zooKeeper.server != null) {
      zooKeeper.server.close();
    }
  }
}
