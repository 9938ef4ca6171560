package dev.muster.service.config;

import dev.muster.store.memory.Heap;
import java.util.concurrent.Semaphore;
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
}
