package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A session is alive exactly as long as its heartbeats are acknowledged in time. */
@Timeout(60)
class SessionTest extends SessionFixture {
  // A third of the TTL, minus half of the jitter.
  private static final long HEARTBEAT_MILLIS = 4_750;

  private final List<String> lost = new CopyOnWriteArrayList<>();

  @Override
  MusterBuilder builder() {
    return super.builder().clientName("tester").listenerExecutor(Runnable::run);
  }

  @Override
  Session open() {
    Session session = super.open();
    session.onLost(cause -> lost.add(cause.code()));
    return session;
  }

  @Test
  void isOpenedKeptAliveAndEnded() throws Exception {
    Session session = open();
    FakeServer.Request opened = server.awaitRequest(0);
    assertEquals("POST /api/v1/sessions", opened.method() + " " + opened.path());
    assertEquals("{\"ttlSeconds\":15,\"owner\":\"tester\"}", opened.body());
    assertEquals("a1", session.id());
    assertEquals(Duration.ofSeconds(15), session.ttl());

    for (int count = 1; count <= 10; count++) {
      server.enqueue(ok());
      timer.advance(HEARTBEAT_MILLIS);
      FakeServer.Request heartbeat = server.awaitRequest(count);
      assertEquals("PUT /api/v1/sessions/a1", heartbeat.method() + " " + heartbeat.path());
      assertEquals("s3", heartbeat.header("Muster-Session-Secret"));
      Await.until(
          "the next heartbeat is scheduled", () -> timer.delays().contains(HEARTBEAT_MILLIS));
    }
    assertTrue(session.isAlive());

    server.enqueue(ok());
    session.close();
    session.close();
    FakeServer.Request ended = server.awaitRequest(11);
    assertEquals("DELETE /api/v1/sessions/a1", ended.method() + " " + ended.path());
    assertEquals("s3", ended.header("Muster-Session-Secret"));
    assertFalse(session.isAlive());
    assertEquals(12, server.requests().size());
    assertEquals(List.of(), lost, "closing is not a loss");
    assertEquals(
        MusterException.UNKNOWN_SESSION,
        assertThrows(MusterException.class, () -> session.lock("orders").tryAcquire()).code());
  }

  @Test
  void expiresDuringOutage() throws Exception {
    Session session = open();
    Held held = acquire(session, 17);
    server.always(FakeServer.hangUp());
    timer.advance(TTL_MILLIS - 1);
    assertTrue(held.isHeld());
    assertEquals(List.of(), lost);
    timer.advance(1);
    assertFalse(session.isAlive());
    assertFalse(held.isHeld());
    Await.until("the listener is notified", () -> lost.equals(List.of("unknown-session")));
  }

  @Test
  void expiresByClockBeforeTimerRuns() {
    Session session = open();
    Held held = acquire(session, 17);
    timer.jump(TTL_MILLIS - 1);
    assertTrue(held.isHeld());
    timer.jump(1);
    server.always(held(17)); // A request would wrongly succeed.
    int requestCount = server.requests().size();
    MusterException stale =
        assertThrows(
            MusterException.class,
            () -> client.put("app", "x", "text/plain", Precondition.none().behind(held.fence())));
    assertEquals(MusterException.STALE_TOKEN, stale.code());
    assertEquals(0, stale.status());
    assertEquals(MusterException.Outcome.NOT_DONE, stale.outcome());
    assertEquals(List.of(), requests("PUT", "configs"), "the write must not be sent");
    assertTrue(
        server.requests().size() - requestCount <= 1, "only the session's deletion may be sent");
    assertFalse(held.isHeld());
    assertEquals(List.of("unknown-session"), lost);
  }

  @Test
  void measuresTtlFromWhenHeartbeatWasSent() throws Exception {
    Session session = open();
    timer.advance(HEARTBEAT_MILLIS);
    awaitRequests("PUT", "sessions/a1", 1);
    timer.jump(4_000); // The response's latency.
    respond("PUT", "sessions/a1", ok());
    // The next heartbeat is due a third of the TTL after the last was sent.
    Await.until(
        "the next heartbeat is scheduled", () -> timer.delays().contains(HEARTBEAT_MILLIS - 4_000));
    server.always(FakeServer.hangUp());
    timer.advance(TTL_MILLIS - 4_000 - 1);
    assertTrue(session.isAlive());
    timer.advance(1);
    assertFalse(session.isAlive());
  }

