package dev.muster.boot;

import dev.muster.protocol.http.AcceptGates;
import io.quarkus.tls.CertificateUpdatedEvent;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import jakarta.annotation.Priority;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.util.concurrent.CompletionException;
import org.jboss.logging.Logger;

/**
 * Holds back new connections while the listeners reload their certificate. Vert.x has no TLS
 * context during that time, and would close them.
 */
@Singleton
final class CertificateReload {
  private static final Logger LOG = Logger.getLogger(CertificateReload.class);

  void before(@Observes @Priority(0) CertificateUpdatedEvent reload, Vertx vertx) {
    AcceptGates.INSTANCE.pause(reload, vertx);
  }

  void after(@Observes @Priority(Integer.MAX_VALUE) CertificateUpdatedEvent reload) {
    AcceptGates.INSTANCE.resume(reload);
  }

  /** Blocks a listener's observer of the event until its update has ended, and logs a failure. */
  static void await(Future<?> update, String protocol) {
    try {
      update.toCompletionStage().toCompletableFuture().join();
    } catch (CompletionException e) {
      LOG.errorf(e.getCause(), "Cannot load the renewed certificate for %s clients", protocol);
    }
  }
}
