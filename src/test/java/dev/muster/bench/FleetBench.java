package dev.muster.bench;

import dev.muster.bench.FleetGenerator.Command;
import dev.muster.bench.FleetGenerator.Status;
import dev.muster.bench.SimulatedApplication.Cohort;
import dev.muster.cluster.Await;
import dev.muster.cluster.MusterClient;
import dev.muster.cluster.MusterCluster;
import dev.muster.cluster.MusterProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Grows a fleet of {@link SimulatedApplication}s on three nodes, to 1,000 and then 10,000 by
 * default, and measures it at each size. The leader is killed last, because a restarted JVM is
 * slow. Fails if a lease expires, if a request gets 429, or if a cost per application grows clearly
 * with the fleet. See {@code docs/reference/performance.md}.
 */
public final class FleetBench {
  /** The whole fleet shares one token, so that the default rate limits apply to all of it. */
  static final String TOKEN = "muster_admin_" + "0".repeat(40);

  private static final String[] AUTHORIZED = {"Authorization", "Bearer " + TOKEN};
  private static final Duration WARM = Duration.ofSeconds(Long.getLong("bench.warm-seconds", 30));

  /** By default one long poll, so that each watch is counted about once. */
  private static final Duration MEASURED = Duration.ofSeconds(Long.getLong("bench.seconds", 30));

  private static final int PUBLISHES = Integer.getInteger("bench.rounds", 3);
  private static final Duration SETTLED_WITHIN = Duration.ofMinutes(3);
  private static final long STATUS_INTERVAL_MILLIS = 250;
  private static final int POLLS_PER_PROGRESS_LINE = 20;

  /** Longer than the interval between renewals, so that a phase includes its effect on leases. */
  private static final long AFTERMATH_MILLIS = 6_000;

  /** At any moment, a few watches are between two polls. */
  private static final double WAITING_SHARE_MIN = 0.995;

  private static final double GROWTH_MAX = 2;

  private final MusterClient admin = new MusterClient(Duration.ofSeconds(30));
  private final List<FleetGenerator> generators = new ArrayList<>();
  private final MusterCluster cluster;
  private int size;

  /** The nodes' count of watchers in the steady state. One poll may count several times. */
  private double steadyWatchers;

  /** The smallest fleet's costs per application, by name. */
  private final Map<String, Double> costs = new LinkedHashMap<>();

  private final List<String> failures = new ArrayList<>();

  private FleetBench(MusterCluster cluster) {
    this.cluster = cluster;
  }

