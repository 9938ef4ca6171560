package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the client against hanging servers, reordered responses and rejections. */
@Timeout(60)
class OutageTest {
  private static final FakeServer.Response UNAVAILABLE = FakeServer.problem(503, "unavailable", "");
  private static final FakeServer.Response ABSENT =
      FakeServer.problem(404, "unknown-item", "")
          .with("ETag", "\"0\"")
          .with("Muster-Revision", "8");

  private final FakeServer one = new FakeServer();
  private final FakeServer two = new FakeServer();
  private final ManualTimer timer = new ManualTimer();
  private final List<String> events = new CopyOnWriteArrayList<>();
  @TempDir private Path directory;
  private Muster client;

  @AfterEach
  void close() {
    one.always(FakeServer.json(200, 50, "{}")); // Acknowledges the deregistrations.
    two.always(FakeServer.json(200, 50, "{}"));
    client.close();
    one.close();
    two.close();
  }

  private MusterBuilder builder(FakeServer... servers) {
    MusterBuilder builder =
        Muster.builder().withoutDeliveryReports().with(timer, new FixedRandom(0));
    for (FakeServer server : servers) {
      builder.server(server.uri());
    }
    return builder;
  }

  private void listen(String item) {
    client.listen(
        item,
        new ConfigListener() {
          @Override
          public void changed(Config config) {
            events.add(config.text() + (config.isStale() ? " stale" : ""));
          }

          @Override
          public void absent(String name, long revision, boolean isStale) {
            events.add("absent" + (isStale ? " stale" : ""));
          }

          @Override
          public void deleted(String name, long revision, boolean isStale) {
            events.add("deleted");
          }
        });
  }

  private void awaitEvents(String... expected) throws InterruptedException {
    Await.until("events " + List.of(expected), () -> events.size() >= expected.length);
    assertEquals(List.of(expected), events);
  }

  /** Caches the item a, as an earlier process would have. */
  private void fillTheCache(FakeServer.Response response) {
    one.enqueue(response);
    client = builder(one).cacheDirectory(directory).build();
    client.find("a");
    client.close();
  }

  private static boolean isPoll(FakeServer.Request request) {
    return request.header("Prefer") != null;
  }

  /** Waits until a task with this delay is scheduled, then advances to it. */
  private void advanceToTask(long delayMillis) throws InterruptedException {
    Await.until("a task is scheduled", () -> timer.delays().contains(delayMillis));
    timer.advance(delayMillis);
  }

  @Test
  void theCacheIsServedWhileServersHang() throws Exception {
    fillTheCache(FakeServer.item(7, "seven"));
    client = builder(one, two).cacheDirectory(directory).build();
    listen("a");
    one.awaitRequest(1);
    assertEquals(List.of(), events);

    timer.advance(Limits.FIRST_ANSWER_MILLIS_MAX);
    awaitEvents("seven stale");
    one.enqueue(FakeServer.item(8, "eight")); // The server finally responds.
    awaitEvents("seven stale", "eight");
  }

  @Test
  void readRespectsOperationTimeout() throws Exception {
    fillTheCache(FakeServer.item(7, "seven"));
    try (FakeServer three = new FakeServer()) {
      client = builder(one, two, three).cacheDirectory(directory).build();
      CompletableFuture<Config> get = CompletableFuture.supplyAsync(() -> client.get("a"));
      one.awaitRequest(1);
      advanceToTask(Limits.REQUEST_TIMEOUT_MILLIS_DEFAULT);
      Await.until(
          "another server is tried", () -> two.requests().size() + three.requests().size() == 1);
      advanceToTask(
          Limits.OPERATION_TIMEOUT_MILLIS_DEFAULT - Limits.REQUEST_TIMEOUT_MILLIS_DEFAULT);

      assertEquals("seven", get.get().text());
      assertTrue(get.get().isStale());
      assertEquals(1, two.requests().size() + three.requests().size());
    }
  }

  @Test
  void pagedReadRespectsOperationTimeout() throws Exception {
    client = builder(one, two).build();
    one.enqueue(FakeServer.json(200, 12, "{\"instances\":[],\"next\":\"c1\"}"));
    CompletableFuture<ServiceInstances> read =
        CompletableFuture.supplyAsync(() -> client.instances("cart"));
    one.awaitRequest(1);
    advanceToTask(Limits.REQUEST_TIMEOUT_MILLIS_DEFAULT);
    two.awaitRequest(0);
    advanceToTask(Limits.OPERATION_TIMEOUT_MILLIS_DEFAULT - Limits.REQUEST_TIMEOUT_MILLIS_DEFAULT);
    assertThrows(Exception.class, read::get);
  }

  @Test
  void listenerGetsNothingOlderThanRead() throws Exception {
    one.enqueue(FakeServer.item(7, "seven"));
    client = builder(one).build();
    listen("a");
    awaitEvents("seven");
    one.awaitRequest(1);

    CompletableFuture<Config> get = CompletableFuture.supplyAsync(() -> client.get("a"));
    one.respondTo(request -> !isPoll(request), FakeServer.item(9, "nine"));
    assertEquals("nine", get.get().text());
    // An older response that was in flight.
    one.respondTo(OutageTest::isPoll, FakeServer.item(8, "eight"));
    assertEquals(Map.of("a", 9L), one.awaitRequest(3).items());
    one.respondTo(OutageTest::isPoll, FakeServer.item(10, "ten"));

    awaitEvents("seven", "nine", "ten");
  }

