package dev.muster.client;

import dev.muster.client.internal.concurrent.Failures;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/** Converts the failures of futures to {@link MusterException}. */
final class Futures {
  private Futures() {}

  /** Unwraps a failure. An unexpected exception becomes UNAVAILABLE with an unknown outcome. */
  static MusterException toMusterException(@Nullable Throwable failure) {
    Throwable cause = failure == null ? new IllegalStateException() : Failures.unwrap(failure);
    return cause instanceof MusterException muster
        ? muster
        : new MusterException(
            MusterException.UNAVAILABLE,
            0,
            String.valueOf(cause),
            MusterException.Outcome.UNKNOWN,
            -1,
            0,
            cause);
  }

  /**
   * Waits for a future that has its own timeout.
   *
   * @throws MusterException the future's failure, or {@link MusterException#INTERRUPTED}
   */
  static <T> T join(CompletableFuture<T> future) {
    try {
      return future.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      future.cancel(true);
      throw new MusterException(
          MusterException.INTERRUPTED,
          0,
          "interrupted while waiting for a response",
          MusterException.Outcome.UNKNOWN,
          -1,
          0,
          e);
    } catch (ExecutionException e) {
      MusterException failure = toMusterException(e);
      failure.fillInStackTrace(); // Show the caller's stack instead of the I/O thread's.
      throw failure;
    }
  }

  /** Completes a future with the outcome of another. */
  static <T> void complete(CompletableFuture<T> future, T value, @Nullable Throwable failure) {
    if (failure == null) {
      future.complete(value);
    } else {
      future.completeExceptionally(Failures.unwrap(failure));
    }
  }
}
