package dev.muster.store.watch;

import static org.hamcrest.Matchers.equalTo;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import dev.muster.error.MusterException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Event;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Stat;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

class EventLogTest {
  private static final Path A = Path.of("/a");
  private static final Path B = Path.of("/a/b");
  private static final Path C = Path.of("/a/b/c");
  private static final Path OTHER = Path.of("/other");
  private static final List<Scope> SCOPES = List.of(Scope.values());

  /** Holds executor tasks until the test runs them, so that it can inspect the state in between. */
  private final Deque<Runnable> tasks = new ArrayDeque<>();

  private final EventLog log = new EventLog(tasks::add);

  static Event event(long revision, Path path) {
    return event(revision, path, 0);
  }

  static Event event(long revision, Path path, int bytes) {
    Stat stat =
        new Stat(
            revision, 0, revision, 0, revision, 0, revision, 0, 0, 0, NodeLifetime.persistent());
    Node node =
        Node.assemble(Bytes.wrap(new byte[bytes]), TreePMap.empty(), stat, TreePMap.empty());
    return new Event(revision, Event.Type.CREATED, path, node);
  }

  private static void append(EventLog log, long revision, Path... paths) {
    log.append(revision, Arrays.stream(paths).map(path -> event(revision, path)).toList());
  }

  @Test
  void deliveryRecordsDoNotDisplaceOtherEvents() {
    var small = new EventLog(1_000, 100_000, 1_000, 10, tasks::add);
    small.append(1, List.of(event(1, A, 10)));
    for (int revision = 2; revision < 50; revision++) {
      small.append(
          revision, List.of(event(revision, NamespaceNodes.DELIVERIES.child("p"), 50_000)));
    }
    assertEquals(10, small.eventsAt(1).get(0).node().data().length());
    assertEquals(50_000, small.eventsAt(2).get(0).dataBytes());
  }

