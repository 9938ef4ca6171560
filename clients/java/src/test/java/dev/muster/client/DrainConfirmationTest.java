package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.client.internal.cache.ResourceSnapshot;
import dev.muster.client.internal.concurrent.Mailbox;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A poll's ETag confirms a list, and a draining instance stops once all clients have confirmed. The
 * client therefore sends an ETag only after its listeners have processed that list.
 */
@Timeout(60)
class DrainConfirmationTest extends ClientFixture {
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private volatile boolean rejecting;

  @Override
  MusterBuilder builder() {
    return super.builder().listenerExecutor(this::run);
  }

  private void run(Runnable listener) {
    if (rejecting) {
      throw new RejectedExecutionException("injected failure");
    }
    threads.execute(listener);
  }

  @Override
  @AfterEach
  void close() throws Exception {
    super.close();
    threads.shutdownNow();
  }

  private static FakeServer.Response list(long revision) {
    return FakeServer.json(200, revision, "{\"service\":\"cart\",\"instances\":[]}");
  }

  private static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Waits until a task is scheduled with a delay in this range. */
  private void awaitDelay(long atLeastMillis, long atMostMillis) throws InterruptedException {
    Await.until(
        "the call is waiting",
        () ->
            timer.delays().stream()
                .anyMatch(delay -> atLeastMillis <= delay && delay <= atMostMillis));
  }

  private String tagOf(int request) throws InterruptedException {
    return server.awaitRequest(request).header("If-None-Match");
  }

  @Test
  void nextPollWaitsForListeners() throws Exception {
    CountDownLatch processed = new CountDownLatch(1);
    server.enqueue(list(12));
    ServiceWatch watch = client.watch("cart", instances -> await(processed));
    awaitDelay(Limits.LISTENERS_MILLIS_MAX, Limits.LISTENERS_MILLIS_MAX);
    assertEquals(1, server.requests().size());
    processed.countDown();
    assertEquals("\"12\"", tagOf(1));
    Await.until("no more waiting", () -> !timer.delays().contains(Limits.LISTENERS_MILLIS_MAX));
    watch.close();
  }

  @Test
  void hangingListenerDelaysPollOnlyUntilTimeout() throws Exception {
    CountDownLatch never = new CountDownLatch(1);
    server.enqueue(list(12));
    ServiceWatch watch = client.watch("cart", instances -> await(never));
    awaitDelay(Limits.LISTENERS_MILLIS_MAX, Limits.LISTENERS_MILLIS_MAX);
    timer.advance(Limits.LISTENERS_MILLIS_MAX);
    assertEquals("\"12\"", tagOf(1));
    server.enqueue(FakeServer.problem(503, "unavailable", ""));
    Await.until("the failure", () -> watch.failure().isPresent());
    timer.advance(Limits.BACKOFF_MAX_MILLIS);
    assertEquals("\"12\"", tagOf(2), "must not wait again for the same list");
    never.countDown();
    watch.close();
  }

  @Test
  void waitsForListenersAfterDirectRead() throws Exception {
    CountDownLatch processed = new CountDownLatch(1);
    server.enqueue(list(12));
    ServiceWatch watch =
        client.watch(
            "cart",
            instances -> {
              if (instances.revision() == 31) {
                await(processed);
              }
            });
    assertEquals("\"12\"", tagOf(1)); // This poll is parked.
    CompletableFuture<?> read = CompletableFuture.runAsync(() -> client.instances("cart"), threads);
    server.awaitRequest(2);
    server.respondTo(request -> request.header("If-None-Match") == null, list(31));
    read.get();
    server.enqueue(list(31)); // The poll sees no change, so it backs off.
    awaitDelay(Limits.IDLE_POLL_MILLIS_MIN, 2 * Limits.IDLE_POLL_MILLIS_MIN);
    timer.advance(2 * Limits.IDLE_POLL_MILLIS_MIN);
    awaitDelay(
        Limits.LISTENERS_MILLIS_MAX - 2 * Limits.IDLE_POLL_MILLIS_MIN,
        Limits.LISTENERS_MILLIS_MAX - Limits.IDLE_POLL_MILLIS_MIN);
    assertEquals(3, server.requests().size());
    processed.countDown();
    assertEquals("\"31\"", tagOf(3));
    watch.close();
  }

  @Test
  void publishesVersionAndDeliveryAtomically() {
    Resource resource =
        new Resource("services/cart/instances", "", "", null, (response, left) -> null);
    AtomicReference<WatchedResource> watched = new AtomicReference<>();
    List<WatchedResource.Cursor> seen = new ArrayList<>();
    watched.set(
        new WatchedResource(
            resource,
            null,
            timer,
            task -> { // Runs after the new list is set and before the listeners get it.
              seen.add(watched.get().cursor(""));
              task.run();
            },
            new OutageLog(),
            new EmptyCluster(null, "shop", 0)));
    CountDownLatch processed = new CountDownLatch(1);
    watched
        .get()
        .add(
            new Mailbox<>(
                threads, task -> {}, watched.get()::view, (before, now) -> await(processed)));
    watched.get().update(new ResourceSnapshot("", 12, 12, "", new byte[0]), true, null);
    watched.get().updateFromRead(new ResourceSnapshot("", 31, 31, "", new byte[0]));
    assertEquals(List.of(12L, 31L), seen.stream().map(WatchedResource.Cursor::etag).toList());
    for (WatchedResource.Cursor cursor : seen) {
      assertFalse(cursor.delivery().done().isDone());
    }
    processed.countDown();
    watched.get().cursor("").delivery().done().join();
  }

  @Test
  void rejectedListenerDelaysConfirmation() throws Exception {
    List<Long> events = new CopyOnWriteArrayList<>();
    server.enqueue(list(12));
    ServiceWatch watch = client.watch("cart", instances -> events.add(instances.revision()));
    assertEquals("\"12\"", tagOf(1));
    rejecting = true;
    server.enqueue(list(31));
    awaitDelay(Limits.LISTENER_REFUSED_MILLIS, Limits.LISTENER_REFUSED_MILLIS);
    awaitDelay(Limits.LISTENERS_MILLIS_MAX, Limits.LISTENERS_MILLIS_MAX);
    timer.advance(Limits.LISTENER_REFUSED_MILLIS);
    awaitDelay(Limits.LISTENER_REFUSED_MILLIS, Limits.LISTENER_REFUSED_MILLIS);
    assertEquals(2, server.requests().size());
    rejecting = false;
    timer.advance(Limits.LISTENER_REFUSED_MILLIS);
    assertEquals("\"31\"", tagOf(2));
    assertEquals(List.of(12L, 31L), events);
    watch.close();
  }

  @Test
  void closeEndsWaitForRejectedListener() {
    Mailbox<String> mailbox =
        new Mailbox<>(
            task -> {
              throw new RejectedExecutionException("injected failure");
            },
            task -> {},
            () -> "latest",
            (before, now) -> {});
    mailbox.signal();
    CompletableFuture<?> idle = mailbox.whenIdle();
    assertFalse(idle.isDone());
    mailbox.close();
    assertTrue(idle.isDone());
  }
}
