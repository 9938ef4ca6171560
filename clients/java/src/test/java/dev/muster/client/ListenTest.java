package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.client.internal.cache.DiskCache;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests which events listeners receive and in which order, including during outages. */
@Timeout(60)
class ListenTest {
  // A 503 instead of a disconnect, because the JDK client retries a GET on a closed connection.
  private static final FakeServer.Response UNAVAILABLE = FakeServer.problem(503, "unavailable", "");

  private final FakeServer one = new FakeServer();
  private final FakeServer two = new FakeServer();
  private final ManualTimer timer = new ManualTimer();
  private final Recorder recorder = new Recorder();
  private Muster client;

  /** Records its callbacks. */
  private static final class Recorder implements ConfigListener {
    final List<String> events = new CopyOnWriteArrayList<>();

    @Override
    public void changed(Config config) {
      events.add(config.text() + "@" + config.revision() + (config.isStale() ? " stale" : ""));
    }

    @Override
    public void absent(String item, long revision, boolean isStale) {
      events.add("absent@" + revision + (isStale ? " stale" : ""));
    }

    @Override
    public void deleted(String item, long revision, boolean isStale) {
      events.add("deleted@" + revision + (isStale ? " stale" : ""));
    }

    @Override
    public void staleness(Config config) {
      events.add(config.isStale() ? "stale" : "fresh");
    }

    void await(String... expected) throws InterruptedException {
      Await.until(
          "events " + List.of(expected) + ", was " + events,
          () -> events.size() >= expected.length);
      assertEquals(List.of(expected), events);
    }
  }

  private Muster client(FakeServer... servers) {
    MusterBuilder builder =
        Muster.builder().withoutDeliveryReports().with(timer, new FixedRandom(0));
    for (FakeServer server : servers) {
      builder.server(server.uri());
    }
    client = builder.build();
    return client;
  }

  private Muster cachingClient(Path directory) {
    client =
        Muster.builder()
            .withoutDeliveryReports()
            .with(timer, new FixedRandom(0))
            .server(one.uri())
            .cacheDirectory(directory)
            .build();
    return client;
  }

  @AfterEach
  void close() {
    if (client != null) {
      client.close();
    }
    one.close();
    two.close();
  }

  @Test
  void deliversContentThenEachChange() throws Exception {
    one.enqueue(FakeServer.item(7, "seven"));
    client(one).listen("a", recorder);
    recorder.await("seven@7");
    one.enqueue(FakeServer.item(9, "nine"));

    recorder.await("seven@7", "nine@9");
    FakeServer.Request third = one.awaitRequest(2);
    assertEquals(Map.of("a", 9L), third.items());
    assertEquals("wait=30", third.header("Prefer"));
    assertEquals("9", third.header("Muster-Min-Revision"));
  }

  @Test
  void doesNotRedeliverUnchangedItem() throws Exception {
    one.enqueue(FakeServer.item(7, "seven"));
    client(one).listen("a", recorder);
    one.awaitRequest(1);
    timer.advance(Limits.IDLE_POLL_MILLIS_MIN); // Simulates the poll's duration.
    one.enqueue(FakeServer.unchanged(7, 20), FakeServer.item(21, "next"));

    recorder.await("seven@7", "next@21");
    assertEquals("20", one.awaitRequest(2).header("Muster-Min-Revision"));
  }

  @Test
  void delaysPollsThatReturnEarlyWithoutChange() throws Exception {
    one.enqueue(FakeServer.item(7, "seven")).always(FakeServer.unchanged(7, 7));
    client(one).listen("a", recorder);
    one.awaitRequest(1);
    Await.until(
        "a backoff delay",
        () -> timer.delays().stream().anyMatch(delay -> delay == Limits.IDLE_POLL_MILLIS_MIN + 1));
    assertEquals(2, one.requests().size());
  }

