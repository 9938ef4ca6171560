package dev.muster.bench;

import static dev.muster.bench.Benchmarks.print;
import static dev.muster.bench.Latencies.median;

import dev.muster.bench.Load.Requests;
import dev.muster.cluster.MusterClient;
import dev.muster.cluster.MusterCluster;
import io.vertx.core.buffer.Buffer;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Measures service discovery. The arguments {@code register heartbeats queries polls gone million}
 * select the measurements (default: all), {@code one} or {@code three} the cluster size, and {@code
 * quick} short rounds. See {@code docs/reference/performance.md}.
 */
public final class DiscoveryBench {
  private static final Set<String> ALL =
      Set.of("register", "heartbeats", "queries", "polls", "gone", "million");
  private static final String NAMESPACE = Instances.NAMESPACE;
  private static final int IN_FLIGHT = 64;
  private static final int BULKS_IN_FLIGHT = 8;
  private static final int RETAINED_INSTANCES = 10_000;
  private static final int QUERIED_INSTANCES = 50;
  private static final String QUERIED_SERVICE = NAMESPACE + "/services/queried";
  private static final String PASSING_INSTANCES = QUERIED_SERVICE + "/instances?health=passing";
  private static final Duration CHANGES_EVERY = Duration.ofMillis(50);

  private final Set<String> chosen;
  private final int rounds;
  private final Duration round;
  private final Duration warmUpDuration;
  private final boolean quick;
  private final List<Integer> sizes;
  private final Path directory;
  private final MusterClient admin = new MusterClient(Duration.ofSeconds(30));
  private final AtomicInteger numbers = new AtomicInteger();

