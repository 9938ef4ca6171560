package dev.muster.coordination.recipe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.coordination.CoordinationLimits;
import dev.muster.coordination.PrimitiveKey;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.LimitExceededException;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.write.OptimisticWriter;
import dev.muster.store.replicated.write.WriteQueues;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;

class QueuesTest extends RecipeFixture {
  private final Queues queues = new Queues(writer);
  private final PrimitiveKey mails = Queues.key(NAMESPACE, "mails");

  private long add(String content) {
    return get(queues.add(mails, Bytes.utf8(content), "text/plain"));
  }

  private Queues.ClaimedItem take(long session) {
    return get(queues.take(mails, session));
  }

  private static String content(Queues.ClaimedItem taken) {
    return taken.item().content().utf8();
  }

  private ItemQueue queue() {
    return ItemQueue.of(state(), mails);
  }

  @Test
  void servesInTheOrderOfArrival() {
    long first = add("a");
    long second = add("b");
    assertTrue(second > first);
    long one = openSession();
    long two = openSession();
    Queues.ClaimedItem a = take(one);
    Queues.ClaimedItem b = take(two);
    assertEquals(first, a.item().id());
    assertEquals("text/plain", a.item().contentType());
    assertEquals("a", content(a));
    assertEquals("b", content(b));
    assertTrue(b.token() > a.token());
    assertEquals(2, queue().held());
    get(queues.acknowledge(mails, one, a.token()));
    get(queues.acknowledge(mails, two, b.token()));
    assertEquals(0, queue().length());
    assertEquals(0, queue().held());
  }

  @Test
  void givesTheSameItemAgainUntilItIsAcknowledged() {
    add("a");
    add("b");
    long one = openSession();
    Queues.ClaimedItem taken = take(one);
    long revision = state().revision();
    assertEquals(taken.item(), take(one).item());
    assertEquals(taken.token(), take(one).token());
    assertEquals(revision, state().revision());
    get(queues.acknowledge(mails, one, taken.token()));
    assertEquals("b", content(take(one)));
  }

  @Test
  void requeuesItemOfExpiredSession() {
    add("a");
    add("b");
    add("c");
    long one = openSession();
    long two = openSession();
    Queues.ClaimedItem lost = take(one);
    Queues.ClaimedItem other = take(two);
    expire(one);
    assertEquals(1, queue().held());
    get(queues.acknowledge(mails, two, other.token()));
    Queues.ClaimedItem again = take(two);
    assertEquals("a", content(again));
    assertTrue(again.token() > lost.token());
    assertUnknownSession(queues.acknowledge(mails, one, lost.token()));
    assertUnknownSession(queues.take(mails, one));
    assertEquals(2, queue().length());
  }

  @Test
  void requeuesAtOriginalPosition() {
    add("a");
    add("b");
    long one = openSession();
    Queues.ClaimedItem taken = take(one);
    get(queues.requeue(mails, one, taken.token()));
    assertEquals(0, queue().held());
    Queues.ClaimedItem again = take(one);
    assertEquals("a", content(again));
    assertTrue(again.token() > taken.token());
  }

  @Test
  void rejectsStaleTokens() {
    add("a");
    add("b");
    long one = openSession();
    Queues.ClaimedItem a = take(one);
    assertRejected(ErrorCode.STALE_TOKEN, queues.acknowledge(mails, one, a.token() + 1));
    get(queues.acknowledge(mails, one, a.token()));
    assertRejected(ErrorCode.STALE_TOKEN, queues.acknowledge(mails, one, a.token()));
    Queues.ClaimedItem b = take(one);
    MusterException stale =
        assertRejected(ErrorCode.STALE_TOKEN, queues.requeue(mails, one, a.token()));
    assertEquals(b.token(), stale.members().get("actual"));
    assertEquals(1, queue().length(), "the current claim is unaffected");
  }

  @Test
  void failsIfNoItemIsFree() {
    long one = openSession();
    long two = openSession();
    assertRejected(ErrorCode.QUEUE_EMPTY, queues.take(mails, one));
    assertFalse(Queues.canTake(state(), mails, one));
    add("a");
    assertTrue(Queues.canTake(state(), mails, one));
    take(one);
    assertEquals(
        1, assertRejected(ErrorCode.QUEUE_EMPTY, queues.take(mails, two)).members().get("length"));
    assertFalse(Queues.canTake(state(), mails, two));
    assertTrue(Queues.canTake(state(), mails, one), "the session already holds an item");
  }

