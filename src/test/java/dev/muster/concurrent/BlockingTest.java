package dev.muster.concurrent;

import static dev.muster.concurrent.Blocking.await;
import static dev.muster.concurrent.Blocking.awaitUncancellably;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.smallrye.mutiny.Uni;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class BlockingTest {
  private final CompletableFuture<String> step = new CompletableFuture<>();

  @Test
  void aBodyRunsOnAVirtualThreadAndItsComputationsDoNot() {
    Supplier<Boolean> isVirtual = () -> Thread.currentThread().isVirtual();
    assertTrue(Blocking.start(isVirtual).join());
    assertFalse(Blocking.start(() -> Blocking.computeOnWorker(isVirtual)).join());
  }

  @Test
  void aFailedStepThrowsItsOwnException() {
    var failure = new IllegalStateException();
    step.completeExceptionally(failure);
    assertSame(failure, assertThrows(RuntimeException.class, () -> await(step.thenApply(x -> x))));
    assertSame(
        failure,
        assertThrows(RuntimeException.class, () -> await(Uni.createFrom().failure(failure))));
  }

  @Test
  void cancellationEndsTheBodyAndItsStep() {
    var outcome = cancelWhileRunning(() -> await(step));
    assertInstanceOf(CancellationException.class, outcome.join());
    assertTrue(step.isCancelled());
  }

  @Test
  void cancellationEndsASubscription() {
    Uni<String> never =
        Uni.createFrom()
            .<String>nothing()
            .onCancellation()
            .invoke(() -> step.complete("cancelled"));
    assertInstanceOf(CancellationException.class, cancelWhileRunning(() -> await(never)).join());
    assertEquals("cancelled", step.join());
  }

  @Test
  void anUncancellableStepFinishesWithoutAnInterrupt() {
    var outcome = cancelWhileRunning(() -> awaitUncancellably(step) + Thread.interrupted());
    step.complete("interrupted: ");
    assertEquals("interrupted: false", outcome.join());
  }

  @Test
  void aCancelledBodyDoesNotGoOnAfterAStepThatIsAlreadyDone() {
    var outcome =
        cancelWhileRunning(
            () -> await(CompletableFuture.completedFuture(awaitUncancellably(step))));
    step.complete("done");
    assertInstanceOf(CancellationException.class, outcome.join());
  }

  /** Returns what the body returns or throws, which its cancelled result no longer shows. */
  private static CompletableFuture<Object> cancelWhileRunning(Supplier<String> body) {
    var started = new CompletableFuture<Boolean>();
    var outcome = new CompletableFuture<Object>();
    CompletableFuture<Boolean> result =
        Blocking.start(() -> {
          started.complete(true);
          try {
            return outcome.complete(body.get());
          } catch (RuntimeException failure) {
            return outcome.complete(failure);
          }
        });
    started.join();
    result.cancel(true);
    return outcome;
  }
}