  public static void main(String[] arguments) throws Exception {
    int[] sizes =
        arguments.length == 0
            ? new int[] {1_000, 10_000}
            : Arrays.stream(arguments).mapToInt(Integer::parseInt).sorted().toArray();
    int sizeMin = SimulatedApplication.INSTANCES_PER_SERVICE * SimulatedApplication.WATCHES;
    for (int i = 0; i < sizes.length; i++) {
      if (sizes[i] - (i == 0 ? 0 : sizes[i - 1]) < sizeMin) {
        throw new IllegalArgumentException(
            "Each size must add at least " + sizeMin + " applications");
      }
    }
    Path directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "bench-");
    var cluster = new MusterCluster(3, directory.resolve("data"), directory.resolve("logs"));
    var bench = new FleetBench(cluster);
    try (cluster) {
      cluster.jvm(System.getProperty("bench.jvm", "-Xmx3g").split(" +"));
      for (MusterProcess node : cluster.nodes()) {
        node.set("muster.access.tokens-on-loopback", "true")
            .set("muster.access.first-token", TOKEN);
      }
      cluster.start();
      bench.run(sizes);
    } finally {
      bench.generators.forEach(FleetGenerator::close);
    }
    LoadBench.delete(directory); // A failed run keeps the logs.
  }

  private void run(int[] sizes) throws Exception {
    admin.put(cluster.uris().get(0), Instances.NAMESPACE, "", AUTHORIZED).expect(201);
    publish(SimulatedApplication.SHARED_ITEM);
    long emptyHeapBytes = liveHeapBytes();
    for (int next : sizes) {
      print("%n%,d applications, Java %d", next, Runtime.version().feature());
      grow(new Cohort(size, next - size));
      Thread.sleep(WARM.toMillis());
      endPhase("start");
      measureSteadyState();
      cost(
          "Live heap of all nodes, KiB per application",
          (liveHeapBytes() - emptyHeapBytes) / 1024.0 / size);
      measurePublishes();
      measureRecovery("all connections reset", () -> send(Command.RESET_CONNECTIONS));
    }
    MusterProcess leader = leader();
    measureRecovery(
        "leader killed and restarted",
        () -> {
          leader.kill();
          return leader.start();
        });
    if (!failures.isEmpty()) {
      throw new AssertionError(String.join("\n", failures));
    }
  }

  private void createConfiguration(Cohort cohort) throws Exception {
    List<Callable<Long>> items =
        IntStream.range(0, cohort.services())
            .<Callable<Long>>mapToObj(i -> () -> publish(cohort.service(i) + ".properties"))
            .toList();
    ExecutorService writers = Executors.newFixedThreadPool(16);
    try {
      for (Future<Long> written : writers.invokeAll(items)) {
        written.get();
      }
    } finally {
      writers.shutdown();
    }
  }

  /** Publishes ten properties with new values, and returns the item's revision. */
  private long publish(String item) throws IOException {
    String content =
        IntStream.range(0, 10)
            .mapToObj(i -> item + ".setting-" + i + "=" + System.nanoTime() + "\n")
            .collect(Collectors.joining());
    return admin
        .put(cluster.uris().get(0), Instances.NAMESPACE + "/configs/" + item, content, AUTHORIZED)
        .expect(200, 201)
        .modifiedRevision();
  }

  private void grow(Cohort cohort) throws Exception {
    createConfiguration(cohort);
    size += cohort.size();
    int parts = (cohort.size() - 1) / FleetGenerator.APPLICATIONS_MAX + 1;
    for (int part = 0; part < parts; part++) {
      generators.add(new FleetGenerator(part, parts, cohort, cluster.uris()));
    }
    List<FleetGenerator> added = generators.subList(generators.size() - parts, generators.size());
    FleetGenerator.send(added, Command.REGISTER);
    await("all applications are registered", status -> status.registered() == size);
    FleetGenerator.send(added, Command.WATCH);
    await("all applications are watching", this::isSettled);
  }

  private void measureSteadyState() throws Exception {
    List<ProcessHandle> nodes =
        cluster.nodes().stream().map(node -> HttpCluster.Node.of(node).process()).toList();
    List<ProcessHandle> clients = generators.stream().map(FleetGenerator::process).toList();
    long nodeNanos = -Jvm.cpuNanos(nodes);
    long clientNanos = -Jvm.cpuNanos(clients);
    Thread.sleep(MEASURED.toMillis());
    nodeNanos += Jvm.cpuNanos(nodes);
    clientNanos += Jvm.cpuNanos(clients);
    double nanos = MEASURED.toNanos();
    print(
        "Cores in use: %.2f by the nodes, %.2f by the generators",
        nodeNanos / nanos, clientNanos / nanos);
    cost(
        "CPU of all nodes, microseconds per second and application",
        1e6 * nodeNanos / nanos / size);
    long residentBytes = 0;
    for (ProcessHandle node : nodes) {
      residentBytes += Jvm.residentBytes(node.pid());
    }
    print("Resident memory of all nodes: %,d MiB", residentBytes >> 20);
    steadyWatchers = parkedWatchers();
    endPhase("steady state");
  }

  private void measurePublishes() throws Exception {
    double[] millis = new double[PUBLISHES];
    for (int i = 0; i < PUBLISHES; i++) {
      millis[i] = publishToAll();
    }
    print("From a publish to the last application: %s ms", Arrays.toString(millis));
    cost("Median of those, microseconds per application", 1e3 * Latencies.median(millis) / size);
    endPhase("publishes");
  }

  /** Returns the milliseconds until the last application had it, once all have reported back. */
  private long publishToAll() throws Exception {
    long startEpochMillis = System.currentTimeMillis();
    long revision = publish(SimulatedApplication.SHARED_ITEM);
    Status done =
        await(
            "all applications have the publish",
            status -> status.revision() == revision && isSettled(status));
    return done.configuredEpochMillis() - startEpochMillis;
  }

  /** Measures the time until the watches wait again, and checks that a publish reaches them. */
  private void measureRecovery(String name, Callable<?> fault) throws Exception {
    long startNanos = System.nanoTime();
    fault.call();
    await("the fleet has recovered", this::isSettled);
    print("Recovery, %s: %.1f s", name, (System.nanoTime() - startNanos) / 1e9);
    Thread.sleep(AFTERMATH_MILLIS);
    cluster.nodes().forEach(MusterProcess::awaitReady);
    print("The next publish: %,d ms", publishToAll());
    endPhase(name);
  }

  /** Returns whether the applications and the nodes agree that the watches are waiting. */
  private boolean isSettled(Status status) {
    return status.unsentReports() == 0
        && status.polling() >= WAITING_SHARE_MIN * size * SimulatedApplication.WATCHES
        && parkedWatchers() >= WAITING_SHARE_MIN * steadyWatchers;
  }

  private double parkedWatchers() {
    return cluster.nodes().stream()
        .mapToDouble(node -> metric(node, "muster_watchers_parked"))
        .sum();
  }

  /** Polls at a fixed, slow rate, because each status takes CPU time from the measurement. */
  private Status await(String description, Predicate<Status> condition) {
    AtomicInteger polls = new AtomicInteger();
    return Await.that(description)
        .atMost(SETTLED_WITHIN)
        .pollInterval(Duration.ofMillis(STATUS_INTERVAL_MILLIS))
        .until(
            () -> {
              Status status = send(Command.STATUS);
              if (polls.incrementAndGet() % POLLS_PER_PROGRESS_LINE == 0) {
                System.err.println("  Waiting until " + description + ": " + status);
              }
              return status;
            },
            condition);
  }

  private void endPhase(String name) throws IOException {
    Status status = send(Command.END_PHASE);
    if (status.events().containsKey(SimulatedApplication.EXPIRIES)) {
      failures.add("Leases expired with %d applications: %s".formatted(size, name));
    }
    if (status.events().keySet().stream().anyMatch(event -> event.endsWith(" 429"))) {
      failures.add("Requests got 429 with %d applications: %s".formatted(size, name));
    }
    print(
        "  (%s: at most %.1f s between renewals; %s)",
        name, status.longestGapMillis() / 1e3, status.events());
  }

  private Status send(Command command) throws IOException {
    return FleetGenerator.send(generators, command);
  }

  private MusterProcess leader() {
    return cluster.nodes().stream()
        .filter(node -> metric(node, "muster_leader") == 1)
        .findAny()
        .orElseThrow();
  }

  /** Returns a gauge without labels, or 0 if the node does not respond. */
  private double metric(MusterProcess node, String name) {
    try {
      return admin
          .get(node.uri(), "/q/metrics")
          .text()
          .lines()
          .filter(line -> line.startsWith(name + " "))
          .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
          .sum();
    } catch (IOException e) {
      return 0;
    }
  }

  private long liveHeapBytes() throws IOException, InterruptedException {
    long bytes = 0;
    for (MusterProcess node : cluster.nodes()) {
      bytes += Jvm.liveHeapBytes(node.pid());
    }
    return bytes;
  }

  private void cost(String name, double value) {
    double smallest = costs.computeIfAbsent(name, first -> value);
    if (value > GROWTH_MAX * smallest) {
      failures.add("%s: grew from %.1f to %.1f".formatted(name, smallest, value));
    }
    print("%s: %.1f", name, value);
  }

  private static void print(String format, Object... values) {
    System.out.println(String.format(Locale.ROOT, format, values));
  }
}
