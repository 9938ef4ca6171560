package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.client.FakeServer.Request;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the shared long poll against scripted servers that name their cluster. */
class SharedPollTest extends ClientFixture {
  private static final String CLUSTER = "0123456789abcdef";
  private static final String UNCHANGED = "{\"status\":304,\"revision\":9,\"etag\":5}";

  private final List<String> seen = new CopyOnWriteArrayList<>();
  private ServiceWatch cart;
  private ServiceWatch pay;

  @BeforeEach
  void watchTwoServices() throws InterruptedException {
    cart =
        client.watch(
            "cart", Selection.all(), instances -> seen.add("cart@" + instances.revision()));
    respond(get("cart", false), FakeServer.json(200, 5, list(5)));
    Await.until("cart waits", () -> last().path().contains("cart") && isWaiting(last()));
    pay =
        client.watch("pay", Selection.all(), instances -> seen.add("pay@" + instances.revision()));
    respond(get("pay", false), FakeServer.json(200, 5, list(5)));
    Await.until(
        "pay is about to join", () -> timer.delays().contains(SharedLongPoll.GATHER_MILLIS));
    timer.advance(SharedLongPoll.GATHER_MILLIS);
    Await.until("both share a poll", () -> last().isBatch());
    seen.clear();
  }

  @Test
  void newsForOneWatchLeavesTheOtherWaiting() throws InterruptedException {
    respond(
        Request::isBatch,
        results(UNCHANGED, "{\"status\":200,\"revision\":9,\"etag\":8,\"body\":" + list(8) + "}"));

    Await.until("the next poll", () -> last().body().contains("\"etag\":8"));
    assertEquals(List.of("pay@8"), seen);
    assertTrue(last().body().contains("cart/instances?limit=1000\",\"etag\":5"), last().body());
    assertEquals("9", last().header("Muster-Min-Revision"));
  }

  @Test
  void aBusyServerDoesNotDelayTheNextPoll() throws InterruptedException {
    String changed = "{\"status\":200,\"revision\":9,\"etag\":8,\"body\":" + list(8) + "}";

    respond(
        Request::isBatch, results(UNCHANGED, changed).with("Muster-Report-Delay-Millis", "3000"));

    Await.until("the next poll", () -> last().body().contains("\"etag\":8"));
    assertEquals(List.of("pay@8"), seen);
  }

  @Test
  void watchesThatTheServerHasNotReadAgainStayInThePoll() throws InterruptedException {
    String kept = "{\"status\":304,\"etag\":5}";
    String body = last().body();
    int before = server.requests().size();

    respond(Request::isBatch, results(kept, kept));

    assertEquals(body, server.awaitRequest(before).body());
    assertEquals(Optional.empty(), cart.failure());
  }

  @Test
  void anErrorAffectsOnlyItsWatch() throws InterruptedException {
    respond(
        Request::isBatch,
        results(
            UNCHANGED, "{\"status\":403,\"body\":{\"code\":\"not-allowed\",\"detail\":\"no\"}}"));

    Await.until("pay has failed", () -> pay.failure().isPresent());
    assertEquals("not-allowed", pay.failure().orElseThrow().code());
    assertEquals(Optional.empty(), cart.failure());
    assertFalse(cart.instances().isStale());
  }

  @ParameterizedTest
  @ValueSource(strings = {"{\"status\":429,\"body\":{}}", "{\"status\":503,\"body\":{}}"})
  void readsAloneWhatTheResponseCouldNotGive(String result) throws InterruptedException {
    respond(Request::isBatch, results(UNCHANGED, result));
    respond(get("pay", false), FakeServer.json(200, 9, list(9)));

    Await.until("pay has changed", () -> seen.equals(List.of("pay@9")));
    assertEquals(Optional.empty(), pay.failure());
  }

  @ParameterizedTest
  @CsvSource({"400, invalid-field", "403, ''", "413, ''"})
  void pollsSeparatelyAfterTheSharedPollIsRefused(int status, String code)
      throws InterruptedException {
    respond(Request::isBatch, FakeServer.problem(status, code, ""));
    respond(get("cart", false), FakeServer.json(200, 6, list(6)));
    respond(get("pay", false), FakeServer.json(200, 7, list(7)));
    respond(get("pay", true), FakeServer.json(200, 8, list(8)));

    Await.until("both are followed", () -> seen.containsAll(List.of("cart@6", "pay@8")));
    assertEquals(1, server.requests().stream().filter(Request::isBatch).count());
  }

  @Test
  void startsOverWithoutTheOldEtagsInAnotherCluster() throws InterruptedException {
    int before = server.requests().size();
    server.respondTo(
        Request::isBatch,
        FakeServer.problem(412, "wrong-cluster", "").with("Muster-Cluster", "other"));

    Await.until("a watch reads again", () -> server.requests().size() > before);
    Request next = server.awaitRequest(before);
    assertEquals("other", next.header("Muster-Cluster"));
    assertFalse(next.headers().containsKey("If-None-Match") || next.body().contains("etag"));
  }

  @Test
  void anOutageMarksEveryWatchStale() throws InterruptedException {
    respond(Request::isBatch, FakeServer.problem(503, "unavailable", ""));
    Await.until("both are stale", () -> cart.instances().isStale() && pay.instances().isStale());
  }

  @Test
  void oneRequestResumesAllWatchesWithTheirEtags() throws InterruptedException {
    String body = last().body();
    int before = server.requests().size();
    respond(Request::isBatch, FakeServer.problem(503, "unavailable", ""));
    Await.until("both are stale", () -> cart.instances().isStale() && pay.instances().isStale());

    timer.advanceScheduled(Limits.BACKOFF_MAX_MILLIS);

    Request resumed = server.awaitRequest(before);
    assertEquals(body, resumed.body());
    assertFalse(isWaiting(resumed));
    respond(Request::isBatch, results(UNCHANGED, UNCHANGED));
    Await.until(
        "both are current", () -> !cart.instances().isStale() && !pay.instances().isStale());
  }

  @Test
  void aClosedWatchLeavesThePoll() throws InterruptedException {
    pay.close();
    timer.advance(SharedLongPoll.GATHER_MILLIS);
    Await.until("cart polls alone", () -> get("cart", true).test(last()));
  }

  private void respond(Predicate<Request> request, FakeServer.Response response)
      throws InterruptedException {
    server.respondTo(request, response.with("Muster-Cluster", CLUSTER));
  }

  private Request last() {
    List<Request> all = server.requests();
    return all.get(all.size() - 1);
  }

  private static Predicate<Request> get(String service, boolean waits) {
    return request ->
        request.path().contains("/services/" + service + "/") && isWaiting(request) == waits;
  }

  private static boolean isWaiting(Request request) {
    return "wait=30".equals(request.header("Prefer"));
  }

  private static String list(long revision) {
    return "{\"instances\":[],\"revision\":" + revision + "}";
  }

  private static FakeServer.Response results(String... watches) {
    return FakeServer.json(
        200,
        9,
        "{\"revision\":9,\"changed\":[],\"more\":false,\"watches\":["
            + String.join(",", watches)
            + "]}");
  }
}