  @Test
  void lateResponseDoesNotReviveSession() throws Exception {
    Session session = open();
    timer.advance(HEARTBEAT_MILLIS);
    awaitRequests("PUT", "sessions/a1", 1);
    // The process is paused while the response is in the socket.
    timer.jump(TTL_MILLIS - HEARTBEAT_MILLIS);
    respond("PUT", "sessions/a1", ok());
    awaitRequests("DELETE", "sessions/a1", 1); // Frees the locks for other sessions.
    assertFalse(session.isAlive());
    assertEquals(List.of("unknown-session"), lost);
    timer.advance(60_000);
    assertEquals(1, requests("PUT", "sessions/a1").size());
  }

  @ParameterizedTest
  @ValueSource(strings = {"unknown-session", "invalid-secret"})
  void isLostWhenHeartbeatIsRejected(String code) throws Exception {
    Session session = open();
    server.enqueue(rejected(code));
    timer.advance(HEARTBEAT_MILLIS);
    Await.until("lost", () -> lost.equals(List.of(code)));
    assertFalse(session.isAlive());
    session.onLost(cause -> lost.add("again"));
    assertEquals(List.of(code, "again"), lost, "a listener added later is notified too");
  }

  @Test
  void isLostWhenClaimReportsUnknownSession() throws Exception {
    Session session = open();
    server.enqueue(rejected("unknown-session"));
    assertEquals(
        MusterException.UNKNOWN_SESSION,
        assertThrows(MusterException.class, () -> session.lock("orders").tryAcquire()).code());
    assertFalse(session.isAlive());
  }

  @Test
  void survivesOutageShorterThanTtl() throws Exception {
    Session session = open();
    server.enqueue(FakeServer.problem(503, "unavailable", ""));
    timer.advance(HEARTBEAT_MILLIS);
    awaitRequests("PUT", "sessions/a1", 1);
    Await.until("a retry is scheduled", () -> timer.delays().contains(51L));
    server.enqueue(ok());
    timer.advance(51);
    awaitRequests("PUT", "sessions/a1", 2);
    Await.until("the next heartbeat is scheduled", () -> timer.delays().contains(HEARTBEAT_MILLIS));
    timer.advance(HEARTBEAT_MILLIS - 1);
    assertTrue(session.isAlive());
  }

  @Test
  void renewsImmediatelyAfterSlowOpen() throws Exception {
    CompletableFuture<Session> opening =
        CompletableFuture.supplyAsync(() -> client.openSession(Duration.ofSeconds(15)), threads);
    server.awaitRequest(0);
    timer.jump(5_000);
    server.enqueue(FakeServer.json(201, 10, "{\"id\":\"a1\",\"secret\":\"s3\"}"));
    awaitRequests("PUT", "sessions/a1", 1);
    server.enqueue(ok());
    Session session = opening.get();
    timer.jump(TTL_MILLIS - 1);
    assertTrue(session.isAlive());
  }

  @Test
  void closeEndsWaitsAndReleasesLocks() throws Exception {
    Session session = open();
    Held held = acquire(session, 17);
    CompletableFuture<?> waiting =
        CompletableFuture.supplyAsync(
            () -> session.lock("other").acquire(Duration.ofMinutes(1)), threads);
    awaitRequests("PUT", "other/claims", 1);
    CompletableFuture<?> closing = CompletableFuture.runAsync(session::close, threads);
    respond("DELETE", "sessions/a1", ok());
    closing.get();
    assertFalse(held.isHeld());
    assertEquals(
        MusterException.UNKNOWN_SESSION,
        ((MusterException)
                assertThrows(java.util.concurrent.ExecutionException.class, waiting::get)
                    .getCause())
            .code());
    held.release();
    assertEquals(List.of(), requests("DELETE", "claims"), "ending the session releases its locks");
  }

  @Test
  void validatesTtl() {
    for (Duration ttl :
        List.of(Duration.ofSeconds(1), Duration.ofMillis(2_500), Duration.ofHours(25))) {
      assertThrows(IllegalArgumentException.class, () -> client.openSession(ttl));
    }
  }
}
