package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class QueueTest extends SessionFixture {
  private static final String CONSUMER = "/api/v1/namespaces/shop/queues/mails/consumers/a1";

  private Session session;
  private QueueConsumer consumer;

  @BeforeEach
  void openSession() {
    session = open();
    consumer = session.consumer("mails");
  }

  private static FakeServer.Response item(long token) {
    return FakeServer.json(
        200,
        token,
        ("{\"item\":{\"id\":40,\"contentType\":\"text/plain\",\"addedMillis\":1,"
                + "\"content\":\"to ann\"},\"token\":%d}")
            .formatted(token));
  }

  private static FakeServer.Response empty() {
    return FakeServer.problem(404, "queue-empty", "");
  }

  private List<String> deleted() {
    return requests("DELETE", "consumers").stream().map(FakeServer.Request::path).toList();
  }

  private CompletableFuture<Optional<QueueItem>> takeAsync(Duration max) {
    return CompletableFuture.supplyAsync(() -> consumer.take(max), threads);
  }

  @Test
  void anItemIsAddedOnce() {
    server.enqueue(FakeServer.json(201, 40, "{\"id\":40}"));
    assertEquals(40, client.queue("mails").add("to ann", "text/plain"));
    FakeServer.Request request = requests("POST", "queues/mails/items").get(0);
    assertEquals("to ann", request.body());
    assertEquals("text/plain", request.header("Content-Type"));
    server.enqueue(FakeServer.hangUp());
    assertEquals(
        MusterException.Outcome.UNKNOWN,
        assertThrows(MusterException.class, () -> client.queue("mails").add("x", "text/plain"))
            .outcome());
    assertEquals(2, requests("POST", "items").size());
  }

  @Test
  void failsImmediatelyWhenFullOrTooLarge() {
    server.enqueue(FakeServer.problem(429, "queue-full", ",\"max\":10000"));
    WorkQueue queue = client.queue("mails");
    assertEquals(
        MusterException.QUEUE_FULL,
        assertThrows(MusterException.class, () -> queue.add("x", "text/plain")).code());
    byte[] tooLarge = new byte[Limits.QUEUE_ITEM_BYTES_MAX + 1];
    assertEquals(
        MusterException.LIMIT_EXCEEDED,
        assertThrows(MusterException.class, () -> queue.add(tooLarge, "text/plain")).code());
  }

  @Test
  void anItemIsTakenAndAcknowledged() {
    server.enqueue(item(42));
    QueueItem item = consumer.tryTake().orElseThrow();
    assertEquals("to ann", item.text());
    assertEquals("text/plain", item.contentType());
    assertEquals(List.of(40L, 42L), List.of(item.id(), item.token()));
    assertTrue(item.isHeld());
    assertEquals(
        MusterException.CLAIM_DIFFERS,
        assertThrows(MusterException.class, consumer::tryTake).code(),
        "a session holds one item per queue");

    server.enqueue(ok());
    item.acknowledge();
    item.acknowledge();
    item.close();
    assertFalse(item.isHeld());
    assertEquals(List.of(CONSUMER + "?token=42"), deleted());
    server.enqueue(empty());
    assertTrue(consumer.tryTake().isEmpty());
  }

  @Test
  void requeuesUnacknowledgedItem() {
    server.enqueue(
        FakeServer.json(
            200,
            42,
            "{\"item\":{\"id\":40,\"contentType\":\"a/b\",\"contentBase64\":\"/wA=\"},\"token\":42}"));
    QueueItem taken;
    try (QueueItem item = consumer.tryTake().orElseThrow()) {
      taken = item;
      assertArrayEquals(new byte[] {(byte) 0xFF, 0}, item.bytes());
      assertThrows(IllegalStateException.class, item::text);
      server.enqueue(ok());
    }
    assertEquals(List.of(CONSUMER + "?requeue=true&token=42"), deleted());
    assertEquals(
        MusterException.STALE_TOKEN,
        assertThrows(MusterException.class, taken::acknowledge).code());
  }

  @Test
  void staleTokenCountsAsAcknowledged() {
    server.enqueue(item(42));
    QueueItem item = consumer.tryTake().orElseThrow();
    server.enqueue(FakeServer.problem(412, "stale-token", ""));
    item.acknowledge();
    assertFalse(item.isHeld());
  }

  @Test
  void cannotAcknowledgeAfterSessionEnds() {
    server.enqueue(item(42));
    QueueItem item = consumer.tryTake().orElseThrow();
    server.enqueue(ok());
    session.close();
    assertEquals(
        MusterException.UNKNOWN_SESSION,
        assertThrows(MusterException.class, item::acknowledge).code());
  }

  @Test
  void nextTakeWaitsForPendingRequeue() throws Exception {
    server.enqueue(item(42));
    QueueItem item = consumer.tryTake().orElseThrow();
    CompletableFuture<?> closing = CompletableFuture.runAsync(item::close, threads);
    awaitRequests("DELETE", "consumers", 1);
    Await.until(
        "the call is waiting",
        () -> timer.delays().contains(Limits.OPERATION_TIMEOUT_MILLIS_DEFAULT));
    timer.advance(Limits.OPERATION_TIMEOUT_MILLIS_DEFAULT);
    ExecutionException failure = assertThrows(ExecutionException.class, closing::get);
    assertEquals(MusterException.UNAVAILABLE, ((MusterException) failure.getCause()).code());

    CompletableFuture<Optional<QueueItem>> taking =
        CompletableFuture.supplyAsync(consumer::tryTake, threads);
    Await.until(
        "the next take is sent or fails",
        () -> {
          server.tryRespondTo(request -> request.method().equals("DELETE"), ok());
          timer.advance(10);
          return taking.isDone() || requests("PUT", "consumers").size() == 2;
        });
    assertFalse(taking.isDone(), "the take ended without a request");
    respond("PUT", "consumers", item(43));
    assertEquals(43, taking.get().orElseThrow().token());
  }

  @Test
  void waitsUntilServerReportsEmptyQueue() throws Exception {
    CompletableFuture<Optional<QueueItem>> waiting = takeAsync(Duration.ofSeconds(12));
    awaitRequests("PUT", "consumers", 1);
    assertEquals(CONSUMER, requests("PUT", "consumers").get(0).path());
    assertEquals("wait=12", requests("PUT", "consumers").get(0).header("Prefer"));
    timer.jump(2_000);
    server.enqueue(empty());
    awaitRequests("PUT", "consumers", 2);
    timer.jump(10_000);
    server.enqueue(empty());
    assertTrue(waiting.get().isEmpty());
    assertEquals(2, requests("PUT", "consumers").size());
    assertEquals(List.of(), deleted(), "there is no claim to withdraw");
  }

  @Test
  void takeFailsWhenSessionCloses() throws Exception {
    CompletableFuture<Optional<QueueItem>> waiting = takeAsync(Duration.ofSeconds(12));
    awaitRequests("PUT", "consumers", 1);
    CompletableFuture<?> closing = CompletableFuture.runAsync(session::close, threads);
    ExecutionException failure = assertThrows(ExecutionException.class, waiting::get);
    assertEquals(MusterException.UNKNOWN_SESSION, ((MusterException) failure.getCause()).code());
    respond("DELETE", "sessions", ok());
    closing.get();
  }

  @Test
  void requeuesItemThatArrivesAfterTimeout() throws Exception {
    CompletableFuture<Optional<QueueItem>> waiting = takeAsync(Duration.ofSeconds(3));
    awaitRequests("PUT", "consumers", 1);
    timer.advance(3_000 + Limits.CLAIM_GRACE_MILLIS);
    assertTrue(waiting.get().isEmpty());
    awaitRequests("PUT", "consumers", 2); // The claim is repeated to learn the token.
    respond("PUT", "consumers", item(43)); // Responds to the original claim.
    respond("PUT", "consumers", item(43));
    respond("DELETE", "consumers", ok());
    assertEquals(CONSUMER + "?requeue=true&token=43", deleted().get(0));
  }
}
