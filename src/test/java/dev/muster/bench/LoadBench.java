package dev.muster.bench;

import dev.muster.bench.Load.Requests;
import dev.muster.cluster.MusterClient;
import dev.muster.cluster.MusterCluster;
import dev.muster.cluster.MusterProcess;
import java.io.IOException;
import java.net.URI;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToDoubleFunction;

/**
 * Measures one node and three nodes over HTTP, including the client's overhead. The arguments
 * {@code writes reads effective parked publish failover start} select the measurements (default:
 * all), {@code one} or {@code three} the cluster size, and {@code quick} short rounds. See {@code
 * docs/reference/performance.md}.
 */
public final class LoadBench {
  private static final String NAMESPACE = "/api/v1/namespaces/bench";
  private static final String ITEMS = NAMESPACE + "/configs/";
  private static final String ITEM = ITEMS + "read.yaml";
  private static final Set<String> ALL =
      Set.of("writes", "reads", "effective", "parked", "publish", "failover", "start");
  private static final String EFFECTIVE = NAMESPACE + "/effective/shop?profile=prod";
  private static final int PUBLISHES = 200;
  private static final int KEYS = 1_000;
  private static final int VALUE_CHARS = 150;
  private static final List<Integer> IN_FLIGHT = List.of(1, 64, 512);
  private static final Duration CHANGES_EVERY = Duration.ofMillis(50);
  private static final Duration QUIET = Duration.ofMillis(500);

  private final Set<String> chosen;
  private final int rounds;
  private final Duration round;
  private final Duration warmUpDuration;
  private final List<Integer> sizes;
  private final Path directory;
  private final MusterClient admin = new MusterClient(Duration.ofSeconds(30));
  private final AtomicLong values = new AtomicLong();

