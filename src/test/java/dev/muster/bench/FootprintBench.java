package dev.muster.bench;

import dev.muster.bench.ComparisonBench.Subject;
import dev.muster.bench.Results.Row;
import dev.muster.cluster.MusterClient;
import dev.muster.cluster.MusterCluster;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Compares new clusters of three with Consul: the time until they are ready, and the memory of an
 * empty server. With {@code -Dbench.native=EXECUTABLE}, it also measures the native executable, and
 * the CPU time of a command that reads a key. See docs/reference/performance.md.
 */
public final class FootprintBench {
  private static final Duration SETTLE = Duration.ofSeconds(5);
  private static final int PROBES = 1_000;
  private static final int COMMANDS = 20;
  private static final MusterClient HTTP = new MusterClient(Duration.ofSeconds(10));

  private FootprintBench() {}

  public static void main(String[] arguments) throws Exception {
    String executable = ComparisonBench.NATIVE;
    List<Subject> subjects = new ArrayList<>();
    subjects.add((directory, results) -> {
      try (HttpCluster cluster = HttpCluster.consul(directory)) {
        measure(cluster, "Consul", results);
        if (executable != null) {
          measureCommand(cluster, "Consul", results, "consul", "kv", "get", "key");
        }
      }
    });
    subjects.add((directory, results) -> {
      try (HttpCluster cluster = HttpCluster.muster(ComparisonBench.nodes(directory))) {
        measure(cluster, "JVM", results);
      }
    });
    if (executable != null) {
      subjects.add((directory, results) -> {
        MusterCluster nodes = new MusterCluster(3, directory, directory);
        nodes.nodes().forEach(node -> node.executable(executable));
        try (HttpCluster cluster = HttpCluster.muster(nodes)) {
          measure(cluster, "Native", results);
          measureCommand(cluster, "Native", results, executable, "config", "get", "key");
        }
      });
    }
    ComparisonBench.compare("Consul", subjects);
  }

  private static void measure(HttpCluster cluster, String subject, Results results)
      throws Exception {
    results.add(Row.cost("Three nodes ready, ms"), subject, cluster.readyMillis());
    Thread.sleep(SETTLE.toMillis());
    long residentBytes = 0;
    long anonymousBytes = 0;
    for (HttpCluster.Node node : cluster.nodes()) {
      // Fills the heap with garbage, as hours of probes would.
      for (int i = 0; i < PROBES; i++) {
        HTTP.get(node.uri(), "/v1/status/leader").expect(200);
      }
      residentBytes += Jvm.residentBytes(node.process().pid());
      anonymousBytes += Jvm.anonymousBytes(node.process().pid());
    }
    double divisor = 0x1p20 * cluster.nodes().size();
    results.add(Row.cost("Resident memory per node, MiB"), subject, residentBytes / divisor);
    results.add(Row.cost("Anonymous memory per node, MiB"), subject, anonymousBytes / divisor);
  }

  private static void measureCommand(
      HttpCluster cluster, String subject, Results results, String... command) throws Exception {
    URI leader = cluster.leader().uri();
    HTTP.put(leader, "/v1/kv/key", "value").expect(200);
    results.add(Row.cost("CPU time of reading a key, ms"), subject, cpuMillis(leader, command));
  }

  /** Returns the mean CPU time of a command, which the shell reports for its children. */
  private static double cpuMillis(URI server, String... command)
      throws IOException, InterruptedException {
    ProcessBuilder builder =
        new ProcessBuilder(
            "bash",
            "-ec",
            "TIMEFORMAT='%%U %%S'; time for _ in {1..%d}; do \"$0\" \"$@\" >/dev/null; done"
                .formatted(COMMANDS));
    builder.command().addAll(List.of(command));
    builder.environment().put("LC_ALL", "C");
    builder.environment().put("MUSTER_URL", server.toString());
    builder.environment().put("CONSUL_HTTP_ADDR", server.toString());
    Process shell = builder.redirectErrorStream(true).start();
    String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (shell.waitFor() != 0) {
      throw new IOException(command[0] + " failed: " + output);
    }
    String[] seconds = output.split(" ", -1);
    return (Double.parseDouble(seconds[0]) + Double.parseDouble(seconds[1])) * 1_000 / COMMANDS;
  }
}
