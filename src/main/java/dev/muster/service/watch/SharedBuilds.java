package dev.muster.service.watch;

import io.smallrye.mutiny.Uni;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Queues slow work for identical responses, so that a change that wakes thousands of clients
 * occupies one worker thread. Thread-safe.
 *
 * <p>The queued requests run one after another and all see the same state, so the first one fills
 * the cache and the others find their response there. Requests that arrive meanwhile form the next
 * round, which reads the newest state and thereby skips the revisions in between.
 */
final class SharedBuilds<S> {
  private final Supplier<S> latest;

  /** The next round of each key that a worker is serving. */
  private final Map<Object, List<Consumer<S>>> nextRounds = new HashMap<>();

  SharedBuilds(Supplier<S> latest) {
    this.latest = latest;
  }

  /** Applies a function to a state that was read after the subscription. Emits on the worker. */
  <T> Uni<T> run(Object key, Executor workers, Function<S, T> build) {
    return Uni.createFrom().<S>emitter(turn -> enqueue(key, workers, turn::complete)).map(build);
  }

  private synchronized void enqueue(Object key, Executor workers, Consumer<S> request) {
    if (!nextRounds.containsKey(key)) {
      workers.execute(() -> serve(key, workers));
    }
    nextRounds.computeIfAbsent(key, _ -> new ArrayList<>()).add(request);
  }

  /** Serves one round, and queues the next behind the other keys. */
  private void serve(Object key, Executor workers) {
    List<Consumer<S>> round = takeRound(key);
    S state = latest.get();
    round.forEach(request -> request.accept(state));
    synchronized (this) {
      if (!nextRounds.remove(key, List.of())) {
        workers.execute(() -> serve(key, workers));
      }
    }
  }

  private synchronized List<Consumer<S>> takeRound(Object key) {
    return Objects.requireNonNull(nextRounds.put(key, new ArrayList<>()));
  }
}
