package dev.muster.client.internal.transport;

import dev.muster.client.internal.concurrent.Failures;
import dev.muster.client.internal.concurrent.SerialExecutor;
import dev.muster.client.internal.concurrent.Timer;
import java.net.URI;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpTimeoutException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Takes one call from server to server, until the subclass completes the result. The subclass's
 * methods run one at a time.
 *
 * <p>Aborting a request closes its connection. So a slow heartbeat stays in flight while the next
 * server gets it too, and a request that the call no longer needs may still finish.
 *
 * @param <R> the type of a response
 */
public abstract class Failover<R> {
  public static final long LEASE_TRY_MILLIS_MIN = 500;

  /**
   * A heartbeat with this timeout leaves as much of its lease again for moving to another server.
   */
  private static final long AMPLE_LEASE_MILLIS = 5_000;

  private final SerialExecutor steps = new SerialExecutor();
  private final Set<URI> tried = new HashSet<>();
  private final CompletableFuture<?> result;
  private final Connections connections;
  private final Timer timer;
  private final long requestTimeoutMillis;
  private final long timeoutMillis;
  private final LongSupplier leftMillis;
  private Call call;
  private int inFlight;

  /** The connection or response for which the next server has to wait. */
  private @Nullable CompletableFuture<?> awaited;

  /**
   * A pooled connection may have been closed while idle, which does not mean that the server is
   * down. The JDK client retries that case only for GET.
   */
  private boolean retriedBrokenConnection;

  protected Failover(
      Call call,
      CompletableFuture<?> result,
      Connections connections,
      Timer timer,
      long requestTimeoutMillis,
      long timeoutMillis) {
    this.call = call;
    this.result = result;
    this.connections = connections;
    this.timer = timer;
    this.requestTimeoutMillis = requestTimeoutMillis;
    this.timeoutMillis = timeoutMillis;
    this.leftMillis = timer.countdown(timeoutMillis);
  }

  /** Sends one request. Cancelling the future aborts it. */
  protected abstract CompletableFuture<R> send(URI server, Call sent, long timeoutMillis);

  protected abstract boolean closesConnection(R response);

  /** Returns whether the server could not do its work, as without a leader. */
  protected boolean isServerError(R response) {
    return false;
  }

  /** Handles a response. The next server follows unless this completes the result. */
  protected abstract void onResponse(URI server, R response);

  /** Handles the lack of a response. The next server follows unless this completes the result. */
  protected abstract void onFailure(List<URI> servers, Throwable failure);

  /** Completes the result or calls {@link #tryAgain}, because no server or no time is left. */
  protected abstract void onExhausted();

  public final void start() {
    step(() -> {});
  }

  protected final void tryAgain(URI server) {
    step(() -> tried.remove(server));
  }

  /** Asks the remaining servers to respond to a long poll at once. */
  protected final void stopWaiting() {
    if (call.category() == Call.Category.POLL) {
      call = call.immediate();
    }
  }

  private void step(Runnable action) {
    steps.execute(
        () -> {
          try {
            action.run();
            if (awaited == null && !result.isDone()) {
              tryNextServer();
            }
          } catch (Throwable e) { // The caller would otherwise wait forever.
            result.completeExceptionally(e);
          }
        });
  }

  private void tryNextServer() {
    // Other calls may have moved to another server since this one began.
    List<URI> order = new ArrayList<>(connections.selector().order(call.category()));
    order.removeAll(tried);
    long left = leftMillis.getAsLong();
    if (order.isEmpty() || left <= 0) {
      if (inFlight == 0) {
        onExhausted();
      }
      return;
    }
    long connectMillis =
        Math.max(requestTimeoutMillis, 2 * connections.connectTimeoutMillis())
            + call.waitSeconds() * 1_000L / 3;
    CompletableFuture<Connections.Slot> connection =
        connections.acquire(
            order, call, Math.min(connectMillis, timeoutMillis) / 2, Math.min(connectMillis, left));
    awaited = connection;
    var unused =
        connection.whenComplete((slot, failure) -> step(() -> onConnection(order, slot, failure)));
    var unusedAfter = result.whenComplete((ignored, failure) -> connection.cancel(true));
  }

