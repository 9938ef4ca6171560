package dev.muster.bench;

import dev.muster.bench.FleetConnection.Response;
import dev.muster.client.internal.concurrent.Timer;
import dev.muster.client.internal.transport.Call;
import dev.muster.client.internal.transport.Connections;
import dev.muster.client.internal.transport.Failover;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs the Java client's own connection and failover code on the fleet's event loop. */
final class JavaClientTransport implements Timer {
  static final String USER_AGENT = "User-Agent: muster-java/unknown\r\n";

  final Connections connections;
  private final SimulatedProcess process;
  private @Nullable FleetConnection poll;

  JavaClientTransport(SimulatedProcess process) {
    this.process = process;
    connections = new Connections(process.fleet.servers, this, process.random, 1_000);
  }

  @Override
  public long nowMillis() {
    return SimulatedProcess.nowMillis();
  }

  @Override
  public Task after(long delayMillis, Runnable task) {
    Future<?> scheduled = process.fleet.after(delayMillis, task);
    return () -> scheduled.cancel(false);
  }

  boolean isPollWaiting() {
    return poll != null && poll.isWaiting();
  }

  /**
   * Tries each server once. The result is from a node that is cut off only if no other responded.
   *
   * @param kind gives the request's method, category and wait
   */
  CompletableFuture<Response> tryEachServer(
      Call kind, String target, Supplier<String> headers, String body, long timeoutMillis) {
    CompletableFuture<Response> result = new CompletableFuture<>();
    new Failover<Response>(kind, result, connections, this, 6_000, timeoutMillis) {
      private @Nullable Response cutOff;

      @Override
      protected CompletableFuture<Response> send(
          URI server, Call sent, BooleanSupplier maySend, CompletionStage<?> overdue) {
        boolean waits = sent.waitSeconds() > 0;
        FleetConnection connection = process.connection(server, waits && process.fleet.tls != null);
        String wait =
            kind.headers().containsKey("Prefer")
                ? "Prefer: wait=" + sent.waitSeconds() + "\r\n"
                : "";
        return connection.send(
            target,
            USER_AGENT + wait + headers.get(),
            body,
            () -> {
              poll = waits ? connection : poll;
              return maySend.getAsBoolean();
            });
      }

      @Override
      protected boolean isServerError(Response response) {
        return response.status() >= 500;
      }

      @Override
      protected boolean closesConnection(Response response) {
        return response.closesConnection();
      }

      @Override
      protected void onResponse(URI server, Response response) {
        if (response.isRetryable()) {
          connections
              .selector()
              .notBefore(server, kind.category(), response.number("Retry-After") * 1_000);
        } else if (kind.isRead() && response.isCutOff() && connections.selector().shouldSearch()) {
          cutOff = response;
          stopWaiting();
        } else {
          connections.settleOn(server);
          process.server = server;
          result.complete(response);
        }
      }

      @Override
      protected void onFailure(List<URI> servers, Throwable failure) {}

      @Override
      protected void onExhausted() {
        if (cutOff == null) {
          result.completeExceptionally(new IOException("No server has served " + target));
        } else {
          connections.selector().pauseSearch();
          result.complete(cutOff);
        }
      }
    }.start();
    return result;
  }
}
