package dev.muster.protocol.zookeeper;

import static java.util.concurrent.TimeUnit.SECONDS;

import dev.muster.compat.zookeeper.ZnodeService;
import dev.muster.compat.zookeeper.model.ZnodeSession;
import dev.muster.protocol.zookeeper.sasl.SaslAuthenticator;
import dev.muster.store.memory.ClientMemory.Use;
import dev.muster.store.memory.Heap;
import dev.muster.store.memory.SocketBudget;
import dev.muster.subscription.ClientIdentity;
import io.micrometer.core.instrument.Timer;
import io.vertx.core.AbstractVerticle;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.SSLOptions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Accepts ZooKeeper client connections and closes stale ones. */
public final class ZooKeeperServer implements AutoCloseable {
  private static final Logger LOG = Logger.getLogger(ZooKeeperServer.class);
  private static final long SWEEP_MILLIS = 250;
  private static final long CLOSE_SECONDS = 5;

  /** The memory reserved per connection: 6.5 KiB when idle, plus small requests. */
  private static final long CONNECTION_BYTES = 10 << 10;

  private static final long TLS_BYTES = 8 << 10;

  private final Vertx vertx;
  private final ServerContext serverContext;
  private final ZooKeeperSettings settings;
  private final Map<String, Integer> connectionsByAddress = new ConcurrentHashMap<>();
  private final List<String> deployments = new CopyOnWriteArrayList<>();
  private volatile @Nullable NetServer tlsServer;
  private volatile @Nullable Long sweepTimerId;
  private long lastLeaderSeenMillis;

  public ZooKeeperServer(
      Vertx vertx,
      ZnodeService znodes,
      ZooKeeperSettings settings,
      @Nullable SaslAuthenticator sasl,
      Timer fsync) {
    this.vertx = vertx;
    this.settings = settings;
    this.serverContext = new ServerContext(znodes, settings, sasl, fsync);
  }

  /** Listens on the configured address and port. */
  public Future<Integer> listen() {
    return listen(new NetServerOptions().setHost(settings.address()).setPort(settings.port()));
  }

  /**
   * Listens on an additional port, with one event loop per processor.
   *
   * @param options may enable TLS, on at most one port
   * @return the bound port, or a failure such as {@link java.net.BindException} if it is in use
   */
  public Future<Integer> listen(NetServerOptions options) {
    if (sweepTimerId == null) {
      lastLeaderSeenMillis = serverContext.monotonicMillis();
      serverContext.view().subscribe();
      sweepTimerId = vertx.setPeriodic(SWEEP_MILLIS, timerId -> sweep());
    }
    DeploymentOptions deployment =
        new DeploymentOptions().setInstances(Runtime.getRuntime().availableProcessors());
    AtomicInteger port = new AtomicInteger();
    return vertx
        .deployVerticle(() -> new Listener(options, port), deployment)
        .map(id -> {
          deployments.add(id);
          return port.get();
        });
  }

  /** Replaces the certificate and trust store for new TLS connections. */
  public Future<?> updateTls(SSLOptions certificates) {
    NetServer server = tlsServer;
    return server == null ? Future.succeededFuture() : server.updateSSLOptions(certificates);
  }

  public int connections() {
    return serverContext.connections().size();
  }

  /** Returns a client for each session. The protocol carries neither a name nor a version. */
  public List<ClientIdentity> clients() {
    return serverContext.connections().stream()
        .filter(connection -> connection.session() != null)
        .map(ZooKeeperClientConnection::identity)
        .toList();
  }

  /** Learns that a client lists a service's instances, as of a revision. Must not block. */
  public interface InstanceListener {
    void onListed(ClientIdentity client, String servicePath, long revision);
  }

  /** Sets the listener. Call it before listening. */
  public void onInstancesListed(InstanceListener listener) {
    serverContext.setInstanceListener(listener);
  }

  /** Returns the number of requests since startup or the last reset, such as by {@code srst}. */
  public long requests() {
    return serverContext.stats().requests.sum();
  }

  /** Accepts connections on one event loop. */
  private final class Listener extends AbstractVerticle {
    private final NetServerOptions options;
    private final AtomicInteger port;

    private Listener(NetServerOptions options, AtomicInteger port) {
      this.options = options;
      this.port = port;
    }