  @Test
  void deliversDeletionAndRecreation() throws Exception {
    one.enqueue(FakeServer.item(7, "seven"));
    client(one).listen("a", recorder);
    recorder.await("seven@7");
    one.enqueue(
        FakeServer.problem(404, "unknown-item", "")
            .with("ETag", "\"0\"")
            .with("Muster-Revision", "8"));
    recorder.await("seven@7", "deleted@8");
    one.enqueue(FakeServer.item(9, "nine"));

    recorder.await("seven@7", "deleted@8", "nine@9");
    assertEquals(Map.of("a", 0L), one.awaitRequest(2).items());
    assertEquals("8", one.awaitRequest(2).header("Muster-Min-Revision"));
  }

  @Test
  void staysMonotonicAcrossFailover() throws Exception {
    one.enqueue(FakeServer.item(42, "new"), UNAVAILABLE);
    two.enqueue(FakeServer.item(40, "old")); // This server ignores the minimum revision.
    client(one, two).listen("a", recorder);

    assertEquals("42", two.awaitRequest(0).header("Muster-Min-Revision"));
    Await.until("a backoff delay", () -> timer.delays().stream().anyMatch(delay -> delay < 100));
    two.enqueue(FakeServer.item(43, "newer"));
    timer.advance(100);
    recorder.await("new@42", "newer@43");
  }

  @Test
  void keepsStaleContentDuringOutage() throws Exception {
    one.enqueue(FakeServer.item(7, "seven"));
    client(one).listen("a", recorder);
    recorder.await("seven@7");
    one.enqueue(UNAVAILABLE);

    recorder.await("seven@7", "stale");
    assertTrue(clientSeesStale());
    one.enqueue(FakeServer.unchanged(7, 7));
    timer.advance(100);
    recorder.await("seven@7", "stale", "fresh");
  }

  private boolean clientSeesStale() {
    one.enqueue(UNAVAILABLE);
    Config config = client.get("a");
    assertEquals("seven", config.text());
    return config.isStale() && config.source() == Config.Source.CACHE;
  }

  @Test
  void afterAnOutageTheFirstPollDoesNotWait() throws Exception {
    one.enqueue(FakeServer.item(7, "seven"));
    client(one).listen("a", recorder);
    recorder.await("seven@7");
    one.enqueue(UNAVAILABLE);
    recorder.await("seven@7", "stale");
    timer.advance(100);

    assertEquals("wait=0", one.awaitRequest(2).header("Prefer"));
  }

  @Test
  void theCacheOutlivesTheClient(@TempDir Path directory) throws Exception {
    one.enqueue(FakeServer.item(7, "seven"));
    assertEquals("seven", cachingClient(directory).get("a").text());
    client.close();

    one.always(FakeServer.hangUp());
    Config config = cachingClient(directory).get("a");
    assertTrue(config.isStale());
    assertEquals("seven@7", config.text() + config.etag().replace("\"", "@").substring(0, 2));
    client.listen("a", recorder);
    recorder.await("seven@7 stale");

    one.always(FakeServer.item(8, "eight"));
    timer.advance(100);
    Await.until("the change is delivered", () -> recorder.events.contains("eight@8"));
    Await.until(
        "the minimum revision is raised",
        () ->
            one.requests().stream()
                .anyMatch(request -> request.header("Muster-Min-Revision").equals("8")));
  }

  @Test
  void deliversAndCachesAbsence(@TempDir Path directory) throws Exception {
    one.enqueue(
        FakeServer.problem(404, "unknown-item", "")
            .with("ETag", "\"0\"")
            .with("Muster-Revision", "8"));
    cachingClient(directory).listen("a", recorder);
    recorder.await("absent@8");
    client.close();

    one.always(UNAVAILABLE);
    cachingClient(directory).listen("a", recorder);
    recorder.await("absent@8", "absent@8 stale");
    one.always(FakeServer.item(9, "nine"));
    timer.advance(100);
    recorder.await("absent@8", "absent@8 stale", "nine@9");
  }

  @Test
  void cachedRevisionIsMinimumForReads(@TempDir Path directory) throws Exception {
    one.enqueue(FakeServer.item(7, "seven"));
    cachingClient(directory).get("a");
    client.close();

    one.enqueue(FakeServer.item(7, "seven"));
    cachingClient(directory).listen("a", recorder);
    assertEquals("7", one.awaitRequest(1).header("Muster-Min-Revision"));
    recorder.await("seven@7");
  }

