package org.jgroups.protocols.raft;

import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jgroups.util.DefaultThreadFactory;
import org.jspecify.annotations.NullMarked;

/**
 * Runs work that must not block the Raft thread (fault 11 in docs/raft.md): writing and
 * transferring snapshots, and notifying the listener. One thread per kind keeps tasks in order.
 */
@NullMarked
final class BackgroundExecutors {
  /** How long closing waits for a snapshot that is being written. */
  static final long CLOSE_MILLIS_MAX = 5_000;

  private final Consumer<Throwable> onFailure;
  private final boolean synchronous;
  private final ExecutorService snapshots = newExecutor("raft-snapshot");
  private final ExecutorService transfers = newExecutor("raft-transfer");
  private final ExecutorService events = newExecutor("raft-events");

  /** In synchronous mode, for simulations, tasks run on the caller's thread. */
  BackgroundExecutors(Consumer<Throwable> onFailure, boolean synchronous) {
    this.onFailure = onFailure;
    this.synchronous = synchronous;
  }

  void runSnapshotTask(Runnable task) {
    run(snapshots, task);
  }

  void runTransferTask(Runnable task) {
    run(transfers, task);
  }

  void runListenerTask(Runnable task) {
    run(events, task);
  }

  private void run(ExecutorService executor, Runnable task) {
    if (synchronous) {
      runNow(task);
      return;
    }
    try {
      executor.execute(() -> runNow(task));
    } catch (RejectedExecutionException closed) {
      // The protocol is stopping, so the task is no longer needed.
    }
  }

  private void runNow(Runnable task) {
    try {
      task.run();
    } catch (Throwable t) {
      onFailure.accept(t);
    }
  }

  void close() {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(CLOSE_MILLIS_MAX);
    List<ExecutorService> executors = List.of(snapshots, transfers, events);
    executors.forEach(ExecutorService::shutdown);
    try {
      for (ExecutorService executor : executors) {
        if (!executor.awaitTermination(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) {
          executor.shutdownNow();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static ExecutorService newExecutor(String name) {
    return Executors.newSingleThreadExecutor(new DefaultThreadFactory(name, true));
  }
}
