package dev.muster.bench;

import dev.muster.bench.Storm.Server;
import dev.muster.cluster.Await;
import dev.muster.cluster.Guardian;
import dev.muster.cluster.MusterClient;
import dev.muster.cluster.MusterProcess;
import dev.muster.cluster.Ports;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Measures a rolling deployment ({@link Storm}) on one node: 100 changes at ten a second. Fails if
 * a watcher of Muster does not end with the final state.
 *
 * <p>The arguments are sizes, names of {@link StormProtocol}s, {@code real_consul} and {@code
 * real_eureka}. The default is all of them at 100, 300 and 1,000. Consul is the one on the PATH.
 * Eureka needs {@code bench.eureka-classpath}; see docs/reference/performance.md.
 */
public final class StormBench {
  private static final long PERIOD_MILLIS = 100;
  private static final long WARM_PERIOD_MILLIS = 40;
  private static final int WARM_SIZE = 150;
  private static final int WARM_RUNS = Integer.getInteger("bench.warm-runs", 1);
  private static final String EUREKA_CLASSPATH = System.getProperty("bench.eureka-classpath", "");
  private static final MusterClient HTTP = new MusterClient(Duration.ofSeconds(10));

  private final Path directory;
  private final List<Integer> sizes;
  private final Map<Integer, Double> restCpuPerByte = new HashMap<>();

  private StormBench(Path directory, List<Integer> sizes) {
    this.directory = directory;
    this.sizes = sizes;
  }

