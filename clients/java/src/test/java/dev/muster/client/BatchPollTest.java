package dev.muster.client;

import static dev.muster.client.FakeServer.batch;
import static dev.muster.client.FakeServer.changed;
import static dev.muster.client.FakeServer.deletedItem;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.client.internal.cache.ResourceSnapshot;
import dev.muster.client.internal.transport.ApiPaths;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Items that share a batch poll neither delay nor fail each other. */
@Timeout(60)
class BatchPollTest {
  private static final FakeServer.Response FORBIDDEN = FakeServer.problem(403, "forbidden", "");

  private final FakeServer server = new FakeServer();
  private final ManualTimer timer = new ManualTimer();
  private final List<String> events = new CopyOnWriteArrayList<>();
  private Muster client;

  @BeforeEach
  void open() {
    client =
        Muster.builder()
            .withoutDeliveryReports()
            .server(server.uri())
            .with(timer, new FixedRandom(0))
            .build();
  }

  @AfterEach
  void close() {
    client.close();
    server.close();
  }

  private Subscription listen(String item) {
    return client.listen(
        item,
        new ConfigListener() {
          @Override
          public void changed(Config config) {
            events.add(item + "=" + config.text() + "@" + config.revision());
          }

          @Override
          public void absent(String name, long revision, boolean isStale) {
            events.add(item + " absent@" + revision);
          }

          @Override
          public void deleted(String name, long revision, boolean isStale) {
            events.add(item + " deleted@" + revision);
          }

          @Override
          public void staleness(Config config) {
            events.add(item + (config.isStale() ? " stale" : " fresh"));
          }
        });
  }

  /** Ignores order, because the listeners of different items run concurrently. */
  private void awaitEvents(String... expected) throws InterruptedException {
    Await.until(
        "events " + List.of(expected) + ", was " + events, () -> events.size() >= expected.length);
    assertEquals(sorted(List.of(expected)), sorted(events));
  }

  private static List<String> sorted(List<String> events) {
    List<String> sorted = new ArrayList<>(events);
    Collections.sort(sorted);
    return sorted;
  }

  private static Predicate<FakeServer.Request> pollsFor(int waitSeconds, Map<String, Long> items) {
    return request ->
        request.isBatch()
            && request.header("Prefer").equals("wait=" + waitSeconds)
            && request.items().equals(items);
  }

  private FakeServer.Request awaitRequests(int waitSeconds, Map<String, Long> items)
      throws InterruptedException {
    Predicate<FakeServer.Request> matches = pollsFor(waitSeconds, items);
    Await.until(
        items + " is polled with wait=" + waitSeconds,
        () -> server.requests().stream().anyMatch(matches));
    return server.requests().stream().filter(matches).reduce((first, last) -> last).orElseThrow();
  }

  /** Watches the items a and b, both at revision 7. */
  private void watchBoth() throws InterruptedException {
    listen("a");
    server.respondTo(pollsFor(0, Map.of("a", 0L)), batch(7, changed("a", 7, "seven")));
    awaitRequests(30, Map.of("a", 7L));
    listen("b");
    server.respondTo(pollsFor(0, Map.of("a", 7L, "b", 0L)), batch(7, changed("b", 7, "seven")));
    awaitEvents("a=seven@7", "b=seven@7");
    awaitRequests(30, Map.of("a", 7L, "b", 7L));
    events.clear();
  }

  @Test
  void newItemRestartsParkedPoll() throws Exception {
    watchBoth(); // Adding b must restart the parked poll for a.
    assertEquals(4, server.requests().size());
  }

  @Test
  void newItemSkipsBackoffAfterFailedPoll() throws Exception {
    watchBoth();
    listen("c");
    awaitRequests(0, Map.of("a", 7L, "b", 7L, "c", 0L));
    listen("d");
    server.respondTo(
        pollsFor(0, Map.of("a", 7L, "b", 7L, "c", 0L)), FakeServer.problem(503, "unavailable", ""));
    awaitRequests(0, Map.of("a", 7L, "b", 7L, "c", 0L, "d", 0L));
  }

  @Test
  void notifiesOnlyListenersOfChangedItem() throws Exception {
    watchBoth();
    server.respondTo(pollsFor(30, Map.of("a", 7L, "b", 7L)), batch(9, changed("b", 9, "nine")));
    awaitEvents("b=nine@9");
    FakeServer.Request next = awaitRequests(30, Map.of("a", 7L, "b", 9L));
    assertTrue(next.body().contains("\"content\":true,\"revision\":9,"), next.body());
    server.respondTo(pollsFor(30, Map.of("a", 7L, "b", 9L)), batch(10, deletedItem("a")));
    awaitEvents("b=nine@9", "a deleted@10");
    awaitRequests(30, Map.of("a", 0L, "b", 9L));
  }