  private void onConnection(List<URI> order, Connections.@Nullable Slot slot, Throwable failure) {
    awaited = null;
    if (result.isDone()) {
      if (slot != null) {
        slot.onUnused();
      }
    } else if (slot != null) {
      exchange(slot, order.size() > 1);
    } else if (call.category() == Call.Category.POLL
        && failure instanceof HttpConnectTimeoutException) {
      stopWaiting(); // Changes then still arrive, on the heartbeats' connection.
    } else {
      tried.addAll(order);
      onFailure(order, failure);
    }
  }

  private void exchange(Connections.Slot slot, boolean hasAlternative) {
    CompletableFuture<R> outcome = new CompletableFuture<>();
    tried.add(slot.server());
    awaited = outcome;
    inFlight++;
    long limitMillis = Math.min(requestTimeoutMillis + call.waitSeconds() * 1_000L, timeoutMillis);
    long dueMillis = Math.min(leftMillis.getAsLong(), limitMillis);
    boolean waits = call.waitSeconds() > 0;
    boolean lingers = slot.lingerMillis > 0 && !waits;
    Timer.Task overdue = lingers ? timer.after(limitMillis, slot::markOverdue) : () -> {};
    if (lingers || dueMillis < limitMillis) {
      unlessDone(
          outcome,
          dueMillis,
          () -> outcome.completeExceptionally(HttpTransport.timeout(dueMillis)));
    }
    boolean canWait = lingers && timeoutMillis >= AMPLE_LEASE_MILLIS;
    if (call.category() == Call.Category.LEASE && hasAlternative && !canWait) {
      unlessDone(
          outcome,
          Math.max(dueMillis / 2, LEASE_TRY_MILLIS_MIN),
          () -> step(() -> stopAwaiting(outcome)));
    }
    long graceMillis =
        waits ? Math.min(slot.lingerMillis, timeoutMillis - limitMillis) : slot.lingerMillis;
    CompletableFuture<R> request = send(slot.server(), call, limitMillis + graceMillis);
    if (waits && graceMillis > 0) {
      unlessDone(
          request, limitMillis, () -> timeOutUnlessBusy(slot.server(), request, limitMillis));
    }
    var unused =
        request.whenComplete(
            (response, failure) -> {
              overdue.cancel();
              if (failure == null) {
                if (outcome.isDone() && isServerError(response)) {
                  connections.selector().avoid(slot.server()); // It is not merely slow.
                }
                slot.onResponse(closesConnection(response), isServerError(response));
                outcome.complete(response);
              } else {
                slot.onFailure(Failures.unwrap(failure));
                outcome.completeExceptionally(Failures.unwrap(failure));
              }
            });
    var unusedOutcome =
        outcome.whenComplete(
            (response, failure) ->
                step(() -> onOutcome(slot.server(), outcome, response, failure)));
    var unusedAbort = slot.aborted.thenRun(() -> request.cancel(true));
    var unusedAfter =
        result.whenComplete(
            (ignored, failure) -> {
              if (waits || result.isCancelled()) {
                request.cancel(true);
              }
            });
  }

  /** A server that is slow for other requests is also late in ending a long poll. */
  private void timeOutUnlessBusy(URI server, CompletableFuture<R> poll, long limitMillis) {
    if (connections.isBusy(server)) {
      unlessDone(poll, Latency.SLOW_MILLIS, () -> timeOutUnlessBusy(server, poll, limitMillis));
    } else {
      poll.completeExceptionally(HttpTransport.timeout(limitMillis));
    }
  }

  private void onOutcome(
      URI server, CompletableFuture<R> outcome, R response, @Nullable Throwable failure) {
    inFlight--;
    stopAwaiting(outcome);
    if (result.isDone()) {
      return;
    }
    if (failure == null) {
      onResponse(server, response);
    } else if (!retriedBrokenConnection && call.isReadByPost() && HttpTransport.isBroken(failure)) {
      retriedBrokenConnection = true;
      tried.remove(server);
    } else {
      if (failure instanceof HttpTimeoutException
          && call.category() != Call.Category.LEASE
          && connections.isBusy(server)) {
        tried.addAll(connections.selector().order(call.category())); // Moving would add load.
      }
      onFailure(List.of(server), failure);
    }
  }

  private void stopAwaiting(CompletableFuture<R> outcome) {
    if (awaited == outcome) {
      awaited = null;
    }
  }

  private void unlessDone(CompletableFuture<R> outcome, long delayMillis, Runnable action) {
    Timer.Task task = timer.after(delayMillis, action);
    var unused = outcome.whenComplete((ignored, failure) -> task.cancel());
  }
}
