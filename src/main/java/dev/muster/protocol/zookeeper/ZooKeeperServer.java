package dev.muster.protocol.zookeeper;

import static java.util.concurrent.TimeUnit.SECONDS;

import dev.muster.service.znode.ZnodeService;
import dev.muster.service.znode.ZnodeSession;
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

/** Serves ZooKeeper's clients. */
public final class ZooKeeperServer implements AutoCloseable {
  private static final Logger LOG = Logger.getLogger(ZooKeeperServer.class);
  private static final long SWEEP_MILLIS = 250;
  private static final long CLOSE_SECONDS = 5;

  private final Vertx vertx;
  private final ServerContext shared;
  private final ZooKeeperSettings settings;
  private final Map<String, Integer> byAddress = new ConcurrentHashMap<>();
  private final List<String> deployments = new CopyOnWriteArrayList<>();
  private volatile @Nullable NetServer secured;
  private volatile @Nullable Long sweeper;
  private long ledAtMillis;

  /** Listens nowhere yet. */
  public ZooKeeperServer(Vertx vertx, ZnodeService znodes, ZooKeeperSettings settings) {
    this.vertx = vertx;
    this.settings = settings;
    this.shared = new ServerContext(znodes, settings);
  }

  /** As {@link #listen(NetServerOptions)}, where the settings say. */
  public Future<Integer> listen() {
    return listen(new NetServerOptions().setHost(settings.address()).setPort(settings.port()));
  }

  /**
   * Begins to serve at one more port, on as many event loops as there are processors.
   *
   * @param at with a certificate to serve by TLS, which is for one port at most
   * @return the port; failed with {@link java.net.BindException}, for one, if it is taken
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

  /** Has new connections by TLS served with another certificate, or checked by others. */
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

  /** How many clients are connected. */
  public int connections() {
    return shared.connections().size();
  }

  /** How many requests there were, unless somebody has reset that by {@code srst}. */
  public long requests() {
    return shared.stats().requests();
  }

  /** One event loop's part. */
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
      // All share one port, also one that is free: that is what negative numbers are for.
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
      Connection connection = new Connection(shared, socket, context, shared.nowMillis());
      String address = connection.address();
      int ofAddress = byAddress.merge(address, 1, Integer::sum);
      shared.connections().add(connection);
      socket.exceptionHandler(broken -> {}); // the close handler follows
      socket.closeHandler(
          closed -> {
            byAddress.computeIfPresent(address, (same, count) -> count == 1 ? null : count - 1);
            connection.ended();
          });
      socket.drainHandler(taken -> connection.drained());
      socket.handler(connection::received);
      int max = settings.connectionsPerAddressMax();
      if (max > 0 && ofAddress > max) {
        connection.close();
      }
    }
  }

  /** Looks after what nobody asks for. */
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
          session == null ? ZooKeeperLimits.HANDSHAKE_MILLIS_MAX : session.timeoutMillis();
      if (isCutOff != connection.isReadOnly()
          || silent > allowed
          || connection.caller().isRevokedOrExpired()
          || connection.hasLostItsSession()) {
        connection.closeSoon();
      }
    }
  }

  /** Closes all connections; their sessions go on elsewhere. Not to be called on an event loop. */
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