  private LoadBench(Set<String> arguments) throws IOException {
    boolean quick = arguments.remove("quick");
    boolean one = arguments.remove("one");
    boolean three = arguments.remove("three");
    sizes = one == three ? List.of(1, 3) : List.of(one ? 1 : 3);
    warmUpDuration = Duration.ofSeconds(Long.getLong("bench.warm-seconds", quick ? 6 : 90));
    chosen = arguments.isEmpty() ? ALL : arguments;
    rounds = quick ? 3 : 5;
    round = Duration.ofSeconds(quick ? 3 : 8);
    directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "bench-");
  }

  public static void main(String[] arguments) throws Exception {
    LoadBench bench = new LoadBench(new TreeSet<>(List.of(arguments)));
    try {
      bench.measureStartup();
      for (int size : bench.sizes) {
        bench.measure(size);
      }
    } finally {
      delete(bench.directory);
    }
  }

  private void measure(int size) throws Exception {
    try (MusterCluster cluster = cluster(size);
        Load load = new Load()) {
      cluster.start();
      URI first = cluster.uris().get(0);
      admin.putJson(first, NAMESPACE, Map.of()).expect(201);
      admin.put(first, ITEM, value(), "Content-Type", "text/plain").expect(201);
      String title = size == 1 ? "one node" : size + " nodes";
      print("%n%s, %s", title, java());
      warmUp(load, cluster);
      if (chosen.contains("writes")) {
        writes(load, cluster);
      }
      if (chosen.contains("reads")) {
        reads(load, cluster);
      }
      if (chosen.contains("effective")) {
        effective(load, cluster);
      }
      if (chosen.contains("parked")) {
        deliver(load, cluster, 5_000, rounds);
      }
      if (chosen.contains("publish")) {
        deliver(load, cluster, 1_000, PUBLISHES);
      }
      if (chosen.contains("failover") && size > 1) {
        failover(cluster);
      }
      for (MusterProcess node : cluster.nodes()) {
        print("resident memory of %s in the end: %.0f MB", node.name(), megabytes(node));
      }
    }
  }

  private void warmUp(Load load, MusterCluster cluster) throws Exception {
    // Warm up long and at full load. Before JIT compilation a request costs ten times as much.
    List<Connection> connections = load.connect(cluster.uris(), 512);
    List<Long> writesPerSecond = new ArrayList<>();
    long end = System.nanoTime() + warmUpDuration.toNanos();
    do {
      writesPerSecond.add((long) load.run(connections, round, writes(cluster.uris())).perSecond());
      load.run(connections, round.dividedBy(4), gets(cluster.uris(), ITEM));
      load.run(connections, round.dividedBy(4), gets(cluster.uris(), "/api/v1/ping"));
    } while (System.nanoTime() < end);
    load.close(connections);
    print("writes/s while warming up, 512 in flight: %s", writesPerSecond);
  }

  private void writes(Load load, MusterCluster cluster) throws Exception {
    print(
        "durable writes (PUT of %d bytes)   per s      p50      p95      p99   failed"
            + "  CPU each: nodes, client",
        VALUE_CHARS);
    for (int inFlight : IN_FLIGHT) {
      List<Measurement> results = new ArrayList<>();
      List<Connection> connections = load.connect(cluster.uris(), inFlight);
      for (int i = 0; i < rounds; i++) {
        results.add(measureRound(load, connections, writes(cluster.uris()), cluster));
      }
      load.close(connections);
      print(
          "%9d in flight %22.0f %7.2f %8.2f %8.2f ms %5d %8.0f %8.0f us",
          inFlight,
          median(results, result -> result.load().perSecond()),
          median(results, result -> result.load().latencies().percentileMillis(50)),
          median(results, result -> result.load().latencies().percentileMillis(95)),
          median(results, result -> result.load().latencies().percentileMillis(99)),
          results.stream().mapToInt(result -> result.load().failed()).sum(),
          median(results, Measurement::nodesMicros),
          median(results, Measurement::clientMicros));
    }
  }

  private void reads(Load load, MusterCluster cluster) throws Exception {
    compareWithPing("GETs of one config", ITEM, load, cluster);
  }

  /**
   * Measures reads of four layers of fifty properties with references, first static, then changing.
   */
  private void effective(Load load, MusterCluster cluster) throws Exception {
    URI first = cluster.uris().get(0);
    for (String layer :
        List.of(
            "application.properties",
            "application-prod.properties",
            "shop/application.properties",
            "shop/application-prod.properties")) {
      publishLayer(first, layer);
    }
    compareWithPing("effective configurations", EFFECTIVE, load, cluster);
    try (PeriodicTask changes =
        new PeriodicTask(
            CHANGES_EVERY, () -> publishLayer(first, "shop/application-prod.properties"))) {
      compareWithPing("the same, changed 20 times a second", EFFECTIVE, load, cluster);
      changes.requireSuccess();
    }
  }

  private void publishLayer(URI node, String layer) throws IOException {
    StringBuilder text = new StringBuilder("number=" + values.incrementAndGet() + "\n");
    for (int i = 0; i < 50; i++) {
      String key = layer.startsWith("shop/") ? "shop.feature" : "common.setting";
      String value = i % 5 == 0 ? "${common.setting-1}/path-" + i : "value-" + i;
      text.append(key).append('-').append(i).append('=').append(value).append('\n');
    }
    admin
        .put(node, ITEMS + layer, text.toString(), "Content-Type", "text/x-java-properties")
        .expect(200, 201);
  }

  private void compareWithPing(String title, String path, Load load, MusterCluster cluster)
      throws Exception {
    List<Measurement> gets = new ArrayList<>();
    List<Measurement> pings = new ArrayList<>();
    // Load a single node, which leaves CPU time for the client.
    List<URI> node = cluster.uris().subList(0, 1);
    List<Connection> connections = load.connect(node, 64);
    for (int i = 0; i < rounds; i++) {
      pings.add(measureRound(load, connections, gets(node, "/api/v1/ping"), cluster));
      gets.add(measureRound(load, connections, gets(node, path), cluster));
    }
    load.close(connections);
    double ping = median(pings, result -> result.load().perSecond());
    double get = median(gets, result -> result.load().perSecond());
    print(
        "%s, 64 in flight, one node: %.0f/s, p99 %.2f ms; trivial endpoint %.0f/s;"
            + " %.2f of it; CPU each %.0f us, trivial %.0f us, client %.0f us; failed %d",
        title,
        get,
        median(gets, result -> result.load().latencies().percentileMillis(99)),
        ping,
        get / ping,
        median(gets, Measurement::nodesMicros),
        median(pings, Measurement::nodesMicros),
        median(gets, Measurement::clientMicros),
        gets.stream().mapToInt(result -> result.load().failed()).sum());
  }

  private Measurement measureRound(
      Load load, List<Connection> connections, Requests requests, MusterCluster cluster)
      throws Exception {
    return Measurement.of(load, connections, round, requests, cluster);
  }

  private void deliver(Load load, MusterCluster cluster, int clients, int publishes)
      throws Exception {
    try (Waiters polls = new LongPolls(load, cluster.uris(), LongPolls.Protocol.REST, clients)) {
      Latencies latencies = polls.deliveries(publishes, Measurement.handles(cluster));
      print(
          "publish until the last of %d clients has it: p50 %.0f ms, p99 %.0f ms (%d publishes)",
          clients, latencies.percentileMillis(50), latencies.percentileMillis(99), publishes);
    }
  }

  private void failover(MusterCluster cluster) throws Exception {
    List<Double> gaps = new ArrayList<>();
    for (int i = 0; i < rounds; i++) {
      MusterProcess leader = cluster.leader();
      List<URI> followers =
          cluster.uris().stream().filter(node -> !node.equals(leader.uri())).toList();
      gaps.add(Failover.gapMillis(followers, ITEMS, leader::kill, Duration.ofSeconds(12)));
      cluster.start();
    }
    print(
        "failover, kill -9 of the leader: no write acknowledged for %.0f ms (median of %d), %.0f ms"
            + " at most",
        median(gaps, Double::doubleValue),
        rounds,
        gaps.stream().mapToDouble(Double::doubleValue).max().orElseThrow());
  }

  private void measureStartup() throws Exception {
    if (!chosen.contains("start")) {
      return;
    }
    List<Double> cold = new ArrayList<>();
    List<Double> again = new ArrayList<>();
    List<Double> resident = new ArrayList<>();
    for (int i = 0; i < rounds; i++) {
      Path data = directory.resolve("start-" + i);
      try (MusterProcess node = new MusterProcess("n1", data, directory.resolve("logs"))) {
        cold.add(startMillis(node));
        Thread.sleep(QUIET.toMillis());
        resident.add(megabytes(node));
        node.kill();
        again.add(startMillis(node));
      }
    }
    print(
        "start of one node, %s: ready after %.2f s on an empty directory, %.2f s after a kill;"
            + " resident %.0f MB",
        java(),
        median(cold, Double::doubleValue) / 1e3,
        median(again, Double::doubleValue) / 1e3,
        median(resident, Double::doubleValue));
  }

  private static double startMillis(MusterProcess node) {
    long start = System.nanoTime();
    node.start().awaitReady();
    return (System.nanoTime() - start) / 1e6;
  }

  private MusterCluster cluster(int size) {
    MusterCluster cluster =
        new MusterCluster(size, directory.resolve("data-" + size), directory.resolve("logs"));
    String options = System.getProperty("bench.jvm", "");
    return options.isBlank() ? cluster : cluster.jvm(options.split(" +"));
  }

  private Requests writes(List<URI> nodes) {
    return (connection, number) ->
        Connection.encode(
            "PUT",
            nodes.get(connection % nodes.size()),
            ITEMS + "key-" + number % KEYS,
            value(),
            "Content-Type",
            "text/plain");
  }

  private static Requests gets(List<URI> nodes, String path) {
    return Load.repeatPerNode(nodes, i -> Connection.encode("GET", nodes.get(i), path, null));
  }

  /** Returns a new value, because an unchanged value is not written. */
  private String value() {
    String number = Long.toString(values.incrementAndGet());
    return number + "v".repeat(VALUE_CHARS - number.length());
  }

  private static <T> double median(List<T> results, ToDoubleFunction<T> measured) {
    return Latencies.median(results, measured);
  }

  private static double megabytes(MusterProcess node) throws IOException {
    return Jvm.residentBytes(node.pid()) / 1e6;
  }

  private static String java() {
    return "Java " + Runtime.version().feature();
  }

  static void print(String format, Object... arguments) {
    System.out.println(String.format(java.util.Locale.ROOT, format, arguments));
  }

  /** Deletes a directory recursively. */
  static void delete(Path directory) throws IOException {
    Files.walkFileTree(
        directory,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            Files.delete(file);
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult postVisitDirectory(Path visited, IOException failure)
              throws IOException {
            Files.delete(visited);
            return FileVisitResult.CONTINUE;
          }
        });
  }
}
