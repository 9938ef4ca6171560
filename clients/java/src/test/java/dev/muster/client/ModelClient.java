package dev.muster.client;

import dev.muster.client.internal.transport.Call;
import dev.muster.client.internal.transport.Connections;
import dev.muster.client.internal.transport.Failover;
import java.io.IOException;
import java.net.URI;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/** Keeps a lease and a long poll at {@link ModelNode}s, with the real connection code. */
final class ModelClient {
  final ManualTimer timer = new ManualTimer();
  final SplittableRandom random;
  final List<ModelNode> nodes;
  final long leaseMillis;
  long renewedMillis = timer.nowMillis();
  long polledMillis;
  long handshakeCpuMillis;
  final Set<Long> readMillis = new HashSet<>();
  private final Connections connections;
  private long longestGapMillis;
  private long busyUntilMillis = timer.nowMillis();

  /** Runs until a random moment of the steady state. */
  ModelClient(int seed, int size, long leaseMillis) {
    this.leaseMillis = leaseMillis;
    random = new SplittableRandom(seed);
    nodes =
        IntStream.range(0, size)
            .mapToObj(i -> new ModelNode(timer, this::computeHandshake))
            .toList();
    connections =
        new Connections(
            IntStream.range(0, size).mapToObj(i -> URI.create("https://node:" + i)).toList(),
            timer,
            random,
            Limits.CONNECT_TIMEOUT_MILLIS_DEFAULT);
    renew();
    timer.after(SharedLongPoll.GATHER_MILLIS, this::poll);
    timer.advance(random.nextLong(1_000, 40_000));
  }

  ModelNode polledNode() {
    return nodes.stream().filter(ModelNode::hasPoll).findFirst().orElseThrow();
  }

  /** Returns the connections beyond the two of the start. */
  int newConnections() {
    return nodes.stream().mapToInt(node -> node.connections).sum() - 2;
  }

  long longestGapMillis() {
    return Math.max(longestGapMillis, timer.nowMillis() - renewedMillis);
  }

  /** Repeats a read until it succeeds, as a watch does after an outage. */
  void read() {
    readMillis.add(timer.nowMillis());
    call(Call.get("item"), Long.MAX_VALUE, () -> {}, () -> connections.retry(100, this::read));
  }

  /** Queues a handshake for the client's CPU, and returns how long it takes until that is done. */
  private long computeHandshake() {
    busyUntilMillis = Math.max(busyUntilMillis, timer.nowMillis()) + handshakeCpuMillis;
    return busyUntilMillis - timer.nowMillis();
  }

  private void poll() {
    call(
        Call.batchPoll(new byte[0], 30),
        Long.MAX_VALUE,
        () -> {
          polledMillis = timer.nowMillis();
          poll();
        },
        () -> connections.retry(100, this::poll));
  }

  private void renew() {
    call(
        Call.renewal("lease", null),
        DefaultSession.heartbeatTimeoutMillis(leaseMillis),
        () -> {
          longestGapMillis = longestGapMillis();
          renewedMillis = timer.nowMillis();
          timer.after(leaseMillis / 3, this::renew);
        },
        () -> {
          long leftMillis = renewedMillis + leaseMillis - timer.nowMillis();
          connections.retryHeartbeat(100, leaseMillis, leftMillis, this::renew);
        });
  }

  private void call(Call call, long timeoutMillis, Runnable then, Runnable retry) {
    CompletableFuture<URI> result = new CompletableFuture<>();
    result.whenComplete((server, failure) -> (failure == null ? then : retry).run());
    new Failover<Boolean>(
        call, result, connections, timer, Limits.REQUEST_TIMEOUT_MILLIS_DEFAULT, timeoutMillis) {
      @Override
      protected CompletableFuture<Boolean> send(
          URI server, Call sent, BooleanSupplier maySend, CompletionStage<?> overdue) {
        return nodes.get(server.getPort()).send(sent, maySend);
      }

      @Override
      protected boolean closesConnection(Boolean closes) {
        return closes;
      }

      @Override
      protected void onResponse(URI server, Boolean closes) {
        connections.settleOn(server);
        result.complete(server);
      }

      @Override
      protected void onFailure(List<URI> servers, Throwable failure) {}

      @Override
      protected void onExhausted() {
        result.completeExceptionally(new IOException());
      }
    }.start();
  }
}
