package dev.muster.bench;

import static dev.muster.bench.LoadBench.print;

import dev.muster.bench.ZooKeeperLoad.Result;
import dev.muster.bench.ZooKeeperLoad.Work;
import dev.muster.cluster.MusterCluster;
import dev.muster.cluster.MusterProcess;
import dev.muster.cluster.Ports;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.apache.zookeeper.ZooKeeper;

/**
 * Compares Muster with a ZooKeeper ensemble of the same size, in alternating rounds with the
 * official client. A no-op server shows the client's own limit.
 *
 * <p>The lower-case names of {@link Work} and {@code watches} select the measurements (default:
 * all). {@code one} uses one node instead of three, {@code alone} measures only Muster, and {@code
 * quick} shortens the rounds. See {@code docs/reference/performance.md}.
 */
public final class ZooKeeperBench {
  private static final int CONNECTIONS = 4;
  private static final List<Integer> IN_FLIGHT =
      Stream.of(System.getProperty("bench.in-flight", "1,64,256,1024").split(","))
          .map(Integer::valueOf)
          .toList();
  private static final int SESSIONS_AT_ONCE = 16;
  private static final int WATCHERS = Integer.getInteger("bench.watchers", 10_000);

  private final Set<String> chosen;
  private final int rounds;
  private final Duration round;
  private final Duration warmUpDuration;
  private final List<SystemUnderTest> systems;

  private record SystemUnderTest(
      String name, List<String> addresses, List<ProcessHandle> processes) {}

  /**
   * One round's result.
   *
   * @param micros the CPU time of all servers per response
   */
  private record Sample(Result result, double micros) {}

  private ZooKeeperBench(Set<String> arguments, List<SystemUnderTest> systems) {
    boolean quick = arguments.remove("quick");
    this.chosen = arguments;
    this.systems = systems;
    rounds = quick ? 3 : 5;
    round = Duration.ofSeconds(quick ? 3 : 8);
    warmUpDuration = Duration.ofSeconds(Long.getLong("bench.warm-seconds", quick ? 10 : 60));
  }

