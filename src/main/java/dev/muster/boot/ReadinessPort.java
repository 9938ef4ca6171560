package dev.muster.boot;

import dev.muster.boot.observe.ReadinessCheck;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.StartupEvent;
import io.quarkus.vertx.http.HttpServerStart;
import io.quarkus.vertx.http.HttpsServerStart;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.ObservesAsync;
import jakarta.inject.Singleton;
import java.util.concurrent.CompletionException;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Readiness;
import org.jspecify.annotations.Nullable;

/**
 * Serves the readiness probe on a port and an event loop of its own, without TLS or a body.
 *
 * <p>On a node that is short of CPU, one change for thousands of clients occupies the other event
 * loops for longer than a probe waits. The liveness probe stays on those, so that it fails if they
 * hang.
 */
@Singleton
final class ReadinessPort {
  private final ReadinessCheck check;
  private volatile boolean servesClients;
  private volatile @Nullable Vertx ownLoop;

  ReadinessPort(@Readiness ReadinessCheck check) {
    this.check = check;
  }

  void start(@Observes StartupEvent event, MusterConfig muster, Config config) {
    muster.readiness().port().ifPresent(port -> listen(Exposure.host(config), port));
  }

  void onHttp(@ObservesAsync HttpServerStart event) {
    servesClients = true;
  }

  void onHttps(@ObservesAsync HttpsServerStart event) {
    servesClients = true;
  }

  void stop(@Observes ShutdownEvent event) {
    if (ownLoop != null) {
      ownLoop.close();
    }
  }

  private void listen(String host, int port) {
    var noFiles =
        new FileSystemOptions().setClassPathResolvingEnabled(false).setFileCachingEnabled(false);
    ownLoop = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1).setFileSystemOptions(noFiles));
    try {
      ownLoop
          .createHttpServer(
              new HttpServerOptions()
                  .setHost(host)
                  .setPort(port)
                  .setIdleTimeout(30)
                  .setHttp2ClearTextEnabled(false))
          .requestHandler(this::respond)
          .listen()
          .toCompletionStage()
          .toCompletableFuture()
          .join();
    } catch (CompletionException | IllegalArgumentException failure) {
      throw new CannotStartException(
          "Cannot listen for probes on %s port %d: %s. Check muster.readiness.port."
              .formatted(host, port, StartFailures.oneLine(failure)),
          failure);
    }
  }

  private void respond(HttpServerRequest request) {
    if (!"/q/health/ready".equals(request.path())) {
      request.response().setStatusCode(404).end();
      return;
    }
    check
        .call()
        .map(health -> servesClients && health.getStatus() == HealthCheckResponse.Status.UP)
        .subscribe()
        .with(isReady -> request.response().setStatusCode(isReady ? 200 : 503).end());
  }
}