    @Override
    public void start(Promise<Void> started) {
      NetServer server = vertx.createNetServer(options).connectHandler(this::accept);
      // In Vert.x, servers with the same negative port share one random port.
      int randomPort = options.isSsl() ? -2 : -1;
      if (options.isSsl()) {
        tlsServer = server;
      }
      server
          .exceptionHandler(ignored -> {})
          .listen(options.getPort() == 0 ? randomPort : options.getPort(), options.getHost())
          .onSuccess(bound -> port.set(bound.actualPort()))
          .<Void>mapEmpty()
          .onComplete(started);
    }

    private boolean tryAdmit(long bytes) {
      if (!SocketBudget.INSTANCE.tryAcquire()) {
        return false;
      }
      boolean fits = Heap.CLIENTS.tryReserve(Use.ZOOKEEPER_CONNECTIONS, bytes);
      if (!fits) {
        SocketBudget.INSTANCE.release();
      }
      return fits;
    }

    private void accept(NetSocket socket) {
      long bytes = CONNECTION_BYTES + (socket.isSsl() ? TLS_BYTES : 0);
      if (!tryAdmit(bytes)) {
        serverContext.stats().rejectedConnections.increment();
        var _ = socket.close(); // The client tries another node.
        return;
      }
      ZooKeeperClientConnection connection =
          new ZooKeeperClientConnection(
              serverContext, socket, context, serverContext.monotonicMillis());
      String address = connection.address();
      int addressConnections = connectionsByAddress.merge(address, 1, Integer::sum);
      serverContext.connections().add(connection);
      socket.exceptionHandler(ignored -> {}); // The close handler cleans up.
      socket.closeHandler(closed -> {
        connectionsByAddress.computeIfPresent(
            address, (key, count) -> count == 1 ? null : count - 1);
        Heap.CLIENTS.adjust(Use.ZOOKEEPER_CONNECTIONS, -bytes);
        SocketBudget.INSTANCE.release();
        connection.onClosed();
      });
      socket.drainHandler(ignored -> connection.onDrained());
      socket.handler(connection::onData);
      int max = settings.connectionsPerAddressMax();
      if (max > 0 && addressConnections > max) {
        serverContext.stats().rejectedConnections.increment();
        connection.close();
      }
    }
  }

  /** Periodically advances the view, updates read-only mode and closes stale connections. */
  private void sweep() {
    serverContext.view().subscribe();
    serverContext.view().advance();
    long now = serverContext.monotonicMillis();
    if (serverContext.znodes().clusterStatus().leader() != null) {
      lastLeaderSeenMillis = now;
    }
    boolean isLeaderless = now - lastLeaderSeenMillis > ZooKeeperLimits.LEADERLESS_MILLIS_MAX;
    serverContext.setReadOnly(
        isLeaderless && settings.readOnlyMode() && serverContext.znodes().hasState());

    for (ZooKeeperClientConnection connection : serverContext.connections()) {
      ZnodeSession session = connection.session();
      long idleMillis = now - connection.lastActivityMillis();
      long idleMillisMax =
          session == null
              ? ZooKeeperLimits.HANDSHAKE_MILLIS_MAX
              : (long) session.timeoutMillis() + settings.tickMillis();
      if (isLeaderless != connection.isReadOnly()
          || idleMillis > idleMillisMax
          || connection.caller().isRevokedOrExpired()
          || connection.hasLostSession()) {
        connection.closeAsync();
      }
    }
  }

  /**
   * Closes all connections; their sessions can resume on other nodes. Blocks, so do not call it on
   * an event loop.
   */
  @Override
  public void close() {
    Long timer = sweepTimerId;
    if (timer != null) {
      vertx.cancelTimer(timer);
    }
    serverContext.view().close();
    serverContext.connections().forEach(ZooKeeperClientConnection::closeAsync);
    for (String deployed : deployments) {
      try {
        vertx
            .undeploy(deployed)
            .toCompletionStage()
            .toCompletableFuture()
            .get(CLOSE_SECONDS, SECONDS);
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
      } catch (ExecutionException | TimeoutException failure) {
        LOG.debugf(failure, "The event loops have already stopped");
      }
    }
  }
}
