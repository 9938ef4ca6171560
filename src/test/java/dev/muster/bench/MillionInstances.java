package dev.muster.bench;

import static dev.muster.bench.Benchmarks.print;

import dev.muster.cluster.MusterClient;
import dev.muster.cluster.MusterCluster;
import dev.muster.cluster.MusterProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** Measures the memory and the background CPU use of a node with a million instances. */
final class MillionInstances {
  private static final int IN_FLIGHT = 4;
  private static final Duration CPU_SAMPLE_PERIOD = Duration.ofSeconds(20);
  private static final Duration SETTLED_AFTER = Duration.ofSeconds(10);
  private static final Duration REGISTERED_WITHIN = Duration.ofMinutes(20);

  /** Yields 10,000 heartbeats per second. */
  private static final Duration BULK_EVERY = Duration.ofMillis(50);

  private final Path directory;
  private final int count;
  private final MusterClient admin = new MusterClient(Duration.ofSeconds(60));

  MillionInstances(Path directory, boolean quick) {
    this.directory = directory;
    this.count = quick ? 100_000 : 1_000_000;
  }

  void run() throws Exception {
    try (MusterCluster cluster =
            new MusterCluster(1, directory.resolve("million"), directory.resolve("logs"));
        Load load = new Load()) {
      cluster.jvm(System.getProperty("bench.million-jvm", "-Xmx6g").split(" +")).start();
      MusterProcess node = cluster.nodes().get(0);
      Instances instances = new Instances(cluster.uris(), admin);
      instances.createNamespace();
      print("%n%,d instances, each with a lease of its own, one node", count);
      printCpuUse("no instances", cluster);
      long before = Jvm.liveHeapBytes(node.pid());
      long startNanos = System.nanoTime();
      register(load, cluster, instances);
      double seconds = (System.nanoTime() - startNanos) / 1e9;
      print("registered in bulks within %.0f s: %.0f/s", seconds, count / seconds);
      Thread.sleep(SETTLED_AFTER.toMillis());
      long after = Jvm.liveHeapBytes(node.pid());
      print(
          "heap for each: %.0f bytes; resident memory %.0f MB",
          (after - before) / (double) count, Jvm.residentBytes(node.pid()) / 1e6);
      printCpuUse("idle, all leases active", cluster);
      AtomicInteger next = new AtomicInteger();
      try (PeriodicTask heartbeats =
          new PeriodicTask(
              BULK_EVERY, () -> instances.renewOrFail(next.getAndAdd(Instances.BULK) % count))) {
        Thread.sleep(SETTLED_AFTER.toMillis());
        int from = next.get();
        long start = System.nanoTime();
        printCpuUse("heartbeats in bulks", cluster);
        heartbeats.requireSuccess();
        print("  of %.0f heartbeats/s", (next.get() - from) / ((System.nanoTime() - start) / 1e9));
      }
      print("restart: ready after %.1f s", restartSeconds(node));
      if (instances.count() != count) {
        throw new IllegalStateException(instances.count() + " instances exist after the restart");
      }
    }
  }

  private void register(Load load, MusterCluster cluster, Instances instances) throws Exception {
    AtomicInteger next = new AtomicInteger();
    List<Connection> connections = load.connect(cluster.uris(), IN_FLIGHT);
    long end = System.nanoTime() + REGISTERED_WITHIN.toNanos();
    while (next.get() < count && System.nanoTime() < end) {
      load.run(
          connections,
          Duration.ofSeconds(2),
          // Requests beyond the end register the last batch again.
          (c, n) ->
              instances.registerMany(
                  c, Math.min(next.getAndAdd(Instances.BULK), count - Instances.BULK)));
    }
    load.close(connections);
    long actual = instances.count();
    if (actual != count) {
      throw new IllegalStateException(actual + " instances are registered, not " + count);
    }
  }

  /** Prints the node's CPU use, as a percentage of one core, over a fixed period. */
  private static void printCpuUse(String label, MusterCluster cluster) throws Exception {
    long before = Jvm.cpuNanos(Measurement.handles(cluster));
    long start = System.nanoTime();
    Thread.sleep(CPU_SAMPLE_PERIOD.toMillis());
    double cores =
        (Jvm.cpuNanos(Measurement.handles(cluster)) - before)
            / (double) (System.nanoTime() - start);
    print("%-30s %.1f %% of a core", label, 100 * cores);
  }

  private static double restartSeconds(MusterProcess node) {
    node.kill();
    long start = System.nanoTime();
    node.start().awaitReady();
    return (System.nanoTime() - start) / 1e9;
  }
}