  private void runTasks() {
    for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
      task.run();
    }
  }

  private static Changes resultOf(CompletableFuture<Changes> future) {
    assertTrue(future.isDone(), "the future has completed");
    return future.join();
  }

  private static List<Long> revisions(Changes changes) {
    return assertInstanceOf(Changes.Batch.class, changes).events().stream()
        .map(Event::revision)
        .toList();
  }

  @Test
  void returnsExistingChangesImmediately() {
    append(log, 1, A);
    append(log, 2, B);
    append(log, 3, C);
    append(log, 4);
    append(log, 5, OTHER);
    Changes changes = resultOf(log.changes(Scope.SUBTREE, A, 1));
    assertEquals(List.of(2L, 3L), revisions(changes));
    assertEquals(5, ((Changes.Batch) changes).upTo());
    assertEquals(List.of(1L, 2L), revisions(resultOf(log.changes(Scope.CHILDREN, A, 0))));
    assertEquals(List.of(2L), revisions(resultOf(log.changes(Scope.NODE, B, 0))));
    assertEquals(
        List.of(1L, 2L, 3L, 5L), revisions(resultOf(log.changes(Scope.SUBTREE, Path.ROOT, 0))));
    assertEquals(0, log.waitingCount());
    assertTrue(tasks.isEmpty());
  }

  @Test
  void wakesMatchingWaitersOnExecutor() {
    CompletableFuture<Changes> node = log.changes(Scope.NODE, B, 0);
    CompletableFuture<Changes> child = log.changes(Scope.CHILDREN, A, 0);
    CompletableFuture<Changes> subtree = log.changes(Scope.SUBTREE, Path.ROOT, 0);
    CompletableFuture<Changes> above = log.changes(Scope.CHILDREN, Path.ROOT, 0);
    CompletableFuture<Changes> below = log.changes(Scope.SUBTREE, C, 0);
    append(log, 1, B);
    assertFalse(node.isDone(), "never on the appending thread");
    runTasks();
    for (CompletableFuture<Changes> woken : List.of(node, child, subtree)) {
      assertEquals(new Changes.Batch(1, List.of(event(1, B))), resultOf(woken));
    }
    assertFalse(above.isDone());
    assertFalse(below.isDone());
    assertEquals(2, log.waitingCount());
  }

  @Test
  void wokenWaiterKeepsResultDespiteCompaction() {
    EventLog small = new EventLog(2, 1 << 20, 10, 10, tasks::add);
    CompletableFuture<Changes> waiting = small.changes(Scope.SUBTREE, A, 0);
    append(small, 1, B);
    for (long revision = 2; revision <= 9; revision++) {
      append(small, revision, OTHER);
    }
    runTasks();
    assertEquals(new Changes.Batch(1, List.of(event(1, B))), resultOf(waiting));
    assertEquals(new Changes.Compacted(7), resultOf(small.changes(Scope.SUBTREE, A, 1)));
  }

  @Test
  void parkedWaiterSurvivesCompaction() {
    EventLog small = new EventLog(2, 1 << 20, 10, 10, tasks::add);
    CompletableFuture<Changes> waiting = small.changes(Scope.NODE, A, 0);
    for (long revision = 1; revision <= 9; revision++) {
      append(small, revision, OTHER);
    }
    append(small, 10, A);
    runTasks();
    assertEquals(List.of(10L), revisions(resultOf(waiting)));
  }

  @Test
  void waitsForFutureRevision() {
    CompletableFuture<Changes> waiting = log.changes(Scope.NODE, A, 2);
    append(log, 1, A);
    runTasks();
    append(log, 2, A);
    runTasks();
    assertFalse(waiting.isDone());
    assertEquals(1, log.waitingCount());
    append(log, 3, A);
    runTasks();
    assertEquals(List.of(3L), revisions(resultOf(waiting)));
  }

  @Test
  void findsRevisionAppendedDuringReregistration() {
    CompletableFuture<Changes> waiting = log.changes(Scope.NODE, A, 1);
    append(log, 1, A); // Removes the waiter, which registers again when the task runs.
    append(log, 2, A);
    runTasks();
    assertEquals(List.of(2L), revisions(resultOf(waiting)));
    assertEquals(0, log.watchedPaths());
  }

  @Test
  void batchLimitNeverSplitsRevision() {
    EventLog small = new EventLog(100, 1 << 20, 3, 10, tasks::add);
    append(small, 1, A, B);
    append(small, 2, A, B, C, OTHER);
    append(small, 3, A);
    assertEquals(
        new Changes.Batch(
            2, List.of(event(1, A), event(1, B), event(2, A), event(2, B), event(2, C))),
        resultOf(small.changes(Scope.SUBTREE, A, 0)));
    assertEquals(List.of(3L), revisions(resultOf(small.changes(Scope.SUBTREE, A, 2))));
  }

  @Test
  void appendsSeveralRevisionsAtOnce() {
    CompletableFuture<Changes> waiting = log.changes(Scope.NODE, A, 0);
    log.append(9, List.of(event(3, A), event(3, B), event(5, A), event(8, B)));
    runTasks();
    assertEquals(new Changes.Batch(3, List.of(event(3, A))), resultOf(waiting));
    assertEquals(
        new Changes.Batch(9, List.of(event(5, A))), resultOf(log.changes(Scope.NODE, A, 3)));
    assertEquals(9, log.newest());
  }

  @Test
  void compactsOldestButKeepsNewest() {
    EventLog small = new EventLog(4, 10_000, 10, 10, tasks::add);
    append(small, 1, A, B);
    append(small, 2, A, B);
    append(small, 3, A);
    assertEquals(new Changes.Compacted(1), resultOf(small.changes(Scope.NODE, OTHER, 0)));
    assertEquals(3, small.events());
    small.append(4, List.of(event(4, A, 50_000)));
    assertEquals(1, small.events());
    assertTrue(small.bytes() > 50_000);
    assertEquals(3, small.oldest());
    assertEquals(List.of(4L), revisions(resultOf(small.changes(Scope.NODE, A, 3))));
    append(small, 5, A, B, C, OTHER, Path.of("/x"), Path.of("/y"));
    assertEquals(6, small.events());
    assertEquals(1, revisions(resultOf(small.changes(Scope.NODE, A, 4))).size());
  }

  @Test
  void resetCompactsOlderWatches() {
    append(log, 1, A);
    CompletableFuture<Changes> before = log.changes(Scope.NODE, A, 1);
    CompletableFuture<Changes> future = log.changes(Scope.NODE, A, 50);
    CompletableFuture<Changes> exact = log.changes(Scope.NODE, A, 40);
    log.reset(40);
    append(log, 41, A);
    runTasks();
    assertEquals(new Changes.Compacted(40), resultOf(before));
    assertEquals(List.of(41L), revisions(resultOf(exact)));
    assertFalse(future.isDone());
    assertEquals(new Changes.Compacted(40), resultOf(log.changes(Scope.NODE, OTHER, 39)));
    assertEquals(1, log.events());
  }

  @Test
  void unregistersCancelledAndTimedOutWaiters() throws Exception {
    List<CompletableFuture<Changes>> futures = new ArrayList<>();
    for (int i = 0; i < 10_000; i++) {
      futures.add(log.changes(SCOPES.get(i % 3), Path.of("/p" + i % 100 + "/q" + i % 7), 0));
    }
    assertEquals(10_000, log.waitingCount());
    for (int i = 0; i < futures.size(); i++) {
      CompletableFuture<Changes> future = futures.get(i);
      switch (i % 4) {
        case 0 -> future.cancel(true);
        case 1 -> future.complete(new Changes.Batch(0, List.of()));
        case 2 -> future.completeExceptionally(new IllegalStateException("given up"));
        default -> futures.set(i, future.orTimeout(1, TimeUnit.MILLISECONDS));
      }
    }
    CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new))
        .handle((done, failure) -> failure)
        .get(20, TimeUnit.SECONDS);
    // The timeout thread removes the waiter after completing it.
    Await.that("the waiter is removed").until(log::waitingCount, equalTo(0));
    assertEquals(0, log.watchedPaths());
  }

  @Test
  void unregistersWaiterCancelledDuringWakeUp() {
    CompletableFuture<Changes> early = log.changes(Scope.NODE, A, 0);
    CompletableFuture<Changes> late = log.changes(Scope.NODE, A, 7);
    append(log, 1, A);
    early.cancel(false);
    late.cancel(false);
    runTasks();
    assertEquals(0, log.waitingCount());
    assertEquals(0, log.watchedPaths());
  }

  @Test
  void cancellingTwiceUnregistersOnce() {
    CompletableFuture<Changes> waiter = log.changes(Scope.NODE, A, 0);
    assertTrue(waiter.cancel(false));
    assertTrue(waiter.cancel(false));
    assertEquals(0, log.waitingCount());
  }

  @Test
  void doesNotRegisterCancelledWaiter() {
    Waiters waiters = new Waiters();
    Waiter waiter = waiters.admit(Scope.NODE, A, 0, 1);
    waiter.cancel(false); // The waiter is not registered yet.
    waiters.add(waiter);
    assertEquals(0, waiters.watchedPathCount());
    assertEquals(0, waiters.size());
  }

  @Test
  void rejectsWaitersBeyondLimit() {
    EventLog small = new EventLog(10, 1 << 20, 10, 2, tasks::add);
    CompletableFuture<Changes> first = small.changes(Scope.NODE, A, 0);
    CompletableFuture<Changes> second = small.changes(Scope.SUBTREE, B, 0);
    CompletableFuture<Changes> third = small.changes(Scope.NODE, C, 0);
    CompletionException rejected = assertThrows(CompletionException.class, third::join);
    assertInstanceOf(MusterException.class, rejected.getCause());
    assertFalse(second.isDone());
    first.cancel(false);
    assertFalse(small.changes(Scope.NODE, C, 0).isDone());
    append(small, 1, C);
    assertTrue(
        small.changes(Scope.NODE, C, 0).isDone(),
        "the limit applies only to watches that must wait");
  }

  @Test
  void runsLongSearchOnExecutor() {
    for (long revision = 1; revision <= 10_000; revision++) {
      append(log, revision, revision == 9_000 ? A : OTHER);
    }
    CompletableFuture<Changes> far = log.changes(Scope.NODE, A, 1);
    assertFalse(far.isDone());
    runTasks();
    assertEquals(List.of(9_000L), revisions(resultOf(far)));
    assertEquals(0, log.waitingCount());
  }

  @Test
  void closeFailsAllWatches() {
    CompletableFuture<Changes> waiting = log.changes(Scope.NODE, A, 0);
    IllegalStateException reason = new IllegalStateException("over");
    log.close(reason);
    runTasks();
    assertEquals(reason, assertThrows(CompletionException.class, waiting::join).getCause());
    assertTrue(log.changes(Scope.NODE, A, 0).isCompletedExceptionally());
    assertEquals(0, log.waitingCount());
  }

  @Test
  void revisionsDoNotGoBack() {
    append(log, 5, A);
    assertThrows(IllegalArgumentException.class, () -> append(log, 5, A));
    assertThrows(IllegalArgumentException.class, () -> append(log, 4, A));
    assertThrows(IllegalArgumentException.class, () -> log.append(6, List.of(event(7, A))));
  }
}
