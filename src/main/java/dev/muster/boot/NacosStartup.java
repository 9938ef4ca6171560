package dev.muster.boot;

import dev.muster.protocol.nacos.NacosConfig;
import dev.muster.protocol.nacos.NacosServer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.quarkus.runtime.StartupEvent;
import io.quarkus.tls.CertificateUpdatedEvent;
import io.vertx.core.http.HttpServerOptions;
import jakarta.annotation.Priority;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import jakarta.interceptor.Interceptor;
import java.net.BindException;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.eclipse.microprofile.config.Config;
import org.jboss.logging.Logger;

/** Opens the Nacos gRPC port with the address and TLS settings of the HTTP API. */
@Singleton
class NacosStartup {
  private static final Logger LOG = Logger.getLogger("muster");
  private static final int PORT_OFFSET = 1_000;
  private static final int PORT_MAX = 65_535;
  private static final long LISTEN_SECONDS = 30;

  private final Config config;
  private final NacosServer server;
  private final HttpsTls tls;

  NacosStartup(Config config, NacosServer server, HttpsTls tls) {
    this.config = config;
    this.server = server;
    this.tls = tls;
  }

  /**
   * Runs after the other protocols have started, so that a derived port cannot take one of theirs.
   */
  void start(
      @Observes @Priority(Interceptor.Priority.LIBRARY_AFTER) StartupEvent event,
      NacosConfig nacos,
      MeterRegistry registry)
      throws InterruptedException {
    if (!nacos.enabled()) {
      return;
    }
    String host = Exposure.host(config);
    boolean secure = tls.hasCertificate();
    int httpPort = httpPort(secure);
    int port = nacos.port().orElse(httpPort <= 0 ? 0 : httpPort + PORT_OFFSET);
    try {
      server
          .listen(options(host, port))
          .toCompletionStage()
          .toCompletableFuture()
          .get(LISTEN_SECONDS, TimeUnit.SECONDS);
    } catch (BindException | ExecutionException | TimeoutException failure) {
      String problem =
          "Cannot listen for Nacos clients on %s port %s: %s. Check muster.nacos.port, or set muster.nacos.enabled=false."
              .formatted(
                  host,
                  port,
                  StartFailures.oneLine(Objects.requireNonNullElse(failure.getCause(), failure)));
      if (nacos.port().isPresent()) {
        throw new CannotStartException(problem, failure);
      }
      LOG.warn(problem);
      return;
    }
    LOG.infof("Serving Nacos clients at %s port %d%s", host, server.port(), secure ? " (TLS)" : "");
    Gauge.builder("muster.nacos.connections", server, NacosServer::connections)
        .description("Nacos gRPC clients connected to this node")
        .register(registry);
  }

  void reloadCertificate(@Observes CertificateUpdatedEvent renewed) {
    if (tls.isAffectedBy(renewed)) {
      CertificateReload.await(
          server.updateTls(renewed.tlsConfiguration().getSSLOptions()), "Nacos");
    }
  }

  private HttpServerOptions options(String host, int port) throws BindException {
    if (port < 0 || port > PORT_MAX) {
      throw new BindException("the port is out of range");
    }
    // Vert.x would share the socket between both servers instead of failing.
    if (port != 0 && (port == httpPort(false) || port == httpPort(tls.hasCertificate()))) {
      throw new BindException("the HTTP API uses that port");
    }
    var options = new HttpServerOptions().setHost(host).setPort(port);
    if (!tls.applyTo(options)
        && !config
            .getOptionalValue("quarkus.http.insecure-requests", String.class)
            .orElse("enabled")
            .equalsIgnoreCase("enabled")) {
      throw new BindException("plain HTTP is disabled and quarkus.tls.key-store is not set");
    }
    return options;
  }

  private int httpPort(boolean secure) {
    return config.getValue(secure ? "quarkus.http.ssl-port" : "quarkus.http.port", Integer.class);
  }
}