  public static void main(String[] arguments) throws Exception {
    Set<String> chosen = new TreeSet<>(List.of(arguments));
    int size = chosen.remove("one") ? 1 : 3;
    String[] jvm = System.getProperty("bench.jvm", "-Xmx2g").split(" +");
    boolean alone = chosen.remove("alone");
    Path folder = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "bench-");
    try (MusterCluster cluster =
            new MusterCluster(size, folder.resolve("muster"), folder.resolve("logs")).jvm(jvm);
        Ensemble ensemble = new Ensemble(alone ? 0 : size, folder, jvm)) {
      for (MusterProcess node : cluster.nodes()) {
        node.set("muster.zookeeper.connections-per-address", "0");
      }
      cluster.start();
      List<String> addresses =
          cluster.nodes().stream().map(node -> "127.0.0.1:" + node.zooKeeperPort()).toList();
      List<ProcessHandle> processes =
          cluster.nodes().stream().map(node -> ProcessHandle.of(node.pid()).orElseThrow()).toList();
      SystemUnderTest muster = new SystemUnderTest("Muster", addresses, processes);
      SystemUnderTest other =
          new SystemUnderTest("ZooKeeper", ensemble.addresses(), ensemble.processes());
      if (alone) {
        new ZooKeeperBench(chosen, List.of(muster)).measure();
        return;
      }
      int port = Ports.free();
      Process noOpProcess = NoOpZooKeeperServer.launch(port);
      try {
        SystemUnderTest noOp =
            new SystemUnderTest(
                "(no-op)", List.of("127.0.0.1:" + port), List.of(noOpProcess.toHandle()));
        new ZooKeeperBench(chosen, List.of(muster, other, noOp)).measure();
      } finally {
        noOpProcess.destroyForcibly();
      }
    } finally {
      LoadBench.delete(folder);
    }
  }

  private void measure() throws Exception {
    warmUp();
    print("%d servers each, interleaved; medians", systems.get(0).addresses.size());
    print(
        "%-32s %9s %-10s %9s %9s %9s %9s %7s",
        "", "in flight", "", "per s", "p50 ms", "p99 ms", "CPU us", "failed");
    for (Work work : Work.values()) {
      if (isChosen(work.name().toLowerCase(Locale.ROOT))) {
        if (work == Work.SESSIONS) {
          compare(work, SESSIONS_AT_ONCE);
        } else {
          for (int inFlight : IN_FLIGHT) {
            compare(work, inFlight);
          }
        }
      }
    }
    if (isChosen("watches")) {
      watches();
    }
  }

  private boolean isChosen(String part) {
    return chosen.isEmpty() || chosen.contains(part);
  }

  /** Warms up the servers. Before JIT compilation a request costs ten times as much. */
  private void warmUp() throws Exception {
    long end = System.nanoTime() + warmUpDuration.toNanos() * systems.size();
    while (System.nanoTime() < end) {
      for (SystemUnderTest system : systems) {
        try (ZooKeeperLoad load = new ZooKeeperLoad(system.addresses, CONNECTIONS)) {
          for (Work work : List.of(Work.SET, Work.GET, Work.CREATE)) {
            load.run(work, 128, Duration.ofSeconds(2));
          }
        }
      }
    }
  }

  private void compare(Work work, int inFlight) throws Exception {
    List<List<Sample>> samples =
        systems.stream().map(system -> (List<Sample>) new ArrayList<Sample>()).toList();
    for (int i = 0; i < rounds; i++) {
      for (int each = 0; each < systems.size(); each++) {
        samples.get(each).add(sample(systems.get(each), work, inFlight));
      }
    }
    for (int each = 0; each < systems.size(); each++) {
      List<Sample> all = samples.get(each);
      print(
          "%-32s %9d %-10s %9.0f %9.2f %9.2f %9.0f %7d",
          work.title,
          inFlight,
          systems.get(each).name,
          median(all, sample -> sample.result.perSecond()),
          median(all, sample -> sample.result.latencies().percentileMillis(50)),
          median(all, sample -> sample.result.latencies().percentileMillis(99)),
          median(all, Sample::micros),
          all.stream().mapToLong(sample -> sample.result.failed()).sum());
    }
    if (systems.size() == 1) {
      return;
    }
    List<Double> ratios = new ArrayList<>();
    for (int i = 0; i < rounds; i++) {
      ratios.add(
          samples.get(0).get(i).result.perSecond() / samples.get(1).get(i).result.perSecond());
    }
    print("%-32s %9d %-10s %9.2f", "", inFlight, "ratio", median(ratios, ratio -> ratio));
  }

  private Sample sample(SystemUnderTest system, Work work, int inFlight) throws Exception {
    int connections = Math.min(CONNECTIONS, inFlight);
    try (ZooKeeperLoad load = new ZooKeeperLoad(system.addresses, connections)) {
      long before = Jvm.cpuNanos(system.processes);
      Result result =
          work == Work.SESSIONS
              ? load.sessions(inFlight, round)
              : load.run(work, inFlight / connections, round);
      double nanos = Jvm.cpuNanos(system.processes) - before;
      return new Sample(result, nanos / 1e3 / Math.max(1, result.latencies().count()));
    }
  }

  private void watches() throws Exception {
    for (SystemUnderTest system : systems) {
      String path = ZooKeeperLoad.node(0);
      List<Latencies> roundLatencies = new ArrayList<>();
      ZooKeeper client = ZooKeeperLoad.connect(system.addresses.get(0));
      try (ZooKeeperWatchers watchers = new ZooKeeperWatchers(system.addresses, WATCHERS, path)) {
        for (int i = 0; i < rounds * 3; i++) {
          roundLatencies.add(watchers.round(() -> client.setData(path, new byte[100], -1)));
        }
      } finally {
        client.close();
      }
      print(
          "a change that %d sessions watch    %-10s p50 %.1f ms, p99 %.1f ms, the last %.1f ms",
          WATCHERS,
          system.name,
          median(roundLatencies, latencies -> latencies.percentileMillis(50)),
          median(roundLatencies, latencies -> latencies.percentileMillis(99)),
          median(roundLatencies, latencies -> latencies.percentileMillis(100)));
    }
  }

  private static <T> double median(List<T> results, ToDoubleFunction<T> measured) {
    return Latencies.median(results, measured);
  }
}
