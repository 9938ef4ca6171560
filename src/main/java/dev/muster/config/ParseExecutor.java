package dev.muster.config;

import io.smallrye.mutiny.infrastructure.Infrastructure;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Parses small contents on the calling thread, which may be an event loop, and large ones on a
 * worker.
 */
public final class ParseExecutor {
  private ParseExecutor() {}

  /** Returns whether this many bytes are too many to parse on an event loop. */
  public static boolean isLarge(long bytes) {
    return bytes > ConfigLimits.INLINE_PARSE_BYTES_MAX;
  }

  /** Runs the work on a worker if {@code large} is set, and otherwise on the calling thread. */
  public static <T> CompletableFuture<T> run(boolean large, Supplier<T> work) {
    if (large) {
      return CompletableFuture.supplyAsync(work, Infrastructure.getDefaultWorkerPool());
    }
    try {
      return CompletableFuture.completedFuture(work.get());
    } catch (RuntimeException failure) {
      return CompletableFuture.failedFuture(failure);
    }
  }
}
