package dev.muster.protocol.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.access.identity.Identity;
import dev.muster.cluster.Await;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.protocol.rest.Http;
import dev.muster.service.Call;
import dev.muster.service.Caller;
import dev.muster.service.Workers;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.ChangeStream;
import dev.muster.service.watch.ReadOptions;
import dev.muster.service.watch.StreamEvent;
import dev.muster.service.watch.WaitingCalls;
import dev.muster.service.watch.WatchPoint;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Event;
import dev.muster.store.core.Path;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.watch.Scope;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.ext.web.Router;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests open event streams on a bare Vert.x server. */
@Timeout(300)
class EventStreamTest {
  private static final Path PATH = Path.of("/x");
  private static final long NEVER = 3_600_000;

  private final Vertx vertx = Vertx.vertx();
  private final LocalStore store = new LocalStore();
  private final WaitingCalls watchers = new WaitingCalls();

  /** Runs whenever the stream rechecks the client's credentials. */
  private volatile Runnable onReauthenticate = () -> {};

  @AfterEach
  void close() throws Exception {
    vertx.close().toCompletionStage().toCompletableFuture().get(30, TimeUnit.SECONDS);
    store.close();
  }

  private Socket open(EventStream.Timeouts timeouts, Function<Event, StreamEvent> describe)
      throws Exception {
    return open(Scope.SUBTREE, timeouts, describe);
  }

  private Socket open(
      Scope scope, EventStream.Timeouts timeouts, Function<Event, StreamEvent> describe)
      throws Exception {
    return open(scope, timeouts, describe, store.local().revision());
  }

