package dev.muster.service.watch;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jboss.threads.ViewExecutor;

/**
 * Evaluates slow polls on a few worker threads at a time. A change can wake thousands of them, and
 * a thread for each would leave the event loops almost no CPU time for heartbeats. Thread-safe.
 *
 * <p>Polls queue by what they watch, so a change in one namespace rarely delays those of another.
 */
final class PollWorkers {
  /** Even a small machine has several, because one of them may wait for a key service. */
  static final int THREADS_PER_QUEUE = Math.max(4, Runtime.getRuntime().availableProcessors());

  private static final int QUEUES = 16;

  private final List<Executor> queues;

  PollWorkers(Executor pool) {
    queues =
        Stream.<Executor>generate(
                () -> ViewExecutor.builder(pool).setMaxSize(THREADS_PER_QUEUE).build())
            .limit(QUEUES)
            .toList();
  }

  /** Returns the queue of the polls that watch a part of the tree. */
  Executor of(WatchPoint point) {
    return queues.get(Math.floorMod(point.path().hashCode(), QUEUES));
  }
}
