package dev.muster.service.watch;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/**
 * Runs tasks on one event loop, in order and in batches. Thread-safe.
 *
 * <p>An event loop alternates between tasks and I/O. With a task per waiting client, the last
 * clients of a change would wait behind the next requests of the first ones.
 */
final class LoopTasks implements Executor {
  /** Lets most changes reach all clients in one batch. */
  static final long FIRST_BATCH_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** A node that needs longer must answer heartbeats meanwhile, or its clients will leave it. */
  static final long LATER_BATCH_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final Executor loop;
  private final Executor loopAfterIo;
  private final LongSupplier clockNanos;
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean scheduled = new AtomicBoolean();

  /**
   * Creates a queue.
   *
   * @param loopAfterIo runs a task on the same loop, but only after the loop has handled I/O
   */
  LoopTasks(Executor loop, Executor loopAfterIo, LongSupplier clockNanos) {
    this.loop = loop;
    this.loopAfterIo = loopAfterIo;
    this.clockNanos = clockNanos;
  }

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
    schedule();
  }

  private void schedule() {
    if (!scheduled.get() && scheduled.compareAndSet(false, true)) {
      loop.execute(() -> runBatch(FIRST_BATCH_NANOS));
    }
  }

  /** Grows with the time that the I/O took, so that a flood of requests cannot starve the tasks. */
  private static long laterBatchNanos(long ioNanos) {
    return Math.min(FIRST_BATCH_NANOS, Math.max(LATER_BATCH_NANOS, ioNanos / 4));
  }

  private void runBatch(long batchNanos) {
    long startNanos = clockNanos.getAsLong();
    boolean isTimeUp = false;
    try {
      for (Runnable task; !isTimeUp && (task = tasks.poll()) != null; ) {
        task.run();
        isTimeUp = clockNanos.getAsLong() - startNanos >= batchNanos;
      }
    } finally {
      if (isTimeUp) {
        long endNanos = clockNanos.getAsLong();
        loopAfterIo.execute(() -> runBatch(laterBatchNanos(clockNanos.getAsLong() - endNanos)));
      } else {
        scheduled.set(false);
        if (!tasks.isEmpty()) {
          schedule();
        }
      }
    }
  }
}
