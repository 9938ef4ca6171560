package dev.muster.protocol.zookeeper;

import dev.muster.access.Admittance;
import dev.muster.access.Authority;
import dev.muster.access.Holders;
import dev.muster.access.RateLimiter;
import dev.muster.access.SignIns;
import dev.muster.access.Tokens;
import dev.muster.access.Users;
import dev.muster.audit.Attempt;
import dev.muster.audit.Journal;
import dev.muster.audit.Outcome;
import dev.muster.protocol.zookeeper.sasl.SaslAuthenticator;
import dev.muster.service.Policy;
import dev.muster.service.RateLimits;
import dev.muster.service.access.AuthenticationService;
import dev.muster.service.znode.ZnodeAuthenticator;
import dev.muster.service.znode.ZnodeService;
import dev.muster.store.leader.MemoryHeartbeats;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.Steps;
import dev.muster.store.replicated.Turns;
import dev.muster.store.session.Sessions;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.jspecify.annotations.Nullable;

/**
 * Muster's ZooKeeper adapter on an in-process store. It also creates and closes official ZooKeeper
 * clients.
 */
final class LocalServer implements Contestant {
  private static final int SESSION_MILLIS = 30_000;
  private static final long PATIENCE_SECONDS = 30;

  final ExecutorService executor = Executors.newFixedThreadPool(2);
  final LocalStore store = new LocalStore(System::currentTimeMillis, executor);
  final MemoryHeartbeats heartbeats = new MemoryHeartbeats();
  final Steps steps = new Steps(store, new Turns());
  final AtomicLong now = new AtomicLong(System.currentTimeMillis());
  final Tokens tokens = new Tokens(store, steps, now::get);

  private final Path auditDirectory = Files.createTempDirectory(Path.of("target"), "audit");
  private final Journal journal =
      Journal.open(
          auditDirectory, "test", new Journal.Retention(Duration.ofDays(1), 1 << 30), now::get);
  final ZnodeService znodes;
  final Timer fsync = new SimpleMeterRegistry().timer("fsync");

  private final Vertx vertx = Vertx.vertx();
  final ZooKeeperServer server;
  private final int port;
  private final List<ZooKeeper> clients = new ArrayList<>();

  LocalServer() throws Exception {
    this(new TestSettings().build(), true);
  }

  /**
   * Starts a server without SASL.
   *
   * @param trusted whether anonymous clients have every permission
   */
  LocalServer(ZooKeeperSettings settings, boolean trusted) throws Exception {
    this(settings, trusted, null);
  }

  LocalServer(ZooKeeperSettings settings, boolean trusted, @Nullable SaslAuthenticator sasl)
      throws Exception {
    var authority = new Authority();
    var rateLimits =
        new RateLimits(Admittance.TOKENS, new RateLimiter(), new SimpleMeterRegistry());
    var signIns = new SignIns(new Users(store, steps), store, steps, now::get);
    var authenticator =
        new ZnodeAuthenticator(
            new Policy(store, authority, rateLimits, journal),
            new AuthenticationService(store, tokens, signIns, new Holders(), authority),
            tokens,
            trusted,
            settings.superUser());
    znodes =
        new ZnodeService(
            store, new Sessions(store, heartbeats), authenticator, settings.enforcesQuotas());
    server = new ZooKeeperServer(vertx, znodes, settings, sasl, fsync);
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

  /** Returns whether the audit log has a denial with all these fields. */
  boolean auditedDenial(Map<String, String> fields) throws IOException {
    // The audit log writes in order, so this waits for all earlier events.
    journal
        .record(new Attempt("", "", "", "", "flush", "", "", Outcome.DONE, null, 0, Map.of()))
        .join();
    try (var files = Files.newDirectoryStream(auditDirectory, "*.jsonl")) {
      for (Path file : files) {
        for (String line : Files.readAllLines(file)) {
          Map<String, Object> event = new JsonObject(line).getMap();
          if (event.get("outcome").equals("refused")
              && event.entrySet().containsAll(fields.entrySet())) {
            return true;
          }
        }
      }
    }
    return false;
  }

  int port() {
    return port;
  }

  /** Returns a connected client. */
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

  /** Returns a client that accepts a read-only server, without waiting for it to connect. */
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
    journal.close();
    store.close();
    executor.shutdownNow();
  }
}