  @Test
  void skipsClaimedItems() {
    List.of("a", "b", "c", "d").forEach(this::add);
    long one = openSession();
    long two = openSession();
    long three = openSession();
    take(one);
    take(two);
    take(three);
    expire(two);
    assertEquals("b", content(take(openSession())));
    assertEquals("d", content(take(openSession())));
  }

  @Test
  void enforcesLimits() {
    assertThrows(
        LimitExceededException.class,
        () ->
            queues.add(
                mails, Bytes.wrap(new byte[CoordinationLimits.QUEUE_ITEM_BYTES_MAX + 1]), "a/b"));
    get(queues.add(mails, Bytes.wrap(new byte[CoordinationLimits.QUEUE_ITEM_BYTES_MAX]), "a/b"));
    for (int i = 1; i < CoordinationLimits.QUEUE_ITEMS_MAX; i++) {
      add("");
    }
    assertRejected(ErrorCode.QUEUE_FULL, queues.add(mails, Bytes.EMPTY, "a/b"));
    long one = openSession();
    get(queues.acknowledge(mails, one, take(one).token()));
    add("");
  }

  @Test
  void requiresNamespaceAndSession() {
    PrimitiveKey elsewhere = Queues.key("nowhere", "mails");
    assertRejected(ErrorCode.UNKNOWN_NAMESPACE, queues.add(elsewhere, Bytes.EMPTY, "a/b"));
    assertRejected(ErrorCode.UNKNOWN_NAMESPACE, queues.take(elsewhere, openSession()));
    assertUnknownSession(queues.take(mails, 4_711));
    assertUnknownSession(queues.requeue(mails, 4_711, 1));
  }

  /**
   * Consumers on two nodes compete for items. Each item takes two writes, so there are too few
   * writes to exhaust the {@link OptimisticWriter#ATTEMPTS_MAX} retries of any request.
   */
  @Test
  void deliversEachItemToOneConsumer() {
    int items = OptimisticWriter.ATTEMPTS_MAX / 2 - 1;
    ExecutorService pool = Executors.newFixedThreadPool(4);
    try (LocalStore shared = new LocalStore(System::currentTimeMillis, pool)) {
      shared.submitFromOtherNode(
          new Command.Transact(
              List.of(),
              List.of(
                  new Change.Ensure(NamespaceNodes.path(NAMESPACE), NodeLifetime.persistent()))));
      List<Queues> nodes =
          List.of(
              new Queues(new OptimisticWriter(shared, new WriteQueues())),
              new Queues(new OptimisticWriter(shared, new WriteQueues())));
      Set<Long> added = new TreeSet<>();
      for (int i = 0; i < items; i++) {
        added.add(get(nodes.get(i % 2).add(mails, Bytes.EMPTY, "a/b")));
      }
      List<Queues.ClaimedItem> done = Collections.synchronizedList(new ArrayList<>());
      List<CompletableFuture<Void>> consumers = new ArrayList<>();
      for (long session = 1; session <= 6; session++) {
        shared.submitFromOtherNode(
            new Command.OpenSession(session, 5_000, "test", Bytes.wrap(new byte[] {1})));
        consumers.add(consumeAll(nodes.get((int) (session % 2)), session, done));
      }
      consumers.forEach(each -> assertRejected(ErrorCode.QUEUE_EMPTY, each));
      assertEquals(items, done.size());
      Set<Long> ids = new TreeSet<>();
      Set<Long> tokens = new TreeSet<>();
      for (Queues.ClaimedItem taken : done) {
        ids.add(taken.item().id());
        tokens.add(taken.token());
      }
      assertEquals(added, ids);
      assertEquals(items, tokens.size());
    } finally {
      pool.shutdownNow();
    }
  }

  private CompletableFuture<Void> consumeAll(
      Queues node, long session, List<Queues.ClaimedItem> done) {
    return node.take(mails, session)
        .thenCompose(taken -> {
          done.add(taken);
          return node.acknowledge(mails, session, taken.token());
        })
        .thenCompose(revision -> consumeAll(node, session, done));
  }
}
