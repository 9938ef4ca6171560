package dev.muster.client.internal.transport;

import dev.muster.client.internal.concurrent.Timer;
import java.net.URI;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * What all calls of a client have observed of its servers. The JDK's HTTP client owns the
 * connections themselves. Thread-safe.
 *
 * <p>A request does not wait for a busy connection. It only stays away from a server at which a TLS
 * handshake has stalled, because further handshakes would lengthen that server's queue.
 */
public final class Connections {
  /** How long before a lease ends its stalled handshakes restart. TCP repeats a SYN after 1 s. */
  private static final long LAST_ATTEMPT_MILLIS = 1_200;

  /** The connect timeouts until a handshake is added that is unlikely to help. */
  private static final int SECOND_HANDSHAKE_STEPS = 3;

  private static final int LATER_HANDSHAKE_STEPS = 12;

  /** How long a response shows that its server works. */
  private static final long RESPONSIVE_MILLIS = 20_000;

  private static final class Server {
    /** Whether the server was unreachable or silent when the client last tried it. */
    boolean isDown;

    /** Whether its last response closed the connection, as those of a stopping node do. */
    boolean isClosing;

    long respondedMillis = Long.MIN_VALUE;

    /** How long its last response to a renewal took. */
    long renewalMillis;
  }

  private final Map<URI, Server> servers = new HashMap<>();
  private final Set<Exchange<?>> exchanges = new LinkedHashSet<>();

  /** The exchanges that wait for a TLS connection, oldest first. */
  private final Set<Exchange<?>> handshakes = new LinkedHashSet<>();

  private final ServerSelector selector;
  private final RetryGate gate;

  /** Opens before {@link #gate}, so that a renewal gets the first connection after an outage. */
  private final RetryGate waitingRenewals;

  private final Timer timer;
  private final long connectTimeoutMillis;

  /** {@code Connection: close} signals a shutdown only after the client has seen keep-alive. */
  private boolean hasSeenKeepAlive;

  public Connections(
      List<URI> uris, Timer timer, RandomGenerator random, long connectTimeoutMillis) {
    uris.forEach(uri -> servers.put(uri, new Server()));
    this.selector = new ServerSelector(uris, timer, random);
    this.gate = new RetryGate(timer, random);
    this.waitingRenewals = new RetryGate(timer, random);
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
    return retryWithin(gate, delayMillis, Long.MAX_VALUE, task);
  }

  /** Like {@link #retry}, but in time for a lease that ends after {@code leftMillis}. */
  public Timer.Task retryHeartbeat(
      long delayMillis, long leaseMillis, long leftMillis, Runnable task) {
    long leadMillis = Math.min(LAST_ATTEMPT_MILLIS, leaseMillis / 4);
    if (leftMillis > leadMillis && usesTls()) {
      var unused = timer.after(leftMillis - leadMillis, this::restartHandshakes);
    }
    return retryWithin(
        waitingRenewals, delayMillis, Backoff.leaseMaxMillis(leaseMillis, leftMillis), task);
  }

  private synchronized Timer.Task retryWithin(
      RetryGate shared, long delayMillis, long maxMillis, Runnable task) {
    return areAllDown()
        ? shared.await(maxMillis, task)
        : timer.after(Math.min(delayMillis, maxMillis), task);
  }

  /**
   * Makes room for new handshakes. The old ones may have lost their packets in an outage that is
   * over, and TCP repeats packets ever more slowly. The oldest stays, in case it is in a queue.
   */
  private void restartHandshakes() {
    long beforeMillis = timer.nowMillis() - Backoff.BASE_MILLIS;
    select(handshakes, each -> !each.call.waits() && each.startMillis <= beforeMillis).stream()
        .skip(1)
        .forEach(Exchange::abort);
    waitingRenewals.open();
  }

  /**
   * Schedules the next attempt of a call that waits for other calls' handshakes. A renewal resumes
   * as soon as a response has freed a connection, so that no other waiting call takes it first.
   */
  Timer.Task recheck(Call call, long delayMillis, Runnable task) {
    return call.isRenewal()
        ? waitingRenewals.await(delayMillis, task)
        : timer.after(delayMillis, task);
  }

  /**
   * Stays with a server that has given a useful response, unless it is sending clients away. Ends
   * the handshakes that no call needs, and moves the long polls away from silent servers.
   */
  public void settleOn(URI uri) {
    synchronized (this) {
      if (server(uri).isClosing) {
        return;
      }
      selector.markResponsive(uri);
    }
    select(handshakes, each -> each.isAbandoned).forEach(Exchange::abort);
    select(exchanges, each -> each.call.waits() && each.call.repeatable() && isStranded(each))
        .forEach(Exchange::abort);
  }

  private boolean isStranded(Exchange<?> exchange) {
    return server(exchange.server).isDown && !handshakes.contains(exchange);
  }

  /** Aborts all requests. */
  public void close() {
    select(exchanges, each -> true).forEach(Exchange::abort);
  }

  long connectTimeoutMillis() {
    return connectTimeoutMillis;
  }