  @Test
  void truncatedResponseDoesNotImplyAbsence() throws Exception {
    listen("a");
    listen("b");
    listen("c");
    server.respondTo(pollsFor(0, Map.of("a", 0L)), batch(6));
    server.respondTo(
        pollsFor(0, Map.of("a", 0L, "b", 0L, "c", 0L)),
        batch(7, true, List.of(changed("b", 7, "x"))));
    awaitEvents("a absent@6", "b=x@7");
    server.respondTo(
        pollsFor(0, Map.of("a", 0L, "b", 7L, "c", 0L)), batch(9, changed("a", 8, "y")));
    awaitEvents("a absent@6", "b=x@7", "a=y@8", "c absent@9");
    awaitRequests(30, Map.of("a", 8L, "b", 7L, "c", 0L));
  }

  @Test
  void deliversBinaryContentAndType() throws Exception {
    CompletableFuture<Config> received = new CompletableFuture<>();
    server.enqueue(
        batch(
            7,
            "{\"namespace\":\"default\",\"name\":\"k/ü.bin\",\"revision\":5,\"size\":3,"
                + "\"contentType\":\"image/png\",\"contentBase64\":\"AP8B\"}"));
    client.listen("k/ü.bin", received::complete);
    Config config = received.get();
    assertArrayEquals(new byte[] {0, -1, 1}, config.bytes());
    assertEquals("image/png", config.contentType());
    assertEquals("\"5\"", config.etag());
    assertEquals(7, config.asOfRevision());
  }

  @Test
  void isolatesRejectedItem() throws Exception {
    watchBoth();
    Subscription c = listen("c");
    server.respondTo(pollsFor(0, Map.of("a", 7L, "b", 7L, "c", 0L)), FORBIDDEN);
    server.respondTo(pollsFor(0, Map.of("a", 7L)), batch(8));
    server.respondTo(pollsFor(0, Map.of("b", 7L)), batch(9, changed("b", 9, "nine")));
    server.respondTo(pollsFor(0, Map.of("c", 0L)), FORBIDDEN);
    awaitRequests(30, Map.of("a", 7L, "b", 9L));
    awaitEvents("b=nine@9");
    assertEquals("forbidden", c.failure().orElseThrow().code());

    timer.advance(1);
    server.respondTo(pollsFor(0, Map.of("c", 0L)), batch(10, changed("c", 10, "ten")));
    awaitRequests(30, Map.of("a", 7L, "b", 9L, "c", 10L)); // Back in the shared poll.
    awaitEvents("b=nine@9", "c=ten@10");
    assertFalse(c.failure().isPresent());
  }

  @Test
  void retriesRejectedBatchAfterBackoff() throws Exception {
    watchBoth();
    server.respondTo(pollsFor(30, Map.of("a", 7L, "b", 7L)), FORBIDDEN);
    server.respondTo(pollsFor(0, Map.of("a", 7L)), batch(8));
    server.respondTo(pollsFor(0, Map.of("b", 7L)), batch(9, changed("b", 9, "nine")));
    awaitEvents("b=nine@9");
    Await.until("a backoff delay", () -> timer.delays().contains(1L));
    int before = server.requests().size();
    timer.advance(1);
    server.awaitRequest(before);
    assertEquals(Map.of("a", 7L, "b", 9L), server.awaitRequest(before).items());
  }

  @Test
  void pollsPossiblyInvalidNamesSeparately() throws Exception {
    watchBoth();
    Subscription invalid = listen("x//y");
    server.respondTo(pollsFor(0, Map.of("x//y", 0L)), FakeServer.problem(400, "invalid-path", ""));
    Await.until("the rejection", () -> invalid.failure().isPresent());
    assertEquals("invalid-path", invalid.failure().orElseThrow().code());
    assertEquals(Map.of("a", 7L, "b", 7L), server.awaitRequest(3).items());
    assertEquals(5, server.requests().size()); // The shared poll was not restarted.
  }

  @Test
  void stopsPollingClosedSubscription() throws Exception {
    Subscription a = listen("a");
    server.respondTo(pollsFor(0, Map.of("a", 0L)), batch(7, changed("a", 7, "seven")));
    awaitRequests(30, Map.of("a", 7L));
    listen("b");
    server.respondTo(pollsFor(0, Map.of("a", 7L, "b", 0L)), batch(7, changed("b", 7, "seven")));
    awaitEvents("a=seven@7", "b=seven@7");
    a.close();
    server.respondTo(pollsFor(30, Map.of("a", 7L, "b", 7L)), batch(9, changed("a", 9, "nine")));
    server.respondTo(pollsFor(30, Map.of("b", 7L)), batch(10, changed("b", 10, "ten")));
    awaitEvents("a=seven@7", "b=seven@7", "b=ten@10");
  }

  @Test
  void outageMarksAllItemsStale() throws Exception {
    watchBoth();
    server.respondTo(
        pollsFor(30, Map.of("a", 7L, "b", 7L)), FakeServer.problem(503, "unavailable", ""));
    awaitEvents("a stale", "b stale");
    timer.advance(1);
    server.respondTo(pollsFor(0, Map.of("a", 7L, "b", 7L)), batch(9, changed("b", 9, "nine")));
    awaitEvents("a stale", "b stale", "a fresh", "b=nine@9");
  }

