package dev.muster.bench;

import dev.muster.cluster.MusterClient;
import dev.muster.cluster.MusterCluster;
import dev.muster.cluster.MusterProcess;
import dev.muster.cluster.Ports;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Measures how delivery time and memory grow with the number of clients that wait on one node. The
 * arguments {@code rest consul consul_prefix apollo nacos} select protocols. See
 * docs/reference/performance.md.
 */
public final class FanOutBench {
  private static final List<Integer> CLIENTS = List.of(1_000, 2_500, 5_000, 10_000);
  private static final int WARM_PUBLISHES = Integer.getInteger("bench.warm-publishes", 15);
  private static final int PUBLISHES = 5;

  private final MusterCluster cluster;
  private final int nacosPort;
  private final Load load;

  private FanOutBench(MusterCluster cluster, int nacosPort, Load load) {
    this.cluster = cluster;
    this.nacosPort = nacosPort;
    this.load = load;
  }

  public static void main(String[] arguments) throws Exception {
    List<String> protocols =
        arguments.length > 0
            ? List.of(arguments)
            : List.of("rest", "consul", "consul_prefix", "apollo", "nacos");
    Path directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "bench-");
    int nacosPort = Ports.free();
    try (MusterCluster cluster = new MusterCluster(1, directory, directory);
        Load load = new Load()) {
      MusterProcess node = cluster.nodes().get(0);
      node.set("muster.nacos.port", Integer.toString(nacosPort));
      cluster.jvm(ComparisonBench.JVM).start();
      MusterClient http = new MusterClient(Duration.ofSeconds(10));
      for (String namespace : List.of(Instances.NAMESPACE, "/api/v1/namespaces/default")) {
        http.putJson(node.uri(), namespace, Map.of()).expect(200, 201);
      }
      System.out.println(
          "Protocol       Clients  Last notified, ms  Per client, us  Heap per client, KiB");
      for (String protocol : protocols) {
        new FanOutBench(cluster, nacosPort, load).measure(protocol);
      }
    }
    Benchmarks.delete(directory); // A failed run keeps its logs.
  }

  private void measure(String protocol) throws Exception {
    List<ProcessHandle> servers = Measurement.handles(cluster);
    long pid = servers.get(0).pid();
    try (Waiters warmUp = connect(protocol, CLIENTS.get(1))) {
      warmUp.deliveries(WARM_PUBLISHES, servers);
    }
    for (int count : CLIENTS) {
      Waiters.awaitIdle(servers);
      long emptyBytes = Jvm.liveHeapBytes(pid);
      try (Waiters waiters = connect(protocol, count)) {
        waiters.park();
        Waiters.awaitIdle(servers);
        long bytes = Jvm.liveHeapBytes(pid) - emptyBytes;
        waiters.publish();
        double millis = waiters.deliveries(PUBLISHES, servers).percentileMillis(50);
        System.out.printf(
            Locale.ROOT,
            "%-13s %,8d %18.1f %15.1f %21.1f%n",
            protocol,
            count,
            millis,
            millis * 1e3 / count,
            bytes / 1024.0 / count);
      }
    }
  }

  private Waiters connect(String protocol, int count) throws Exception {
    return protocol.equals("nacos")
        ? new NacosListeners(nacosPort, count)
        : new LongPolls(
            load,
            cluster.uris(),
            LongPolls.Protocol.valueOf(protocol.toUpperCase(Locale.ROOT)),
            count);
  }
}
