package dev.muster.bench;

import static org.hamcrest.Matchers.lessThanOrEqualTo;

import dev.muster.bench.Load.Requests;
import dev.muster.bench.Load.Result;
import dev.muster.cluster.Await;
import dev.muster.cluster.Fleet;
import dev.muster.cluster.MusterClient;
import dev.muster.cluster.MusterCluster;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ToDoubleFunction;

/**
 * Measures how the simultaneous expiry of 100,000 leases affects config writes on three nodes. Each
 * round compares the latency of a steady write load before and during the expiry. See {@code
 * docs/reference/performance.md}.
 */
public final class LeaseExpiryBench {
  private static final int TTL_SECONDS = 30;
  private static final int WRITES_PER_SECOND = Integer.getInteger("bench.writes-per-second", 200);
  private static final int LEASES = Integer.getInteger("bench.leases", 100_000);
  private static final int ROUNDS = Integer.getInteger("bench.rounds", 3);
  private static final int SERVICES = 50;
  private static final int CONNECTIONS = 64;
  private static final int KEYS = 1_000;
  private static final int VALUE_CHARS = 150;
  private static final Duration WARM = Duration.ofSeconds(Long.getLong("bench.warm-seconds", 30));
  private static final Duration SETTLE = Duration.ofSeconds(5);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final Duration GONE_WITHIN = Duration.ofMinutes(5);
  private static final String NAMESPACE = "/api/v1/namespaces/bench";

  private final MusterClient admin = new MusterClient(Duration.ofSeconds(30));
  private final AtomicLong values = new AtomicLong();
  private final MusterCluster cluster;

  private LeaseExpiryBench(MusterCluster cluster) {
    this.cluster = cluster;
  }

