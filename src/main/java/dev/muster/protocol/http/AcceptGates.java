package dev.muster.protocol.http;

import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.EventExecutorGroup;
import io.vertx.core.Vertx;
import io.vertx.core.impl.VertxInternal;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Connects the {@link AcceptGate}s of all listeners, which Netty creates, with the rest of the
 * node. Thread-safe.
 */
public final class AcceptGates {
  public static final AcceptGates INSTANCE = new AcceptGates();

  /** Ends a pause whose owner has failed before it could resume. */
  private static final long PAUSE_MILLIS_MAX = 10_000;

  private final Queue<Object> pauses = new ConcurrentLinkedQueue<>();
  private volatile Runnable backlogListener = () -> {};

  AcceptGates() {}

  /** Holds back new connections, and blocks until those that have passed a gate are set up. */
  public void pause(Object owner, Vertx vertx) {
    pauses.add(owner);
    vertx.setTimer(PAUSE_MILLIS_MAX, fired -> resume(owner));
    // A connection goes from the acceptor's thread to an event loop, so this order misses none.
    var threads = (VertxInternal) vertx;
    for (EventExecutorGroup group :
        List.of(threads.getAcceptorEventLoopGroup(), threads.getEventLoopGroup())) {
      for (EventExecutor thread : group) {
        thread.submit(() -> {}).awaitUninterruptibly(PAUSE_MILLIS_MAX);
      }
    }
  }

  public void resume(Object owner) {
    pauses.removeIf(each -> each == owner);
  }

  boolean isPaused() {
    return !pauses.isEmpty();
  }

  /** Sets a non-blocking callback that runs repeatedly while clients queue up at a gate. */
  public void onBacklog(Runnable listener) {
    backlogListener = listener;
  }

  void reportBacklog() {
    backlogListener.run();
  }
}
