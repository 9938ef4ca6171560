package dev.muster.boot;

import dev.muster.protocol.http.AcceptGates;
import dev.muster.protocol.http.DirectEntry;
import dev.muster.protocol.nacos.NacosServer;
import dev.muster.service.watch.WaitingCalls;
import dev.muster.store.replicated.ReplicatedStore;
import io.quarkus.runtime.LaunchMode;
import io.quarkus.runtime.ShutdownDelayInitiatedEvent;
import io.quarkus.runtime.shutdown.ShutdownConfig;
import io.vertx.core.Vertx;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Sends a stopping node's clients away one after another, so that they do not all arrive at the
 * other nodes together. It runs before {@code quarkus.shutdown.delay} begins.
 */
@Singleton
record GracefulStop(
    WaitingCalls waiting,
    DirectEntry direct,
    NacosServer nacos,
    ReplicatedStore store,
    ShutdownConfig config,
    Vertx vertx) {
  private static final long GAP_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(20);

  /** The usual interval of heartbeats. Their responses close a connection too. */
  private static final long TOTAL_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

  void stop(@Observes ShutdownDelayInitiatedEvent event) {
    direct.close();
    List<Runnable> departures = new ArrayList<>(waiting.beginDrain());
    departures.addAll(nacos.beginDrain());
    Collections.shuffle(departures);
    long delayMillis = config.delay().orElse(Duration.ZERO).toMillis();
    // In tests and development mode, the gates outlive this application.
    if (LaunchMode.current() == LaunchMode.NORMAL) {
      AcceptGates.INSTANCE.endKeepAlive();
      // With a delay, a load balancer may still route to this node.
      if (delayMillis == 0) {
        AcceptGates.INSTANCE.closeListeners();
      }
    }
    if (store.status().members().size() > 1) {
      pace(departures, System::nanoTime, LockSupport::parkNanos);
    } else {
      departures.forEach(Runnable::run); // Waiting would only lengthen the outage.
    }
    // A client that returns meanwhile waits until then. An immediate response would make it spin.
    vertx.setTimer(Math.max(1, delayMillis), fired -> waiting.drain(true));
    config.timeout().ifPresent(direct::awaitResponses);
  }

  /** Runs the actions at even intervals, and catches up if the thread falls behind. */
  static void pace(List<Runnable> actions, LongSupplier clockNanos, LongConsumer sleepNanos) {
    long dueNanos = clockNanos.getAsLong();
    for (Runnable action : actions) {
      sleepNanos.accept(Math.max(0, dueNanos - clockNanos.getAsLong()));
      action.run();
      dueNanos += Math.min(GAP_NANOS_MAX, TOTAL_NANOS_MAX / actions.size());
    }
  }
}