  @Test
  void retriesBrokenConnectionImmediately() throws Exception {
    watchBoth();
    server.respondTo(pollsFor(30, Map.of("a", 7L, "b", 7L)), FakeServer.hangUp());
    server.awaitRequest(4); // Retried immediately.
    server.respondTo(
        request -> request == server.requests().get(4), batch(9, changed("b", 9, "nine")));
    awaitEvents("b=nine@9");
  }

  @Test
  void ignoresOlderRevision() throws Exception {
    watchBoth();
    server.respondTo(pollsFor(30, Map.of("a", 7L, "b", 7L)), batch(6, changed("b", 6, "six")));
    Await.until("a backoff delay", () -> timer.delays().contains(1L));
    timer.advance(1);
    server.awaitRequest(4);
    server.respondTo(
        request -> request == server.requests().get(4), batch(9, changed("b", 9, "nine")));
    awaitEvents("b=nine@9");
  }

  @Test
  void ignoresMalformedResponses() throws Exception {
    watchBoth();
    Subscription subscription = client.listen("a", config -> {});
    for (String body :
        List.of(
            "{}",
            "[",
            "{\"revision\":9,\"changed\":[],\"more\":0}",
            "{\"revision\":9,\"changed\":[{}],\"more\":false}",
            "{\"revision\":9,\"changed\":[{\"namespace\":\"default\",\"name\":\"a\"}],\"more\":false}",
            "{\"revision\":9,\"changed\":[{\"namespace\":\"default\",\"name\":\"a\",\"revision\":10,"
                + "\"content\":\"later\"}],\"more\":false}",
            "{\"revision\":9,\"changed\":[{\"namespace\":\"default\",\"name\":\"a\",\"revision\":9}],"
                + "\"more\":false}",
            "{\"revision\":9,\"changed\":[{\"namespace\":\"default\",\"name\":\"a\",\"revision\":9,"
                + "\"contentBase64\":\"?\"}],\"more\":false}")) {
      int before = server.requests().size();
      server.respondTo(
          request -> request == server.requests().get(before - 1), FakeServer.json(200, 9, body));
      Await.until("a backoff delay", () -> timer.delays().contains(1L));
      assertEquals(
          MusterException.INVALID_ANSWER, subscription.failure().orElseThrow().code(), body);
      timer.advance(1);
      server.awaitRequest(before);
    }
    assertEquals(List.of(), events);
  }

  @Test
  void thousandItemsUseTwoPolls() throws Exception {
    for (int i = 0; i < Limits.FOLLOWED_MAX; i++) {
      client.listen("item-" + i, config -> {});
    }
    Predicate<FakeServer.Request> isFull =
        request ->
            request.header("Prefer").equals("wait=30")
                && request.items().size() == Limits.BATCH_ITEMS_MAX;
    Await.until(
        "all polls are parked",
        () -> {
          server.tryRespondTo(request -> request.header("Prefer").equals("wait=0"), batch(7));
          return server.requests().stream().filter(isFull).count() == 2;
        });
    Set<String> all = new HashSet<>();
    server.requests().stream()
        .filter(isFull)
        .forEach(request -> all.addAll(request.items().keySet()));
    assertEquals(Limits.FOLLOWED_MAX, all.size());
    assertTrue(server.requests().size() < 20, server.requests().size() + " requests");
  }

  @Test
  void longestNamesFitInRequestLimit() {
    String name = "\"".repeat(Limits.ITEM_NAME_BYTES_SURE);
    assertTrue(ApiPaths.isSafeItemName(name));
    Resource resource = Resource.item("n".repeat(63), name);
    WatchedResource watched =
        new WatchedResource(
            resource,
            null,
            timer,
            Runnable::run,
            new OutageLog(),
            new EmptyCluster(null, "shop", 0));
    watched.update(ResourceSnapshot.absent("", Long.MAX_VALUE), true, null);
    BatchPollRequest full =
        BatchPollRequest.of(
            "n".repeat(63), "", Collections.nCopies(Limits.BATCH_ITEMS_MAX, watched), 60, 0);
    byte[] body = full.toCall().body();
    assertTrue(body.length < 1 << 20, body.length + " bytes");
  }

  @Test
  void detectsPossiblyInvalidNames() {
    for (String name : List.of("a", "a/b.yaml", "ü", "😀", ".a", "a b", "...")) {
      assertTrue(ApiPaths.isSafeItemName(name), name);
    }
    for (String name :
        List.of(
            "/a",
            "a/",
            "a//b",
            ".",
            "a/../b",
            "a\nb",
            "a\u007Fb",
            "\uD800",
            "\uFFFF",
            "\uFDD0",
            "a".repeat(1_000),
            "a/".repeat(32) + "a")) {
      assertFalse(ApiPaths.isSafeItemName(name), name);
    }
  }

  @Test
  void closingEndsThePolls() throws Exception {
    watchBoth();
    client.close();
    server.tryRespondTo(request -> true, batch(9, changed("a", 9, "nine")));
    timer.advance(100_000);
    assertEquals(4, server.requests().size());
    assertEquals(List.of(), events);
  }
}
