package dev.muster.bench;

import dev.muster.bench.FleetServer.Subject;
import dev.muster.store.raft.tls.MemberTlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Times the API and the commands in a company of 100 applications and in one of 1,000, and prints
 * how each grows. See {@code docs/reference/performance.md}.
 */
public final class BreadthBench implements AutoCloseable {
  private static final int PROCESSES_PER_APPLICATION = 2;
  private static final int WARM_ROUNDS = 2;

  /** A smaller difference is the noise of a shared machine. */
  private static final double NOISE_MILLIS = 3;

  private final FleetServer server;
  private final Fleet fleet;
  private final Path directory;
  private final Map<String, List<Timing>> timings = new LinkedHashMap<>();

  /** The time of one step, and of the slowest heartbeat meanwhile. */
  record Timing(String step, boolean concernsOne, double millis, long heartbeatMillis) {}

  private record Growth(
      String step, double smallMillis, double largeMillis, int factorMax, double heartbeatMillis) {
    double factor() {
      return largeMillis / smallMillis;
    }

    boolean isTooFast() {
      return factor() > factorMax && largeMillis - smallMillis > NOISE_MILLIS;
    }
  }

  private BreadthBench(Path directory, MemberTlsFiles tls) throws IOException {
    server = new FleetServer(Subject.JAVA_CLIENT, directory, tls);
    fleet = new Fleet(server.uri);
    this.directory = directory;
  }

  public static void main(String[] arguments) throws Exception {
    Path directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "bench-");
    var tls = FleetServer.trustedCertificate(directory);
    try (var small = new BreadthBench(directory.resolve("small"), tls);
        var large = new BreadthBench(directory.resolve("large"), tls)) {
      small.start(100);
      large.start(1_000);
      Supplier<Stream<String>> unmeasured = Stream::of;
      for (int round = 0; round < WARM_ROUNDS + Integer.getInteger("bench.rounds", 5); round++) {
        small.run(round);
        unmeasured = large.run(round);
      }
      print(small, large);
      Benchmarks.print(
          "%nNot measured:%n  %s", unmeasured.get().collect(Collectors.joining("\n  ")));
    }
    Benchmarks.delete(directory); // A failed run keeps the logs.
  }

  private void start(int applications) throws IOException {
    server.node.set("muster.outbound.allow", "127.0.0.1/32");
    server.start();
    server.addTeams(applications);
    fleet.applications = applications;
    for (int i = 0; i < applications * PROCESSES_PER_APPLICATION; i++) {
      fleet.processes.add(server.newProcess(fleet, i));
    }
    fleet.start();
  }

  /** Runs a round, and returns the operations that it has not measured. */
  private Supplier<Stream<String>> run(int number) throws Exception {
    try (var probe = new HeartbeatProbe(server)) {
      var requests = new ApiRound(server, fleet, probe, number);
      var commands =
          new CommandRound(server, probe, number, Files.createTempDirectory(directory, "round-"));
      List<Timing> measured = new ArrayList<>(requests.run());
      measured.addAll(commands.run());
      probe.requireSuccess();
      if (number >= WARM_ROUNDS) {
        measured.forEach(
            each -> timings.computeIfAbsent(each.step(), first -> new ArrayList<>()).add(each));
      }
      return () -> Stream.concat(requests.unmeasured().stream(), commands.unmeasured().stream());
    }
  }

  private static void print(BreadthBench small, BreadthBench large) {
    List<Growth> all = new ArrayList<>();
    large.timings.forEach((step, rounds) ->
        all.add(
            new Growth(
                step,
                Latencies.median(small.timings.get(step), Timing::millis),
                Latencies.median(rounds, Timing::millis),
                rounds.get(0).concernsOne() ? 3 : 15,
                Latencies.median(rounds, Timing::heartbeatMillis))));
    all.sort(Comparator.comparingDouble(each -> each.factor() / each.factorMax));
    Benchmarks.print(
        "%nMedian milliseconds with 100 and 1,000 applications, the growth, its limit, and the slowest heartbeat");
    for (Growth each : all) {
      Benchmarks.print(
          "%8.1f %8.1f %5.1f %3d %s %5.0f %s",
          each.smallMillis,
          each.largeMillis,
          each.factor(),
          each.factorMax,
          each.isTooFast() ? "!" : " ",
          each.heartbeatMillis,
          each.step);
    }
  }

  @Override
  public void close() {
    fleet.close();
    server.close();
  }
}
