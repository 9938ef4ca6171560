package dev.muster.client.internal.transport;

import dev.muster.client.internal.concurrent.Failures;
import dev.muster.client.internal.concurrent.Timer;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpTimeoutException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Gives each request a connection to one of the servers, like gRPC's {@code pick_first}.
 * Thread-safe.
 *
 * <p>A TLS connection attempt belongs to the server's state, and not to a request. All requests
 * wait for the same attempt, and it outlives their timeouts, so that it keeps its place in the
 * queue of a busy server. {@link ConnectSchedule} adds further attempts, and the first to succeed
 * ends the others.
 *
 * <p>Long polls have their own pool, which connects second. They can therefore never take the
 * connection that the heartbeats need. Without TLS a connection is cheap, and no request waits.
 */
public final class Connections {
  /** How long a TLS connection attempt may take. */
  public static final long ATTEMPT_MILLIS_MAX = 45_000;

  /** How long an overdue request may keep its TLS connection. */
  private static final long LINGER_MILLIS = 30_000;

  /** Opens TLS connections. */
  @FunctionalInterface
  public interface Dialer {
    /** Adds an idle connection to one of the server's pools. Cancelling the future aborts it. */
    CompletableFuture<?> connect(URI server, boolean isForPolls);

    /** Returns the URL of the address that the server's requests now go to. */
    default URI address(URI server) {
      return server;
    }
  }

  private final Map<URI, Server> servers = new LinkedHashMap<>();
  private final ServerSelector selector;
  private final RetryGate gate;
  private final Latency latency;
  private final ConnectSchedule schedule;
  private final Dialer dialer;
  private final Timer timer;
  private final long connectTimeoutMillis;

  /** The requests without a connection, with heartbeats first. */
  private final List<Waiter> waiters = new ArrayList<>();

  private final Set<Slot> slots = new LinkedHashSet<>();

  /** The callbacks of the current {@link #update}, which runs them without the lock. */
  private final List<Runnable> effects = new ArrayList<>();

  /** Stays false behind a proxy that closes every connection, where that says nothing. */
  private boolean hasSeenKeepAlive;

  public Connections(
      List<URI> uris,
      Dialer dialer,
      Timer timer,
      RandomGenerator random,
      long connectTimeoutMillis) {
    uris.forEach(uri -> servers.put(uri, new Server(uri)));
    this.selector = new ServerSelector(uris, timer, random);
    this.gate = new RetryGate(timer, random);
    this.latency = new Latency(timer);
    this.schedule =
        new ConnectSchedule(
            servers.values(),
            latency,
            connectTimeoutMillis,
            (server, pool) -> connect(server, pool, () -> {}));
    this.dialer = dialer;
    this.timer = timer;
    this.connectTimeoutMillis = connectTimeoutMillis;
  }

  public boolean usesTls() {
    return servers.keySet().stream().anyMatch(HttpTransport::usesTls);
  }

  public ServerSelector selector() {
    return selector;
  }

  /**
   * Schedules the retry of a background request. While no server is reachable, it waits for the
   * backoff that all requests share, and runs as soon as any of them gets through.
   *
   * @param delayMillis the delay if a server is reachable, and so has failed only this request
   */
  public Timer.Task retry(long delayMillis, Runnable task) {
    return retryWithin(delayMillis, Long.MAX_VALUE, task);
  }

  /** Like {@link #retry}, but in time for a lease that ends after {@code leftMillis}. */
  public Timer.Task retryHeartbeat(
      long delayMillis, long leaseMillis, long leftMillis, Runnable task) {
    long leadMillis = Math.min(ConnectSchedule.LAST_ATTEMPT_MILLIS, leaseMillis / 4);
    if (leftMillis > leadMillis && usesTls()) {
      long expiryMillis = timer.nowMillis() + leftMillis;
      List<Server> order = selector.order(Call.Category.LEASE).stream().map(this::server).toList();
      var unused =
          timer.after(
              leftMillis - leadMillis, () -> update(() -> attemptBefore(expiryMillis, order)));
    }
    return retryWithin(delayMillis, Backoff.leaseMaxMillis(leaseMillis, leftMillis), task);
  }

  private synchronized Timer.Task retryWithin(long delayMillis, long maxMillis, Runnable task) {
    return servers.values().stream().allMatch(server -> server.isDown)
        ? gate.await(maxMillis, task)
        : timer.after(Math.min(delayMillis, maxMillis), task);
  }

