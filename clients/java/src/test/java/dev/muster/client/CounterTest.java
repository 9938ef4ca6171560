package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.muster.client.Counter.Count;
import dev.muster.client.MusterException.Outcome;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class CounterTest extends SessionFixture {
  private final Counter counter = client.counter("orders");

  private static FakeServer.Response counterAt(long value, long revision) {
    return FakeServer.json(
        200,
        revision,
        "{\"name\":\"orders\",\"value\":%d,\"previous\":0,\"revision\":%d}"
            .formatted(value, revision));
  }

  private FakeServer.Request last() {
    return server.requests().get(server.requests().size() - 1);
  }

  @Test
  void readsAddsAndSets() {
    server.enqueue(counterAt(Long.MAX_VALUE, 31));
    assertEquals(new Count(Long.MAX_VALUE, 31), counter.get());
    assertEquals("/api/v1/namespaces/shop/counters/orders?consistency=linearizable", last().path());
    server.enqueue(counterAt(-5, 32));
    assertEquals(-5, counter.add(-5).value());
    assertEquals("POST {\"add\":-5}", last().method() + " " + last().body());
    server.enqueue(counterAt(7, 33));
    assertEquals(new Count(7, 33), counter.set(7));
    assertEquals("PUT {\"value\":7}", last().method() + " " + last().body());
    assertEquals(null, last().header("If-Match"));
  }

  @Test
  void setsOnlyIfUnchanged() {
    server.enqueue(counterAt(8, 34));
    assertEquals(Optional.of(new Count(8, 34)), counter.setIfUnchanged(new Count(7, 33), 8));
    assertEquals("\"33\"", last().header("If-Match"));
    server.enqueue(FakeServer.problem(412, "revision-conflict", ",\"actual\":40"));
    assertEquals(Optional.empty(), counter.setIfUnchanged(new Count(7, 33), 8));
    server.enqueue(FakeServer.problem(412, "already-exists", ""));
    assertEquals(Optional.empty(), counter.setIfUnchanged(new Count(0, 0), 8));
    assertEquals("*", last().header("If-None-Match"));
  }

  @Test
  void doesNotRetryAddWithUnknownOutcome() {
    server.enqueue(FakeServer.hangUp());
    MusterException lost = assertThrows(MusterException.class, () -> counter.add(1));
    assertEquals(Outcome.UNKNOWN, lost.outcome());
    assertEquals(1, server.requests().size());
  }

  /**
   * The conflict may be the client's own first attempt. Returning empty would cause a duplicate.
   */
  @Test
  void conflictAfterRetryHasUnknownOutcome() throws Exception {
    CompletableFuture<?> setting =
        CompletableFuture.supplyAsync(() -> counter.setIfUnchanged(new Count(7, 33), 8), threads);
    server.awaitRequest(0);
    server.enqueue(FakeServer.hangUp());
    Await.until("a retry is scheduled", () -> timer.delays().contains(51L));
    server.enqueue(FakeServer.problem(412, "revision-conflict", ",\"actual\":34"));
    timer.advance(51);
    ExecutionException failure = assertThrows(ExecutionException.class, setting::get);
    assertEquals(Outcome.UNKNOWN, ((MusterException) failure.getCause()).outcome());
  }

  @Test
  void sendsFenceWithUpdates() {
    Held held = acquire(open(), 17);
    server.enqueue(counterAt(1, 40));
    counter.behind(held.fence()).add(1);
    assertEquals("shop/locks/orders=17", last().header("Muster-Fence"));
    server.enqueue(FakeServer.problem(412, "stale-token", ",\"lock\":\"orders\",\"token\":17"));
    assertEquals(
        MusterException.STALE_TOKEN,
        assertThrows(MusterException.class, () -> counter.behind(held.fence()).set(1)).code());
    assertEquals(false, held.isHeld());
  }
}
