package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.client.MusterException.Outcome;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests server selection, failover and retries. */
@Timeout(60)
class RetryTest {
  // A 503 instead of a disconnect, because the JDK client retries a GET on a closed connection.
  private static final FakeServer.Response UNAVAILABLE = FakeServer.problem(503, "unavailable", "");

  private final FakeServer one = new FakeServer();
  private final FakeServer two = new FakeServer();
  private final ManualTimer timer = new ManualTimer();

  // With the random value 0.5, the client prefers the server "two".
  private final Muster client =
      Muster.builder()
          .server(one.uri())
          .server(two.uri())
          .with(timer, new FixedRandom(0.5))
          .build();

  @AfterEach
  void close() {
    client.close();
    one.close();
    two.close();
  }

  private static <T> CompletableFuture<T> async(Supplier<T> action) {
    return CompletableFuture.supplyAsync(action);
  }

  /** Waits until the client backs off between rounds, and returns the delay. */
  private long pause() throws InterruptedException {
    Await.until("a backoff delay", () -> pauses().size() == 1);
    return pauses().get(0);
  }

  private List<Long> pauses() {
    return timer.delays().stream()
        .filter(delay -> delay < Limits.REQUEST_TIMEOUT_MILLIS_DEFAULT - 1_000)
        .toList();
  }

  private static MusterException failure(CompletableFuture<?> future) {
    return (MusterException) assertThrows(ExecutionException.class, future::get).getCause();
  }

  @Test
  void failsOverImmediatelyAndSticks() {
    two.enqueue(UNAVAILABLE);
    one.always(FakeServer.item(7, "seven"));

    assertEquals("seven", client.get("a").text());
    client.get("a");

    assertEquals(1, two.requests().size());
    assertEquals(2, one.requests().size());
  }

  @Test
  void leavesAServerThatStartsToCloseConnections() {
    two.enqueue(FakeServer.item(7, "two"))
        .always(FakeServer.item(7, "two").with("Connection", "close"));
    one.always(FakeServer.item(7, "one"));

    for (String expected : List.of("two", "two", "one", "one")) {
      assertEquals(expected, client.get("a").text());
    }
  }

  @Test
  void staysWithAProxyThatClosesEveryConnection() {
    two.always(FakeServer.item(7, "two").with("Connection", "close"));
    one.always(FakeServer.item(7, "one").with("Connection", "close"));

    for (int i = 0; i < 3; i++) {
      assertEquals("two", client.get("a").text());
    }
  }

  @Test
  void skipsUnreachableServer() {
    two.close();
    one.always(FakeServer.item(7, "seven"));

    assertEquals(7, client.get("a").revision());
  }

  @Test
  void choosesAgainAfterStickyPeriod() {
    two.enqueue(UNAVAILABLE).always(FakeServer.item(7, "seven"));
    one.always(FakeServer.item(7, "seven"));
    client.get("a");

    timer.advance(Limits.STICKY_MILLIS + 1);
    client.get("a");

    assertEquals(2, two.requests().size());
  }

  @Test
  void pausesGrowWithFullJitterAfterAllFailed() throws Exception {
    one.always(UNAVAILABLE);
    two.always(UNAVAILABLE);
    CompletableFuture<Config> get = async(() -> client.get("a"));

    for (long bound : new long[] {100, 200, 400, 800}) {
      assertEquals(1 + bound / 2, pause());
      timer.advance(pause());
    }
    Await.until("five rounds", () -> pauses().size() == 1 && one.requests().size() == 5);
    one.always(FakeServer.item(7, "seven"));
    timer.advance(pause());

    assertEquals("seven", get.get().text());
  }

  @Test
  void givesUpWhenTheTimeIsUp() throws Exception {
    one.always(UNAVAILABLE);
    two.always(UNAVAILABLE);
    CompletableFuture<Config> get = async(() -> client.get("a"));

    while (!get.isDone()) {
      Await.until("a pause or the end", () -> get.isDone() || pauses().size() == 1);
      timer.advance(get.isDone() ? 0 : pause());
    }

    assertEquals("unavailable", failure(get).code());
    assertTrue(one.requests().size() < 20);
  }

