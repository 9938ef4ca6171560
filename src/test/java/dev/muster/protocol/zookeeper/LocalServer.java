package dev.muster.protocol.zookeeper;

import dev.muster.access.Authority;
import dev.muster.access.Holders;
import dev.muster.access.Tokens;
import dev.muster.audit.Attempt;
import dev.muster.duty.MemoryHeartbeats;
import dev.muster.ledger.LocalLedger;
import dev.muster.ledger.Steps;
import dev.muster.ledger.Turns;
import dev.muster.session.Sessions;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;

/** This door over a ledger of one process, and ZooKeeper's own clients to it. */
final class LocalServer implements Contestant {
  private static final int SESSION_MILLIS = 30_000;
  private static final long PATIENCE_SECONDS = 30;

  final ExecutorService executor = Executors.newFixedThreadPool(2);
  final LocalLedger ledger = new LocalLedger(System::currentTimeMillis, executor);
  final Steps steps = new Steps(ledger, new Turns());
  final AtomicLong now = new AtomicLong(System.currentTimeMillis());
  final Tokens tokens = new Tokens(ledger, steps, now::get);

  /** As the audit trail is told. */
  final Queue<Attempt> refused = new ConcurrentLinkedQueue<>();

  private final Vertx vertx = Vertx.vertx();
  final ZooKeeperServer server;
  private final int port;
  private final List<ZooKeeper> clients = new ArrayList<>();

  LocalServer() throws Exception {
    this(new TestSettings().build(), true);
  }

  /**
   * @param trusted whether who shows nothing may do everything
   */
  LocalServer(ZooKeeperSettings settings, boolean trusted) throws Exception {
    server =
        new ZooKeeperServer(
            vertx,
            ledger,
            new Sessions(ledger, new MemoryHeartbeats()),
            new Visitors(ledger, tokens, new Holders(), new Authority(), trusted, refused::add),
            settings);
    port =
        server
            .listen()
            .toCompletionStage()
            .toCompletableFuture()
            .get(PATIENCE_SECONDS, TimeUnit.SECONDS);
  }

  @Override
  public InetSocketAddress address() {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  int port() {
    return port;
  }

  /** A client that is connected. */
  ZooKeeper connect() throws Exception {
    return connect(event -> {});
  }

  ZooKeeper connect(Watcher watcher) throws Exception {
    return connect(port, watcher, new ZKClientConfig());
  }

  ZooKeeper connect(int at, Watcher watcher, ZKClientConfig config) throws Exception {
    CountDownLatch connected = new CountDownLatch(1);
    ZooKeeper client =
        new ZooKeeper(
            "127.0.0.1:" + at,
            SESSION_MILLIS,
            event -> {
              if (event.getState() == Watcher.Event.KeeperState.SyncConnected) {
                connected.countDown();
              }
              watcher.process(event);
            },
            config);
    clients.add(client);
    if (!connected.await(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
      throw new IOException("no connection");
    }
    return client;
  }

  /** A client that is content with reading; connected soon, to what there is. */
  ZooKeeper connectReader(Watcher watcher) throws IOException {
    ZooKeeper client = new ZooKeeper("127.0.0.1:" + port, SESSION_MILLIS, watcher, true);
    clients.add(client);
    return client;
  }

  @Override
  public void close() {
    try {
      for (ZooKeeper client : clients) {
        client.close();
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
    server.close();
    vertx.close().toCompletionStage().toCompletableFuture().join();
    ledger.close();
    executor.shutdownNow();
  }
}
