package dev.muster.bench;

import io.vertx.core.CompositeFuture;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

/**
 * A closed-loop load generator with one request in flight per connection. It uses a single event
 * loop, because it shares the machine with the nodes.
 */
final class Load implements AutoCloseable {
  private static final Duration GRACE = Duration.ofSeconds(30);
  private static final int CONNECTING_MAX = 250;

  private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
  private final NetClient net =
      vertx.createNetClient(
          new NetClientOptions().setTcpNoDelay(true).setConnectTimeout(2_000).setTrustAll(false));

  /**
   * The result of a run.
   *
   * @param failed requests with no response, or a status other than 2xx and 304
   * @param firstFailure the status of the first failed request
   */
  record Result(double perSecond, Latencies latencies, int failed, int firstFailure) {}

  /** Opens connections, distributed round-robin over the nodes. */
  List<Connection> connect(List<URI> nodes, int count) throws Exception {
    List<Connection> connections = new ArrayList<>();
    while (connections.size() < count) {
      List<Future<Connection>> opening = new ArrayList<>();
      int until = Math.min(count, connections.size() + CONNECTING_MAX);
      for (int i = connections.size(); i < until; i++) {
        URI node = nodes.get(i % nodes.size());
        opening.add(onLoop(() -> Connection.open(net, node)));
      }
      CompositeFuture all = await(Future.all(opening));
      connections.addAll(all.<Connection>list());
    }
    return connections;
  }

  /** Keeps one request in flight on each connection for the duration. */
  Result run(List<Connection> connections, Duration duration, Requests requests) throws Exception {
    CompletableFuture<Result> result = new CompletableFuture<>();
    Run run = new Run(connections.size(), duration, requests, result);
    vertx.runOnContext(ignored -> {
      for (int i = 0; i < connections.size(); i++) {
        run.sendNext(connections.get(i), i);
      }
    });
    return result.get(duration.plus(GRACE).toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Supplies the next request, given the connection's index and the request's sequence number. */
  interface Requests {
    Buffer next(int connection, int number);
  }

  /** Returns a supplier that repeats one pre-encoded request per node. */
  static Requests repeatPerNode(List<URI> nodes, IntFunction<Buffer> ofNode) {
    List<Buffer> encoded = new ArrayList<>();
    for (int i = 0; i < nodes.size(); i++) {
      encoded.add(ofNode.apply(i));
    }
    return (connection, number) -> encoded.get(connection % encoded.size());
  }

  /** Runs a task on the event loop that owns all connections. */
  void onLoop(Runnable task) {
    vertx.runOnContext(ignored -> task.run());
  }

  void close(List<Connection> connections) {
    onLoop(() -> connections.forEach(Connection::close));
  }

  @Override
  public void close() {
    vertx.close().toCompletionStage().toCompletableFuture().join();
  }

  private <T> Future<T> onLoop(java.util.function.Supplier<Future<T>> task) {
    io.vertx.core.Promise<T> promise = io.vertx.core.Promise.promise();
    vertx.runOnContext(ignored -> task.get().onComplete(promise));
    return promise.future();
  }

  private static <T> T await(Future<T> future) throws Exception {
    return future.toCompletionStage().toCompletableFuture().get(30, TimeUnit.SECONDS);
  }

  /** Sends each connection's next request when its response arrives, until the time is up. */
  private static final class Run {
    private final Latencies latencies = new Latencies();
    private final long startNanos = System.nanoTime();
    private final long endNanos;
    private final Requests requests;
    private final CompletableFuture<Result> result;
    private int open;
    private int number;
    private int failed;
    private int firstFailure;

    Run(int open, Duration duration, Requests requests, CompletableFuture<Result> result) {
      this.open = open;
      this.endNanos = startNanos + duration.toNanos();
      this.requests = requests;
      this.result = result;
    }

    void sendNext(Connection connection, int connectionIndex) {
      long startNanos = System.nanoTime();
      if (startNanos >= endNanos) {
        end(startNanos);
        return;
      }
      connection.send(
          requests.next(connectionIndex, number++),
          status -> {
            if (status / 100 == 2 || status == 304) {
              latencies.add(System.nanoTime() - startNanos);
            } else {
              firstFailure = failed == 0 ? status : firstFailure;
              failed++;
            }
            if (status == Connection.BROKEN) {
              end(System.nanoTime());
            } else {
              sendNext(connection, connectionIndex);
            }
          });
    }

    private void end(long now) {
      if (--open == 0) {
        double seconds = (now - startNanos) / 1e9;
        result.complete(new Result(latencies.count() / seconds, latencies, failed, firstFailure));
      }
    }
  }
}
