package dev.muster.store.replicated;

import dev.muster.store.core.Path;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Serializes this node's writes to a path in arrival order, without blocking a thread. */
public final class Turns {
  /** Running and queued work. A queue is only accessed inside {@code compute}. */
  private final ConcurrentHashMap<Path, Queue<Turn<?>>> places = new ConcurrentHashMap<>();

  /** Runs the work after all earlier work for the path has succeeded or failed. */
  public <T> CompletableFuture<T> run(Path place, Supplier<CompletableFuture<T>> work) {
    Turn<T> mine = new Turn<>(work);
    boolean[] first = new boolean[1];
    places.compute(
        place,
        (path, queue) -> {
          Queue<Turn<?>> turns = queue == null ? new ArrayDeque<>() : queue;
          first[0] = turns.isEmpty();
          turns.add(mine);
          return turns;
        });
    if (first[0]) {
      take(place, mine);
    }
    return mine.answer;
  }

  /** Runs queued writes in a loop until one is asynchronous. Recursion could overflow the stack. */
  private void take(Path place, Turn<?> begin) {
    Turn<?> turn = begin;
    while (turn != null) {
      turn.start();
      if (!turn.isDone()) {
        Turn<?> waiting = turn;
        turn.whenDone(
            () -> {
              Turn<?> next = next(place);
              waiting.end();
              if (next != null) {
                take(place, next);
              }
            });
        return;
      }
      Turn<?> next = next(place);
      turn.end();
      turn = next;
    }
  }

  /** Removes the finished write and returns the next one. */
  private @Nullable Turn<?> next(Path place) {
    Turn<?>[] first = new Turn<?>[1];
    places.computeIfPresent(
        place,
        (path, queue) -> {
          queue.remove();
          first[0] = queue.peek();
          return queue.isEmpty() ? null : queue;
        });
    return first[0];
  }

  /** Returns the number of paths with work in progress. */
  int busy() {
    return places.size();
  }

  private static final class Turn<T> {
    final CompletableFuture<T> answer = new CompletableFuture<>();
    private final Supplier<CompletableFuture<T>> work;
    private CompletableFuture<T> running = new CompletableFuture<>();

    Turn(Supplier<CompletableFuture<T>> work) {
      this.work = work;
    }

    void start() {
      try {
        running = work.get();
      } catch (RuntimeException refused) {
        running = CompletableFuture.failedFuture(refused);
      }
    }

    boolean isDone() {
      return running.isDone();
    }

    void whenDone(Runnable next) {
      var unused = running.whenComplete((value, failure) -> next.run());
    }

    /** Delivers the result. */
    void end() {
      var unused =
          running.whenComplete(
              (value, failure) -> {
                if (failure == null) {
                  answer.complete(value);
                } else {
                  answer.completeExceptionally(failure);
                }
              });
    }
  }
}
