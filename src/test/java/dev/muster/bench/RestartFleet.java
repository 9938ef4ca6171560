package dev.muster.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.cluster.Await;
import dev.muster.cluster.Guardian;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The processes of {@link RestartBench}: real Java clients or, if there are many, simulated ones.
 */
interface RestartFleet extends AutoCloseable {
  int REAL_MAX = 500;
  Duration TIMEOUT = Duration.ofMinutes(4);

  /** Waits until every process has a version of the shared file. */
  void awaitDelivery(int version) throws Exception;

  @Override
  void close();

  static RestartFleet start(List<FleetServer> servers, int size, Path authority) throws Exception {
    List<URI> uris = servers.stream().map(server -> server.uri).toList();
    if (size > REAL_MAX) {
      var fleet = new Fleet(uris);
      IntStream.range(0, size)
          .forEach(i -> fleet.processes.add(servers.get(0).newProcess(fleet, i)));
      fleet.start();
      return new Simulated(fleet);
    }
    Process jvm =
        new ProcessBuilder(
                // Its hundreds of threads must not starve the probes, which share its core.
                "nice",
                "-n",
                "19",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xms2g",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("bench.client", "clients/java/target/classes")
                    + ":clients/java/target/test-classes",
                "dev.muster.client.FleetProcesses",
                Integer.toString(size),
                uris.stream().map(URI::toString).collect(Collectors.joining(",")),
                String.join(",", servers.get(0).tokens),
                authority.toString())
            .redirectError(authority.resolveSibling("clients.log").toFile())
            .start();
    Guardian.guard(jvm);
    var fleet = new Real(jvm);
    fleet.awaitDelivery(1);
    return fleet;
  }

  record Simulated(Fleet fleet) implements RestartFleet {
    @Override
    public void awaitDelivery(int version) throws InterruptedException {
      if (!fleet.delivery(version).await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
        throw new AssertionError("Some processes lack version " + version, fleet.failure);
      }
      System.err.println(fleet.read(fleet.events::toString));
    }

    @Override
    public void close() {
      fleet.close();
    }
  }

  record Real(Process jvm) implements RestartFleet {
    @Override
    public void awaitDelivery(int version) throws IOException {
      Await.until(
          TIMEOUT,
          () -> "all have version " + version,
          () -> jvm.inputReader().ready() || !jvm.isAlive());
      assertEquals(SimulatedProcess.VERSION_PREFIX + version, jvm.inputReader().readLine());
    }

    @Override
    public void close() {
      jvm.destroyForcibly();
    }
  }
}
