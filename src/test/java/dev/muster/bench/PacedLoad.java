package dev.muster.bench;

import dev.muster.bench.Load.Requests;
import dev.muster.bench.Load.Result;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * An open-loop load generator that sends requests at a fixed rate. Latency counts from when a
 * request was due, which avoids coordinated omission. Its state is confined to the load's event
 * loop.
 */
final class PacedLoad implements AutoCloseable {
  private final Load load;
  private final List<Connection> connections;
  private final Requests requests;
  private final long everyNanos;
  private final Deque<Integer> free = new ArrayDeque<>();
  private final Queue<Long> due = new ArrayDeque<>();
  private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();
  private Latencies latencies = new Latencies();
  private long nextNanos = System.nanoTime();
  private long takenNanos = nextNanos;
  private int number;
  private int failed;
  private int firstFailure;

  /**
   * Starts sending.
   *
   * @param connections limits the requests in flight; time spent waiting for a connection counts as
   *     latency
   */
  PacedLoad(Load load, List<Connection> connections, int perSecond, Requests requests) {
    this.load = load;
    this.connections = connections;
    this.requests = requests;
    this.everyNanos = TimeUnit.SECONDS.toNanos(1) / perSecond;
    for (int i = 0; i < connections.size(); i++) {
      free.add(i);
    }
    var unused =
        clock.scheduleAtFixedRate(() -> load.onLoop(this::tick), 1, 1, TimeUnit.MILLISECONDS);
  }

  /** Returns the results since the previous call. */
  Result take() throws Exception {
    CompletableFuture<Result> taken = new CompletableFuture<>();
    load.onLoop(
        () -> {
          long now = System.nanoTime();
          double seconds = (now - takenNanos) / 1e9;
          taken.complete(new Result(latencies.count() / seconds, latencies, failed, firstFailure));
          latencies = new Latencies();
          failed = 0;
          takenNanos = now;
        });
    return taken.get(30, TimeUnit.SECONDS);
  }

  private void tick() {
    long now = System.nanoTime();
    while (nextNanos <= now) {
      due.add(nextNanos);
      nextNanos += everyNanos;
    }
    while (!due.isEmpty() && !free.isEmpty()) {
      send(free.remove(), due.remove());
    }
  }

  private void send(int connectionIndex, long dueNanos) {
    connections
        .get(connectionIndex)
        .send(
            requests.next(connectionIndex, number++),
            status -> {
              if (status / 100 == 2) {
                latencies.add(System.nanoTime() - dueNanos);
              } else {
                firstFailure = failed == 0 ? status : firstFailure;
                failed++;
              }
              if (status != Connection.BROKEN) {
                free.add(connectionIndex);
                tick();
              }
            });
  }

  @Override
  public void close() {
    clock.shutdownNow();
  }
}
