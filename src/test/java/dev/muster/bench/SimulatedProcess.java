package dev.muster.bench;

import dev.muster.bench.FleetConnection.Response;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A process of a {@link Fleet}, with its pool of connections. */
abstract class SimulatedProcess {
  static final String VERSION_PREFIX = "release-";

  final Fleet fleet;
  final String name;
  final String address;
  final String application;
  final String watchedService;
  final String token;
  long renewedMillis;
  final SplittableRandom random;

  /** The TCP connections that the process has established so far. */
  int connections;

  /** The server that has served its last request. */
  @Nullable URI server;

  private record Pool(URI server, boolean isForPolls) {}

  /** The server of a process that does not fail over. The fleet is spread evenly. */
  private final URI home;

  private final int connectMillis;

  /** The idle connections, oldest first, as in the JDK's HTTP client. */
  private final Map<Pool, Deque<FleetConnection>> idle = new HashMap<>();

  private final List<FleetConnection> opened = new ArrayList<>();
  private int version;
  boolean isStopped;

  SimulatedProcess(Fleet fleet, int number, String token, int connectMillis) {
    this.fleet = fleet;
    this.token = token;
    this.connectMillis = connectMillis;
    home = fleet.servers.get(number % fleet.servers.size());
    name = "process-" + number;
    address = "127." + (1 + number / 62_500) + "." + number / 250 % 250 + "." + (1 + number % 250);
    application = "app-" + number % fleet.applications;
    watchedService = "app-" + (number + 1) % fleet.applications;
    random = new SplittableRandom(number);
  }

  abstract void register(Runnable then);

  abstract CompletableFuture<Response> deregister(FleetConnection connection);

  /** Reads the configuration and the service, and starts watching them. */
  abstract void load(Runnable then);

  /** Returns whether all watches wait at the server, and all reports are stored. */
  abstract boolean isSettled();

  static long nowMillis() {
    return System.nanoTime() / 1_000_000;
  }

  /** Notes which version of the changing file a text contains. */
  final void onContent(String text) {
    int start = text.indexOf(VERSION_PREFIX) + VERSION_PREFIX.length();
    int found = 0;
    for (int i = start; Character.isDigit(text.charAt(i)); i++) {
      found = 10 * found + Character.digit(text.charAt(i), 10);
    }
    if (found != version) {
      version = found;
      fleet.delivery(found).countDown();
    }
  }

  /** Retries with exponential backoff, or within a second of the end of an outage. */
  final void retry(int failures, long maxMillis, Runnable again) {
    long bound =
        fleet.serverUp.isDone() ? Math.min(maxMillis, 100L << Math.min(failures, 10)) : 1_000;
    fleet.serverUp.thenRunAsync(() -> fleet.after(1 + random.nextLong(bound), again), fleet.loop);
  }

  static boolean isHeartbeat(String target) {
    return target.endsWith("/lease") || target.contains("/renew/");
  }

  /** Sends a request once, to its own server. */
  final FleetConnection send(
      String target,
      String headers,
      String body,
      long timeoutMillis,
      Consumer<Response> then,
      Runnable onFailure) {
    FleetConnection connection = connection(home, false);
    handle(target, connection.send(target, headers, body, timeoutMillis), then, onFailure);
    return connection;
  }

  /** Takes an idle connection, or opens one. */
  final FleetConnection connection(URI to, boolean isForPolls) {
    Deque<FleetConnection> pool =
        idle.computeIfAbsent(new Pool(to, isForPolls), key -> new ArrayDeque<>());
    pool.removeIf(pooled -> !pooled.isOpen());
    if (!pool.isEmpty()) {
      return pool.remove();
    }
    var connection = new FleetConnection(this, to, connectMillis, pool::add);
    opened.removeIf(each -> !each.isOpen());
    opened.add(connection);
    return connection;
  }

  /** Deregisters, closes all connections, and ignores any later response. */
  final void stop(Runnable then) {
    isStopped = true;
    deregister(connection(home, false))
        .thenAccept(response -> {
          if (response.status() >= 300) {
            fleet.failure = new IllegalStateException("A deregistration got " + response);
          }
          List.copyOf(opened).forEach(FleetConnection::close);
          then.run();
        });
  }

  /** Passes on the outcome of a request. An unexpected one fails the whole fleet. */
  final void handle(
      String target,
      CompletableFuture<Response> outcome,
      Consumer<Response> then,
      Runnable onFailure) {
    outcome.whenComplete((response, failure) -> {
      if (isStopped) {
        return;
      }
      fleet.requests++;
      try {
        if (failure != null || response.isRetryable()) {
          onFailure.run();
        } else if (response.status() < 400 || (response.status() == 404 && mayBeGone(target))) {
          then.accept(response);
        } else {
          throw new IllegalStateException(target + " got " + response);
        }
      } catch (RuntimeException e) {
        fleet.failure = e;
      }
    });
  }

  /** A lease can expire, and an item can be deleted before the report on it arrives. */
  private static boolean mayBeGone(String target) {
    return isHeartbeat(target) || target.contains("/reports/");
  }
}
