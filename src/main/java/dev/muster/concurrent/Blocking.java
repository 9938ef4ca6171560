package dev.muster.concurrent;

import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.infrastructure.Infrastructure;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Runs code that waits for one step after another on a virtual thread.
 *
 * <p>Cancellation never interrupts the thread, because an interrupt would close a file or socket
 * that other requests share. It takes effect in {@link #await}.
 */
public final class Blocking {
  private static final Executor THREADS = Threads.virtual("muster-call");

  /** The result of the body that the current thread runs. */
  private static final ScopedValue<CompletableFuture<?>> RESULT = ScopedValue.newInstance();

  private Blocking() {}

  /** Starts a body on a new virtual thread. Cancelling the result ends it at its next wait. */
  public static <T> CompletableFuture<T> start(Supplier<T> body) {
    var result = new CompletableFuture<T>();
    return result.completeAsync(() -> ScopedValue.where(RESULT, result).call(body::get), THREADS);
  }

  /**
   * Waits for a step, and returns its result or throws its exception. If the body is cancelled, it
   * cancels the step and throws a {@link CancellationException}.
   */
  public static <T> T await(CompletionStage<T> step) {
    CompletableFuture<T> future = step.toCompletableFuture();
    if (RESULT.isBound()) {
      var _ = RESULT.get().whenComplete((_, _) -> future.cancel(false));
    }
    T value = awaitUncancellably(future);
    if (RESULT.isBound() && RESULT.get().isCancelled()) {
      throw new CancellationException();
    }
    return value;
  }

  /** Subscribes to a step, and waits like {@link #await(CompletionStage)}. */
  public static <T> T await(Uni<T> step) {
    return await(step.subscribeAsCompletionStage());
  }

  /** Like {@link #await(CompletionStage)}, but the body goes on even if it is cancelled. */
  public static <T> T awaitUncancellably(CompletionStage<T> step) {
    try {
      return step.toCompletableFuture().join();
    } catch (CompletionException failure) {
      throw failure.getCause() instanceof RuntimeException cause ? cause : failure;
    }
  }

  /** Awaits a long computation on a worker, because virtual threads are not time-sliced. */
  public static <T> T computeOnWorker(Supplier<T> work) {
    return await(CompletableFuture.supplyAsync(work, Infrastructure.getDefaultWorkerPool()));
  }

  /** Like {@link #computeOnWorker}, for work without a result. */
  public static void runOnWorker(Runnable work) {
    await(CompletableFuture.runAsync(work, Infrastructure.getDefaultWorkerPool()));
  }
}
