package dev.muster.bench;

import dev.muster.bench.Results.Row;
import dev.muster.bench.ZooKeeperLoad.Work;
import dev.muster.cluster.MusterCluster;
import dev.muster.cluster.MusterProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Compares three Muster nodes with three servers of Consul and of ZooKeeper, one cluster at a time.
 * The argument {@code consul} or {@code zookeeper} selects one peer, and {@code release JAR}
 * compares with another build of Muster. {@code -Dbench.workloads=reads,polls} selects HTTP
 * workloads. See docs/reference/performance.md.
 */
public final class ComparisonBench {
  static final String[] JVM = System.getProperty("bench.jvm", "-Xmx2g").split(" +");
  static final int WARM_SECONDS = Integer.getInteger("bench.warm-seconds", 50);
  private static final int JVM_WARM_SECONDS =
      Integer.getInteger("bench.workload-warm-seconds", 1 + WARM_SECONDS / 7);
  private static final int ROUNDS = Integer.getInteger("bench.rounds", 3);
  static final String NATIVE = System.getProperty("bench.native");
  private static final Duration SET_DURATION = Duration.ofSeconds(2);

  /** Starts a cluster in the directory, measures it and stops it. */
  interface Subject {
    void measure(Path directory, Results results) throws Exception;
  }

  private ComparisonBench() {}

  public static void main(String[] arguments) throws Exception {
    List<String> peers = List.of(arguments);
    if (peers.size() == 2 && peers.get(0).equals("release")) {
      compareWithRelease(Path.of(peers.get(1)).toAbsolutePath());
      return;
    }
    if (peers.isEmpty() || peers.contains("consul")) {
      List<Subject> subjects = new ArrayList<>();
      subjects.add(
          (directory, results) -> http(HttpCluster.consul(directory), "Consul", 1, results));
      subjects.add((directory, results) ->
          http(HttpCluster.muster(nodes(directory)), "JVM", JVM_WARM_SECONDS, results));
      if (NATIVE != null) {
        subjects.add((directory, results) -> {
          MusterCluster nodes = nodes(directory);
          nodes.nodes().forEach(node -> node.executable(NATIVE));
          http(HttpCluster.muster(nodes), "Native", 1, results);
        });
      }
      compare("Consul", subjects);
    }
    if (peers.isEmpty() || peers.contains("zookeeper")) {
      compare("ZooKeeper", List.of(ComparisonBench::zooKeeper, ComparisonBench::zooKeeperProtocol));
    }
  }

  private static void compareWithRelease(Path releaseJar) throws Exception {
    compare(
        "Release", List.of(build("Release", releaseJar), build("This build", MusterProcess.jar())));
  }

  /**
   * Starts a build without a startup cache, which affects its speed and which only one may have.
   */
  private static Subject build(String name, Path jar) {
    return (directory, results) -> {
      // The launcher uses no cache if an option names one or sets its mode.
      String[] options =
          Stream.concat(Stream.of(JVM), Stream.of("-Xshare:auto")).toArray(String[]::new);
      MusterCluster nodes = nodes(directory).jvm(options);
      nodes.nodes().forEach(node -> node.build(jar));
      try (HttpCluster cluster = HttpCluster.muster(nodes)) {
        new HttpWorkloads(cluster, name, JVM_WARM_SECONDS, results).runForRegressions();
      }
    };
  }

  /** Starts each round with another subject, so that a drift in the machine's speed favors none. */
  static void compare(String peer, List<Subject> subjects) throws Exception {
    Results results = new Results(peer);
    for (int round = 0; round < ROUNDS; round++) {
      System.err.printf("Round %d of %d beside %s%n", round + 1, ROUNDS, peer);
      for (int i = 0; i < subjects.size(); i++) {
        Path directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "bench-");
        subjects.get((round + i) % subjects.size()).measure(directory, results);
        Benchmarks.delete(directory); // A failed run keeps its logs.
      }
    }
    results.print();
  }

  static MusterCluster nodes(Path directory) {
    return new MusterCluster(3, directory, directory).jvm(JVM);
  }

  private static void http(HttpCluster cluster, String subject, int warmSeconds, Results results)
      throws Exception {
    try (cluster) {
      new HttpWorkloads(cluster, subject, warmSeconds, results).run();
    }
  }

  private static void zooKeeperProtocol(Path directory, Results results) throws Exception {
    long startNanos = System.nanoTime();
    try (MusterCluster cluster = nodes(directory).start()) {
      List<String> addresses =
          cluster.nodes().stream().map(node -> "127.0.0.1:" + node.zooKeeperPort()).toList();
      setData("JVM", startNanos, addresses, results);
    }
  }

  private static void zooKeeper(Path directory, Results results) throws Exception {
    long startNanos = System.nanoTime();
    try (Ensemble ensemble = new Ensemble(3, directory, JVM)) {
      ensemble.awaitServing();
      setData("ZooKeeper", startNanos, ensemble.addresses(), results);
    }
  }

  /** Measures servers that have just become ready, with ZooKeeper's client. */
  private static void setData(
      String subject, long startNanos, List<String> addresses, Results results) throws Exception {
    results.add(Row.cost("Three nodes ready, ms"), subject, (System.nanoTime() - startNanos) / 1e6);
    try (ZooKeeperLoad warmUp = new ZooKeeperLoad(addresses, addresses.size())) {
      warmUp.run(Work.SET, 4, Duration.ofSeconds(WARM_SECONDS / 2));
    }
    // The mean over the servers, because writes to the leader are faster.
    double perSecond = 0;
    for (String address : addresses) {
      try (ZooKeeperLoad load = new ZooKeeperLoad(List.of(address), 1)) {
        ZooKeeperLoad.Result result = load.run(Work.SET, 1, SET_DURATION);
        if (result.failed() > 0) {
          throw new IllegalStateException(result.failed() + " writes to " + address + " failed");
        }
        perSecond += result.perSecond() / addresses.size();
      }
    }
    results.add(Row.rate("One in flight, writes"), subject, perSecond);
  }
}
