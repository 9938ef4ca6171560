package dev.muster.bench;

import dev.muster.bench.FleetServer.Subject;
import io.netty.util.ResourceLeakDetector;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Compares Muster with Consul under a fleet that uses TLS and tokens, without a warm-up. Takes the
 * number of processes. Fails if Muster loses a lease or does not recover. See {@code
 * docs/reference/performance.md}.
 */
public final class FleetBench {
  /** One renewal of every lease. */
  private static final long IDLE_MILLIS = 5_000;

  /** Lets the server take up the polls that the processes have sent. */
  private static final long SETTLE_MILLIS = 1_500;

  /** Longer than the server caches a version that nobody reads. */
  private static final long CACHED_MILLIS = 65_000;

  private final Subject subject;
  private final FleetServer server;
  private final Fleet fleet;
  private final Results results;
  private int version = 1;
  private boolean isRecovered = true;

  private FleetBench(Subject subject, FleetServer server, Fleet fleet, Results results) {
    this.subject = subject;
    this.server = server;
    this.fleet = fleet;
    this.results = results;
  }

  public static void main(String[] arguments) throws Exception {
    int size = arguments.length == 0 ? 5_000 : Integer.parseInt(arguments[0]);
    Path directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "bench-");
    var tls = FleetServer.trustedCertificate(directory);
    ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED);
    List<Subject> subjects = new ArrayList<>(List.of(Subject.values()));
    if (System.getProperty("bench.release") == null) {
      subjects.remove(Subject.RELEASE);
    }
    String selected = System.getProperty("bench.subjects");
    if (selected != null) {
      subjects.retainAll(Stream.of(selected.split(",")).map(Subject::valueOf).toList());
    } else {
      try (var server = new FleetServer(Subject.JAVA_CLIENT, directory.resolve("check"), tls)) {
        server.start();
        server.addApplications(1);
        FleetRequests.check(server, FleetRequests.CLIENT);
      }
    }
    Results results = new Results(subjects.get(0).title);
    List<String> failures = new ArrayList<>();
    for (int round = 0; round < Integer.getInteger("bench.rounds", 3); round++) {
      Collections.rotate(subjects, 1);
      for (Subject subject : subjects) {
        try (var server = new FleetServer(subject, directory.resolve(subject.name() + round), tls);
            var fleet = new Fleet(server.uri)) {
          var bench = new FleetBench(subject, server, fleet, results);
          bench.run(size);
          int lost = fleet.read(() -> fleet.lostLeases);
          if (subject != Subject.CONSUL
              && subject != Subject.RELEASE
              && (lost > 0 || fleet.hasLeaseExpired || !bench.isRecovered)) {
            failures.add(
                "%s: %d lost leases, any expired: %s, recovered: %s"
                    .formatted(subject.title, lost, fleet.hasLeaseExpired, bench.isRecovered));
          }
        }
      }
    }
    results.print();
    if (!failures.isEmpty()) {
      throw new AssertionError(String.join("\n", failures));
    }
    Benchmarks.delete(directory); // A failed run keeps the logs.
  }

  private void run(int size) throws Exception {
    server.start();
    server.addApplications(Fleet.APPLICATIONS);
    fleet.sendsCounts = true;
    for (int i = 0; i < size; i++) {
      fleet.processes.add(server.newProcess(fleet, i));
    }
    measure("Start", fleet::start);
    measurePublishes(size);
    add("Resident memory, MiB", (double) (Jvm.residentBytes(server.node.pid()) >> 20));
    measureInstanceChanges(size);
    measureHeap(Integer.getInteger("bench.publishes", 0));
    if (!Boolean.getBoolean("bench.no-restart")) {
      measureRestart();
    }
  }

  /** Publishes many times, and measures the live heap after each quarter of the publishes. */
  private void measureHeap(int publishes) throws Exception {
    for (int done = 1; done <= publishes && subject != Subject.CONSUL; done++) {
      publish();
      if (done % Math.max(1, publishes / 4) == 0) {
        Thread.sleep(CACHED_MILLIS);
        // A cache drops its expired entries when it is next written.
        publish();
        settle();
        long liveBytes = Jvm.liveHeapBytes(server.node.pid());
        add("Live heap after " + done + " more publishes, KiB", (double) (liveBytes >> 10));
      }
    }
  }

  /**
   * The CPU time lasts until all reports are stored, and so includes seconds of heartbeats. Their
   * share is measured afterwards, when it is smallest because the JVM is warm.
   */
  private void measurePublishes(int size) throws Exception {
    profile("start", "Publishes");
    long allocated = allocatedBytes();
    double cpu = server.cpuMillis();
    long startMillis = SimulatedProcess.nowMillis();
    long bytes = fleet.read(() -> fleet.receivedBytes);
    fleet.takeSlowestRenewalMillis();
    for (int i = 1; i <= 3; i++) {
      add("Publish " + i + ", ms", publish());
      settle();
    }
    double cpuPerPublish = (server.cpuMillis() - cpu) / 3;
    double millisPerPublish = (SimulatedProcess.nowMillis() - startMillis) / 3.0;
    double kbPerPublish =
        addAllocation("Allocated per process and publish, KB", allocated, 3.0 * size);
    profile("stop", "Publishes");
    add("Slowest heartbeat meanwhile, ms", (double) fleet.takeSlowestRenewalMillis());
    add("CPU per publish, ms", cpuPerPublish);
    add(
        "Bytes per publish and process",
        (fleet.read(() -> fleet.receivedBytes) - bytes) / 3.0 / size);
    publish();
    add("Correction, ms", publish());
    settle();
    profile("start", "Idle");
    allocated = allocatedBytes();
    double idleCores = idleCores();
    double idleKb = addAllocation("Allocated per process and idle 5 s, KB", allocated, size);
    if (subject != Subject.CONSUL) {
      add(
          "Allocated per process and publish above idle, KB",
          kbPerPublish - idleKb * millisPerPublish / IDLE_MILLIS);
    }
    profile("stop", "Idle");
    add("CPU per idle second, ms", idleCores * 1_000);
    add("CPU per publish above idle, ms", cpuPerPublish - idleCores * millisPerPublish);
  }

  /** Adds an instance to every service, so that every process gets a new list once. */
  private void measureInstanceChanges(int size) throws Exception {
    profile("start", "Instances");
    long allocated = allocatedBytes();
    double cpu = server.cpuMillis();
    for (int round = 0; round < 2; round++) {
      var delivered = new CountDownLatch(size);
      fleet.instanceChange = delivered;
      for (int application = 0; application < Fleet.APPLICATIONS; application++) {
        server.addInstance(application, round);
      }
      if (!delivered.await(1, TimeUnit.MINUTES)) {
        throw new AssertionError("Some processes lack the new instance", fleet.failure);
      }
      settle();
    }
    fleet.instanceChange = null;
    add("CPU per change of all services, ms", (server.cpuMillis() - cpu) / 2);
    addAllocation("Allocated per process and change of its service, KB", allocated, 2.0 * size);
    profile("stop", "Instances");
  }

  private double idleCores() throws InterruptedException {
    double cpu = server.cpuMillis();
    Thread.sleep(IDLE_MILLIS);
    return (server.cpuMillis() - cpu) / IDLE_MILLIS;
  }

  /** Returns the milliseconds from sending a write until the last process has its content. */
  private double publish() throws Exception {
    long startNanos = System.nanoTime();
    server.publish(++version);
    if (!fleet.delivery(version).await(1, TimeUnit.MINUTES)) {
      throw new AssertionError("Some processes lack version " + version, fleet.failure);
    }
    return (System.nanoTime() - startNanos) / 1e6;
  }

  private void settle() throws InterruptedException {
    Thread.sleep(SETTLE_MILLIS);
    fleet.await("all have reported", SimulatedProcess::isSettled);
  }

  private void measureRestart() throws Exception {
    fleet.serverUp = new CompletableFuture<>();
    server.node.kill();
    fleet.await("all are disconnected", process -> !process.isSettled());
    long downMillis = SimulatedProcess.nowMillis();
    server.start();
    long upMillis = SimulatedProcess.nowMillis();
    add("Restart of the server, ms", (double) (upMillis - downMillis));
    try {
      measure(
          "Reconnect",
          () -> {
            fleet.serverUp.complete(null);
            fleet.await(
                "all are back",
                process -> process.isSettled() && process.renewedMillis >= upMillis);
          });
      publish(); // Shows that the watches work.
    } catch (ConditionTimeoutException overloaded) {
      add("Reconnect, ms", Double.POSITIVE_INFINITY);
      add("Reconnect, CPU ms", Double.POSITIVE_INFINITY);
      isRecovered = false;
    }
  }

  private void measure(String phase, Runnable work) throws IOException, InterruptedException {
    profile("start", phase);
    long allocated = allocatedBytes();
    double cpu = server.cpuMillis();
    long startNanos = System.nanoTime();
    work.run();
    add(phase + ", ms", (System.nanoTime() - startNanos) / 1e6);
    Thread.sleep(SETTLE_MILLIS);
    add(phase + ", CPU ms", server.cpuMillis() - cpu);
    addAllocation(phase + ", KB allocated per process", allocated, fleet.processes.size());
    profile("stop", phase);
    System.err.println(
        fleet.read(() ->
            "  So far: %d lost leases, at most %d ms between renewals, %s"
                .formatted(fleet.lostLeases, fleet.longestGapMillis, fleet.events)));
  }

  private long allocatedBytes() throws IOException, InterruptedException {
    return subject == Subject.CONSUL ? 0 : Jvm.allocatedBytes(server.node.pid());
  }

  private double addAllocation(String row, long bytesBefore, double divisor)
      throws IOException, InterruptedException {
    double kb = (allocatedBytes() - bytesBefore) / 1_000.0 / divisor;
    if (subject != Subject.CONSUL) {
      add(row, kb);
    }
    return kb;
  }

  /**
   * Runs the program in the property {@code bench.profiler}, with the phase and the server's ID.
   */
  private void profile(String command, String phase) throws IOException, InterruptedException {
    String profiler = System.getProperty("bench.profiler");
    if (profiler != null) {
      String pid = Long.toString(server.node.pid());
      new ProcessBuilder(profiler, command, phase, pid).inheritIO().start().waitFor();
    }
  }

  private void add(String row, double value) {
    results.add(Results.Row.cost(row), subject.title, value);
  }
}
