package dev.muster.store.replicated.write;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.muster.store.core.Guard;
import dev.muster.store.core.Path;
import dev.muster.store.core.RejectionReason;
import dev.muster.store.core.Reply;
import dev.muster.store.replicated.RejectedException;
import dev.muster.store.replicated.UnavailableException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class RetryLoopTest {
  private int attempts;

  @Test
  void stopsAtTheFirstResultWithoutConflict() {
    assertEquals(3, RetryLoop.repeat(8, () -> completedFuture(++attempts), n -> n < 3).join());
  }

  @Test
  void returnsTheLastConflictAtTheLimit() {
    assertEquals(8, RetryLoop.repeat(8, () -> completedFuture(++attempts), n -> true).join());
  }

  @Test
  void failsWithTheCallersErrorAtTheLimit() {
    var error = new ContentionException(2);
    CompletableFuture<String> result =
        new RetryLoop(2, () -> error)
            .run(() -> completedFuture(++attempts > 2 ? Attempt.done("late") : Attempt.retry()));
    assertSame(error, assertThrows(CompletionException.class, result::join).getCause());
    assertEquals(2, attempts);
  }

  @Test
  void retriesOnlyTheRejectionsThatTheCallerCountsAsConflicts() {
    Reply missing = Guard.noNode(Path.of("/a"));
    assertEquals(Attempt.retry(), Attempt.of(missing, Set.of(RejectionReason.NO_NODE)));
    assertThrows(
        RejectedException.class, () -> Attempt.of(missing, Set.of(RejectionReason.NODE_EXISTS)));
  }

  @Test
  void doesNotRetryAWriteThatMayHaveBeenApplied() {
    var error = new UnavailableException(UnavailableException.Outcome.UNKNOWN, "timeout");
    CompletableFuture<String> result =
        RetryLoop.repeat(
            8,
            () -> {
              attempts++;
              return CompletableFuture.failedFuture(error);
            },
            any -> true);
    assertSame(error, assertThrows(CompletionException.class, result::join).getCause());
    assertEquals(1, attempts);
  }
}
