package dev.muster.store.replicated.write;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.UnavailableException;
import dev.muster.store.replicated.UnavailableException.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class OptimisticWriterTest {
  private static final Path PATH = Path.of("/a");
  private static final long TIMEOUT = 5_000;

  private final LocalStore store = new LocalStore(System::currentTimeMillis, Runnable::run);
  private long now;
  private int attempts;
  private final OptimisticWriter writer =
      new OptimisticWriter(store, new WriteQueues(), new OutageTracker(() -> now));

  @AfterEach
  void close() {
    store.close();
  }

  private CompletableFuture<Integer> run(int result) {
    return writer.run(PATH, state -> new WriteDecision.Return<>(result));
  }

  private static void assertUnavailable(Outcome outcome, CompletableFuture<?> future) {
    assertEquals(
        outcome,
        assertInstanceOf(
                UnavailableException.class,
                assertThrows(CompletionException.class, future::join).getCause())
            .outcome());
  }

  @Test
  void usesTheExecutorOnlyForSlowStates() {
    List<Runnable> tasks = new ArrayList<>();
    var fast = writer.run(PATH, state -> false, tasks::add, state -> new WriteDecision.Return<>(1));
    assertEquals(1, fast.getNow(0));

    var slow = writer.run(PATH, state -> true, tasks::add, state -> new WriteDecision.Return<>(2));
    assertFalse(slow.isDone());
    while (!tasks.isEmpty()) {
      tasks.remove(0).run();
    }
    assertEquals(2, slow.getNow(0));
  }

  @Test
  void pipelinedWritesOverlapAndRetryInTurnAfterAConflict() {
    store.holdBack();
    List<CompletableFuture<Integer>> writes = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      writes.add(writer.runPipelined(PATH, state -> false, Runnable::run, this::createOrUpdate));
    }
    assertEquals(3, attempts, "no write waits for an earlier one");

    store.catchUp();
    assertEquals(List.of(0, 1, 2), writes.stream().map(CompletableFuture::join).toList());
    assertEquals(5, attempts);
  }

  /** Conflicts with any other write, and returns the number of earlier ones. */
  private WriteDecision<Integer> createOrUpdate(State state) {
    attempts++;
    Node node = state.tree().find(PATH);
    Guard guard =
        node == null
            ? new Guard.Absent(PATH)
            : new Guard.Modified(PATH, node.stat().modifiedRevision());
    return new WriteDecision.Submit<>(
        new Command.Transact(
            List.of(guard),
            List.of(new Change.Put(PATH, Bytes.EMPTY, Change.attributes(Map.of())))),
        done -> node == null ? 0 : node.stat().version() + 1);
  }

  @Test
  void failsWritesQueuedDuringTimeout() {
    store.stall();
    CompletableFuture<Integer> first = run(1);
    now = 100;
    CompletableFuture<Integer> second = run(2);
    CompletableFuture<Integer> third = run(3);
    now = TIMEOUT - 1;
    CompletableFuture<Integer> late = run(4);

    now = TIMEOUT;
    store.failStalled(Outcome.UNKNOWN);

    assertUnavailable(Outcome.UNKNOWN, first);
    assertUnavailable(Outcome.NOT_DONE, second);
    assertUnavailable(Outcome.NOT_DONE, third);
    assertFalse(late.isDone(), "a recently queued write gets its own attempt");
    store.resume();
    assertEquals(4, late.join());
    assertEquals(5, run(5).join());
  }

  @Test
  void confirmsRejectionOnLinearizableState() {
    store.holdBack();
    store.submitFromOtherNode(
        new Command.Transact(List.of(), List.of(Change.Create.persistent(PATH, Bytes.EMPTY))));

    CompletableFuture<Boolean> future =
        writer.run(
            PATH,
            state -> {
              if (state.tree().find(PATH) == null) {
                throw new IllegalStateException("the node does not exist");
              }
              return new WriteDecision.Return<>(true);
            });

    assertFalse(future.isDone());
    store.catchUp();
    assertTrue(future.join());
  }
}