  private Socket open(
      Scope scope, EventStream.Timeouts timeouts, Function<Event, StreamEvent> describe, long after)
      throws Exception {
    Router router = Router.router(vertx);
    router
        .get()
        .handler(context -> {
          Call call =
              new Call(null, Caller.unauthenticated("", ""))
                  .authenticate(() -> {
                    onReauthenticate.run();
                    return Identity.ANYONE;
                  });
          new ChangeStream(
                  new BlockingQueries(store, watchers, vertx),
                  call,
                  new WatchPoint(scope, PATH),
                  describe)
              .open(ReadOptions.LOCAL, after, state -> {})
              .plug(Workers::resumeOnEventLoop)
              .subscribe()
              .with(stream -> new EventStream(context, stream.get(), timeouts).begin());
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
    Http.write(socket, "GET / HTTP/1.1\r\nHost: x\r\n\r\n");
    return socket;
  }

  private static StreamEvent describe(Event event) {
    return new StreamEvent("put", Map.of("text", "x".repeat(10_000)));
  }

  private long put(Path path, String text) {
    store
        .submit(
            new Command.Transact(
                List.of(),
                List.of(new Change.Put(path, Bytes.utf8(text), Change.attributes(Map.of())))))
        .join();
    return store.local().revision();
  }

  @Test
  void idleStreamSendsBookmarks() throws Exception {
    put(PATH, "x");
    long begin = store.local().revision();
    try (Socket socket = open(new EventStream.Timeouts(20, NEVER), EventStreamTest::describe)) {
      Http.readUntil(socket, "event: bookmark\ndata: {\"revision\":" + begin + "}\n\n");
      long elsewhere = put(Path.of("/y"), "y");
      Http.readUntil(
          socket,
          "id: " + elsewhere + "\nevent: bookmark\ndata: {\"revision\":" + elsewhere + "}\n\n");
    }
    Await.until("the stream has ended", () -> watchers.count() == 0);
  }

  @Test
  void revocationEndsStreamImmediately() throws Exception {
    try (Socket socket = open(new EventStream.Timeouts(NEVER, NEVER), EventStreamTest::describe)) {
      Http.readUntil(socket, "event: bookmark");
      watchers.notifyAccessChanged(); // Another client's access changed.
      onReauthenticate =
          () -> {
            throw new MusterException(ErrorCode.INVALID_TOKEN, "it was deleted");
          };
      watchers.notifyAccessChanged();
      String end = Http.readUntil(socket, "it was deleted");
      assertTrue(end.contains("event: problem"), end);
    }
    Await.until("the stream has ended", () -> watchers.count() == 0);
  }

  @Test
  void nodeStreamSendsBookmarksDespiteChildChanges() throws Exception {
    put(PATH, "x");
    try (Socket socket =
        open(Scope.NODE, new EventStream.Timeouts(20, NEVER), EventStreamTest::describe)) {
      Http.readUntil(socket, "\n\n");
      long below = put(PATH.child("below"), "y");
      Http.readUntil(socket, "event: bookmark\ndata: {\"revision\":" + below + "}\n\n");
    }
  }

  @Test
  void sendsBookmarkIfAllMissedEventsAreFiltered() throws Exception {
    long after = store.local().revision();
    long hidden = put(PATH, "x");
    try (Socket socket =
        open(Scope.SUBTREE, new EventStream.Timeouts(NEVER, NEVER), event -> null, after)) {
      Http.readUntil(socket, "event: bookmark\ndata: {\"revision\":" + hidden + "}\n\n");
    }
  }

  @Test
  void compactionResetsStream() throws Exception {
    try (Socket socket = open(new EventStream.Timeouts(NEVER, NEVER), EventStreamTest::describe)) {
      Http.readUntil(socket, "\n\n");
      store.holdBack();
      store.submitFromOtherNode(
          new Command.Transact(
              List.of(),
              List.of(new Change.Put(PATH, Bytes.utf8("x"), Change.attributes(Map.of())))));
      store.restoreFromSnapshot();
      String rest = readToEnd(socket, "event: reset");
      assertTrue(rest.contains("data: {\"oldest\":" + store.local().revision() + "}\n\n"), rest);
      assertFalse(rest.contains("event: put"), rest);
    }
    assertEquals(0, watchers.count());
  }

  @Test
  void sendsStoreFailureAsProblem() throws Exception {
    try (Socket socket = open(new EventStream.Timeouts(NEVER, NEVER), EventStreamTest::describe)) {
      Http.readUntil(socket, "\n\n");
      store.close();
      String rest = readToEnd(socket, "event: problem");
      assertTrue(rest.contains("\"status\":503,\"code\":\"unavailable\""), rest);
    }
    assertEquals(0, watchers.count());
  }

  @Test
  void sendsInternalErrorWithoutDetails() throws Exception {
    try (Socket socket =
        open(
            new EventStream.Timeouts(NEVER, NEVER),
            event -> {
              throw new IllegalStateException("a fault");
            })) {
      Http.readUntil(socket, "\n\n");
      put(PATH, "x");
      String rest = readToEnd(socket, "event: problem");
      assertTrue(rest.contains("\"code\":\"internal-error\""), rest);
      assertFalse(rest.contains("a fault"), rest);
    }
  }

  @Test
  void shutdownEndsStreamWithBookmark() throws Exception {
    try (Socket socket = open(new EventStream.Timeouts(NEVER, NEVER), EventStreamTest::describe)) {
      Http.readUntil(socket, "\n\n");
      long revision = put(PATH, "x");
      Http.readUntil(socket, "event: put");
      watchers.drain(true);
      String rest = readToEnd(socket, "event: bookmark");
      assertTrue(rest.contains("data: {\"revision\":" + revision + "}\n\n"), rest);
      assertTrue(rest.endsWith("0\r\n\r\n"), rest);
    }
  }

  @Test
  void disconnectsStalledClient() throws Exception {
    try (Socket socket = open(new EventStream.Timeouts(20, 200), EventStreamTest::describe)) {
      Http.readUntil(socket, "\n\n");
      assertEquals(1, watchers.count());
      // Overflows the socket buffers on both sides.
      for (int i = 0; i < 4_000; i++) {
        put(PATH, "" + i);
      }
      Await.until("the stream has ended", () -> watchers.count() == 0);
    }
  }

  /** Reads up to the expected text, and then to the end of the chunked response. */
  private static String readToEnd(Socket socket, String expected) throws IOException {
    return Http.readUntil(socket, expected) + Http.readUntil(socket, "0\r\n\r\n");
  }
}
