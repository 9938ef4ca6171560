package dev.muster.client;

import dev.muster.client.internal.transport.Call;
import dev.muster.client.internal.transport.Connections;
import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A node in simulated time, together with the JDK's pools of connections to it. A response is just
 * whether it closes its connection.
 */
final class ModelNode {
  long handshakeMillis = 20;
  long responseMillis = 5;
  long pollDelayMillis;
  boolean closesConnections;
  int connections;
  int refusals;
  private final ManualTimer timer;
  private final int[] idle = new int[2];
  private final List<CompletableFuture<Boolean>> open = new ArrayList<>();
  private final List<Runnable> polls = new ArrayList<>();
  private long frozenUntilMillis = Long.MIN_VALUE;
  private boolean isRunning = true;

  ModelNode(ManualTimer timer) {
    this.timer = timer;
  }

  CompletableFuture<Boolean> probe(boolean isForPolls) {
    return exchange(isForPolls ? 1 : 0, 1, Connections.ATTEMPT_MILLIS_MAX, false);
  }

  CompletableFuture<Boolean> send(Call call, long timeoutMillis) {
    return call.waitSeconds() > 0
        ? exchange(1, call.waitSeconds() * 1_000L + pollDelayMillis, timeoutMillis, true)
        : exchange(0, responseMillis, timeoutMillis, false);
  }

  private CompletableFuture<Boolean> exchange(
      int pool, long millis, long timeoutMillis, boolean isPoll) {
    CompletableFuture<Boolean> response = new CompletableFuture<>();
    if (!isRunning) {
      refusals++;
      timer.after(1, () -> response.completeExceptionally(new ConnectException()));
      return response;
    }
    boolean isNew = idle[pool] == 0;
    if (isNew) {
      connections++;
    } else {
      idle[pool]--;
    }
    Runnable respond = () -> respond(pool, response);
    open.add(response);
    if (isPoll) {
      polls.add(respond);
    }
    timer.after(millis + (isNew ? handshakeMillis : 0), respond);
    timer.after(timeoutMillis, () -> response.completeExceptionally(new HttpTimeoutException("")));
    response.whenComplete((closes, failure) -> polls.remove(respond));
    return response;
  }

  private void respond(int pool, CompletableFuture<Boolean> response) {
    if (timer.nowMillis() < frozenUntilMillis) {
      timer.after(frozenUntilMillis - timer.nowMillis(), () -> respond(pool, response));
    } else if (!response.isDone()) {
      idle[pool] += closesConnections ? 0 : 1;
      response.complete(closesConnections);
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
