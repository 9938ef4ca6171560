package dev.muster.service.watch;

import dev.muster.access.AccessNodes;
import dev.muster.store.core.Node;
import dev.muster.store.replicated.ReplicatedStore;
import io.quarkus.runtime.Startup;
import io.vertx.core.Vertx;
import jakarta.annotation.PreDestroy;
import jakarta.inject.Singleton;
import org.jspecify.annotations.Nullable;

/** Reauthorizes streams and long polls after access changes, so that a revocation ends them. */
@Singleton
@Startup
public class AccessChanges {
  /** Batches changes, because each check reauthorizes every waiting call. */
  private static final long CHECK_MILLIS = 1_000;

  private final ReplicatedStore store;
  private final WaitingCalls waiting;
  private final Vertx vertx;
  private final long timer;

  private @Nullable Node lastSeen;

  AccessChanges(ReplicatedStore store, WaitingCalls waiting, Vertx vertx) {
    this.store = store;
    this.waiting = waiting;
    this.vertx = vertx;
    this.timer = vertx.setPeriodic(CHECK_MILLIS, fired -> check());
  }

  private void check() {
    Node access = store.local().tree().find(AccessNodes.PATH);
    Node before = lastSeen;
    lastSeen = access;
    if (!AccessNodes.grantSameAccess(before, access)) {
      waiting.notifyAccessChanged();
    }
  }

  @PreDestroy
  void stop() {
    vertx.cancelTimer(timer);
  }
}
