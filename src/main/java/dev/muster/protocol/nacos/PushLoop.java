package dev.muster.protocol.nacos;

import dev.muster.error.MusterException;
import dev.muster.service.Errors;
import dev.muster.service.RequestLimits;
import dev.muster.service.Workers;
import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.subscription.Cancellable;
import io.vertx.core.Vertx;
import java.time.Duration;

/** Repeats a poll and its push on a connection's event loop, and retries after a failure. */
abstract class PushLoop {
  static final Duration POLL_TIMEOUT = Duration.ofSeconds(RequestLimits.WAIT_SECONDS_MAX);
  private static final long RETRY_MILLIS = 1_000;

  private final NacosConnection connection;
  private final Vertx vertx;
  private final long pauseMillis;
  private long timer = -1;
  private Cancellable running = () -> {};

  PushLoop(NacosConnection connection, Vertx vertx, long pauseMillis) {
    this.connection = connection;
    this.vertx = vertx;
    this.pauseMillis = pauseMillis;
  }

  /** Waits for a change and pushes it. Returns false if the client did not accept the push. */
  abstract Uni<Boolean> deliverNext();

  final void restart(long delayMillis) {
    stop();
    if (connection.isEstablished()) {
      timer = vertx.setTimer(delayMillis, fired -> run());
    }
  }

  final void stop() {
    vertx.cancelTimer(timer);
    running.cancel();
  }

  private void run() {
    if (connection.isCongested()) {
      restart(RETRY_MILLIS);
      return;
    }
    running =
        Workers.resumeOnEventLoop(Uni.createFrom().<Boolean>deferred(this::deliverNext))
            .subscribe()
            .with(accepted -> restart(accepted ? pauseMillis : RETRY_MILLIS), this::onFailure);
  }

  /** A push cannot carry an error. After a reset, the client repeats its request and gets it. */
  private void onFailure(Throwable failure) {
    MusterException error = Errors.of(failure);
    if (NacosErrors.status(error) == NacosErrors.FORBIDDEN
        || FuzzyPattern.KEYS_LIMIT.equals(error.member("limit"))) {
      connection.reset();
    } else {
      restart(RETRY_MILLIS);
    }
  }
}