  @Test
  void honoursRetryAfter() throws Exception {
    FakeServer.Response busy =
        FakeServer.problem(429, "too-many-watchers", "").with("Retry-After", "3");
    two.enqueue(busy).always(FakeServer.item(7, "seven"));
    one.enqueue(busy);
    CompletableFuture<Config> get = async(() -> client.get("a"));

    assertTrue(pause() > 3_000, () -> "paused for " + pauses());
    assertEquals(1, two.requests().size());
    timer.advance(pause());

    assertEquals("seven", get.get().text());
  }

  @Test
  void skipsServerDuringRetryAfter() throws Exception {
    two.enqueue(FakeServer.problem(503, "unavailable", "").with("Retry-After", "5"))
        .always(FakeServer.item(8, "eight"));
    one.enqueue(FakeServer.item(7, "seven"), UNAVAILABLE, FakeServer.item(7, "seven"));
    client.get("a");

    CompletableFuture<Config> get = async(() -> client.get("a"));
    timer.advance(pause());
    assertEquals("seven", get.get().text());
    assertEquals(1, two.requests().size());

    timer.advance(5_000);
    one.enqueue(UNAVAILABLE);
    assertEquals("eight", client.get("a").text());
  }

  @Test
  void retryAfterOnWritesDoesNotDelayReads() {
    FakeServer.Response noLeader =
        FakeServer.problem(503, "unavailable", ",\"outcome\":\"not-done\"")
            .with("Retry-After", "60");
    two.enqueue(noLeader).always(FakeServer.item(7, "seven"));
    one.enqueue(noLeader);
    assertThrows(
        MusterException.class, () -> client.put("a", "x", "text/plain", Precondition.none()));

    assertEquals("seven", client.get("a").text());
    assertEquals(2, two.requests().size());
  }

  @Test
  void readsNothingOlderFromAnotherServer() throws Exception {
    two.enqueue(FakeServer.item(42, "new"), UNAVAILABLE);
    one.enqueue(FakeServer.problem(503, "revision-not-reached", ",\"actual\":40"));
    client.get("a");
    CompletableFuture<Config> get = async(() -> client.get("b"));
    pause();

    assertEquals("0", two.awaitRequest(0).header("Muster-Min-Revision"));
    assertEquals("42", one.awaitRequest(0).header("Muster-Min-Revision"));
    two.enqueue(FakeServer.item(43, "newer"));
    timer.advance(pause());
    assertEquals("newer", get.get().text());
  }

  @Test
  void skipsErrorWithoutMusterCode() {
    two.always(
        new FakeServer.Response(404, java.util.Map.of("Content-Type", "text/html"), "gone?"));
    one.always(FakeServer.item(7, "seven"));
    assertEquals("seven", client.get("a").text());
  }

  @Test
  void skipsSuccessWithoutRevision() {
    two.always(new FakeServer.Response(200, java.util.Map.of(), "please log in"));
    one.always(FakeServer.item(7, "seven"));
    assertEquals("seven", client.get("a").text());
  }

  @Test
  void exposesErrorDetails() {
    two.always(FakeServer.problem(412, "revision-conflict", ",\"actual\":9"));

    MusterException rejection =
        assertThrows(
            MusterException.class,
            () -> client.put("a", "x", "text/plain", Precondition.ifRevision(7)));

    assertEquals("revision-conflict", rejection.code());
    assertEquals(412, rejection.status());
    assertEquals("scripted error", rejection.detail());
    assertEquals(9, rejection.actual().getAsLong());
    assertEquals(Outcome.NOT_DONE, rejection.outcome());
    assertEquals("\"7\"", two.requests().get(0).header("If-Match"));
  }