  /** Makes the last attempt for a lease. If its server refuses, the next candidate follows. */
  private void attemptBefore(long expiryMillis, List<Server> candidates) {
    Server chosen = ConnectSchedule.lastResort(candidates, timer.nowMillis());
    if (chosen != null && timer.nowMillis() < expiryMillis) {
      List<Server> others = candidates.stream().filter(server -> server != chosen).toList();
      connect(chosen, chosen.requests, () -> attemptBefore(expiryMillis, others));
    }
  }

  /** Stays with a server that has given a useful response, unless it is sending clients away. */
  public void settleOn(URI uri) {
    update(
        () -> {
          if (!server(uri).isClosing) {
            prefer(server(uri));
          }
        });
  }

  /** Aborts all attempts and requests. */
  public void close() {
    update(
        () -> {
          servers.values().forEach(this::abandonAttempts);
          slots.forEach(Slot::abort);
        });
  }

  /**
   * Reserves a connection to the first of the servers that offers one. Fails if all refuse, or with
   * {@link HttpConnectTimeoutException}. Cancelling the future leaves the attempts running.
   *
   * @param patienceMillis the longest time that the call can afford to wait for one server alone
   */
  CompletableFuture<Slot> acquire(
      List<URI> order, Call call, long patienceMillis, long timeoutMillis) {
    Waiter waiter = new Waiter(order, call, patienceMillis, timeoutMillis);
    update(() -> waiters.add(waiter.request.isHeartbeat() ? 0 : waiters.size(), waiter));
    return waiter.result;
  }

  /** Returns whether the server seems to be merely slow. */
  synchronized boolean isBusy(URI uri) {
    return latency.isSlow() && server(uri).isConnected(timer.nowMillis());
  }

  long connectTimeoutMillis() {
    return connectTimeoutMillis;
  }

  private Server server(URI uri) {
    return Objects.requireNonNull(servers.get(uri));
  }

  /** Changes the state, and lets each waiting request act on the result. */
  private void update(Runnable change) {
    List<Runnable> due;
    synchronized (this) {
      change.run();
      waiters.removeIf(Waiter::advance);
      due = List.copyOf(effects);
      effects.clear();
    }
    due.forEach(Runnable::run);
  }

  /** Directs requests to the server, and ends the attempts that are then no longer needed. */
  private void prefer(Server winner) {
    selector.markResponsive(winner.uri);
    Set<Server> losers = new LinkedHashSet<>(servers.values());
    losers.remove(winner);
    for (Waiter waiter : waiters) {
      List<Server> order = waiter.order;
      if (!order.get(0).isConnected(timer.nowMillis()) && order.remove(winner)) {
        order.add(0, winner);
      }
      order.stream().takeWhile(server -> server != winner).forEach(losers::remove);
    }
    losers.forEach(this::abandonAttempts);
  }

  private void connect(Server server, Pool pool, Runnable onFailure) {
    long startMillis = timer.nowMillis();
    CompletableFuture<?> attempt = dialer.connect(server.uri, pool == server.polls);
    pool.addAttempt(attempt, startMillis);
    Consumer<@Nullable Throwable> onEnd =
        failure -> {
          if (pool.removeAttempt(attempt)) {
            onAttemptEnd(server, pool, startMillis, failure);
            if (failure != null) {
              onFailure.run();
            }
          }
        };
    effects.add(
        () -> {
          var unused =
              attempt.whenComplete((ignored, failure) -> update(() -> onEnd.accept(failure)));
        });
  }

  private void onAttemptEnd(
      Server server, Pool pool, long startMillis, @Nullable Throwable failure) {
    if (failure == null) {
      server.useAddress(dialer.address(server.uri));
      pool.onConnected(startMillis, timer.nowMillis());
      effects.add(pool.abandonAttempts());
      markUp(server);
      if (pool == server.requests) {
        // If the server is still stopping, its next response sends the client away again.
        server.isClosing = false;
        prefer(server);
      }
    } else if (pool.attempts() == 0) {
      markDown(server);
      waiters.forEach(waiter -> waiter.skip(server, Failures.unwrap(failure)));
    }
  }

  private void markUp(Server server) {
    server.isDown = false;
    gate.open();
  }

  private void markDown(Server server) {
    server.isDown = true;
    server.forgetIdle();
    selector.avoid(server.uri);
  }

  private void abandonAttempts(Server server) {
    effects.add(server.requests.abandonAttempts());
    effects.add(server.polls.abandonAttempts());
  }

  /** One request's use of a connection. It ends with exactly one of the {@code on} methods. */
  final class Slot {
    /** Completes if the request should be given up. */
    final CompletableFuture<@Nullable Void> aborted = new CompletableFuture<>();

    final long lingerMillis;
    private final long sinceMillis = timer.nowMillis();
    private final Server server;
    private final Call call;
    private boolean isOverdue;