  @Test
  void ignoresNotModifiedOlderThanRead() throws Exception {
    one.enqueue(FakeServer.item(7, "seven"));
    client = builder(one).build();
    listen("a");
    awaitEvents("seven");
    CompletableFuture<Config> get = CompletableFuture.supplyAsync(() -> client.get("a"));
    one.respondTo(request -> !isPoll(request), FakeServer.item(9, "nine"));
    get.get();
    one.respondTo(OutageTest::isPoll, FakeServer.unchanged(7, 8));
    assertEquals(Map.of("a", 9L), one.awaitRequest(3).items());
    awaitEvents("seven", "nine");
  }

  @Test
  void cachedAbsenceDoesNotSatisfyRead() throws Exception {
    fillTheCache(FakeServer.item(7, "seven"));
    client = builder(one).cacheDirectory(directory).build();
    one.enqueue(ABSENT);
    assertTrue(client.find("a").isEmpty());

    one.always(UNAVAILABLE);
    CompletableFuture<?> find = CompletableFuture.supplyAsync(() -> client.find("a"));
    Await.until(
        "the read fails",
        () -> {
          timer.advance(1_000);
          return find.isDone();
        });
    Throwable failure = assertThrows(Exception.class, find::get).getCause();
    assertEquals(MusterException.UNAVAILABLE, ((MusterException) failure).code());
    listen("a");
    awaitEvents("absent stale");
  }

  @Test
  void subscriptionExposesFailure() throws Exception {
    one.always(FakeServer.problem(403, "forbidden", ""));
    client = builder(one).build();
    Subscription subscription = client.listen("a", config -> events.add(config.text()));
    Await.until("the rejection", () -> subscription.failure().isPresent());
    assertEquals("forbidden", subscription.failure().orElseThrow().code());

    one.always(FakeServer.item(7, "seven"));
    timer.advance(1_000);
    awaitEvents("seven");
    assertFalse(subscription.failure().isPresent());
  }

  @Test
  void pollRateLimitDoesNotDelayHeartbeats() throws Exception {
    String body = "{\"session\":\"7b\"}";
    one.enqueue(FakeServer.json(201, 6, body).with("Muster-Lease-Seconds", "30"));
    client = builder(one).build();
    Registration registration = client.register("cart", Instance.of("cart-1", "10.0.0.1", 8080));
    one.enqueue(
        FakeServer.item(7, "seven"),
        FakeServer.problem(429, "too-many-watchers", "").with("Retry-After", "60"));
    listen("a");
    Await.until(
        "a backoff delay", () -> timer.delays().stream().anyMatch(delay -> delay >= 60_000));

    one.always(FakeServer.json(200, 6, body).with("Muster-Lease-Seconds", "30"));
    advanceToTask(10_000);
    assertTrue(one.awaitRequest(3).path().endsWith("/lease"));
    Await.until(
        "the heartbeat is acknowledged",
        () -> registration.state() == Registration.State.REGISTERED);
  }

  @Test
  void capsRetryAfterForHeartbeats() throws Exception {
    one.enqueue(FakeServer.json(201, 6, "{}").with("Muster-Lease-Seconds", "30"));
    client = builder(one).build();
    client.register("cart", Instance.of("cart-1", "10.0.0.1", 8080));
    one.always(new FakeServer.Response(503, java.util.Map.of("Retry-After", "60"), ""));
    advanceToTask(10_000);
    one.awaitRequest(1);
    Await.until("a backoff delay", () -> timer.delays().stream().anyMatch(delay -> delay == 5_001));
    timer.advance(5_001);
    assertTrue(one.awaitRequest(2).path().endsWith("/lease"));
  }

  @Test
  void heartbeatFailsOverFromHangingServer() throws Exception {
    one.enqueue(FakeServer.json(201, 6, "{}").with("Muster-Lease-Seconds", "3"));
    client = builder(one, two).build();
    client.register("cart", Instance.of("cart-1", "10.0.0.1", 8080));
    advanceToTask(1_000);
    one.awaitRequest(1); // This server never responds.
    advanceToTask(500);
    assertTrue(two.awaitRequest(0).path().endsWith("/lease"));
  }

  @Test
  void survivesListenerExecutorFailure() throws Exception {
    one.enqueue(FakeServer.item(7, "seven"), FakeServer.item(8, "eight"));
    AtomicInteger calls = new AtomicInteger();
    Executor failing =
        task -> {
          if (calls.incrementAndGet() == 1) {
            throw new IllegalStateException("injected failure");
          }
          task.run();
        };
    client = builder(one).listenerExecutor(failing).build();
    listen("a");
    awaitEvents("eight");
  }

  @Test
  void directListenerRunsWithoutClientLocks() throws Exception {
    one.enqueue(FakeServer.item(7, "seven"));
    client = builder(one).listenerExecutor(Runnable::run).build();
    CountDownLatch listened = new CountDownLatch(1);
    client.listen(
        "a",
        config -> {
          Thread another =
              new Thread(() -> {
                client.listen("a", same -> {}).close();
                listened.countDown();
              });
          another.start();
          try {
            events.add(listened.await(30, TimeUnit.SECONDS) ? "free" : "locked");
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        });
    awaitEvents("free");
  }
}