  @Test
  void aWriteThatWasNotDoneIsRepeated() {
    two.enqueue(FakeServer.problem(503, "unavailable", ",\"outcome\":\"not-done\""));
    one.enqueue(FakeServer.json(201, 5, "{\"result\":\"created\"}"));

    Written written = client.put("a", "x", "text/plain", Precondition.none());

    assertEquals(new Written(Written.Result.CREATED, 5), written);
    assertEquals("text/plain", one.requests().get(0).header("Content-Type"));
    assertEquals("x", one.requests().get(0).body());
  }

  @Test
  void aWriteOfUnknownOutcomeIsNotRepeatedBlindly() {
    two.enqueue(FakeServer.problem(503, "unavailable", ",\"outcome\":\"unknown\""));

    MusterException failure =
        assertThrows(
            MusterException.class, () -> client.put("a", "x", "text/plain", Precondition.none()));

    assertEquals(Outcome.UNKNOWN, failure.outcome());
    assertEquals(0, one.requests().size());
  }

  @Test
  void writeWithoutResponseHasUnknownOutcome() {
    two.enqueue(FakeServer.hangUp());

    MusterException failure =
        assertThrows(MusterException.class, () -> client.delete("a", Precondition.none()));

    assertEquals(Outcome.UNKNOWN, failure.outcome());
    assertEquals(0, one.requests().size());
  }

  @Test
  void retriesConditionalWriteAndResolvesConflictByReading() {
    two.enqueue(FakeServer.hangUp());
    one.enqueue(FakeServer.problem(412, "already-exists", ""), FakeServer.item(9, "x"));

    Written written = client.put("a", "x", "text/plain", Precondition.createOnly());

    assertEquals(new Written(Written.Result.UNCHANGED, 9), written);
    assertTrue(one.requests().get(1).path().endsWith("?consistency=linearizable"));
  }

  @Test
  void aConflictAfterAnUnknownOutcomeLeavesItUnknown() {
    two.enqueue(FakeServer.hangUp());
    one.enqueue(FakeServer.problem(412, "already-exists", ""), FakeServer.item(9, "another's"));

    MusterException failure =
        assertThrows(
            MusterException.class,
            () -> client.put("a", "x", "text/plain", Precondition.createOnly()));

    assertEquals("already-exists", failure.code());
    assertEquals(Outcome.UNKNOWN, failure.outcome());
  }

  @Test
  void rejectsOversizedContentLocally() {
    byte[] content = new byte[Limits.CONTENT_BYTES_MAX + 1];
    MusterException failure =
        assertThrows(
            MusterException.class,
            () -> client.put("a", content, "text/plain", Precondition.none()));
    assertEquals(MusterException.LIMIT_EXCEEDED, failure.code());
    assertEquals(0, one.requests().size() + two.requests().size());
  }

  @Test
  void namesAreEncodedOnce() {
    two.always(FakeServer.item(7, "seven"));
    client.get("dir/a b%ü;c");
    assertEquals(
        "/api/v1/namespaces/default/configs/dir/a%20b%25%C3%BC%3Bc", two.requests().get(0).path());
  }

  @Test
  void rejectsContentWithoutEtag() {
    two.always(
        new FakeServer.Response(
            200, java.util.Map.of("Muster-Revision", "7"), "of a proxy's cache"));
    assertEquals(
        MusterException.INVALID_ANSWER,
        assertThrows(MusterException.class, () -> client.find("a")).code());
  }

  @Test
  void outcomeStaysUnknownIfReadFails() throws Exception {
    two.enqueue(FakeServer.hangUp());
    one.enqueue(FakeServer.problem(412, "already-exists", ""), FakeServer.problem(400, "no", ""));

    MusterException failure =
        assertThrows(
            MusterException.class,
            () -> client.put("a", "x", "text/plain", Precondition.createOnly()));

    assertEquals("already-exists", failure.code());
    assertEquals(Outcome.UNKNOWN, failure.outcome());
  }

  @Test
  void closedClientThrows() {
    client.close();
    assertThrows(IllegalStateException.class, () -> client.get("a"));
    assertFalse(one.requests().size() > 0);
  }
}
