package dev.muster.service.config;

import dev.muster.store.memory.Heap;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Lets only a few requests analyze a change at once, to bound memory. */
public final class AnalysisPermits {
  private static final Semaphore PERMITS = new Semaphore(Heap.PUBLISH_CHECKS, true);

  private AnalysisPermits() {}

  /** Runs an analysis once a permit is free. Blocks, so call it on a worker. */
  public static <T> T run(Supplier<T> analysis) {
    PERMITS.acquireUninterruptibly();
    try {
      return analysis.get();
    } finally {
      PERMITS.release();
    }
  }

  /** Like {@link #run}, but returns empty if no permit is free in time. */
  static <T> Optional<T> tryRun(Duration waitMax, Supplier<T> analysis) {
    try {
      if (!PERMITS.tryAcquire(waitMax.toMillis(), TimeUnit.MILLISECONDS)) {
        return Optional.empty();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
    try {
      return Optional.of(analysis.get());
    } finally {
      PERMITS.release();
    }
  }
}
