package dev.muster.client;

import dev.muster.client.internal.transport.Call;
import java.io.IOException;
import java.net.ConnectException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * A node in simulated time, together with the JDK's pools of connections to it. A response is just
 * whether it closes its connection.
 */
final class ModelNode {
  long handshakeMillis = 20;
  long responseMillis = 5;
  boolean closesConnections;
  int connections;
  private final ManualTimer timer;
  private final LongSupplier clientHandshakeMillis;
  private final int[] idle = new int[2];
  private final List<CompletableFuture<Boolean>> open = new ArrayList<>();
  private final List<Runnable> polls = new ArrayList<>();
  private long frozenUntilMillis = Long.MIN_VALUE;
  private boolean isRunning = true;

  ModelNode(ManualTimer timer, LongSupplier clientHandshakeMillis) {
    this.timer = timer;
    this.clientHandshakeMillis = clientHandshakeMillis;
  }

  CompletableFuture<Boolean> send(Call call, BooleanSupplier maySend) {
    CompletableFuture<Boolean> response = new CompletableFuture<>();
    if (!isRunning) {
      timer.after(1, () -> response.completeExceptionally(new ConnectException()));
      return response;
    }
    open.add(response);
    int pool = call.waitSeconds() > 0 ? 1 : 0;
    Runnable onConnected =
        () -> {
          if (!response.isDone() && maySend.getAsBoolean()) {
            serve(call, pool, response);
          }
        };
    if (idle[pool] > 0) {
      idle[pool]--;
      timer.after(0, onConnected);
    } else {
      connections++;
      timer.after(
          clientHandshakeMillis.getAsLong() + handshakeMillis, () -> whenAwake(onConnected));
    }
    return response;
  }

  private void serve(Call call, int pool, CompletableFuture<Boolean> response) {
    Runnable respond =
        () -> {
          if (!response.isDone()) {
            idle[pool] += closesConnections ? 0 : 1;
            response.complete(closesConnections);
          }
        };
    boolean isPoll = call.waitSeconds() > 0;
    if (isPoll) {
      polls.add(respond);
      response.whenComplete((closes, failure) -> polls.remove(respond));
    }
    timer.after(isPoll ? call.waitSeconds() * 1_000L : responseMillis, () -> whenAwake(respond));
  }

  private void whenAwake(Runnable action) {
    if (timer.nowMillis() < frozenUntilMillis) {
      timer.after(frozenUntilMillis - timer.nowMillis(), () -> whenAwake(action));
    } else {
      action.run();
    }
  }

  boolean hasPoll() {
    return !polls.isEmpty();
  }

  void freeze(long millis) {
    frozenUntilMillis = timer.nowMillis() + millis;
  }

  void drain() {
    closesConnections = true;
    List.copyOf(polls).forEach(Runnable::run);
  }

  void kill() {
    isRunning = false;
    idle[0] = 0;
    idle[1] = 0;
    open.forEach(response -> response.completeExceptionally(new IOException("reset")));
    open.clear();
  }

  void start() {
    isRunning = true;
    closesConnections = false;
  }
}