  /**
   * Returns whether the call should stay away from the server, because a handshake there has taken
   * {@code stepMillis} or longer. Long polls and other requests have separate pools.
   */
  synchronized boolean isStalled(URI uri, Call call, long stepMillis) {
    List<Long> ages =
        handshakes.stream()
            .filter(each -> each.sharesPool(uri, call) && !each.isOvertaken)
            .map(each -> timer.nowMillis() - each.startMillis)
            .toList();
    if (ages.isEmpty() || ages.get(0) < stepMillis) {
      return false;
    }
    // The only URL may be a load balancer, which can give the next connection to another node.
    boolean isFirst = ages.get(0) - ages.get(ages.size() - 1) < stepMillis;
    int steps = isFirst ? SECOND_HANDSHAKE_STEPS : LATER_HANDSHAKE_STEPS;
    return servers.size() > 1 || ages.get(ages.size() - 1) < steps * stepMillis;
  }

  /**
   * Returns whether the call should wait for the handshakes in progress before it adds one at this
   * server. If the cluster works, one of a majority will connect. After an outage of all servers,
   * the whole fleet is connecting, and slow handshakes are normal.
   */
  synchronized boolean isTooSoon(URI uri, Call call, long stepMillis) {
    List<Exchange<?>> pending = select(handshakes, each -> each.call.waits() == call.waits());
    List<URI> trying = pending.stream().map(each -> each.server).distinct().toList();
    // An application's concurrent calls each need a connection, but a renewal takes the first.
    boolean isConcurrent = trying.contains(uri) && !server(uri).isDown && !call.isRenewal();
    if (pending.isEmpty() || isResponsive(uri) || isConcurrent) {
      return false;
    }
    boolean isMajority = trying.size() > Math.max(1, servers.size() / 2);
    int steps = 1;
    if (isMajority || areAllDown()) {
      steps = isMajority && areAllDown() ? LATER_HANDSHAKE_STEPS : SECOND_HANDSHAKE_STEPS;
    }
    URI latest = trying.get(trying.size() - 1);
    long beforeMillis = timer.nowMillis() - steps * stepMillis;
    return pending.stream()
        .noneMatch(each -> each.server.equals(latest) && each.progressMillis <= beforeMillis);
  }

  synchronized boolean isResponsive(URI uri) {
    return !server(uri).isDown
        && server(uri).respondedMillis > timer.nowMillis() - RESPONSIVE_MILLIS;
  }

  private boolean areAllDown() {
    return servers.values().stream().allMatch(server -> server.isDown);
  }

  synchronized long lastRenewalMillis(URI uri) {
    return server(uri).renewalMillis;
  }

  synchronized void onStart(Exchange<?> exchange) {
    exchanges.add(exchange);
    if (HttpTransport.usesTls(exchange.server)) {
      handshakes.add(exchange);
    }
  }

  synchronized void onConnected(Exchange<?> exchange) {
    if (exchange.call.mayOutliveCaller() && isSlow(exchange)) {
      exchange.progressMillis = timer.nowMillis();
      return; // Its response will free the connection sooner than another handshake would end.
    }
    if (handshakes.remove(exchange) && exchange.call.waits()) {
      server(exchange.server).isDown = false; // The response may take the whole wait.
    }
  }

  /** Returns whether an exchange that has just connected has needed a slow TLS handshake. */
  boolean isSlow(Exchange<?> exchange) {
    return HttpTransport.usesTls(exchange.server)
        && timer.nowMillis() - exchange.startMillis >= connectTimeoutMillis;
  }

  synchronized void onEnd(Exchange<?> exchange) {
    exchanges.remove(exchange);
    handshakes.remove(exchange);
  }

  synchronized void onResponse(
      Exchange<?> exchange, boolean closesConnection, boolean isServerError) {
    Server server = server(exchange.server);
    server.isDown = false;
    server.respondedMillis = timer.nowMillis();
    if (exchange.call.isRenewal()) {
      server.renewalMillis = isServerError ? 0 : timer.nowMillis() - exchange.startMillis;
    }
    select(handshakes, each -> each.sharesPool(exchange.server, exchange.call))
        .forEach(each -> each.isOvertaken = true);
    waitingRenewals.open();
    gate.open();
    hasSeenKeepAlive |= !closesConnection;
    server.isClosing = closesConnection && hasSeenKeepAlive;
    if (server.isClosing) {
      selector.avoid(exchange.server);
    } else if (exchange.isAbandoned && handshakes.contains(exchange)) {
      selector.markResponsive(exchange.server); // The next call should use the new connection.
    }
  }

  synchronized void markDown(URI uri) {
    server(uri).isDown = true;
    selector.avoid(uri);
  }

  private Server server(URI uri) {
    return Objects.requireNonNull(servers.get(uri));
  }

  /** Returns a copy, so that the callbacks of an abort run without the lock. */
  private synchronized List<Exchange<?>> select(
      Set<Exchange<?>> from, Predicate<Exchange<?>> filter) {
    return from.stream().filter(filter).toList();
  }
}
