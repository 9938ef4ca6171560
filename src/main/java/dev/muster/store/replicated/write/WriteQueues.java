package dev.muster.store.replicated.write;

import dev.muster.store.core.Path;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Serializes this node's writes to a path in arrival order, without blocking a thread. */
public final class WriteQueues {
  /** Running and queued work. A queue is only accessed inside {@code compute}. */
  private final ConcurrentHashMap<Path, Queue<QueuedWrite<?>>> queues = new ConcurrentHashMap<>();

  /** Runs the work after all earlier work for the path has succeeded or failed. */
  public <T> CompletableFuture<T> run(Path path, Supplier<CompletableFuture<T>> work) {
    QueuedWrite<T> write = new QueuedWrite<>(work);
    boolean[] first = new boolean[1];
    queues.compute(
        path,
        (key, queue) -> {
          Queue<QueuedWrite<?>> writes = queue == null ? new ArrayDeque<>() : queue;
          first[0] = writes.isEmpty();
          writes.add(write);
          return writes;
        });
    if (first[0]) {
      drain(path, write);
    }
    return write.result;
  }

  /** Like {@link #run}, but later work for the path does not wait for this work to complete. */
  <T> CompletableFuture<T> start(Path path, Supplier<CompletableFuture<T>> work) {
    record Started<R>(CompletableFuture<R> result) {}
    return run(path, () -> CompletableFuture.completedFuture(new Started<T>(work.get())))
        .thenCompose(Started::result);
  }

  /** Runs queued writes in a loop until one is asynchronous. Recursion could overflow the stack. */
  private void drain(Path path, QueuedWrite<?> head) {
    QueuedWrite<?> write = head;
    while (write != null) {
      write.start();
      if (!write.running.isDone()) {
        QueuedWrite<?> waiting = write;
        var _ =
            write.running.whenComplete((value, failure) -> {
              QueuedWrite<?> next = next(path);
              waiting.deliverResult();
              if (next != null) {
                drain(path, next);
              }
            });
        return;
      }
      QueuedWrite<?> next = next(path);
      write.deliverResult();
      write = next;
    }
  }

  /** Removes the finished write and returns the next one. */
  private @Nullable QueuedWrite<?> next(Path path) {
    QueuedWrite<?>[] first = new QueuedWrite<?>[1];
    queues.computeIfPresent(
        path,
        (key, queue) -> {
          queue.remove();
          first[0] = queue.peek();
          return queue.isEmpty() ? null : queue;
        });
    return first[0];
  }

  int activePathCount() {
    return queues.size();
  }

  private static final class QueuedWrite<T> {
    final CompletableFuture<T> result = new CompletableFuture<>();
    private final Supplier<CompletableFuture<T>> work;
    CompletableFuture<T> running = new CompletableFuture<>();

    QueuedWrite(Supplier<CompletableFuture<T>> work) {
      this.work = work;
    }

    void start() {
      try {
        running = work.get();
      } catch (RuntimeException failure) {
        running = CompletableFuture.failedFuture(failure);
      }
    }

    void deliverResult() {
      var _ =
          running.whenComplete((value, failure) -> {
            if (failure == null) {
              result.complete(value);
            } else {
              result.completeExceptionally(failure);
            }
          });
    }
  }
}
