package dev.muster.bench;

import dev.muster.bench.FleetConnection.Response;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/** A process that holds a lease, and watches its configuration and one service. */
abstract class SimulatedProcess {
  static final String VERSION_PREFIX = "release-";
  private static final long RENEWAL_MILLIS = 5_000;

  final Fleet fleet;
  final String name;
  final String address;
  final String application;
  final String watchedService;
  final String token;
  long renewedMillis;
  private final SplittableRandom random;
  private final int connectMillis;

  /** The idle connections, oldest first, as in the JDK's HTTP client. */
  private final Deque<FleetConnection> idle = new ArrayDeque<>();

  private int version;

  SimulatedProcess(Fleet fleet, int number, String token, int connectMillis) {
    this.fleet = fleet;
    this.token = token;
    this.connectMillis = connectMillis;
    name = "process-" + number;
    address = "127.1." + number / 250 + "." + (1 + number % 250);
    application = "app-" + number % Fleet.APPLICATIONS;
    watchedService = "app-" + (number + 1) % Fleet.APPLICATIONS;
    random = new SplittableRandom(number);
  }

  abstract void register(Runnable then);

  /** Reads the configuration and the service, and starts watching them. */
  abstract void load(Runnable then);

  abstract void renew(Consumer<Response> then);

  /** Returns whether all watches wait at the server, and all reports are stored. */
  abstract boolean isSettled();

  static long nowMillis() {
    return System.nanoTime() / 1_000_000;
  }

  final void onRenewed() {
    fleet.longestGapMillis =
        Math.max(fleet.longestGapMillis, renewedMillis == 0 ? 0 : nowMillis() - renewedMillis);
    renewedMillis = nowMillis();
    fleet.after(
        RENEWAL_MILLIS - random.nextLong(RENEWAL_MILLIS / 10),
        () -> fleet.serverUp.thenRunAsync(() -> renew(this::onRenewal), fleet.loop));
  }

  private void onRenewal(Response response) {
    if (response.status() == 404) {
      fleet.lostLeases++;
      register(() -> {});
    } else {
      onRenewed();
    }
  }

  /** Notes which version of the shared file a text contains. */
  final void onContent(String text) {
    int found = text.charAt(text.indexOf(VERSION_PREFIX) + VERSION_PREFIX.length()) - '0';
    if (found != version) {
      version = found;
      fleet.delivery(found).countDown();
    }
  }

  /** Retries with the Java client's backoff, or within a second of the end of an outage. */
  final void retry(int failures, long maxMillis, Runnable again) {
    long bound =
        fleet.serverUp.isDone() ? Math.min(maxMillis, 100L << Math.min(failures, 10)) : 1_000;
    fleet.serverUp.thenRunAsync(() -> fleet.after(1 + random.nextLong(bound), again), fleet.loop);
  }

  static boolean isHeartbeat(String target) {
    return target.endsWith("/lease") || target.contains("/renew/");
  }

  /** Sends a request once. The target is a method and a path, and each header ends with CRLF. */
  final FleetConnection send(
      String target,
      String headers,
      String body,
      long timeoutMillis,
      Consumer<Response> then,
      Runnable onFailure) {
    idle.removeIf(pooled -> !pooled.isOpen());
    FleetConnection connection =
        idle.isEmpty() ? new FleetConnection(fleet, this, connectMillis) : idle.remove();
    connection.send(
        target
            + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: "
            + body.length()
            + "\r\n"
            + headers
            + "\r\n"
            + body,
        timeoutMillis,
        response -> {
          idle.add(connection);
          int status = response.status();
          fleet.receivedBytes += isHeartbeat(target) ? 0 : connection.receivedBytes();
          if (status == 0 || status == 429 || status >= 500) {
            fleet.count(status == 0 ? "no response" : "status " + status);
            onFailure.run();
          } else if (status < 400 || (status == 404 && isHeartbeat(target))) {
            then.accept(response);
          } else {
            throw new IllegalStateException(target + " got " + response);
          }
        });
    return connection;
  }
}
