package dev.muster.protocol.zookeeper;

import static java.util.concurrent.TimeUnit.SECONDS;

import dev.muster.protocol.zookeeper.sasl.SaslAuthenticator;
import dev.muster.service.znode.ZnodeService;
import dev.muster.service.znode.ZnodeSession;
import dev.muster.store.memory.ClientMemory.Use;
import dev.muster.store.memory.Heap;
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
  private final ServerContext shared;
  private final ZooKeeperSettings settings;
  private final Map<String, Integer> byAddress = new ConcurrentHashMap<>();
  private final List<String> deployments = new CopyOnWriteArrayList<>();
  private volatile @Nullable NetServer secured;
  private volatile @Nullable Long sweeper;
  private long ledAtMillis;

  public ZooKeeperServer(
      Vertx vertx,
      ZnodeService znodes,
      ZooKeeperSettings settings,
      @Nullable SaslAuthenticator sasl,
      Timer fsync) {
    this.vertx = vertx;
    this.settings = settings;
    this.shared = new ServerContext(znodes, settings, sasl, fsync);
  }

  /** Listens on the configured address and port. */
  public Future<Integer> listen() {
    return listen(new NetServerOptions().setHost(settings.address()).setPort(settings.port()));
  }

  /**
   * Listens on an additional port, with one event loop per processor.
   *
   * @param at may enable TLS, on at most one port
   * @return the bound port, or a failure such as {@link java.net.BindException} if it is in use
   */
  public Future<Integer> listen(NetServerOptions at) {
    if (sweeper == null) {
      ledAtMillis = shared.nowMillis();
      shared.view().subscribe();
      sweeper = vertx.setPeriodic(SWEEP_MILLIS, now -> sweep());
    }
    DeploymentOptions everywhere =
        new DeploymentOptions().setInstances(Runtime.getRuntime().availableProcessors());
    AtomicInteger port = new AtomicInteger();
    return vertx
        .deployVerticle(() -> new Listener(at, port), everywhere)
        .map(
            id -> {
              deployments.add(id);
              return port.get();
            });
  }

  /** Replaces the certificate and trust store for new TLS connections. */
  public void renew(SSLOptions certificates) {
    NetServer server = secured;
    if (server != null) {
      server
          .updateSSLOptions(certificates)
          .onFailure(
              failed ->
                  LOG.errorf(failed, "Cannot load the renewed certificate for ZooKeeper clients"));
    }
  }

  public int connections() {
    return shared.connections().size();
  }

  /** Returns the number of requests since startup or the last reset, such as by {@code srst}. */
  public long requests() {
    return shared.stats().requests();
  }

  /** Accepts connections on one event loop. */
  private final class Listener extends AbstractVerticle {
    private final NetServerOptions at;
    private final AtomicInteger port;

    private Listener(NetServerOptions at, AtomicInteger port) {
      this.at = at;
      this.port = port;
    }

    @Override
    public void start(Promise<Void> started) {
      NetServer server = vertx.createNetServer(at).connectHandler(this::connected);
      // In Vert.x, servers with the same negative port share one random port.
      int any = at.isSsl() ? -2 : -1;
      if (at.isSsl()) {
        secured = server;
      }
      server
          .exceptionHandler(broken -> {})
          .listen(at.getPort() == 0 ? any : at.getPort(), at.getHost())
          .onSuccess(bound -> port.set(bound.actualPort()))
          .<Void>mapEmpty()
          .onComplete(started);
    }

    private void connected(NetSocket socket) {
      long bytes = CONNECTION_BYTES + (socket.isSsl() ? TLS_BYTES : 0);
      if (!Heap.CLIENTS.tryReserve(Use.ZOOKEEPER_CONNECTIONS, bytes)) {
        shared.stats().rejectedConnections.increment();
        var unused = socket.close(); // The client tries another node.
        return;
      }
      Connection connection = new Connection(shared, socket, context, shared.nowMillis());
      String address = connection.address();
      int ofAddress = byAddress.merge(address, 1, Integer::sum);
      shared.connections().add(connection);
      socket.exceptionHandler(broken -> {}); // The close handler cleans up.
      socket.closeHandler(
          closed -> {
            byAddress.computeIfPresent(address, (same, count) -> count == 1 ? null : count - 1);
            Heap.CLIENTS.adjust(Use.ZOOKEEPER_CONNECTIONS, -bytes);
            connection.ended();
          });
      socket.drainHandler(taken -> connection.drained());
      socket.handler(connection::received);
      int max = settings.connectionsPerAddressMax();
      if (max > 0 && ofAddress > max) {
        shared.stats().rejectedConnections.increment();
        connection.close();
      }
    }
  }

  /** Periodically advances the view, updates read-only mode and closes stale connections. */
  private void sweep() {
    shared.view().subscribe();
    shared.view().advance();
    long now = shared.nowMillis();
    if (shared.znodes().clusterStatus().leader() != null) {
      ledAtMillis = now;
    }
    boolean isCutOff = now - ledAtMillis > ZooKeeperLimits.LEADERLESS_MILLIS_MAX;
    shared.setReadOnly(isCutOff && settings.readOnlyMode());

    for (Connection connection : shared.connections()) {
      ZnodeSession session = connection.session();
      long silent = now - connection.heardAtMillis();
      long allowed =
          session == null
              ? ZooKeeperLimits.HANDSHAKE_MILLIS_MAX
              : (long) session.timeoutMillis() + settings.tickMillis();
      if (isCutOff != connection.isReadOnly()
          || silent > allowed
          || connection.caller().isRevokedOrExpired()
          || connection.hasLostItsSession()) {
        connection.closeSoon();
      }
    }
  }

  /**
   * Closes all connections; their sessions can resume on other nodes. Blocks, so do not call it on
   * an event loop.
   */
  @Override
  public void close() {
    Long sweeping = sweeper;
    if (sweeping != null) {
      vertx.cancelTimer(sweeping);
    }
    shared.view().close();
    shared.connections().forEach(Connection::closeSoon);
    for (String deployed : deployments) {
      try {
        vertx
            .undeploy(deployed)
            .toCompletionStage()
            .toCompletableFuture()
            .get(CLOSE_SECONDS, SECONDS);
      } catch (InterruptedException stopped) {
        Thread.currentThread().interrupt();
      } catch (ExecutionException | TimeoutException gone) {
        LOG.debugf(gone, "The event loops have already stopped");
      }
    }
  }
}
