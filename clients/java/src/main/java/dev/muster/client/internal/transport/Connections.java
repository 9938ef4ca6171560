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
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the client connects to which server, like gRPC's {@code pick_first}. Thread-safe.
 *
 * <p>A TLS connection attempt belongs to the server's state, and not to a request. All requests
 * wait for the same attempt, and it outlives their timeouts, so that it keeps its place in the
 * queue of a busy server. A frozen server looks the same, so a slow attempt is joined by one to the
 * next server. The first to succeed ends the others.
 *
 * <p>Long polls have their own pool, which connects second. They can therefore never take the
 * connection that the heartbeats need. Without TLS a connection is cheap, and no request waits.
 */
public final class Connections {
  /** How long a TLS connection attempt may take. */
  public static final long ATTEMPT_MILLIS_MAX = 45_000;

  /** The connect timeouts until the second and the third attempt at a client's only URL. */
  private static final List<Integer> REPEAT_FACTORS = List.of(3, 12);

  /** The connect timeouts until a further server is tried, once most servers have an attempt. */
  private static final int MAJORITY_FACTOR = 10;

  /** How long a request keeps its TLS connection after its call has given up. */
  private static final long LINGER_MILLIS = 30_000;

  private static final long NEVER = Long.MAX_VALUE;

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
   * @param maxMillis the longest delay in either case
   */
  public synchronized Timer.Task retry(long delayMillis, long maxMillis, Runnable task) {
    return servers.values().stream().allMatch(server -> server.isDown)
        ? gate.await(maxMillis, task)
        : timer.after(Math.min(delayMillis, maxMillis), task);
  }

  /** Schedules the retry of a request that has no lease to keep. */
  public Timer.Task retry(long delayMillis, Runnable task) {
    return retry(delayMillis, NEVER, task);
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
          servers.values().forEach(Server::abandonAttempts);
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
    update(() -> waiters.add(waiter.isHeartbeat() ? 0 : waiters.size(), waiter));
    return waiter.result;
  }