  @Test
  void aDamagedCacheFileIsIgnored(@TempDir Path directory) throws IOException {
    one.enqueue(FakeServer.item(7, "seven"));
    cachingClient(directory).get("a");
    client.close();
    Path file;
    try (var files = Files.list(directory)) {
      file = files.filter(found -> found.toString().endsWith(".cache")).findFirst().orElseThrow();
    }
    byte[] whole = Files.readAllBytes(file);
    assertTrue(new String(whole, StandardCharsets.UTF_8).endsWith("seven"));
    one.always(FakeServer.problem(503, "unavailable", ""));

    for (int cut = 0; cut < whole.length; cut += 13) {
      Files.write(file, java.util.Arrays.copyOf(whole, cut));
      assertNotCached(directory);
    }
    for (int at = 0; at < whole.length; at += 13) {
      byte[] flipped = whole.clone();
      flipped[at] ^= 4;
      Files.write(file, flipped);
      assertNotCached(directory);
    }
    Files.write(file, whole);
    assertEquals(7, new DiskCache(directory).read("namespaces/default/configs/a").modified());
  }

  private static void assertNotCached(Path directory) throws IOException {
    assertEquals(null, new DiskCache(directory).read("namespaces/default/configs/a"));
  }

  @Test
  void failedListenerGetsNextChange() throws Exception {
    one.enqueue(FakeServer.item(7, "seven"));
    client(one)
        .listen(
            "a",
            config -> {
              recorder.changed(config);
              throw new IllegalStateException("injected failure");
            });
    recorder.await("seven@7");
    one.enqueue(FakeServer.item(9, "nine"));
    recorder.await("seven@7", "nine@9");
  }

  @Test
  void slowListenerSkipsToLatest() throws Exception {
    CountDownLatch slow = new CountDownLatch(1);
    one.enqueue(FakeServer.item(7, "seven"));
    client(one)
        .listen(
            "a",
            config -> {
              recorder.changed(config);
              try {
                slow.await();
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              }
            });
    recorder.await("seven@7");
    one.enqueue(FakeServer.item(8, "eight"), FakeServer.item(9, "nine"));
    one.awaitRequest(3); // Both changes have arrived.
    slow.countDown();
    recorder.await("seven@7", "nine@9");
  }

  @Test
  void manyListenersOfOneItemShareAPoll() throws Exception {
    Recorder second = new Recorder();
    one.enqueue(FakeServer.item(7, "seven"));
    Subscription first = client(one).listen("a", recorder);
    recorder.await("seven@7");
    client.listen("a", second);
    second.await("seven@7");
    one.awaitRequest(1);
    assertEquals(2, one.requests().size());

    first.close();
    one.enqueue(FakeServer.item(9, "nine"));
    second.await("seven@7", "nine@9");
    assertEquals(List.of("seven@7"), recorder.events);
  }

  @Test
  void manyItemsNeedFewThreads() throws Exception {
    long before = clientThreads();
    client(one);
    int items = 200;
    for (int i = 0; i < items; i++) {
      client.listen("item-" + i, recorder);
    }
    // Only the first poll gets a response, so the second must not start before all are added.
    one.enqueue(FakeServer.unchanged(0, 7));
    Await.until(
        "all items are polled",
        () -> one.requests().stream().anyMatch(request -> request.items().size() == items));
    long more = clientThreads() - before;
    assertTrue(more <= Limits.IO_THREADS + Limits.LISTENER_THREADS, more + " threads more");
  }

  private static long clientThreads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().startsWith("muster-client"))
        .count();
  }

  @Test
  void enforcesWatchLimit() {
    client(one);
    for (int i = 0; i < Limits.FOLLOWED_MAX; i++) {
      client.listen("item-" + i, recorder);
    }
    assertThrows(MusterException.class, () -> client.listen("one more", recorder));
  }
}
