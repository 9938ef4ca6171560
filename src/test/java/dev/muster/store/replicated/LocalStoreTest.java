package dev.muster.store.replicated;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.LimitExceededException;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.watch.Changes;
import dev.muster.store.watch.Scope;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

class LocalStoreTest {
  private static final Path A = Path.of("/a");
  private final LocalStore store = new LocalStore(() -> 1_000, Runnable::run);

  @AfterEach
  void close() {
    store.close();
  }

  private static Command put(String text) {
    return new Command.Transact(
        List.of(), List.of(new Change.Put(A, Bytes.utf8(text), TreePMap.empty())));
  }

  private static UnavailableException.Outcome outcome(CompletableFuture<?> future) {
    Throwable cause = assertThrows(CompletionException.class, future::join).getCause();
    return assertInstanceOf(UnavailableException.class, cause).outcome();
  }

  @Test
  void writerReadsItsOwnWrite() {
    CompletableFuture<Long> read =
        store.submit(put("x")).thenApply(reply -> store.local().revision());
    assertEquals(1, read.join());
    assertEquals(1, store.linearizable().join().revision());
    assertEquals(1_000, store.local().timeMillis());
    assertTrue(store.status().ready());
  }

  @Test
  void limitsAreCheckedAtOnce() {
    Command large =
        new Command.Transact(
            List.of(),
            List.of(
                Change.Create.persistent(A, Bytes.wrap(new byte[Limits.NODE_DATA_BYTES_MAX + 1]))));
    assertThrows(LimitExceededException.class, () -> store.submit(large));
  }

  @Test
  void aWatcherMayWriteWhenItIsWoken() {
    CompletableFuture<Reply> second =
        store.changes(Scope.NODE, A, 0).thenCompose(changes -> store.submit(put("second")));
    store.submit(put("first")).join();
    assertTrue(second.isDone());
    assertEquals(2, store.local().revision());
  }

  @Test
  void writesBlockWithoutQuorum() {
    store.stall();
    CompletableFuture<Reply> dropped = store.submit(put("dropped"));
    CompletableFuture<State> read = store.linearizable();
    assertEquals(2, store.stalledCount());
    assertNull(store.status().leader());
    store.failStalled(UnavailableException.Outcome.NOT_DONE);
    assertEquals(UnavailableException.Outcome.NOT_DONE, outcome(dropped));
    assertEquals(UnavailableException.Outcome.NOT_DONE, outcome(read));

    CompletableFuture<Reply> unknown = store.submit(put("unknown"));
    store.failStalled(UnavailableException.Outcome.UNKNOWN);
    CompletableFuture<Reply> pending = store.submit(put("patient"));
    assertEquals(UnavailableException.Outcome.UNKNOWN, outcome(unknown));
    assertEquals(1, store.stalledCount());
    assertEquals(0, store.local().revision());
    store.resume();
    assertEquals(2, assertInstanceOf(Reply.Done.class, pending.join()).revision());
  }

  @Test
  void aNodeThatLagsSeesOtherNodesWritesLater() {
    store.holdBack();
    CompletableFuture<State> at = store.at(1);
    CompletableFuture<Changes> watching = store.changes(Scope.NODE, A, 0);
    assertEquals(
        1,
        assertInstanceOf(Reply.Done.class, store.submitFromOtherNode(put("elsewhere"))).revision());
    CompletableFuture<Reply> own = store.submit(put("own"));
    CompletableFuture<State> linearizable = store.linearizable();
    assertEquals(0, store.local().revision());
    assertFalse(at.isDone() || watching.isDone() || own.isDone() || linearizable.isDone());
    assertFalse(store.status().ready());
    store.catchUp();
    assertEquals(1, at.join().revision());
    assertEquals(1, assertInstanceOf(Changes.Batch.class, watching.join()).upTo());
    assertEquals(2, assertInstanceOf(Reply.Done.class, own.join()).revision());
    assertEquals(2, linearizable.join().revision());
  }

  @Test
  void snapshotRestoreCompactsWatches() {
    store.holdBack();
    CompletableFuture<Changes> watching = store.changes(Scope.NODE, A, 0);
    CompletableFuture<Reply> own = store.submit(put("own"));
    store.restoreFromSnapshot();
    assertEquals(new Changes.Compacted(1), watching.join());
    assertInstanceOf(Reply.Done.class, own.join());
    assertEquals(1, store.local().revision());
  }

  @Test
  void closeFailsPendingCalls() {
    store.stall();
    CompletableFuture<Reply> pending = store.submit(put("x"));
    CompletableFuture<State> at = store.at(5);
    store.close();
    assertEquals(UnavailableException.Outcome.UNKNOWN, outcome(pending));
    assertEquals(UnavailableException.Outcome.NOT_DONE, outcome(at));
    assertEquals(UnavailableException.Outcome.NOT_DONE, outcome(store.submit(put("late"))));
  }
}
