package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.client.Counter.Count;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests counters, queues, barriers and groups against a real node. */
@Timeout(180)
class RecipesIT extends TwoClientFixture {
  private static final Duration LONG = Duration.ofMinutes(1);

  private Object field(String path, String name) {
    return curl.get("namespaces/" + namespace + "/" + path).get(name);
  }

  /** Returns how many sessions have entered a double barrier or are waiting to. */
  private int members(String barrier) {
    return ((List<?>) field("double-barriers/" + barrier, "members")).size();
  }

  private static String code(CompletableFuture<?> failing) {
    ExecutionException failure = assertThrows(ExecutionException.class, failing::get);
    return ((MusterException) failure.getCause()).code();
  }

  @Test
  void counterUpdatesAreAtomic() throws Exception {
    Counter ours = one.counter("orders");
    Counter theirs = two.counter("orders");
    assertEquals(new Count(0, 0), ours.get());
    assertEquals(5, ours.setIfUnchanged(new Count(0, 0), 5).orElseThrow().value());
    assertEquals(Optional.empty(), theirs.setIfUnchanged(new Count(0, 0), 6));

    List<CompletableFuture<Long>> results = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      Counter counter = i % 2 == 0 ? ours : theirs;
      results.add(CompletableFuture.supplyAsync(() -> counter.add(1).value(), threads));
    }
    assertEquals(20, results.stream().map(CompletableFuture::join).distinct().count());
    Count seen = theirs.get();
    assertEquals(25, seen.value());
    assertEquals(Long.MAX_VALUE, ours.setIfUnchanged(seen, Long.MAX_VALUE).orElseThrow().value());
    assertEquals(Optional.empty(), theirs.setIfUnchanged(seen, 1));
    assertEquals(
        "counter-overflow", assertThrows(MusterException.class, () -> theirs.add(1)).code());

