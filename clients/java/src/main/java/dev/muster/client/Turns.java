package dev.muster.client;

import dev.muster.client.internal.concurrent.Timer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends the client's short background requests one after another, so that they share a connection.
 * The HTTP client opens another one for each concurrent request, and then keeps all of them in use.
 * Thread-safe.
 */
final class Turns {
  /** How long a request waits for a slow one before it is sent on another connection. */
  static final long PATIENCE_MILLIS = 1_000;

  private final Timer timer;

  /** The requests that wait for their turn, oldest first, and the timeout of each. */
  private final Map<Runnable, Timer.Task> queue = new LinkedHashMap<>();

  private int inFlight;
  private boolean isStarting;

  Turns(Timer timer) {
    this.timer = timer;
  }

  /** Starts a request once no other is in flight, or after the given time at the latest. */
  <T> CompletableFuture<T> take(long patienceMillis, Supplier<CompletableFuture<T>> request) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Runnable turn = () -> start(request, result);
    synchronized (this) {
      if (inFlight > 0 || !queue.isEmpty()) {
        queue.put(turn, timer.after(patienceMillis, () -> startEarly(turn)));
        return result;
      }
      inFlight++;
    }
    turn.run();
    return result;
  }

  /** Counts as a request in flight while the action runs, so that its requests queue up. */
  void holdDuring(Runnable action) {
    synchronized (this) {
      inFlight++;
    }
    try {
      action.run();
    } finally {
      onEnd();
    }
  }

  private void startEarly(Runnable turn) {
    synchronized (this) {
      if (queue.remove(turn) == null) {
        return;
      }
      inFlight++;
    }
    turn.run();
  }

  private <T> void start(Supplier<CompletableFuture<T>> request, CompletableFuture<T> result) {
    CompletableFuture<T> sent;
    try {
      sent = request.get();
    } catch (RuntimeException e) {
      sent = CompletableFuture.failedFuture(e);
    }
    var unused =
        sent.whenComplete((value, failure) -> {
          onEnd();
          Futures.complete(result, value, failure);
        });
  }

  /** Loops instead of recursing, because a long queue of requests may all fail at once. */
  private void onEnd() {
    synchronized (this) {
      inFlight--;
      if (isStarting) {
        return;
      }
      isStarting = true;
    }
    for (Runnable turn = takeNext(); turn != null; turn = takeNext()) {
      turn.run();
    }
  }

  private synchronized @Nullable Runnable takeNext() {
    if (inFlight > 0 || queue.isEmpty()) {
      isStarting = false;
      return null;
    }
    Runnable turn = queue.keySet().iterator().next();
    Objects.requireNonNull(queue.remove(turn)).cancel();
    inFlight++;
    return turn;
  }
}