  /** Returns whether the server seems to be merely slow. */
  synchronized boolean isBusy(URI uri) {
    return latency.isSlow() && server(uri).isConnected();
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
      if (!order.get(0).isConnected() && order.remove(winner)) {
        order.add(0, winner);
      }
      order.stream().takeWhile(server -> server != winner).forEach(losers::remove);
    }
    losers.forEach(Server::abandonAttempts);
  }

  /**
   * Returns when another server may get an attempt. If the cluster works, one of a majority will
   * respond, so further attempts are likely only to add to its load.
   */
  private long nextServerMillis(long now) {
    List<Pool> trying =
        servers.values().stream()
            .map(server -> server.requests)
            .filter(pool -> pool.attempts() > 0)
            .toList();
    return trying.size() <= servers.size() / 2
        ? now
        : trying.stream().mapToLong(Pool::attemptedMillis).max().orElse(now)
            + MAJORITY_FACTOR * connectTimeoutMillis;
  }

  private final class Server {
    final URI uri;
    final Pool requests = new Pool();
    final Pool polls = new Pool();

    /** Whether the server was unreachable or silent when the client last tried it. */
    boolean isDown;

    /** Whether its last response closed the connection, as those of a stopping node do. */
    boolean isClosing;

    private URI address;

    Server(URI uri) {
      this.address = uri;
      this.uri = uri;
    }

    Pool poolFor(Call call) {
      return call.waitSeconds() > 0 ? polls : requests;
    }

    boolean isConnected() {
      return !isDown && (requests.isInUse() || requests.hasIdle(timer.nowMillis()));
    }

    void connect(Pool pool) {
      long startMillis = timer.nowMillis();
      CompletableFuture<?> attempt = dialer.connect(uri, pool == polls);
      pool.addAttempt(attempt, startMillis);
      effects.add(
          () -> {
            var unused =
                attempt.whenComplete(
                    (ignored, failure) ->
                        update(() -> onAttemptEnd(pool, attempt, startMillis, failure)));
          });
    }

    private void onAttemptEnd(
        Pool pool, CompletableFuture<?> attempt, long startMillis, @Nullable Throwable failure) {
      if (!pool.removeAttempt(attempt)) {
        return;
      }
      if (failure == null) {
        checkAddress();
        pool.onConnected(startMillis, timer.nowMillis());
        effects.add(pool.abandonAttempts());
        markUp();
        if (pool == requests) {
          prefer(this);
        }
      } else if (pool.attempts() == 0) {
        markDown();
        waiters.forEach(waiter -> waiter.skip(this, Failures.unwrap(failure)));
      }
    }

    void markUp() {
      isDown = false;
      gate.open();
    }

    void markDown() {
      isDown = true;
      forgetIdle();
      selector.avoid(uri);
    }

    /** Forgets the connections to an address that is no longer in use. */
    void checkAddress() {
      URI current = dialer.address(uri);
      if (!current.equals(address)) {
        address = current;
        forgetIdle();
      }
    }

    void forgetIdle() {
      requests.forgetIdle();
      polls.forgetIdle();
    }

    void abandonAttempts() {
      effects.add(requests.abandonAttempts());
      effects.add(polls.abandonAttempts());
    }
  }

  /** One request's use of a connection. It ends with exactly one of the {@code on} methods. */
  final class Slot {
    /** Completes if the request should be given up. */
    final CompletableFuture<@Nullable Void> aborted = new CompletableFuture<>();

    /** Extends the timeout of a long poll while responses are slow. */
    final long graceMillis;

    final long lingerMillis;
    private final long sinceMillis = timer.nowMillis();
    private final Server server;
    private final Call call;
    private boolean isOverdue;

    private Slot(Server server, Call call) {
      boolean waits = call.waitSeconds() > 0;
      this.graceMillis = waits ? Math.min(latency.toleranceMillis(), LINGER_MILLIS) : 0;
      this.lingerMillis = !waits && HttpTransport.usesTls(server.uri) ? LINGER_MILLIS : 0;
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
              server.markDown();
            }
          });
    }

    void onUnused() {
      release(this::keepConnection);
    }

    void onResponse(boolean closesConnection, boolean isServerError) {
      release(
          () -> {
            server.markUp();
            if (lingerMillis > 0 && !isServerError) {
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
              server.markDown();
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
            server.checkAddress();
          });
    }
  }

  private final class Waiter {
    final CompletableFuture<Slot> result = new CompletableFuture<>();
    final List<Server> order = new ArrayList<>();
    private final Call call;
    private final long sinceMillis = timer.nowMillis();
    private final long patienceMillis;
    private final long deadlineMillis;
    private Timer.Task alarm = () -> {};
    private boolean isDone;

    Waiter(List<URI> uris, Call call, long patienceMillis, long timeoutMillis) {
      uris.forEach(uri -> order.add(server(uri)));
      this.call = call;
      this.patienceMillis = patienceMillis;
      this.deadlineMillis = sinceMillis + timeoutMillis;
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
        if (!HttpTransport.usesTls(server.uri) || server.poolFor(call).hasIdle(now)) {
          take(server);
          return true;
        }
        nextMillis = connectTo(server, now);
      }
      if (now >= deadlineMillis) {
        order.forEach(
            server -> server.isDown |= server.requests.attempts() > 0 && !server.isConnected());
        fail(
            new HttpConnectTimeoutException("no connection within " + (now - sinceMillis) + " ms"));
        return true;
      }
      long dueMillis = nextMillis > now ? Math.min(nextMillis, deadlineMillis) : deadlineMillis;
      alarm = timer.after(dueMillis - now, () -> update(() -> {}));
      return false;
    }

    /** Starts an attempt if one is due, and returns until when to wait for this server alone. */
    private long connectTo(Server server, long now) {
      Pool pool = server.isConnected() ? server.poolFor(call) : server.requests;
      boolean isBusy = pool == server.requests && server.isConnected();
      if (pool.attempts() == 0) {
        boolean isSlow = isBusy && (latency.isSlow() || pool.isStalled(now));
        long dueMillis =
            isSlow
                ? slowMillis(pool)
                : isBusy ? pool.growthMillis(sinceMillis, patienceMillis) : nextServerMillis(now);
        if (dueMillis > now || (isSlow && order.size() > 1)) {
          return dueMillis;
        }
        server.connect(pool);
      }
      if (pool == server.polls && call.category() == Call.Category.POLL) {
        return NEVER; // Short polls stand in for it until then.
      }
      long stepMillis =
          Math.min(Math.max(connectTimeoutMillis, latency.toleranceMillis()), patienceMillis);
      if (servers.size() > 1) {
        return Math.max(
            pool.attemptedMillis() + stepMillis, isBusy ? sinceMillis + patienceMillis : now);
      }
      // The only URL may be a load balancer, which can give the next attempt to another node.
      if (repeatMillis(pool, stepMillis) <= now) {
        server.connect(pool);
      }
      return repeatMillis(pool, stepMillis);
    }

    /** Returns until when to wait behind a slow request. In an overload, only a lease ends that. */
    private long slowMillis(Pool pool) {
      if (!latency.isSlow()) {
        return pool.impatientMillis(sinceMillis, patienceMillis);
      }
      // A heartbeat's patience is at most a sixth of its lease, so this is half of the lease.
      return isHeartbeat() ? pool.takenMillis() + 3 * patienceMillis : NEVER;
    }

    private long repeatMillis(Pool pool, long stepMillis) {
      if (pool.attempts() > REPEAT_FACTORS.size()) {
        return NEVER;
      }
      long delayMillis = stepMillis * REPEAT_FACTORS.get(pool.attempts() - 1);
      return pool.attemptedMillis()
          + (isHeartbeat() ? Math.min(delayMillis, patienceMillis) : delayMillis);
    }

    boolean isHeartbeat() {
      return call.category() == Call.Category.LEASE;
    }

    private void take(Server server) {
      Slot slot = new Slot(server, call);
      server.poolFor(call).take(timer.nowMillis());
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
