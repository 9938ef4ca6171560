package dev.muster.protocol.rest.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.access.Identity;
import dev.muster.audit.AllJournals;
import dev.muster.audit.Attempt;
import dev.muster.audit.Filter;
import dev.muster.audit.Journal;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.protocol.rest.Http;
import dev.muster.service.Call;
import dev.muster.service.Caller;
import dev.muster.service.RequestLimits;
import dev.muster.service.audit.AuditReader;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.MemoryPeers;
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
  private final AtomicInteger asked = new AtomicInteger();
  private final CompletableFuture<Context> gone = new CompletableFuture<>();

  private final CompletableFuture<byte[]> held = new CompletableFuture<>();
  private volatile boolean holds;
  private volatile CompletableFuture<byte[]> answer = held;

  private final MemoryPeers peers =
      new MemoryPeers("n1") {
        @Override
        public CompletableFuture<byte[]> ask(
            String node, Topic topic, byte[] question, Duration timeout) {
          answer = super.ask(node, topic, question, timeout);
          asked.incrementAndGet();
          return holds ? held : answer;
        }
      };

  private Journal journal;
  private AllJournals journals;

  @BeforeEach
  void fill(@TempDir Path directory) throws Exception {
    journal =
        Journal.open(
            directory,
            "n1",
            new Journal.Retention(Duration.ofDays(1), 1 << 24),
            System::currentTimeMillis);
    for (int i = 1; i < RECORDS; i++) {
      var unused = journal.record(Attempt.byNode("test", Map.of()));
    }
    journal.record(Attempt.byNode("last", Map.of())).get(30, TimeUnit.SECONDS);
    journals = new AllJournals(store, peers, journal);
    journals.listen();
  }

  @AfterEach
  void close() throws Exception {
    vertx.close().toCompletionStage().toCompletableFuture().get(30, TimeUnit.SECONDS);
    journals.close();
    journal.close();
    store.close();
  }

  /**
   * Starts an export.
   *
   * @param again runs whenever the request is authenticated
   */
  private Socket export(Filter filter, Runnable again) throws Exception {
    Router router = Router.router(vertx);
    router
        .get()
        .handler(
            context -> {
              Call call =
                  new Call(null, Caller.at("", ""))
                      .authenticate(
                          () -> {
                            again.run();
                            return Identity.ANYONE;
                          });
              Context loop = vertx.getOrCreateContext();
              context.response().closeHandler(closed -> gone.complete(loop));
              new AuditExport(context, new AuditReader(call, journals, filter, List.of("n1", "n2")))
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
  void endsOutOfOrderForWhoMayNotAnyMore() throws Exception {

    try (Socket socket =
        export(
            Filter.ALL,
            () -> {
              if (asked.get() > 0) {
                throw new MusterException(ErrorCode.INVALID_TOKEN, "The token was deleted.");
              }
            })) {
      String told = read(socket);
      assertTrue(told.contains("\"action\":\"test\""), told);
      assertFalse(told.contains("\"action\":\"last\"") || told.endsWith("0\r\n\r\n"), told);
    }
  }

  @Test
  void nothingIsReadForWhoHasGone() throws Exception {
    holds = true;
    Filter nothing = new Filter(0, 0, Map.of());
    Socket socket = export(nothing, () -> {});
    try {
      Http.await("the first node is queried", () -> asked.get() == 1);
    } finally {
      socket.close();
    }
    Context loop = gone.get(30, TimeUnit.SECONDS);
    held.complete(answer.get(30, TimeUnit.SECONDS));
    CompletableFuture<Void> after = new CompletableFuture<>();
    loop.runOnContext(done -> after.complete(null));
    after.get(30, TimeUnit.SECONDS);
    assertEquals(1, asked.get());
  }
}
