package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests barriers and double barriers against a scripted server. */
@Timeout(60)
class BarrierTest extends SessionFixture {
  private static final String MEMBER = "/api/v1/namespaces/shop/double-barriers/test/members/a1";

  private final Barrier barrier = client.barrier("migration");

  private static FakeServer.Response raised(boolean raised) {
    return FakeServer.json(
        200, 50, "{\"name\":\"migration\",\"raised\":%b,\"revision\":50}".formatted(raised));
  }

  @Test
  void raisesReadsAndLifts() {
    server.enqueue(raised(true), raised(true), raised(false));
    barrier.raise();
    assertTrue(barrier.isRaised());
    barrier.lift();
    assertEquals(
        List.of("PUT", "GET", "DELETE"),
        server.requests().stream().map(FakeServer.Request::method).toList());
    server.enqueue(FakeServer.hangUp());
    assertEquals(
        MusterException.Outcome.UNKNOWN,
        assertThrows(MusterException.class, barrier::lift).outcome(),
        "a retry could lift a barrier that was raised again");
    assertEquals(4, server.requests().size());
  }

  @Test
  void awaitReturnsWhenLiftedOrTimedOut() throws Exception {
    for (boolean isLifted : List.of(true, false)) {
      int before = server.requests().size();
      CompletableFuture<Boolean> waiting =
          CompletableFuture.supplyAsync(() -> barrier.await(Duration.ofMillis(40_500)), threads);
      FakeServer.Request first = server.awaitRequest(before);
      assertEquals("wait=30", first.header("Prefer"));
      assertEquals(null, first.header("If-None-Match"));
      timer.jump(30_000);
      server.enqueue(raised(true));
      assertEquals("wait=11", server.awaitRequest(before + 1).header("Prefer"));
      timer.jump(11_000);
      server.enqueue(raised(!isLifted));
      assertEquals(isLifted, waiting.get());
    }
    assertThrows(IllegalArgumentException.class, () -> barrier.await(Duration.ZERO));
  }

  @Test
  void delaysPollsThatReturnImmediately() {
    server.enqueue(raised(true), raised(false));
    long startNanos = System.nanoTime();
    assertTrue(barrier.await(Duration.ofSeconds(40)));
    assertTrue(
        Duration.ofNanos(System.nanoTime() - startNanos).toMillis() >= Limits.IDLE_POLL_MILLIS_MIN);
  }

  @Test
  void awaitFailsWhenClientCloses() throws Exception {
    CompletableFuture<Boolean> waiting =
        CompletableFuture.supplyAsync(() -> barrier.await(Duration.ofSeconds(40)), threads);
    server.awaitRequest(0);
    client.close();
    ExecutionException failure = assertThrows(ExecutionException.class, waiting::get);
    assertEquals(MusterException.CLOSED, ((MusterException) failure.getCause()).code());
  }

  private static FakeServer.Response entered(int status) {
    return FakeServer.json(
        status,
        60,
        "{\"entered\":true,\"open\":%b,\"members\":1,\"needed\":2%s}"
            .formatted(status == 200, status == 200 ? ",\"round\":60" : ""));
  }

  private static FakeServer.Response left(int remaining) {
    return FakeServer.json(
        200, 61, "{\"left\":true,\"remaining\":%d,\"round\":60}".formatted(remaining));
  }

  private CompletableFuture<Optional<DoubleBarrier.Round>> enterAsync(Duration max) {
    DoubleBarrier doubleBarrier = open().doubleBarrier("test", 2);
    return CompletableFuture.supplyAsync(() -> doubleBarrier.enter(max), threads);
  }

  @Test
  void membersEnterAndLeaveTogether() throws Exception {
    CompletableFuture<Optional<DoubleBarrier.Round>> entering = enterAsync(Duration.ofMinutes(1));
    awaitRequests("PUT", "members", 1);
    FakeServer.Request request = requests("PUT", "members").get(0);
    assertEquals(MEMBER, request.path());
    assertEquals("{\"members\":2}", request.body());
    timer.jump(2_000);
    server.enqueue(entered(202));
    awaitRequests("PUT", "members", 2);
    server.enqueue(entered(200));
    DoubleBarrier.Round round = entering.get().orElseThrow();
    assertEquals(60, round.id());

    CompletableFuture<Boolean> leaving =
        CompletableFuture.supplyAsync(() -> round.leave(Duration.ofSeconds(5)), threads);
    awaitRequests("DELETE", "members", 1);
    timer.jump(2_000);
    server.enqueue(left(1));
    awaitRequests("DELETE", "members", 2);
    server.enqueue(left(0));
    assertTrue(leaving.get());
    round.close();
    assertEquals(
        List.of(MEMBER + "?round=60 wait=5", MEMBER + "?round=60 wait=3"),
        requests("DELETE", "members").stream()
            .map(one -> one.path() + " " + one.header("Prefer"))
            .toList());
  }

  @Test
  void withdrawsAfterEnterTimesOut() throws Exception {
    CompletableFuture<Optional<DoubleBarrier.Round>> entering = enterAsync(Duration.ofSeconds(3));
    awaitRequests("PUT", "members", 1);
    timer.advance(3_000);
    assertFalse(entering.get().isPresent());
    awaitRequests("DELETE", "members", 1);
    assertEquals(MEMBER, requests("DELETE", "members").get(0).path());
  }

  @Test
  void canStillLeaveAfterInvalidWait() {
    DoubleBarrier doubleBarrier = open().doubleBarrier("test", 2);
    server.enqueue(entered(200));
    DoubleBarrier.Round round = doubleBarrier.enter(Duration.ofMinutes(1)).orElseThrow();
    assertThrows(IllegalArgumentException.class, () -> round.leave(Duration.ZERO));
    assertEquals(List.of(), requests("DELETE", "members"));
    server.enqueue(left(0));
    assertTrue(round.leave(Duration.ofSeconds(5)));
    assertEquals(1, requests("DELETE", "members").size());
  }
}
