package dev.muster.protocol.http;

import io.netty.channel.Channel;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.EventExecutorGroup;
import io.vertx.core.Vertx;
import io.vertx.core.impl.VertxInternal;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Connects the {@link AcceptGate}s of all listeners, which Netty creates, with the rest of the
 * node. Thread-safe.
 */
public final class AcceptGates {
  public static final AcceptGates INSTANCE = new AcceptGates();

  /** Ends a pause whose action hangs. */
  private static final long PAUSE_MILLIS_MAX = 10_000;

  /** Covers the startup, readiness and liveness probes, which may arrive together. */
  static final int PASSES_PER_PROBE = 3;

  private static final int PROBERS_MAX = 1_024;

  /** How many more connections from each address may skip the gates. */
  private final Map<String, AtomicInteger> probePasses = new ConcurrentHashMap<>();

  private final Queue<Channel> listeners = new ConcurrentLinkedQueue<>();
  private volatile boolean isStopping;
  private volatile boolean isPaused;
  private volatile Consumer<Duration> backlogListener = longestWait -> {};

  AcceptGates() {}

  /**
   * Runs an action while new connections are held back, once those that have passed a gate are set
   * up.
   */
  public synchronized void whilePaused(Vertx vertx, Runnable action) {
    isPaused = true;
    long limit = vertx.setTimer(PAUSE_MILLIS_MAX, fired -> isPaused = false);
    try {
      awaitSetups(vertx);
      action.run();
    } finally {
      vertx.cancelTimer(limit);
      isPaused = false;
    }
  }

  private static void awaitSetups(Vertx vertx) {
    // A connection goes from the acceptor's thread to an event loop, so this order misses none.
    var threads = (VertxInternal) vertx;
    for (EventExecutorGroup group :
        List.of(threads.getAcceptorEventLoopGroup(), threads.getEventLoopGroup())) {
      for (EventExecutor thread : group) {
        thread.submit(() -> {}).awaitUninterruptibly(PAUSE_MILLIS_MAX);
      }
    }
  }

  boolean isPaused() {
    return isPaused;
  }

  /**
   * Lets the next few connections from an address skip the gates, because it has sent a health
   * probe. A failed probe would move this node's load to the others. Clients that share the address
   * gain no more than those few connections.
   */
  void recordProbe(String address) {
    if (probePasses.size() >= PROBERS_MAX) {
      probePasses.clear(); // Those that still probe return within seconds.
    }
    probePasses.put(address, new AtomicInteger(PASSES_PER_PROBE));
  }

  boolean takeProbePass(Channel connection) {
    AtomicInteger passes =
        connection.remoteAddress() instanceof InetSocketAddress peer
            ? probePasses.get(peer.getAddress().getHostAddress())
            : null;
    return passes != null && passes.getAndUpdate(left -> Math.max(0, left - 1)) > 0;
  }

  void addListener(Channel listener) {
    listeners.add(listener);
    var _ = listener.closeFuture().addListener(closed -> listeners.remove(listener));
  }

  /** Refuses new connections, and leaves the established ones open. */
  public void closeListeners() {
    for (Channel listener : listeners) {
      var _ = listener.close();
    }
  }

  /** Closes each HTTP connection after its next response. */
  public void endKeepAlive() {
    isStopping = true;
  }

  boolean allowsKeepAlive() {
    return !isStopping;
  }

  /**
   * Sets a non-blocking callback that repeatedly gets the longest wait while clients queue up at a
   * gate.
   */
  public void onBacklog(Consumer<Duration> listener) {
    backlogListener = listener;
  }

  void reportBacklog(Duration longestWait) {
    backlogListener.accept(longestWait);
  }
}
