package dev.muster.protocol.zookeeper;

import dev.muster.access.identity.AuthenticationMode;
import dev.muster.access.ratelimit.RateLimiter;
import dev.muster.access.role.Administrators;
import dev.muster.access.role.Authorizer;
import dev.muster.access.role.RoleBindings;
import dev.muster.access.token.Tokens;
import dev.muster.access.user.SignIns;
import dev.muster.access.user.Users;
import dev.muster.audit.AuditEntry;
import dev.muster.audit.AuditLog;
import dev.muster.audit.AuditOutcome;
import dev.muster.compat.zookeeper.ZnodeService;
import dev.muster.compat.zookeeper.model.ZnodeAuthenticator;
import dev.muster.protocol.zookeeper.sasl.SaslAuthenticator;
import dev.muster.service.Policy;
import dev.muster.service.RateLimits;
import dev.muster.service.access.AuthenticationService;
import dev.muster.store.leader.MemoryHeartbeats;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.write.OptimisticWriter;
import dev.muster.store.replicated.write.WriteQueues;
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
import java.util.Optional;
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
 * Runs Muster's ZooKeeper adapter on an in-process store, and manages official ZooKeeper clients.
 */
final class LocalZooKeeperAdapter implements ProtocolServer {
  private static final int SESSION_MILLIS = 30_000;
  private static final long TIMEOUT_SECONDS = 30;

  final ExecutorService executor = Executors.newFixedThreadPool(2);
  final LocalStore store = new LocalStore(System::currentTimeMillis, executor);
  final MemoryHeartbeats heartbeats = new MemoryHeartbeats();
  final OptimisticWriter writer = new OptimisticWriter(store, new WriteQueues());
  final AtomicLong now = new AtomicLong(System.currentTimeMillis());
  final Tokens tokens = new Tokens(store, writer, now::get, Administrators.EVERY_CALLER);

  private final Path auditDirectory = Files.createTempDirectory(Path.of("target"), "audit");
  private final AuditLog auditLog =
      AuditLog.open(
          auditDirectory, "test", new AuditLog.Retention(Duration.ofDays(1), 1 << 30), now::get);
  final ZnodeService znodes;
  final Timer fsync = new SimpleMeterRegistry().timer("fsync");

  private final Vertx vertx = Vertx.vertx();
  final ZooKeeperServer listener;
  private final int port;
  private final List<ZooKeeper> clients = new ArrayList<>();

  LocalZooKeeperAdapter() throws Exception {
    this(new ZooKeeperSettingsBuilder().build(), true);
  }

  /**
   * Starts a server without SASL.
   *
   * @param authenticationOff whether anonymous clients have every permission
   */
  LocalZooKeeperAdapter(ZooKeeperSettings settings, boolean authenticationOff) throws Exception {
    this(settings, authenticationOff, null);
  }

  LocalZooKeeperAdapter(
      ZooKeeperSettings settings, boolean authenticationOff, @Nullable SaslAuthenticator sasl)
      throws Exception {
    var authorizer = new Authorizer();
    var rateLimits =
        new RateLimits(AuthenticationMode.TOKENS, new RateLimiter(), new SimpleMeterRegistry());
    var signIns =
        new SignIns(new Users(store, writer, Administrators.EVERY_CALLER), store, writer, now::get);
    var authenticator =
        new ZnodeAuthenticator(
            new Policy(store, authorizer, rateLimits, auditLog),
            new AuthenticationService(
                store,
                AuthenticationMode.TOKENS,
                tokens,
                signIns,
                new RoleBindings(),
                authorizer,
                Optional.empty()),
            tokens,
            authenticationOff,
            settings.superUser());
    znodes =
        new ZnodeService(
            store, new Sessions(store, heartbeats), authenticator, settings.enforcesQuotas());
    listener = new ZooKeeperServer(vertx, znodes, settings, sasl, fsync);
    port =
        listener
            .listen()
            .toCompletionStage()
            .toCompletableFuture()
            .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  @Override
  public InetSocketAddress address() {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  /** Returns whether the audit log has a denial with all these fields. */
  boolean hasAuditedDenial(Map<String, String> fields) throws IOException {
    // The audit log writes in order, so this waits for all earlier events.
    auditLog
        .record(
            new AuditEntry("", "", "", "", "flush", "", "", AuditOutcome.DONE, null, 0, Map.of()))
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

  ZooKeeper connect(int serverPort, Watcher watcher, ZKClientConfig config) throws Exception {
    CountDownLatch connected = new CountDownLatch(1);
    ZooKeeper client =
        new ZooKeeper(
            "127.0.0.1:" + serverPort,
            SESSION_MILLIS,
            event -> {
              if (event.getState() == Watcher.Event.KeeperState.SyncConnected) {
                connected.countDown();
              }
              watcher.process(event);
            },
            config);
    clients.add(client);
    if (!connected.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
      throw new IOException("no connection");
    }
    return client;
  }

  /** Returns a client that accepts a read-only server, without waiting for it to connect. */
  ZooKeeper connectReadOnly(Watcher watcher) throws IOException {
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
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    listener.close();
    vertx.close().toCompletionStage().toCompletableFuture().join();
    auditLog.close();
    store.close();
    executor.shutdownNow();
  }
}
