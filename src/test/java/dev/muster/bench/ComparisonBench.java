package dev.muster.bench;

import dev.muster.bench.Wrk.Request;
import dev.muster.bench.ZooKeeperLoad.Work;
import dev.muster.cluster.MusterCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Compares three Muster nodes with three servers of Consul and of ZooKeeper, one cluster at a time.
 * The argument {@code consul} or {@code zookeeper} selects one peer. See docs/performance.md.
 */
public final class ComparisonBench {
  private static final String[] JVM = System.getProperty("bench.jvm", "-Xmx2g").split(" +");
  private static final int WARM_SECONDS = Integer.getInteger("bench.warm-seconds", 100);
  private static final int ROUND_SECONDS = 10;
  private static final int LISTED_INSTANCES = 50;
  private static final String VALUE_OF_150_BYTES = "{serial}" + "x".repeat(138);

  private ComparisonBench() {}

  public static void main(String[] arguments) throws Exception {
    List<String> peers = List.of(arguments);
    Path directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "bench-");
    if (peers.isEmpty() || peers.contains("consul")) {
      Map<String, Double> consul = measure(HttpCluster.consul(directory.resolve("consul")));
      print("Consul", measure(HttpCluster.muster(directory.resolve("http"), JVM)), consul);
    }
    if (peers.isEmpty() || peers.contains("zookeeper")) {
      print("ZooKeeper", measureMuster(directory), measureZooKeeper(directory));
    }
    LoadBench.delete(directory); // A failed run keeps its logs.
  }

  private static Map<String, Double> measure(HttpCluster cluster) throws Exception {
    try (cluster) {
      Wrk wrk = new Wrk();
      String item = cluster.items() + "k{key}";
      Request write = new Request("PUT", item, VALUE_OF_150_BYTES, "text/plain");
      Map<String, Double> results = new LinkedHashMap<>();
      results.put("Writes/s, first 10 s", wrk.run(cluster.leader().uri(), write, ROUND_SECONDS));
      results.put("Writes/s, warm", rate(wrk, cluster, write, WARM_SECONDS - ROUND_SECONDS));
      long residentBytes = 0;
      for (HttpCluster.Node node : cluster.nodes()) {
        residentBytes += Jvm.residentBytes(node.process().pid());
      }
      results.put("Resident MiB, all nodes", (double) (residentBytes >> 20));
      results.put("Reads/s", rate(wrk, cluster, Request.get(item), WARM_SECONDS / 4));
      cluster.registerListed(LISTED_INSTANCES);
      results.put("Instance lists/s", rate(wrk, cluster, cluster.instances(), WARM_SECONDS / 5));
      results.put("Registrations/s", rate(wrk, cluster, cluster.registration(), WARM_SECONDS / 10));
      results.put(
          "Failover, ms",
          Failover.gapMillis(cluster.followers(), cluster.items(), cluster.leader()::kill));
      return results;
    }
  }

  private static double rate(Wrk wrk, HttpCluster cluster, Request request, int warmSeconds)
      throws Exception {
    wrk.run(cluster.leader().uri(), request, warmSeconds);
    return wrk.run(cluster.leader().uri(), request, ROUND_SECONDS);
  }

  private static Map<String, Double> measureMuster(Path directory) throws Exception {
    long startNanos = System.nanoTime();
    try (MusterCluster cluster = new MusterCluster(3, directory, directory).jvm(JVM).start()) {
      return measure(
          startNanos,
          cluster.nodes().stream().map(node -> "127.0.0.1:" + node.zooKeeperPort()).toList());
    }
  }

  private static Map<String, Double> measureZooKeeper(Path directory) throws Exception {
    long startNanos = System.nanoTime();
    try (Ensemble ensemble = new Ensemble(3, directory, JVM)) {
      ensemble.awaitServing();
      return measure(startNanos, ensemble.addresses());
    }
  }

  /** Measures servers that have just become ready, with ZooKeeper's client. */
  private static Map<String, Double> measure(long startNanos, List<String> addresses)
      throws Exception {
    Map<String, Double> results = new LinkedHashMap<>();
    results.put("Three nodes ready, ms", (System.nanoTime() - startNanos) / 1e6);
    try (ZooKeeperLoad warmUp = new ZooKeeperLoad(addresses, addresses.size())) {
      warmUp.run(Work.SET, 4, Duration.ofSeconds(WARM_SECONDS / 3));
    }
    // The mean over the servers, because writes to the leader are faster.
    double perSecond = 0;
    for (String address : addresses) {
      try (ZooKeeperLoad load = new ZooKeeperLoad(List.of(address), 1)) {
        ZooKeeperLoad.Result result = load.run(Work.SET, 1, Duration.ofSeconds(ROUND_SECONDS / 2));
        if (result.failed() > 0) {
          throw new IllegalStateException(result.failed() + " writes to " + address + " failed");
        }
        perSecond += result.perSecond() / addresses.size();
      }
    }
    results.put("Writes/s, one in flight", perSecond);
    return results;
  }

  private static void print(String peer, Map<String, Double> ours, Map<String, Double> theirs) {
    System.out.printf(Locale.ROOT, "%-26s %10s %10s %7s%n", "", "Muster", peer, "Ratio");
    ours.forEach(
        (name, value) ->
            System.out.printf(
                Locale.ROOT,
                "%-26s %,10.0f %,10.0f %7.2f%n",
                name,
                value,
                theirs.get(name),
                value / theirs.get(name)));
  }
}