  private DiscoveryBench(Set<String> arguments) throws Exception {
    quick = arguments.remove("quick");
    boolean one = arguments.remove("one");
    boolean three = arguments.remove("three");
    sizes = one == three ? List.of(1, 3) : List.of(one ? 1 : 3);
    chosen = arguments.isEmpty() ? ALL : arguments;
    if (!ALL.containsAll(chosen)) {
      throw new IllegalArgumentException("choose some of " + ALL + ", not " + chosen);
    }
    warmUpDuration = Duration.ofSeconds(Long.getLong("bench.warm-seconds", quick ? 6 : 60));
    rounds = quick ? 3 : 5;
    round = Duration.ofSeconds(quick ? 2 : 5);
    directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "bench-");
  }

  public static void main(String[] arguments) throws Exception {
    DiscoveryBench bench = new DiscoveryBench(new TreeSet<>(List.of(arguments)));
    try {
      for (int size : bench.sizes) {
        bench.measure(size);
      }
      if (bench.chosen.contains("million")) {
        new MillionInstances(bench.directory, bench.quick).run();
      }
    } finally {
      Benchmarks.delete(bench.directory);
    }
  }

  private void measure(int size) throws Exception {
    if (chosen.equals(Set.of("million"))) {
      return;
    }
    try (MusterCluster cluster =
            new MusterCluster(size, directory.resolve("data-" + size), directory.resolve("logs"));
        Load load = new Load()) {
      cluster.jvm(System.getProperty("bench.jvm", "-Xmx1500m").split(" +")).start();
      Instances instances = new Instances(cluster.uris(), admin);
      instances.createNamespace();
      print("%n%s, Java %d", size == 1 ? "one node" : size + " nodes", java());
      warmUp(load, cluster, instances);
      if (chosen.contains("register")) {
        registrations(load, cluster, instances);
      }
      if (chosen.contains("heartbeats")) {
        heartbeats(load, cluster, instances);
      }
      if (chosen.contains("queries")) {
        queries(load, cluster);
      }
      if (chosen.contains("polls")) {
        polls(load, cluster);
      }
      if (chosen.contains("gone") && size > 1) {
        new InstanceRemoval(load, cluster, admin).run(quick ? 3 : 10);
      }
    }
  }

  private static int java() {
    return Runtime.version().feature();
  }

  /** Warms up the nodes with registrations, heartbeats and reads. */
  private void warmUp(Load load, MusterCluster cluster, Instances instances) throws Exception {
    List<Connection> connections = load.connect(cluster.uris(), IN_FLIGHT);
    List<Long> perSecond = new ArrayList<>();
    long end = System.nanoTime() + warmUpDuration.toNanos();
    do {
      int from = numbers.get();
      var registered = load.run(connections, round, (c, n) -> register(instances, c));
      perSecond.add((long) registered.perSecond());
      int known = numbers.get() - from;
      load.run(connections, round.dividedBy(2), (c, n) -> instances.renew(c, from + n % known));
      load.run(
          connections,
          round.dividedBy(4),
          Load.repeatPerNode(
              cluster.uris(),
              i ->
                  Connection.encode(
                      "GET",
                      cluster.uris().get(i),
                      NAMESPACE + "/services/" + Instances.service(from) + "/instances",
                      null)));
      deregister(load, connections, instances, from);
    } while (System.nanoTime() < end);
    load.close(connections);
    print("registrations/s while warming up: %s", perSecond);
  }

  private Buffer register(Instances instances, int connection) {
    return instances.register(connection, numbers.getAndIncrement());
  }

  private Buffer registerMany(Instances instances, int connection) {
    return instances.registerMany(connection, numbers.getAndAdd(Instances.BULK));
  }

  /**
   * Deregisters the instances numbered {@code from} and above, so that rounds start from the same
   * state.
   */
  private void deregister(Load load, List<Connection> connections, Instances instances, int from)
      throws Exception {
    while (instances.count() > RETAINED_INSTANCES) {
      AtomicInteger next = new AtomicInteger(from);
      int all = numbers.get();
      load.run(
          connections,
          Duration.ofSeconds(1 + (all - from) / 20_000),
          (c, n) ->
              instances.deregisterMany(
                  c, from + (next.getAndAdd(Instances.BULK) - from) % Math.max(1, all - from)));
    }
  }

  private Measurement measureRound(
      Load load, List<Connection> connections, Requests requests, MusterCluster cluster)
      throws Exception {
    return Measurement.of(load, connections, round, requests, cluster);
  }

  private static void heading(String title) {
    print("%-46s   per s      p50      p99   failed  per core-second of the nodes", title);
  }

  /**
   * Prints one row of results.
   *
   * @param instancesPerRequest the number of instances per request
   */
  private static void row(String name, List<Measurement> results, int instancesPerRequest) {
    print(
        "%-44s %9.0f %8.2f %8.2f ms %5d %9.0f",
        name,
        instancesPerRequest * median(results, Measurement::perSecond),
        median(results, result -> result.load().latencies().percentileMillis(50)),
        median(results, result -> result.load().latencies().percentileMillis(99)),
        results.stream().mapToInt(result -> result.load().failed()).sum(),
        instancesPerRequest * 1e6 / median(results, Measurement::nodesMicros));
  }

  private void registrations(Load load, MusterCluster cluster, Instances instances)
      throws Exception {
    List<Measurement> single = new ArrayList<>();
    List<Measurement> bulk = new ArrayList<>();
    List<Connection> many = load.connect(cluster.uris(), IN_FLIGHT);
    List<Connection> few = load.connect(cluster.uris(), BULKS_IN_FLIGHT);
    for (int i = 0; i < rounds; i++) {
      int from = numbers.get();
      long before = instances.count();
      Measurement singles = measureRound(load, many, (c, n) -> register(instances, c), cluster);
      single.add(singles);
      bulk.add(measureRound(load, few, (c, n) -> registerMany(instances, c), cluster));
      requireInstanceCount(instances, before + numbers.get() - from - singles.load().failed());
      deregister(load, few, instances, from);
    }
    load.close(many);
    load.close(few);
    heading("registrations of new instances, all nodes");
    row("single, " + IN_FLIGHT + " in flight", single, 1);
    row("500 in a request, " + BULKS_IN_FLIGHT + " in flight", bulk, Instances.BULK);
  }

  /** Checks the instance count, because a bulk request returns 200 even if entries fail. */
  private static void requireInstanceCount(Instances instances, long expected) throws Exception {
    long actual = instances.count();
    if (actual < expected) {
      throw new IllegalStateException(
          actual + " instances are registered, not at least " + expected);
    }
  }

  private void heartbeats(Load load, MusterCluster cluster, Instances instances) throws Exception {
    int from = numbers.getAndAdd(RETAINED_INSTANCES);
    List<Connection> many = load.connect(cluster.uris(), IN_FLIGHT);
    List<Connection> few = load.connect(cluster.uris(), BULKS_IN_FLIGHT);
    for (int i = 0; i < RETAINED_INSTANCES; i += Instances.BULK) {
      instances.registerOrFail(from + i);
    }
    List<Measurement> single = new ArrayList<>();
    List<Measurement> bulk = new ArrayList<>();
    List<Measurement> pings = new ArrayList<>();
    Requests ping = gets(cluster.uris(), "/api/v1/ping");
    for (int i = 0; i < rounds; i++) {
      pings.add(measureRound(load, many, ping, cluster));
      single.add(
          measureRound(
              load, many, (c, n) -> instances.renew(c, from + n % RETAINED_INSTANCES), cluster));
      bulk.add(
          measureRound(
              load,
              few,
              (c, n) -> instances.renewMany(c, from + n * Instances.BULK % RETAINED_INSTANCES),
              cluster));
    }
    load.close(many);
    load.close(few);
    heading("heartbeats of " + RETAINED_INSTANCES + " instances, all nodes");
    row("single, " + IN_FLIGHT + " in flight", single, 1);
    row("500 in a request, " + BULKS_IN_FLIGHT + " in flight", bulk, Instances.BULK);
    row("trivial endpoint, interleaved", pings, 1);
    instances.renewOrFail(from);
  }

  private static Requests gets(List<URI> nodes, String path, String... headers) {
    return Load.repeatPerNode(
        nodes, i -> Connection.encode("GET", nodes.get(i), path, null, headers));
  }

  private void registerQueried(URI node) throws Exception {
    for (int i = 0; i < QUERIED_INSTANCES; i++) {
      registerQueried(node, i, i);
    }
  }

  private void registerQueried(URI node, int instance, int build) throws Exception {
    admin
        .put(
            node,
            QUERIED_SERVICE + "/instances/instance-" + instance,
            Instances.body(build, Instances.TTL_SECONDS),
            "Content-Type",
            "application/json")
        .expect(200, 201);
  }

  /** Measures the queries of a single node, which leaves CPU time for the client. */
  private void queries(Load load, MusterCluster cluster) throws Exception {
    List<URI> node = cluster.uris().subList(0, 1);
    registerQueried(node.get(0));
    Map<String, String> paths = new LinkedHashMap<>();
    paths.put("trivial endpoint, interleaved", "/api/v1/ping");
    paths.put("plain", PASSING_INSTANCES);
    paths.put("selector", PASSING_INSTANCES + "&where=version%3D2.1%2C%21tag.canary");
    paths.put(
        "nearest first, spilling over", PASSING_INSTANCES + "&zone=eu-1a&region=eu-1&spillBelow=3");
    paths.put("compact", PASSING_INSTANCES + "&form=compact");
    heading("lists of " + QUERIED_INSTANCES + " instances, one node, 64 in flight");
    measureInterleaved(load, cluster, node, paths);
    heading("the same while one of them changes 20 times a second");
    AtomicInteger builds = new AtomicInteger(1_000);
    try (PeriodicTask changes =
        new PeriodicTask(
            CHANGES_EVERY, () -> registerQueried(node.get(0), 0, builds.incrementAndGet()))) {
      measureInterleaved(load, cluster, node, paths);
      changes.requireSuccess();
    }
  }

  private void measureInterleaved(
      Load load, MusterCluster cluster, List<URI> node, Map<String, String> paths)
      throws Exception {
    Map<String, List<Measurement>> results = new LinkedHashMap<>();
    List<Connection> connections = load.connect(node, IN_FLIGHT);
    for (int i = 0; i < rounds; i++) {
      for (Map.Entry<String, String> path : paths.entrySet()) {
        results
            .computeIfAbsent(path.getKey(), name -> new ArrayList<>())
            .add(measureRound(load, connections, gets(node, path.getValue()), cluster));
      }
    }
    load.close(connections);
    results.forEach((name, all) -> row(name, all, 1));
  }

  /**
   * Measures the cost of subscriber tracking with polls that return 304: tracked by address,
   * tracked by name, and untracked (reads of a single instance).
   */
  private void polls(Load load, MusterCluster cluster) throws Exception {
    List<URI> node = cluster.uris().subList(0, 1);
    registerQueried(node.get(0));
    String instance = QUERIED_SERVICE + "/instances/instance-0";
    String listTag = admin.get(node.get(0), PASSING_INSTANCES).expect(200).etag();
    String instanceTag = admin.get(node.get(0), instance).expect(200).etag();
    List<Measurement> uncounted = new ArrayList<>();
    List<Measurement> unnamed = new ArrayList<>();
    List<Measurement> named = new ArrayList<>();
    List<Connection> connections = load.connect(node, IN_FLIGHT);
    Requests byName =
        (c, n) ->
            Connection.encode(
                "GET",
                node.get(0),
                PASSING_INSTANCES,
                null,
                "If-None-Match",
                listTag,
                "Muster-Client",
                "client-" + c);
    // Encoded per request, like the named polls, so that the client's cost is the same.
    Requests byAddress =
        (c, n) ->
            Connection.encode(
                "GET", node.get(0), PASSING_INSTANCES, null, "If-None-Match", listTag);
    Requests ofOne =
        (c, n) ->
            Connection.encode("GET", node.get(0), instance, null, "If-None-Match", instanceTag);
    for (int i = 0; i < rounds; i++) {
      uncounted.add(measureRound(load, connections, ofOne, cluster));
      unnamed.add(measureRound(load, connections, byAddress, cluster));
      named.add(measureRound(load, connections, byName, cluster));
    }
    load.close(connections);
    heading("polls that return 304, one node, 64 in flight");
    row("one instance, untracked", uncounted, 1);
    row("list, tracked by address", unnamed, 1);
    row("list, with a Muster-Client", named, 1);
  }
}
