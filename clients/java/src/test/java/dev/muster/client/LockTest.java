package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class LockTest extends SessionFixture {
  private static final String CLAIM = "/api/v1/namespaces/shop/locks/orders/claims/a1";

  private Session session;

  @BeforeEach
  void openSession() {
    session = open();
  }

  private CompletableFuture<Optional<Held>> acquireAsync(Duration max) {
    return CompletableFuture.supplyAsync(() -> session.lock("orders").acquire(max), threads);
  }

  private FakeServer.Request last() {
    return server.requests().get(server.requests().size() - 1);
  }

  @Test
  void acquiresAndReleasesWithToken() {
    Held held = acquire(session, 17);
    assertEquals("PUT " + CLAIM, last().method() + " " + last().path());
    assertEquals("s3", last().header("Muster-Session-Secret"));
    assertEquals(null, last().header("Prefer"));
    assertEquals(17, held.token());
    assertEquals(Map.of("orders", 17L), held.tokens());
    assertEquals("shop/locks/orders=17", held.fence().value());
    SessionHoldings holdings = ((DefaultSession) session).holdings();
    assertTrue(holdings.holdsLocks());
    assertTrue(held.isHeld());

    server.enqueue(ok());
    held.release();
    assertEquals("DELETE " + CLAIM + "?token=17", last().method() + " " + last().path());
    assertFalse(holdings.holdsLocks());
    assertFalse(held.isHeld());
    int requestCount = server.requests().size();
    held.close();
    assertEquals(requestCount, server.requests().size(), "a second release sends no request");
  }

  @Test
  void tryAcquireReturnsEmptyWhenContended() {
    server.enqueue(rejected("not-acquired"));
    assertTrue(session.lock("orders").tryAcquire().isEmpty());
    assertEquals(List.of(), requests("DELETE", "claims"), "there is no queue position to withdraw");
  }

  @Test
  void acquiresMultipleAndSharedLocks() {
    server.enqueue(FakeServer.json(200, 9, "{\"held\":true,\"tokens\":{\"a\":9,\"b\":9}}"));
    Held held = session.locks("b", "a", "b").shared("b").tryAcquire().orElseThrow();
    assertTrue(last().path().endsWith("/locks/a,b/claims/a1"), last().path());
    assertEquals("{\"modes\":{\"b\":\"read\"}}", last().body());
    assertEquals("shop/locks/a=9,shop/locks/b=9", held.fence().value());
    server.enqueue(ok());
    held.release();
    assertTrue(last().path().endsWith("/locks/a,b/claims/a1?token=9"), last().path());

    server.enqueue(FakeServer.json(200, 9, "{\"held\":true,\"tokens\":{\"a\":9}}"));
    assertEquals(9, session.lock("a").shared().tryAcquire().orElseThrow().token());
    assertEquals("{\"modes\":{\"a\":\"read\"}}", last().body());
  }

  @Test
  void namesAreChecked() {
    for (String name : List.of("", "a,b")) {
      assertEquals(
          MusterException.INVALID_NAME,
          assertThrows(MusterException.class, () -> session.lock(name)).code());
    }
    assertThrows(IllegalArgumentException.class, () -> session.locks());
    assertThrows(IllegalArgumentException.class, () -> session.lock("a").shared("b"));
    assertThrows(IllegalArgumentException.class, () -> session.lock("a").acquire(Duration.ZERO));
    server.enqueue(FakeServer.problem(409, "claim-differs", ""));
    assertEquals(
        MusterException.CLAIM_DIFFERS,
        assertThrows(MusterException.class, () -> session.lock("orders").tryAcquire()).code());
  }

  @Test
  void waitsByLongPollsAndKeepsItsPlace() throws Exception {
    CompletableFuture<Optional<Held>> waiting = acquireAsync(Duration.ofSeconds(100));
    awaitRequests("PUT", "claims", 1);
    assertEquals(CLAIM + "?stay=true", last().path());
    assertEquals("wait=30", last().header("Prefer"));
    timer.jump(1_500);
    server.enqueue(queued());
    awaitRequests("PUT", "claims", 2);
    timer.jump(1_500);
    server.enqueue(FakeServer.hangUp());
    Await.until("a retry is scheduled", () -> timer.delays().contains(51L));
    timer.advance(51);
    awaitRequests("PUT", "claims", 3);
    server.enqueue(held(40));
    assertEquals(40, waiting.get().orElseThrow().token());
    assertEquals(List.of(), requests("DELETE", "claims"));
  }

  @Test
  void limitsPollToRemainingTime() throws Exception {
    acquireAsync(Duration.ofMillis(2_001));
    awaitRequests("PUT", "claims", 1);
    assertEquals("wait=3", last().header("Prefer"));
  }

  @Test
  void limitsPollToServerMaximum() throws Exception {
    try (Muster longPollClient = builder().pollWait(Duration.ofSeconds(60)).build()) {
      server.enqueue(FakeServer.json(201, 10, "{\"id\":\"b2\",\"secret\":\"s4\"}"));
      Lock lock = longPollClient.openSession(Duration.ofSeconds(15)).lock("orders");
      CompletableFuture<?> waiting =
          CompletableFuture.supplyAsync(() -> lock.acquire(Duration.ofDays(400_000)), threads);
      awaitRequests("PUT", "claims/b2", 1);
      assertEquals("wait=55", last().header("Prefer"));
      server.enqueue(held(17));
      waiting.get();
      server.enqueue(ok());
    }
  }

  @Test
  void leavesTheQueueWhenItsTimeIsUp() throws Exception {
    CompletableFuture<Optional<Held>> waiting = acquireAsync(Duration.ofSeconds(3));
    awaitRequests("PUT", "claims", 1);
    timer.advance(3_000);
    assertTrue(waiting.get().isEmpty());
    awaitRequests("DELETE", "claims", 1);
    assertEquals(CLAIM, last().path());
    respond("DELETE", "claims", ok());
    respond("PUT", "claims", rejected("not-acquired"));
    acquire(session, 50); // The next acquisition is no longer blocked.
  }

  @Test
  void releasesGrantThatArrivesAfterTimeout() throws Exception {
    CompletableFuture<Optional<Held>> waiting = acquireAsync(Duration.ofSeconds(3));
    awaitRequests("PUT", "claims", 1);
    timer.advance(3_000);
    waiting.get();
    respond("DELETE", "claims", rejected("not-held")); // The withdrawal overtook the claim.
    respond("PUT", "claims", held(41));
    awaitRequests("DELETE", "claims", 2);
    CompletableFuture<Optional<Held>> next = acquireAsync(Duration.ofSeconds(30));
    assertEquals(1, requests("PUT", "claims").size(), "must wait for the withdrawal");
    respond("DELETE", "claims", ok());
    respond("PUT", "claims", held(42));
    assertEquals(42, next.get().orElseThrow().token());
    assertEquals(2, requests("DELETE", "claims").size());
  }

  @Test
  void withdrawsAgainIfClaimGetsNoResponse() throws Exception {
    CompletableFuture<Optional<Held>> waiting = acquireAsync(Duration.ofSeconds(3));
    awaitRequests("PUT", "claims", 1);
    timer.advance(3_000);
    waiting.get();
    respond("DELETE", "claims", ok());
    Await.until("the call is waiting", () -> timer.delays().contains(Limits.CLAIM_SETTLE_MILLIS));
    timer.advance(Limits.CLAIM_SETTLE_MILLIS);
    respond("DELETE", "claims", ok());
    assertEquals(2, requests("DELETE", "claims").size());
  }

  @Test
  void leavesTheQueueWhenItsThreadIsInterrupted() throws Exception {
    AtomicReference<MusterException> failure = new AtomicReference<>();
    Thread thread =
        new Thread(() -> {
          try {
            session.lock("orders").acquire(Duration.ofSeconds(30));
          } catch (MusterException e) {
            failure.set(e);
          }
        });
    thread.start();
    awaitRequests("PUT", "claims", 1);
    thread.interrupt();
    thread.join();
    assertEquals(MusterException.INTERRUPTED, failure.get().code());
    awaitRequests("DELETE", "claims", 1);
    assertEquals(CLAIM, last().path());
  }

  @Test
  void failsAndWithdrawsDuringOutage() throws Exception {
    CompletableFuture<Optional<Held>> waiting = acquireAsync(Duration.ofMillis(40));
    awaitRequests("PUT", "claims", 1);
    server.enqueue(FakeServer.hangUp());
    Await.until("a retry is scheduled", () -> timer.delays().contains(51L));
    timer.advance(40);
    ExecutionException failure = assertThrows(ExecutionException.class, waiting::get);
    assertEquals(MusterException.UNAVAILABLE, ((MusterException) failure.getCause()).code());
    awaitRequests("DELETE", "claims", 1);
    server.enqueue(FakeServer.problem(503, "unavailable", ""));
    Await.until("a retry is scheduled", () -> timer.delays().contains(51L));
    timer.advance(51);
    awaitRequests("DELETE", "claims", 2); // Retried until a server acknowledges it.
  }

  @Test
  void serializesAcquisitionsWithinSession() throws Exception {
    CompletableFuture<Optional<Held>> one = acquireAsync(Duration.ofSeconds(30));
    awaitRequests("PUT", "claims", 1);
    CompletableFuture<Optional<Held>> two = acquireAsync(Duration.ofSeconds(3));
    Await.until("both wait", () -> timer.delays().containsAll(List.of(3_000L, 30_000L)));
    assertEquals(1, requests("PUT", "claims").size());
    server.enqueue(held(17));
    one.get();
    awaitRequests("PUT", "claims", 2);
    timer.advance(3_000); // The second thread times out, and must not release the first one's lock.
    assertTrue(two.get().isEmpty());
    assertTrue(one.get().orElseThrow().isHeld());
    respond("PUT", "claims", held(17));
    assertEquals(17, session.lock("orders").tryAcquire().orElseThrow().token());
    assertTrue(one.get().orElseThrow().isHeld());
    assertEquals(List.of(), requests("DELETE", "claims"));
  }

  @Test
  void ignoresGrantOfReleasedToken() throws Exception {
    Held held = acquire(session, 17);
    Lock shared = session.lock("orders").shared(); // A different mode forces a request.
    CompletableFuture<Optional<Held>> again =
        CompletableFuture.supplyAsync(() -> shared.acquire(Duration.ofSeconds(30)), threads);
    awaitRequests("PUT", "claims", 2);
    CompletableFuture<?> releasing = CompletableFuture.runAsync(held::release, threads);
    awaitRequests("DELETE", "claims", 1);
    respond("PUT", "claims", held(17));
    Await.until("a retry is scheduled", () -> timer.delays().contains(51L));
    assertFalse(held.isHeld());
    respond("DELETE", "claims", ok());
    releasing.get();
    server.enqueue(held(19));
    timer.advance(51);
    assertEquals(19, again.get().orElseThrow().token());
  }

  @Test
  void retriesReleaseUntilAcknowledged() throws Exception {
    Held held = acquire(session, 17);
    server.always(FakeServer.problem(503, "unavailable", ""));
    CompletableFuture<?> releasing = CompletableFuture.runAsync(held::release, threads);
    awaitRequests("DELETE", "claims", 1);
    assertFalse(held.isHeld());
    Await.until(
        "failed",
        () -> {
          timer.advance(100);
          return releasing.isDone();
        });
    ExecutionException failure = assertThrows(ExecutionException.class, releasing::get);
    assertEquals(MusterException.UNAVAILABLE, ((MusterException) failure.getCause()).code());
    int requestCount = requests("DELETE", "claims").size();
    Await.until(
        "the release is retried",
        () -> {
          timer.advance(10);
          return requests("DELETE", "claims").size() > requestCount || !session.isAlive();
        });
    assertTrue(session.isAlive());
  }

  @Test
  void aWriteCarriesItsFences() throws Exception {
    Held held = acquire(session, 17);
    server.enqueue(FakeServer.json(200, 60, "{\"result\":\"replaced\"}"));
    Precondition fenced = Precondition.ifRevision(5).behind(held.fence());
    assertTrue(fenced.isRepeatable());
    client.put("app", "x", "text/plain", fenced);
    assertEquals("shop/locks/orders=17", last().header("Muster-Fence"));
    assertEquals("\"5\"", last().header("If-Match"));
    server.enqueue(ok());
    client.delete("app", Precondition.none().behind(held.fence()));
    assertEquals("shop/locks/orders=17", last().header("Muster-Fence"));
    assertEquals(null, last().header("If-Match"));
  }

  @Test
  void staleTokenMarksLockLost() {
    Held held = acquire(session, 17);
    Precondition fenced = Precondition.none().behind(held.fence());
    server.enqueue(FakeServer.problem(412, "stale-token", ",\"lock\":\"orders\",\"token\":17"));
    MusterException stale =
        assertThrows(MusterException.class, () -> client.put("app", "x", "text/plain", fenced));
    assertEquals(MusterException.STALE_TOKEN, stale.code());
    assertEquals(412, stale.status());
    assertFalse(held.isHeld());
    assertTrue(session.isAlive());
    int requestCount = server.requests().size();
    assertThrows(MusterException.class, () -> client.delete("app", fenced));
    assertEquals(requestCount, server.requests().size());
  }

  @Test
  void rejectsReleasedFenceLocally() {
    Held held = acquire(session, 17);
    Precondition fenced = Precondition.none().behind(held.fence());
    server.enqueue(ok());
    held.release();
    int requestCount = server.requests().size();
    assertEquals(
        MusterException.STALE_TOKEN,
        assertThrows(MusterException.class, () -> client.put("app", "x", "text/plain", fenced))
            .code());
    assertEquals(requestCount, server.requests().size());
  }

  @Test
  void staleTokenAfterRetryHasUnknownOutcome() throws Exception {
    Held held = acquire(session, 17);
    Precondition fenced = Precondition.ifRevision(5).behind(held.fence());
    CompletableFuture<?> writing =
        CompletableFuture.runAsync(() -> client.put("app", "x", "text/plain", fenced), threads);
    awaitRequests("PUT", "configs", 1);
    server.enqueue(FakeServer.hangUp());
    Await.until("a retry is scheduled", () -> timer.delays().contains(51L));
    server.enqueue(FakeServer.problem(412, "stale-token", ",\"token\":17"));
    timer.advance(51);
    ExecutionException failure = assertThrows(ExecutionException.class, writing::get);
    MusterException stale = (MusterException) failure.getCause();
    assertEquals(MusterException.STALE_TOKEN, stale.code());
    assertEquals(MusterException.Outcome.UNKNOWN, stale.outcome());
  }

  @Test
  void acquiresPermits() {
    server.enqueue(FakeServer.json(200, 9, "{\"held\":true,\"token\":9}"));
    Held held = session.semaphore("slots").tryAcquire(2).orElseThrow();
    assertTrue(last().path().endsWith("/semaphores/slots/claims/a1"), last().path());
    assertEquals("{\"permits\":2}", last().body());
    assertEquals("shop/semaphores/slots=9", held.fence().value());
  }
}
