package dev.muster.store.replicated;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.core.ApplyResult;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Entry;
import dev.muster.store.core.Event;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.watch.Changes;
import dev.muster.store.watch.EventLog;
import dev.muster.store.watch.Scope;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pcollections.TreePMap;

class LiveStateTest {
  private static final Path A = Path.of("/a");
  private static final Path B = Path.of("/a/b");

  private final Deque<Runnable> tasks = new ArrayDeque<>();
  private final EventLog log = new EventLog(8, 1 << 20, 100, 100_000, tasks::add);
  private final LiveState live = new LiveState(log, tasks::add);
  private State committed = State.EMPTY;

  private ApplyResult applyChanges(Change... changes) {
    long position = committed.applied() + 1;
    Command command = new Command.Transact(List.of(), List.of(changes));
    ApplyResult result =
        committed.apply(position, new Entry(1, "test", 1, position, List.of(command)));
    committed = result.state();
    return result;
  }

  private static Change put(Path path) {
    return new Change.Put(path, Bytes.utf8("x"), TreePMap.empty());
  }

  private void runTasks() {
    for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
      task.run();
    }
  }

  @Test
  void completesRevisionWaitersOnExecutor() {
    CompletableFuture<State> second = live.at(2);
    CompletableFuture<State> first = live.at(1);
    CompletableFuture<State> alsoFirst = live.at(1);
    live.publish(applyChanges(put(A)));
    assertFalse(first.isDone(), "never on the applying thread");
    runTasks();
    assertSame(committed, first.join());
    assertSame(committed, alsoFirst.join());
    assertFalse(second.isDone());
    live.publish(applyChanges(put(A)));
    runTasks();
    assertEquals(2, second.join().revision());
    assertTrue(live.at(2).isDone());
    assertEquals(0, live.waitingForRevision());
  }

  @Test
  void unregistersCancelledWaiters() {
    List<CompletableFuture<State>> futures = new ArrayList<>();
    for (int i = 0; i < 10_000; i++) {
      futures.add(live.at(1 + i % 7));
    }
    assertEquals(10_000, live.waitingForRevision());
    futures.forEach(future -> future.cancel(false));
    assertEquals(0, live.waitingForRevision());
    live.publish(applyChanges(put(A)));
    assertTrue(tasks.isEmpty(), "no waiter remains");
  }

  @Test
  void publishesStateBeforeEvents() {
    List<Long> seen = new ArrayList<>();
    LiveState direct = new LiveState(new EventLog(Runnable::run), Runnable::run);
    CompletableFuture<Void> notified =
        direct.changes(Scope.NODE, A, 0).thenRun(() -> seen.add(direct.local().revision()));
    CompletableFuture<Void> arrived =
        direct.at(1).thenRun(() -> seen.add(direct.changes(Scope.NODE, A, 0).isDone() ? 1L : -1L));
    direct.publish(applyChanges(put(A)));
    assertTrue(notified.isDone() && arrived.isDone());
    assertEquals(List.of(1L, 1L), seen);
  }

  @Test
  void unchangedPathsAreNeverCompacted() {
    live.publish(applyChanges(put(A)));
    for (int i = 0; i < 50; i++) {
      live.publish(applyChanges(put(Path.of("/noise"))));
    }
    assertTrue(log.oldest() > 1);
    CompletableFuture<Changes> node = live.changes(Scope.NODE, A, 1);
    CompletableFuture<Changes> subtree = live.changes(Scope.SUBTREE, A, 1);
    CompletableFuture<Changes> absent = live.changes(Scope.NODE, B, 1);
    assertInstanceOf(Changes.Compacted.class, live.changes(Scope.NODE, A, 0).join());
    assertInstanceOf(Changes.Compacted.class, live.changes(Scope.NODE, Path.of("/z"), 1).join());
    live.publish(applyChanges(put(B)));
    runTasks();
    assertFalse(node.isDone(), "a child is not the node");
    assertEquals(52, assertInstanceOf(Changes.Batch.class, subtree.join()).upTo());
    assertEquals(52, assertInstanceOf(Changes.Batch.class, absent.join()).upTo());
  }

  /** Compares the live state's results with those of a log that never compacts. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void treeShortcutMatchesFullHistory(long seed) {
    EventLog everything = new EventLog(Runnable::run);
    Random random = new Random(seed);
    List<Path> paths =
        List.of(
            Path.ROOT, A, B, Path.of("/a/b/c"), Path.of("/a/d"), Path.of("/e"), Path.of("/e/f"));
    for (int i = 0; i < 300; i++) {
      Path path = paths.get(random.nextInt(paths.size()));
      ApplyResult result =
          applyChanges(
              switch (random.nextInt(5)) {
                case 0 -> new Change.DeleteSubtree(path);
                case 1 -> new Change.SetAttributes(path, TreePMap.singleton("k", "v"));
                case 2 -> new Change.SetData(path, Bytes.utf8("y"));
                default -> put(path);
              });
      live.publish(result);
      everything.append(result.state().revision(), result.events());
      for (Path requested : paths) {
        for (Scope scope : Scope.values()) {
          long after = Math.max(0, committed.revision() - random.nextInt(20));
          CompletableFuture<Changes> expected = everything.changes(scope, requested, after);
          CompletableFuture<Changes> actual = live.changes(scope, requested, after);
          if (actual.isDone() && actual.join() instanceof Changes.Compacted) {
            assertTrue(after < log.oldest());
            // The tree can overestimate changes for missing nodes and for the CHILDREN scope.
            if (scope != Scope.CHILDREN && committed.tree().find(requested) != null) {
              assertTrue(expected.isDone(), "compacted although nothing has changed");
            }
          } else if (expected.isDone()) {
            assertEquals(expected.join(), actual.join());
          } else {
            assertFalse(actual.isDone());
          }
          expected.cancel(false);
          actual.cancel(false);
        }
      }
    }
    assertEquals(0, log.waitingCount());
  }

  @Test
  void restoreWakesWaitersAndCompactsWatches() {
    CompletableFuture<State> third = live.at(3);
    CompletableFuture<Changes> watching = live.changes(Scope.NODE, A, 0);
    applyChanges(put(A));
    applyChanges(put(A));
    applyChanges(put(A));
    live.restore(committed);
    runTasks();
    assertSame(committed, third.join());
    assertEquals(new Changes.Compacted(3), watching.join());
  }

  @Test
  void rejectsOlderState() {
    State old = applyChanges(put(A)).state();
    live.publish(applyChanges(put(A)));
    assertThrows(IllegalStateException.class, () -> live.restore(old));
    assertEquals(2, live.local().revision());
  }

  @Test
  void closeFailsAllFutures() {
    CompletableFuture<State> waiting = live.at(1);
    CompletableFuture<Changes> watching = live.changes(Scope.NODE, A, 0);
    live.close();
    runTasks();
    for (CompletableFuture<?> ended :
        List.of(waiting, watching, live.at(1), live.changes(Scope.NODE, A, 0))) {
      assertInstanceOf(
          UnavailableException.class,
          assertThrows(CompletionException.class, ended::join).getCause());
    }
    assertEquals(0, live.waitingForRevision());
    assertEquals(0, log.waitingCount());
  }

  /**
   * The reader always waits for the revision that is being published, and no later revision follows
   * that could hide a lost wake-up.
   */
  @Test
  @Timeout(300)
  void losesNoWakeUp() throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(2);
    try {
      LiveState racing = new LiveState(new EventLog(threads), Runnable::run);
      int rounds = 20_000;
      long end =
          System.nanoTime() + TimeUnit.SECONDS.toNanos(10); // A busy machine runs fewer rounds.
      AtomicLong requested = new AtomicLong();
      Future<?> reader =
          threads.submit(() -> {
            for (long revision = 1; revision <= rounds && System.nanoTime() < end; revision++) {
              requested.set(revision);
              State state = racing.at(revision).get(100, TimeUnit.SECONDS);
              assertTrue(state.revision() >= revision);
              for (Event event :
                  ((Changes.Batch)
                          racing.changes(Scope.NODE, A, revision - 1).get(100, TimeUnit.SECONDS))
                      .events()) {
                assertTrue(racing.local().revision() >= event.revision());
              }
            }
            return null;
          });
      while (!reader.isDone()) {
        if (requested.get() > committed.revision()) {
          racing.publish(applyChanges(put(A)));
        } else {
          Thread.onSpinWait();
        }
      }
      reader.get();
      assertEquals(0, racing.waitingForRevision());
    } finally {
      threads.shutdownNow();
      assertTrue(threads.awaitTermination(30, TimeUnit.SECONDS));
    }
  }
}
