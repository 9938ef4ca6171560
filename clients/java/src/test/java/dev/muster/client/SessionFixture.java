package dev.muster.client;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;

/** Base class for session tests against one fake server, with threads for blocking calls. */
abstract class SessionFixture extends ClientFixture {
  static final long TTL_MILLIS = 15_000;

  final ExecutorService threads = Executors.newCachedThreadPool();

  Session open() {
    server.enqueue(FakeServer.json(201, 10, "{\"id\":\"a1\",\"secret\":\"s3\",\"ttlSeconds\":15}"));
    return client.openSession(Duration.ofMillis(TTL_MILLIS));
  }

  @Override
  @AfterEach
  void close() throws Exception {
    super.close();
    threads.shutdownNow();
  }

  static FakeServer.Response held(long token) {
    return FakeServer.json(
        200,
        token,
        "{\"held\":true,\"token\":%d,\"tokens\":{\"orders\":%d}}".formatted(token, token));
  }

  static FakeServer.Response queued() {
    return FakeServer.json(202, 20, "{\"held\":false,\"position\":1}");
  }

  static FakeServer.Response ok() {
    return FakeServer.json(200, 30, "{}");
  }

  static FakeServer.Response rejected(String code) {
    return FakeServer.problem(code.equals("unknown-session") ? 404 : 409, code, "");
  }

  Held acquire(Session session, long token) {
    server.enqueue(held(token));
    return session.lock("orders").tryAcquire().orElseThrow();
  }

  /** Returns the requests with this method whose path contains the text. */
  List<FakeServer.Request> requests(String method, String path) {
    return server.requests().stream()
        .filter(request -> request.method().equals(method) && request.path().contains(path))
        .toList();
  }

  void awaitRequests(String method, String path, int times) throws InterruptedException {
    Await.until(times + " " + method + " " + path, () -> requests(method, path).size() >= times);
  }

  void respond(String method, String path, FakeServer.Response response)
      throws InterruptedException {
    server.respondTo(
        request -> request.method().equals(method) && request.path().contains(path), response);
  }
}
