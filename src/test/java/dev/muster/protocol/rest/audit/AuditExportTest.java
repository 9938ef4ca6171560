package dev.muster.protocol.rest.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.access.identity.Identity;
import dev.muster.audit.AuditEntry;
import dev.muster.audit.AuditFilter;
import dev.muster.audit.AuditLog;
import dev.muster.audit.ClusterAuditLog;
import dev.muster.cluster.Await;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.protocol.rest.Http;
import dev.muster.service.Call;
import dev.muster.service.Caller;
import dev.muster.service.RequestLimits;
import dev.muster.service.audit.AuditReader;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.peer.MemoryPeers;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.ext.web.Router;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests exports that end early, on a bare Vert.x server. */
@Timeout(300)
class AuditExportTest {
  /** One more than a batch. */
  private static final int RECORDS = RequestLimits.PAGE_ITEMS_MAX + 1;

  private final Vertx vertx = Vertx.vertx();
  private final LocalStore store = new LocalStore();
  private final AtomicInteger requestCount = new AtomicInteger();
  private final CompletableFuture<Context> disconnected = new CompletableFuture<>();

  private final CompletableFuture<byte[]> heldResponse = new CompletableFuture<>();
  private volatile boolean holdResponses;
  private volatile CompletableFuture<byte[]> response = heldResponse;

  private final MemoryPeers peers =
      new MemoryPeers("n1") {
        @Override
        public CompletableFuture<byte[]> request(
            String node, Topic topic, byte[] request, Duration timeout) {
          response = super.request(node, topic, request, timeout);
          requestCount.incrementAndGet();
          return holdResponses ? heldResponse : response;
        }
      };

  private AuditLog log;
  private ClusterAuditLog clusterLog;

  @BeforeEach
  void writeRecords(@TempDir Path directory) throws Exception {
    log =
        AuditLog.open(
            directory,
            "n1",
            new AuditLog.Retention(Duration.ofDays(1), 1 << 24),
            System::currentTimeMillis);
    for (int i = 1; i < RECORDS; i++) {
      var unused = log.record(AuditEntry.system("test", Map.of()));
    }
    log.record(AuditEntry.system("last", Map.of())).get(30, TimeUnit.SECONDS);
    clusterLog = new ClusterAuditLog(store, peers, log);
    clusterLog.listen();
  }

  @AfterEach
  void close() throws Exception {
    vertx.close().toCompletionStage().toCompletableFuture().get(30, TimeUnit.SECONDS);
    clusterLog.close();
    log.close();
    store.close();
  }

  /**
   * Starts an export.
   *
   * @param onAuthenticate runs whenever the request is authenticated
   */
  private Socket export(AuditFilter filter, Runnable onAuthenticate) throws Exception {
    Router router = Router.router(vertx);
    router
        .get()
        .handler(context -> {
          Call call =
              new Call(null, Caller.unauthenticated("", ""))
                  .authenticate(() -> {
                    onAuthenticate.run();
                    return Identity.ANYONE;
                  });
          Context loop = vertx.getOrCreateContext();
          context.response().closeHandler(closed -> disconnected.complete(loop));
          new AuditExport(context, new AuditReader(call, clusterLog, filter, List.of("n1", "n2")))
              .begin();
        });
    HttpServer server =
        vertx
            .createHttpServer()
            .requestHandler(router)
            .listen(0, "127.0.0.1")
            .toCompletionStage()
            .toCompletableFuture()
            .get(30, TimeUnit.SECONDS);
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.actualPort());
    socket.setSoTimeout(30_000);
    Http.write(socket, "GET / HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n");
    return socket;
  }

  private static String read(Socket socket) throws IOException {
    return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  @Test
  void resetsConnectionWhenTokenIsRevoked() throws Exception {

    try (Socket socket =
        export(
            AuditFilter.ALL,
            () -> {
              if (requestCount.get() > 0) {
                throw new MusterException(ErrorCode.INVALID_TOKEN, "The token was deleted.");
              }
            })) {
      String received = read(socket);
      assertTrue(received.contains("\"action\":\"test\""), received);
      assertFalse(
          received.contains("\"action\":\"last\"") || received.endsWith("0\r\n\r\n"), received);
    }
  }

  @Test
  void stopsReadingAfterClientDisconnects() throws Exception {
    holdResponses = true;
    AuditFilter matchesNothing = new AuditFilter(0, 0, Map.of());
    Socket socket = export(matchesNothing, () -> {});
    try {
      Await.until("the first node is queried", () -> requestCount.get() == 1);
    } finally {
      socket.close();
    }
    Context loop = disconnected.get(30, TimeUnit.SECONDS);
    heldResponse.complete(response.get(30, TimeUnit.SECONDS));
    CompletableFuture<Void> loopIdle = new CompletableFuture<>();
    loop.runOnContext(done -> loopIdle.complete(null));
    loopIdle.get(30, TimeUnit.SECONDS);
    assertEquals(1, requestCount.get());
  }
}
