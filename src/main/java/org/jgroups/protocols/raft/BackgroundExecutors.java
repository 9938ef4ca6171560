package org.jgroups.protocols.raft;

import dev.muster.concurrent.Scheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor.DiscardPolicy;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Runs work that must not block the Raft thread (fault 11 in docs/internals/raft.md): writing and
 * transferring snapshots, and notifying the listener. One thread per kind keeps tasks in order.
 */
@NullMarked
final class BackgroundExecutors {
  /** How long closing waits for a snapshot that is being written. */
  static final long CLOSE_MILLIS_MAX = 5_000;

  private final List<ExecutorService> executors = new ArrayList<>();
  private final Consumer<Throwable> onFailure;
  final Executor snapshots;
  final Executor transfers;
  final Executor events;

  /** In synchronous mode, for simulations, tasks run on the caller's thread. */
  BackgroundExecutors(Consumer<Throwable> onFailure, boolean synchronous) {
    this.onFailure = onFailure;
    snapshots = synchronous ? this::runNow : newExecutor("raft-snapshot");
    transfers = synchronous ? this::runNow : newExecutor("raft-transfer");
    events = synchronous ? this::runNow : newExecutor("raft-events");
  }

  /** Returns an executor that discards tasks once the protocol is stopping. */
  private Executor newExecutor(String name) {
    var executor = new Scheduler(name);
    executor.setRejectedExecutionHandler(new DiscardPolicy());
    executors.add(executor);
    return task -> executor.execute(() -> runNow(task));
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
}
