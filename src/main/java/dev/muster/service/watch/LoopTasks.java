package dev.muster.service.watch;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the tasks of waiting calls on one event loop, in order and in short batches. The loop
 * handles I/O between two batches, so a change that wakes thousands of calls delays a heartbeat
 * only by one batch. Thread-safe.
 */
public final class LoopTasks implements Executor {
  private static final long BATCH_NANOS = TimeUnit.MILLISECONDS.toNanos(4);

  /** The queue whose batch this thread is running. */
  private static final ThreadLocal<@Nullable LoopTasks> RUNNING = new ThreadLocal<>();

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
  public LoopTasks(Executor loop, Executor loopAfterIo, LongSupplier clockNanos) {
    this.loop = loop;
    this.loopAfterIo = loopAfterIo;
    this.clockNanos = clockNanos;
  }

  /** Returns the queue of the task that calls this, if others wait in it, and otherwise null. */
  public static @Nullable Executor backlog() {
    LoopTasks running = RUNNING.get();
    return running == null || running.tasks.isEmpty() ? null : running;
  }

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
    schedule();
  }

  private void schedule() {
    if (!scheduled.get() && scheduled.compareAndSet(false, true)) {
      loop.execute(() -> runBatch(BATCH_NANOS));
    }
  }

  /** Grows with the time that the I/O took, so that a flood of requests cannot starve the tasks. */
  private static long laterBatchNanos(long ioNanos) {
    return Math.max(BATCH_NANOS, ioNanos / 2);
  }

  private void runBatch(long batchNanos) {
    long startNanos = clockNanos.getAsLong();
    boolean isTimeUp = false;
    RUNNING.set(this);
    try {
      for (Runnable task; !isTimeUp && (task = tasks.poll()) != null; ) {
        task.run();
        isTimeUp = clockNanos.getAsLong() - startNanos >= batchNanos;
      }
    } finally {
      RUNNING.remove();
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