    Held held = one.openSession(TTL).lock("orders").tryAcquire().orElseThrow();
    assertEquals(1, ours.behind(held.fence()).set(1).value());
  }

  @Test
  void redeliversItemUntilAcknowledged() throws Exception {
    WorkQueue queue = one.queue("mails");
    Session ours = one.openSession(TTL);
    QueueConsumer theirs = two.openSession(TTL).consumer("mails");
    CompletableFuture<Optional<QueueItem>> waiting =
        CompletableFuture.supplyAsync(() -> theirs.take(LONG), threads);
    long first = queue.add("to ann", "text/plain");
    QueueItem item = waiting.get().orElseThrow();
    assertEquals(first, item.id());
    assertEquals("to ann", item.text());
    assertTrue(ours.consumer("mails").tryTake().isEmpty());

    queue.add(new byte[] {(byte) 0xFF}, "application/octet-stream");
    item.close();
    QueueItem again = ours.consumer("mails").take(LONG).orElseThrow();
    assertEquals(first, again.id());
    assertTrue(again.token() > item.token());
    ours.close(); // Simulates the consumer's death.
    try (QueueItem third = theirs.take(LONG).orElseThrow()) {
      assertEquals(first, third.id());
      third.acknowledge();
    }
    QueueItem last = theirs.tryTake().orElseThrow();
    assertEquals((byte) 0xFF, last.bytes()[0]);
    last.acknowledge();
    assertTrue(theirs.take(Duration.ofSeconds(1)).isEmpty());
    assertEquals(0L, field("queues/mails", "length"));
  }

  @Test
  void interruptedConsumerHoldsNoItem() throws Exception {
    QueueConsumer ours = one.openSession(TTL).consumer("mails");
    CompletableFuture<MusterException> failed = new CompletableFuture<>();
    Thread thread =
        new Thread(
            () -> failed.complete(assertThrows(MusterException.class, () -> ours.take(LONG))));
    thread.start();
    Await.until("the call is waiting", () -> thread.getState() == Thread.State.WAITING);
    thread.interrupt();
    long id = one.queue("mails").add("to ann", "text/plain");
    assertEquals(MusterException.INTERRUPTED, failed.get().code());
    assertEquals(id, two.openSession(TTL).consumer("mails").take(LONG).orElseThrow().id());
  }

  @Test
  void barrierBlocksUntilLifted() throws Exception {
    Barrier barrier = one.barrier("migration");
    assertTrue(barrier.await(LONG), "the barrier is not raised yet");
    barrier.raise();
    assertTrue(two.barrier("migration").isRaised());
    assertFalse(two.barrier("migration").await(Duration.ofSeconds(1)));
    CompletableFuture<Boolean> waiting =
        CompletableFuture.supplyAsync(() -> two.barrier("migration").await(LONG), threads);
    barrier.lift();
    assertTrue(waiting.get());

    barrier.raise();
    Barrier theirs = two.barrier("migration");
    CompletableFuture<Boolean> closed =
        CompletableFuture.supplyAsync(() -> theirs.await(LONG), threads);
    two.close();
    assertEquals(MusterException.CLOSED, code(closed));
  }

  @Test
  void doubleBarrierSynchronizesEntryAndExit() throws Exception {
    DoubleBarrier ours = one.openSession(TTL).doubleBarrier("test", 2);
    DoubleBarrier theirs = two.openSession(TTL).doubleBarrier("test", 2);
    assertTrue(ours.enter(Duration.ofSeconds(1)).isEmpty());
    Await.until("the session has left the barrier", () -> members("test") == 0);
    for (int round = 0; round < 2; round++) {
      CompletableFuture<Optional<DoubleBarrier.Round>> entering =
          CompletableFuture.supplyAsync(() -> ours.enter(LONG), threads);
      DoubleBarrier.Round two = theirs.enter(LONG).orElseThrow();
      DoubleBarrier.Round one = entering.get().orElseThrow();
      assertEquals(one.id(), two.id());
      assertEquals(
          MusterException.CLAIM_DIFFERS,
          assertThrows(MusterException.class, () -> ours.enter(LONG)).code());
      DoubleBarrier ofThree = client().openSession(TTL).doubleBarrier("test", 3);
      assertEquals(
          "members-differ", assertThrows(MusterException.class, () -> ofThree.enter(LONG)).code());
      assertFalse(one.leave(Duration.ofSeconds(1)));
      CompletableFuture<Boolean> leaving =
          CompletableFuture.supplyAsync(() -> one.leave(LONG), threads);
      two.close();
      assertTrue(leaving.get());
    }
  }

  /** Blocks a session in three calls: taking an item, entering a barrier and leaving another. */
  private List<CompletableFuture<?>> waitForAll(Session session) throws Exception {
    DoubleBarrier end = session.doubleBarrier("end", 2);
    CompletableFuture<Optional<DoubleBarrier.Round>> entering =
        CompletableFuture.supplyAsync(() -> end.enter(LONG), threads);
    assertTrue(two.openSession(TTL).doubleBarrier("end", 2).enter(LONG).isPresent());
    DoubleBarrier.Round round = entering.get().orElseThrow();
    List<CompletableFuture<?>> waiting =
        List.of(
            CompletableFuture.supplyAsync(() -> session.consumer("mails").take(LONG), threads),
            CompletableFuture.supplyAsync(
                () -> session.doubleBarrier("begin", 2).enter(LONG), threads),
            CompletableFuture.supplyAsync(() -> round.leave(LONG), threads));
    Await.until("the session waits to enter", () -> members("begin") == 1);
    Await.until("the session has left the barrier", () -> members("end") == 1);
    return waiting;
  }

  @Test
  void closingSessionFailsAndWithdrawsWaits() throws Exception {
    Session ours = one.openSession(TTL);
    List<CompletableFuture<?>> waiting = waitForAll(ours);
    ours.close();
    for (CompletableFuture<?> each : waiting) {
      assertEquals(MusterException.UNKNOWN_SESSION, code(each));
    }
    assertEquals(0, members("begin"));
    long id = one.queue("mails").add("to ann", "text/plain");
    assertEquals(id, two.openSession(TTL).consumer("mails").tryTake().orElseThrow().id());
  }

  @Test
  void losingSessionFailsWaits() throws Exception {
    Session ours = one.openSession(Duration.ofSeconds(8));
    Membership membership = ours.join("workers", "w1", "null");
    List<CompletableFuture<?>> waiting = waitForAll(ours);
    node.kill();
    for (CompletableFuture<?> each : waiting) {
      assertEquals(MusterException.UNKNOWN_SESSION, code(each));
    }
    assertEquals(
        MusterException.UNKNOWN_SESSION,
        assertThrows(MusterException.class, () -> membership.say("1")).code());
    membership.close();
    node.start();
  }

  @Test
  void groupTracksLiveMembers() throws Exception {
    GroupWatch watch = two.watchGroup("workers", group -> {});
    Session ours = one.openSession(TTL);
    Membership first = ours.join("workers", "w1", "{\"shards\":[1,2]}");
    assertEquals(
        MusterException.MEMBER_TAKEN,
        assertThrows(
                MusterException.class, () -> two.openSession(TTL).join("workers", "w1", "null"))
            .code());
    Membership second = two.openSession(TTL).join("workers", "w0", "null");
    Await.until("both are there", () -> watch.group().members().size() == 2);
    assertEquals("w1", two.group("workers").oldest().orElseThrow().id());
    first.say("\"moved\"");
    Await.until(
        "the listener is notified",
        () -> watch.group().oldest().orElseThrow().data().equals("\"moved\""));
    second.close();
    Await.until("one has left", () -> watch.group().members().size() == 1);
    ours.close();
    Await.until("the membership ends with its session", () -> watch.group().members().isEmpty());
  }
}
