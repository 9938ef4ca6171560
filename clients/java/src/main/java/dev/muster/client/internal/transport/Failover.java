package dev.muster.client.internal.transport;

import dev.muster.client.internal.concurrent.Failures;
import dev.muster.client.internal.concurrent.SerialExecutor;
import dev.muster.client.internal.concurrent.Timer;
import java.net.URI;
import java.net.http.HttpConnectTimeoutException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Takes one call from server to server, until the subclass completes the result. The subclass's
 * methods run one at a time.
 *
 * <p>Aborting a request closes its connection. So a read or a renewal may finish after its call has
 * given up, and its TLS handshake keeps its place in the queue of a busy server. A write never
 * outlives its call.
 *
 * @param <R> the type of a response
 */
public abstract class Failover<R> {
  public static final long LEASE_TRY_MILLIS_MIN = 500;

  /** How much longer an overdue read or renewal may wait for its TLS handshake or response. */
  private static final long LINGER_MILLIS = 40_000;

  /** The first delay of a call that waits for other calls' handshakes. It then doubles. */
  private static final long RECHECK_MILLIS_MIN = 25;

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

  /** Sends one request, as {@link HttpTransport#send} does. */
  protected abstract CompletableFuture<R> send(
      URI server, Call sent, BooleanSupplier maySend, CompletionStage<?> overdue);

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
    steps.execute(() -> {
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

  /** Asks for the order each time, because other calls may have moved to another server. */
  private List<URI> untried() {
    List<URI> order = new ArrayList<>(connections.selector().order(call.category()));
    order.removeAll(tried);
    return order;
  }

  private void tryNextServer() {
    if (!untried().isEmpty() && leftMillis.getAsLong() > 0) {
      new Race().start();
    } else if (inFlight == 0) {
      onExhausted();
    }
  }

  /**
   * Finds a connection for the call. With TLS, a further server joins in after each connect
   * timeout. The request goes only to the first that connects, so a write is never sent twice.
   */
  private final class Race {
    private final CompletableFuture<Exchange<R>> winner = new CompletableFuture<>();
    private final List<Exchange<R>> entrants = new ArrayList<>();
    private final long stepMillis =
        Math.max(1, Math.min(connections.connectTimeoutMillis(), timeoutMillis / 2));
    private long recheckMillis = RECHECK_MILLIS_MIN;
    private Timer.Task nextStep = () -> {};

    void start() {
      awaited = winner;
      long connectMillis =
          Math.max(requestTimeoutMillis, 2 * connections.connectTimeoutMillis())
              + call.waitSeconds() * 1_000L / 3;
      long dueMillis = Math.min(connectMillis, leftMillis.getAsLong());
      timer.unlessDone(winner, dueMillis, () -> step(() -> onTimeout(dueMillis)));
      var unused = winner.whenComplete((first, cancelled) -> step(() -> onEnd(first)));
      var unusedAfter = HttpTransport.cancelling(winner, result);
      addEntrant();
    }

    private void addEntrant() {
      nextStep.cancel();
      if (winner.isDone()) {
        return;
      }
      URI server = nextServer();
      if (server == null) {
        nextStep = connections.recheck(call, recheckMillis, () -> step(this::addEntrant));
        recheckMillis = Math.min(2 * recheckMillis, stepMillis);
        return;
      }
      connect(server);
      if (HttpTransport.usesTls(server)) {
        nextStep = timer.after(stepMillis, () -> step(this::addEntrant));
      }
    }

    private @Nullable URI nextServer() {
      for (URI server : untried()) {
        if (HttpTransport.usesTls(server) && !connections.isResponsive(server)) {
          // A long poll has a pool of its own, so its handshakes would compete with those that a
          // lease depends on. As a read, it opens the connection that the next heartbeat uses.
          stopWaiting();
        }
        if (!connections.isStalled(server, call, stepMillis)
            && !connections.isTooSoon(server, call, stepMillis)) {
          return server;
        }
        if (call.category() == Call.Category.POLL && connections.isResponsive(server)) {
          break; // The server is only busy, and the poll stays with the heartbeats.
        }
      }
      return null;
    }

    private void connect(URI server) {
      Exchange<R> exchange = new Exchange<>(server, call, timer.nowMillis());
      boolean hasAlternative = untried().size() > 1;
      entrants.add(exchange);
      connections.onStart(exchange);
      CompletableFuture<R> request =
          send(server, call, () -> maySend(exchange, hasAlternative), exchange.overdue);
      var unusedAfter =
          exchange.response.whenComplete((response, failure) -> {
            connections.onEnd(exchange);
            request.cancel(true);
            if (failure != null) {
              step(() -> onConnectFailure(exchange, failure));
            }
          });
      var unused =
          request.whenComplete((response, failure) -> complete(exchange, response, failure));
    }

    /** Runs on any thread, when the exchange has a connection. */
    private boolean maySend(Exchange<R> exchange, boolean hasAlternative) {
      connections.onConnected(exchange);
      if (result.isDone() || !winner.complete(exchange)) {
        return exchange.call.mayOutliveCaller();
      }
      startTimeouts(exchange, hasAlternative);
      return true;
    }

    private void onConnectFailure(Exchange<R> exchange, Throwable failure) {
      if (winner.isDone()) {
        return;
      }
      entrants.remove(exchange);
      if (!exchange.response.isCancelled()) {
        tried.add(exchange.server);
        onFailure(List.of(exchange.server), failure);
      }
      if (entrants.isEmpty() && untried().isEmpty()) {
        winner.cancel(true);
      } else {
        addEntrant();
      }
    }

    private void onTimeout(long millis) {
      if (!winner.cancel(true) || result.isDone()) {
        return;
      }
      if (call.category() == Call.Category.POLL) {
        stopWaiting(); // Changes then still arrive, on the heartbeats' connection.
        return;
      }
      List<URI> silent = untried();
      tried.addAll(silent);
      entrants.stream()
          .map(exchange -> exchange.server)
          .filter(server -> !connections.isResponsive(server))
          .forEach(connections::markDown);
      onFailure(silent, new HttpConnectTimeoutException("no connection within " + millis + " ms"));
    }

    private void onEnd(@Nullable Exchange<R> first) {
      nextStep.cancel();
      awaited = null;
      entrants.remove(first);
      if (first == null && !result.isDone()) {
        entrants.forEach(Failover.this::abandon);
      } else {
        entrants.forEach(Exchange::abort);
      }
      if (first != null) {
        awaitResponse(first);
      }
    }
  }

  /** Records what the request's end says about its server, and then passes it on. */
  private void complete(Exchange<R> exchange, R response, @Nullable Throwable failure) {
    if (failure == null) {
      connections.onResponse(exchange, closesConnection(response), isServerError(response));
      exchange.response.complete(response);
    } else if (!exchange.response.isDone()) {
      if (HttpTransport.isUnsent(failure)) {
        connections.markDown(exchange.server);
      }
      exchange.response.completeExceptionally(Failures.unwrap(failure));
    }
  }

  private void startTimeouts(Exchange<R> exchange, boolean hasAlternative) {
    // A renewal that has spent its time on a handshake gets more, or its retry would need another.
    boolean isExtended = exchange.call.isRenewal() && connections.isSlow(exchange);
    long dueMillis =
        Math.min(
            requestTimeoutMillis + exchange.call.waitSeconds() * 1_000L,
            Math.max(leftMillis.getAsLong(), isExtended ? timeoutMillis / 2 : 0));
    timer.unlessDone(exchange.outcome, dueMillis, () -> step(() -> onOverdue(exchange, dueMillis)));
    // A silent server must not use up a lease, so the next one gets the request too. If the server
    // is known to be slow, that would only add load, and the next call still has time to move.
    long aloneMillis = Math.max(dueMillis / 2, LEASE_TRY_MILLIS_MIN);
    if (exchange.call.category().isUrgent()
        && hasAlternative
        && !isExtended
        && connections.lastRenewalMillis(exchange.server) < aloneMillis) {
      timer.unlessDone(
          exchange.outcome, aloneMillis, () -> step(() -> stopAwaiting(exchange.outcome)));
    }
  }

  private void awaitResponse(Exchange<R> exchange) {
    CompletableFuture<R> outcome = exchange.outcome;
    tried.add(exchange.server);
    awaited = outcome;
    inFlight++;
    var unusedAfter =
        result.whenComplete((ignored, failure) -> {
          if (result.isCancelled() || !exchange.call.mayOutliveCaller()) {
            exchange.abort();
          }
        });
    var unused =
        outcome.whenComplete((response, failure) ->
            step(() -> onOutcome(exchange.server, outcome, response, failure)));
  }

  private void onOverdue(Exchange<R> exchange, long millis) {
    if (exchange.outcome.completeExceptionally(HttpTransport.timeout(millis))) {
      // A server that had only the rest of the call's time is not to blame.
      if (millis > Math.min(requestTimeoutMillis, timeoutMillis) / 2) {
        exchange.overdue.complete(null);
        connections.markDown(exchange.server);
      }
      abandon(exchange);
    }
  }

  private void abandon(Exchange<R> exchange) {
    if (exchange.call.mayOutliveCaller() && HttpTransport.usesTls(exchange.server)) {
      exchange.isAbandoned = true;
      timer.unlessDone(exchange.response, LINGER_MILLIS, exchange::abort);
    } else {
      exchange.abort();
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
    } else if (!retriedBrokenConnection
        && call.isReadByPost()
        && HttpTransport.isBroken(Failures.unwrap(failure))) {
      retriedBrokenConnection = true;
      tried.remove(server);
    } else {
      onFailure(List.of(server), Failures.unwrap(failure));
    }
  }

  private void stopAwaiting(CompletableFuture<R> outcome) {
    if (awaited == outcome) {
      awaited = null;
    }
  }
}
