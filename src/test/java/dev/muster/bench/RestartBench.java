package dev.muster.bench;

import dev.muster.bench.FleetServer.Subject;
import dev.muster.cluster.MusterCluster;
import dev.muster.store.raft.tls.MemberTlsFiles;
import io.netty.util.ResourceLeakDetector;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Shows what a fleet notices when the nodes of a cluster restart, die or pause. Takes the number of
 * processes and, optionally, some of the faults. The nodes share one core, and the fleet has
 * another. See {@code docs/reference/performance.md}.
 */
public final class RestartBench {
  private static final long PAUSE_MILLIS = 8_000;

  /** Lets every process send a heartbeat, which may need another connection. */
  private static final long SETTLE_MILLIS = 6_000;

  /** A lease, and the time for which the end of an overload still delays its expiry. */
  private static final long EXPIRY_MILLIS = 25_000;

  private enum Fault {
    ROLL,
    KILL,
    PAUSE,
    ALL
  }

  private final MusterCluster cluster;
  private final List<FleetServer> servers;
  private final Probes probes;
  private final CpuShare cpu;
  private final List<String> failures = new ArrayList<>();
  private int version = 1;

  /** The nodes that the average client has lost during the current fault. */
  private double lostNodes;

  private RestartBench(
      MusterCluster cluster, List<FleetServer> servers, Probes probes, CpuShare cpu) {
    this.cluster = cluster;
    this.servers = servers;
    this.probes = probes;
    this.cpu = cpu;
  }

  public static void main(String[] arguments) throws Exception {
    int size = arguments.length == 0 ? 300 : Integer.parseInt(arguments[0]);
    List<Fault> faults =
        arguments.length <= 1
            ? List.of(Fault.values())
            : Stream.of(arguments)
                .skip(1)
                .map(name -> Fault.valueOf(name.toUpperCase(Locale.ROOT)))
                .toList();
    pin(ProcessHandle.current().pid(), "1");
    ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED);
    Path directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "bench-");
    MemberTlsFiles tls = FleetServer.trustedCertificate(directory);
    try (var cluster = new MusterCluster(3, directory, directory.resolve("logs"));
        var probes = new Probes();
        var cpu = new CpuShare()) {
      List<FleetServer> servers =
          cluster.nodes().stream()
              .map(node ->
                  new FleetServer(Subject.JAVA_CLIENT, node.wrappedIn("taskset", "-c", "0"), tls))
              .toList();
      var bench = new RestartBench(cluster, servers, probes, cpu);
      cluster.nodes().forEach(probes::prepare);
      bench.start(servers);
      // The fleet's start is not measured, so the nodes may use both cores for it.
      bench.pinNodes("0,1");
      servers.get(0).awaitWrites();
      servers.get(0).addApplications(Fleet.APPLICATIONS);
      try (var fleet = RestartFleet.start(servers, size, tls.ca())) {
        bench.run(fleet, size, faults);
      }
    }
    Benchmarks.delete(directory); // A failed run keeps the logs.
  }

  private void run(RestartFleet fleet, int size, List<Fault> faults) throws Exception {
    Thread.sleep(SETTLE_MILLIS);
    pinNodes("0");
    var instances = new InstanceChanges(servers.get(0));
    failures.addAll(probes.takeFailures());
    if (Boolean.getBoolean("bench.half-cpu")) {
      cpu.halve();
    }
    System.out.println(
        "| Fault | Until all are ready, s | Then until all have a publish, s | Connections per lost node | Failed probes | Changed services |");
    for (Fault fault : faults) {
      measure(fleet, size, fault, instances);
    }
    Thread.sleep(EXPIRY_MILLIS);
    instances.take().forEach(change -> failures.add("After the last fault: " + change));
    failures.addAll(probes.takeFailures());
    if (!failures.isEmpty()) {
      throw new AssertionError(String.join("\n", failures));
    }
    System.out.println("No instance has changed.");
  }

  private void measure(RestartFleet fleet, int size, Fault fault, InstanceChanges instances)
      throws Exception {
    lostNodes = 0;
    long before = TcpStatistics.accepted() - probes.connections();
    long startNanos = System.nanoTime();
    inject(fault);
    long readyNanos = System.nanoTime();
    servers.get(0).awaitWrites();
    servers.get(0).publish(++version);
    fleet.awaitDelivery(version);
    long deliveredNanos = System.nanoTime();
    Thread.sleep(SETTLE_MILLIS);
    double connections =
        (TcpStatistics.accepted() - probes.connections() - before) / lostNodes / size;
    List<String> changes = instances.take();
    List<String> failed = probes.takeFailures();
    System.out.printf(
        "| %s | %.1f | %.1f | %.1f | %d | %d |%n",
        fault,
        (readyNanos - startNanos) / 1e9,
        (deliveredNanos - readyNanos) / 1e9,
        connections,
        failed.size(),
        changes.size());
    changes.forEach(change -> failures.add(fault + ": " + change));
    failed.forEach(probe -> failures.add(fault + ": " + probe));
  }

  /** Returns once all nodes are ready again. A fault of one node hits the one with most clients. */
  private void inject(Fault fault) throws InterruptedException {
    FleetServer busiest =
        Collections.max(servers, Comparator.comparingLong(RestartBench::connections));
    switch (fault) {
      case ROLL -> {
        for (FleetServer server : servers) {
          lose(server);
          server.node.stop();
          start(List.of(server));
        }
      }
      case KILL -> {
        lose(busiest);
        busiest.node.kill();
        start(List.of(busiest));
      }
      case PAUSE -> {
        lose(busiest);
        cpu.remove(busiest.node);
        busiest.node.pause();
        Thread.sleep(PAUSE_MILLIS);
        busiest.node.resume();
        cpu.add(busiest.node);
        probes.awaitReadyAndWatch(busiest.node).join();
      }
      case ALL -> {
        servers.forEach(this::lose);
        cluster.close();
        start(servers);
      }
    }
  }

  private void pinNodes(String cores) throws Exception {
    for (FleetServer server : servers) {
      pin(server.node.pid(), cores);
    }
  }

  private static void pin(long pid, String cores) throws Exception {
    new ProcessBuilder("taskset", "-apc", cores, Long.toString(pid)).start().waitFor();
  }

  private void lose(FleetServer server) {
    probes.stopWatching(server.node);
    lostNodes +=
        (double) connections(server) / servers.stream().mapToLong(RestartBench::connections).sum();
  }

  private static long connections(FleetServer server) {
    return TcpStatistics.established(server.uri.getPort());
  }

  private void start(List<FleetServer> stopped) {
    stopped.forEach(server -> cpu.add(server.node.start()));
    var ready = stopped.stream().map(server -> probes.awaitReadyAndWatch(server.node)).toList();
    ready.forEach(CompletableFuture::join);
  }
}