  public static void main(String[] arguments) throws Exception {
    Path directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "bench-");
    try (MusterCluster cluster =
            new MusterCluster(3, directory.resolve("data"), directory.resolve("logs"));
        Load load = new Load()) {
      String options = System.getProperty("bench.jvm", "");
      if (!options.isBlank()) {
        cluster.jvm(options.split(" +"));
      }
      cluster.start();
      new LeaseExpiryBench(cluster).run(load);
    } finally {
      LoadBench.delete(directory);
    }
  }

  private record Round(Result before, Result during, double expirySeconds) {
    double ratio(double percentile) {
      return during.latencies().percentileMillis(percentile)
          / before.latencies().percentileMillis(percentile);
    }
  }

  private void run(Load load) throws Exception {
    List<URI> nodes = cluster.uris();
    admin.putJson(nodes.get(0), NAMESPACE, Map.of()).expect(201);
    List<Connection> connections = load.connect(nodes, CONNECTIONS);
    load.run(connections, WARM, writes(nodes));
    print(
        "%d leases, %d writes/s, Java %d", LEASES, WRITES_PER_SECOND, Runtime.version().feature());
    List<Round> rounds = new ArrayList<>();
    // The first round is a warm-up.
    for (int i = 0; i <= ROUNDS; i++) {
      Round round = round(load, connections);
      print("%s: %s", i == 0 ? "warm-up" : "round " + i, text(round));
      if (i > 0) {
        rounds.add(round);
      }
    }
    print(
        "medians: writes p50 %.1f ms, p99 %.1f ms before; p50 %.1f ms, p99 %.1f ms during expiry;"
            + " ratio of p99 %.2f; all gone %.1f s after the ttl; writes not acknowledged: %d",
        median(rounds, round -> round.before.latencies().percentileMillis(50)),
        median(rounds, round -> round.before.latencies().percentileMillis(99)),
        median(rounds, round -> round.during.latencies().percentileMillis(50)),
        median(rounds, round -> round.during.latencies().percentileMillis(99)),
        median(rounds, round -> round.ratio(99)),
        median(rounds, Round::expirySeconds),
        rounds.stream().mapToInt(r -> r.before.failed() + r.during.failed()).sum());
  }

  private Round round(Load load, List<Connection> connections) throws Exception {
    Fleet.Size size = new Fleet.Size(2, SERVICES, LEASES / SERVICES / 2, 0, TTL_SECONDS, 0);
    try (Fleet fleet = new Fleet(size, cluster.uris())) {
      long startNanos = System.nanoTime();
      fleet.prepare("{\"protectionThreshold\": 1.0}").start();
      print("registered within %.1f s", (System.nanoTime() - startNanos) / 1e9);
      long firstEndNanos = System.nanoTime() + size.ttl().toNanos();
      fleet.silenceTogether();
      long lastEndNanos = System.nanoTime() + size.ttl().toNanos();
      return round(load, connections, firstEndNanos, lastEndNanos);
    }
  }

  /**
   * Measures writes before the first lease expires, and from then until the last one has expired.
   */
  private Round round(
      Load load, List<Connection> connections, long firstEndNanos, long lastEndNanos)
      throws Exception {
    List<URI> nodes = cluster.uris();
    try (PacedLoad paced = new PacedLoad(load, connections, WRITES_PER_SECOND, writes(nodes))) {
      pauseUntil(System.nanoTime() + SETTLE.toNanos());
      paced.take();
      pauseUntil(firstEndNanos - SETTLE.toNanos());
      Result before = paced.take();
      if (sessions() != LEASES) {
        throw new AssertionError(sessions() + " leases exist before any should have expired");
      }
      awaitSessions(LEASES - 1, lastEndNanos);
      paced.take();
      awaitSessions(0, lastEndNanos);
      Result during = paced.take();
      return new Round(before, during, (System.nanoTime() - lastEndNanos) / 1e9);
    }
  }

  private void awaitSessions(int max, long endNanos) {
    Await.that("the leases expire")
        .atMost(GONE_WITHIN.plusNanos(endNanos - System.nanoTime()))
        .pollInterval(POLL_INTERVAL)
        .until(this::sessions, lessThanOrEqualTo(max));
  }

  private int sessions() throws IOException {
    return admin
        .get(cluster.uris().get(0), "/api/v1/cluster")
        .expect(200)
        .json()
        .path("sessions")
        .asInt();
  }

  private static void pauseUntil(long nanos) {
    while (System.nanoTime() < nanos) {
      LockSupport.parkNanos(nanos - System.nanoTime());
    }
  }

  private Requests writes(List<URI> nodes) {
    return (connection, number) ->
        Connection.encode(
            "PUT",
            nodes.get(connection % nodes.size()),
            NAMESPACE + "/configs/key-" + number % KEYS,
            value(),
            "Content-Type",
            "text/plain");
  }

  /** Returns a new value, because an unchanged value is not written. */
  private String value() {
    String number = Long.toString(values.incrementAndGet());
    return number + "v".repeat(VALUE_CHARS - number.length());
  }

  private static String text(Round round) {
    return String.format(
        Locale.ROOT,
        "before %d writes, p50 %.1f ms, p99 %.1f ms; during expiry %d, p50 %.1f ms, p99 %.1f ms;"
            + " all gone %.1f s after the ttl; failed %d, %d (%d)",
        round.before.latencies().count(),
        round.before.latencies().percentileMillis(50),
        round.before.latencies().percentileMillis(99),
        round.during.latencies().count(),
        round.during.latencies().percentileMillis(50),
        round.during.latencies().percentileMillis(99),
        round.expirySeconds,
        round.before.failed(),
        round.during.failed(),
        round.during.firstFailure());
  }

  private static double median(List<Round> rounds, ToDoubleFunction<Round> measured) {
    return Latencies.median(rounds.stream().mapToDouble(measured).toArray());
  }

  private static void print(String format, Object... arguments) {
    System.out.println(String.format(Locale.ROOT, format, arguments));
  }
}