    private Slot(Server server, Call call) {
      this.lingerMillis = HttpTransport.usesTls(server.uri) ? LINGER_MILLIS : 0;
      this.server = server;
      this.call = call;
    }

    URI server() {
      return server.uri;
    }

    /** Leaves a server that has suddenly fallen silent. The request stays in flight. */
    void markOverdue() {
      update(
          () -> {
            if (slots.contains(this) && !isOverdue && !latency.isSlow()) {
              isOverdue = true;
              markDown(server);
            }
          });
    }

    void onUnused() {
      release(this::keepConnection);
    }

    void onResponse(boolean closesConnection, boolean isServerError) {
      release(
          () -> {
            markUp(server);
            if (lingerMillis > 0 && call.waitSeconds() == 0 && !isServerError) {
              latency.record(timer.nowMillis() - sinceMillis);
            }
            hasSeenKeepAlive |= !closesConnection;
            boolean wasClosing = server.isClosing;
            server.isClosing = closesConnection && hasSeenKeepAlive;
            if (server.isClosing && !wasClosing) {
              selector.avoid(server.uri);
            }
            if (server.isClosing) {
              server.forgetIdle();
            } else {
              keepConnection();
            }
            if (!latency.isSlow()) {
              slots.forEach(Slot::leaveSilentServer);
            }
          });
    }

    /** A poll at a frozen server would otherwise last for its whole wait. */
    private void leaveSilentServer() {
      if (server.isDown && call.category() == Call.Category.POLL) {
        abort();
      }
    }

    void onFailure(Throwable failure) {
      release(
          () -> {
            if (HttpTransport.isBroken(failure)) {
              server.forgetIdle();
            } else if ((failure instanceof HttpTimeoutException && !isOverdue)
                || HttpTransport.isUnsent(failure)) {
              markDown(server);
            }
          });
    }

    private void keepConnection() {
      server.poolFor(call).addIdle(timer.nowMillis());
    }

    private void abort() {
      effects.add(() -> aborted.complete(null));
    }

    private void release(Runnable change) {
      update(
          () -> {
            slots.remove(this);
            server.poolFor(call).release();
            change.run();
            server.useAddress(dialer.address(server.uri));
          });
    }
  }

  private final class Waiter {
    final CompletableFuture<Slot> result = new CompletableFuture<>();
    final List<Server> order = new ArrayList<>();
    final ConnectSchedule.Request request;
    private final long deadlineMillis;
    private Timer.Task alarm = () -> {};
    private boolean isDone;

    Waiter(List<URI> uris, Call call, long patienceMillis, long timeoutMillis) {
      uris.forEach(uri -> order.add(server(uri)));
      this.request = new ConnectSchedule.Request(call, timer.nowMillis(), patienceMillis);
      this.deadlineMillis = request.sinceMillis() + timeoutMillis;
    }

    /**
     * Takes a connection, or starts the attempts that are due. Returns whether the wait is over.
     */
    boolean advance() {
      alarm.cancel();
      if (isDone || result.isDone()) {
        return true;
      }
      long now = timer.nowMillis();
      long nextMillis = now;
      for (int i = 0; i < order.size() && nextMillis <= now; i++) {
        Server server = order.get(i);
        if (!HttpTransport.usesTls(server.uri) || server.poolFor(request.call()).hasIdle(now)) {
          take(server);
          return true;
        }
        nextMillis = schedule.advance(request, server, order.size() > 1, now);
      }
      if (now >= deadlineMillis) {
        order.forEach(
            server -> server.isDown |= server.requests.attempts() > 0 && !server.isConnected(now));
        fail(
            new HttpConnectTimeoutException(
                "no connection within " + (now - request.sinceMillis()) + " ms"));
        return true;
      }
      long dueMillis = nextMillis > now ? Math.min(nextMillis, deadlineMillis) : deadlineMillis;
      alarm = timer.after(dueMillis - now, () -> update(() -> {}));
      return false;
    }

    private void take(Server server) {
      Slot slot = new Slot(server, request.call());
      server.poolFor(request.call()).take(timer.nowMillis());
      slots.add(slot);
      effects.add(
          () -> {
            if (!result.complete(slot)) {
              slot.onUnused();
            }
          });
    }

    void skip(Server server, Throwable cause) {
      if (order.remove(server) && order.isEmpty()) {
        fail(new ConnectException(server.uri + ": " + cause).initCause(cause));
      }
    }

    private void fail(Throwable failure) {
      isDone = true;
      effects.add(() -> result.completeExceptionally(failure));
    }
  }
}
