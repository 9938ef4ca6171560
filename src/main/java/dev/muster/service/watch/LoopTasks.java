package dev.muster.service.watch;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs tasks on one event loop, in order and in batches. Thread-safe.
 *
 * <p>An event loop alternates between tasks and I/O. With a task per waiting client, the last
 * clients of a change would wait behind the next requests of the first ones.
 */
final class LoopTasks implements Executor {
  /** Bounds the delay of other requests, at roughly 20 microseconds per task. */
  static final int BATCH_TASKS_MAX = 4_096;

  private final Executor loop;
  private final Executor loopAfterIo;
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean scheduled = new AtomicBoolean();

  /**
   * Creates a queue.
   *
   * @param loopAfterIo runs a task on the same loop, but only after the loop has handled I/O
   */
  LoopTasks(Executor loop, Executor loopAfterIo) {
    this.loop = loop;
    this.loopAfterIo = loopAfterIo;
  }

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
    schedule(loop);
  }

  private void schedule(Executor executor) {
    if (!scheduled.get() && scheduled.compareAndSet(false, true)) {
      executor.execute(this::runBatch);
    }
  }

  private void runBatch() {
    int count = 0;
    try {
      for (Runnable task; count < BATCH_TASKS_MAX && (task = tasks.poll()) != null; count++) {
        task.run();
      }
    } finally {
      scheduled.set(false);
      if (!tasks.isEmpty()) {
        schedule(count < BATCH_TASKS_MAX ? loop : loopAfterIo);
      }
    }
  }
}