  public static void main(String[] arguments) throws Exception {
    List<Integer> sizes = new ArrayList<>();
    List<StormProtocol> protocols = new ArrayList<>();
    List<String> originals = new ArrayList<>();
    for (String argument : arguments) {
      if (argument.matches("\\d+")) {
        sizes.add(Integer.valueOf(argument));
      } else if (argument.equals("real_consul") || argument.equals("real_eureka")) {
        originals.add(argument);
      } else {
        protocols.add(StormProtocol.valueOf(argument.toUpperCase(Locale.ROOT)));
      }
    }
    if (sizes.stream().anyMatch(size -> size < 100 || size > 1_000)) {
      throw new IllegalArgumentException(
          "A size must be from 100 to 1,000, which is a page of the REST API");
    }
    if (protocols.isEmpty() && originals.isEmpty()) {
      protocols = List.of(StormProtocol.values());
      originals = List.of("real_consul", "real_eureka");
    }
    Path directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "bench-");
    try {
      var bench = new StormBench(directory, sizes.isEmpty() ? List.of(100, 300, 1_000) : sizes);
      System.out.println(
          "Server  Protocol     Size  Seconds  CPU, s  Sent, MB  CPU/byte, REST=1  Responses  Read p95, ms  Heartbeat p95, ms");
      if (!protocols.isEmpty()) {
        bench.muster(protocols);
      }
      if (originals.contains("real_consul")) {
        bench.consul();
      }
      if (originals.contains("real_eureka")) {
        bench.eureka();
      }
    } finally {
      Benchmarks.delete(directory);
    }
  }

  private void muster(List<StormProtocol> protocols) throws Exception {
    int nacosPort = Ports.free();
    int dnsPort = Ports.free();
    try (var node = new MusterProcess("n1", directory.resolve("data"), directory)) {
      node.set("muster.nacos.port", Integer.toString(nacosPort))
          .set("muster.dns.enabled", "true")
          .set("muster.dns.port", Integer.toString(dnsPort))
          .jvm(ComparisonBench.JVM)
          .start()
          .awaitReady();
      HTTP.putJson(node.uri(), StormApi.NAMESPACE, Map.of()).expect(200, 201);
      ProcessHandle process = ProcessHandle.of(node.pid()).orElseThrow();
      var server =
          new Server("Muster", process, node.httpPort(), nacosPort, node.zooKeeperPort(), dnsPort);
      for (StormProtocol protocol : protocols) {
        if (!measure(server, protocol, WARM_RUNS)) {
          throw new AssertionError("Some watchers did not get the final state");
        }
      }
      // A profiler writes its output only at a normal exit.
      node.stop();
    }
  }

  private void consul() throws Exception {
    int port = Ports.free();
    String settings =
        """
        -hcl=disable_update_check = true
        limits { http_max_conns_per_client = 20000 }
        performance { raft_multiplier = 1 }
        ports { http = %d, server = %d, serf_lan = %d, serf_wan = -1, dns = -1 }
        """
            .formatted(port, Ports.free(), Ports.free());
    List<String> command =
        List.of(
            "consul",
            "agent",
            "-server",
            "-bootstrap",
            "-bind=" + Storm.HOST,
            "-data-dir=" + directory.resolve("consul"),
            settings);
    original("Consul", command, port, "/v1/catalog/nodes", StormProtocol.CONSUL, 0);
  }

  /** Eureka refreshes its cached responses every second, as Muster does, instead of every 30. */
  private void eureka() throws Exception {
    if (EUREKA_CLASSPATH.isEmpty()) {
      System.out.println("Eureka is not measured, because bench.eureka-classpath is not set.");
      return;
    }
    int port = Ports.free();
    List<String> command =
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx2g",
            "-Deureka.server.use-read-only-response-cache=true",
            "-Deureka.server.response-cache-update-interval-ms=1000",
            "-cp",
            EUREKA_CLASSPATH,
            "dev.muster.cluster.EurekaServer",
            Integer.toString(port));
    original("Eureka", command, port, "/eureka/apps/", StormProtocol.EUREKA, WARM_RUNS);
  }

  private void original(
      String name,
      List<String> command,
      int port,
      String readyPath,
      StormProtocol protocol,
      int warmRuns)
      throws Exception {
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve(name + ".log").toFile())
            .start();
    Guardian.guard(process);
    try {
      URI uri = URI.create("http://" + Storm.HOST + ":" + port);
      Await.until(
          Duration.ofMinutes(2),
          () -> name + " is ready",
          () -> HTTP.get(uri, readyPath).status() == 200);
      measure(new Server(name, process.toHandle(), port, 0, 0, 0), protocol, warmRuns);
    } finally {
      process.destroyForcibly().waitFor();
    }
  }

  /**
   * Prints a row for each size. Returns false, and skips the other sizes, if a run reaches the time
   * limit.
   */
  private boolean measure(Server server, StormProtocol protocol, int warmRuns) throws Exception {
    for (int i = 0; i < warmRuns; i++) {
      run(server, protocol, WARM_SIZE, WARM_PERIOD_MILLIS);
    }
    for (int size : sizes) {
      Storm.Result result = run(server, protocol, size, PERIOD_MILLIS);
      double cpuPerByte = result.bytes() == 0 ? Double.NaN : result.cpuSeconds() / result.bytes();
      if (protocol == StormProtocol.REST) {
        restCpuPerByte.put(size, cpuPerByte);
      }
      System.out.printf(
          Locale.ROOT,
          "%-7s %-11s %5d %8.1f %7.1f %9.1f %17.2f %,10d %13.0f %18.0f%s%n",
          server.name(),
          protocol.name().toLowerCase(Locale.ROOT),
          size,
          result.seconds(),
          result.cpuSeconds(),
          result.bytes() / 1e6,
          cpuPerByte / restCpuPerByte.getOrDefault(size, Double.NaN),
          result.responses(),
          result.readMillis(),
          result.heartbeatMillis(),
          result.behind() == 0 ? "" : "  stopped with " + result.behind() + " watchers behind");
      if (result.behind() > 0) {
        return false;
      }
    }
    return true;
  }

  private static Storm.Result run(
      Server server, StormProtocol protocol, int size, long periodMillis) throws Exception {
    try (var storm = new Storm(server, protocol, size, periodMillis)) {
      return storm.run();
    }
  }
}
