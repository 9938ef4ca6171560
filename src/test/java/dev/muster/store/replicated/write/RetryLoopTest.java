package dev.muster.store.replicated.write;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.muster.store.replicated.UnavailableException;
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
        RetryLoop.run(2, () -> error, () -> completedFuture(++attempts > 2 ? "late" : null));
    assertSame(error, assertThrows(CompletionException.class, result::join).getCause());
    assertEquals(2, attempts);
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
