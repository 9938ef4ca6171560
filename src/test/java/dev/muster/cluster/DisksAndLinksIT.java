package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/**
 * Gives three server processes slow disks, a wrong disk and a slow link, while clients register,
 * write and long-poll. No lease and no write may be lost. {@code SlowClusterTest} checks how long
 * each recovery takes, in simulated time.
 */
@Tag("extended")
class DisksAndLinksIT {
  private static final Duration WITHIN = Duration.ofSeconds(90);
  private static final String LARGE = "/api/v1/namespaces/large";

  private final MusterClient client = new MusterClient(Duration.ofSeconds(30));
  @TempDir Path data;
  private MusterCluster cluster;
  private MusterProcess third;
  private Workload workload;

  @BeforeEach
  void configure(TestInfo test) {
    String name = "DisksAndLinksIT-" + test.getTestMethod().orElseThrow().getName();
    cluster = new MusterCluster(3, data, Path.of("target", "cluster-logs", name));
    cluster.nodes().forEach(node -> node.set("muster.data.snapshot-log-bytes", "200000"));
    third = cluster.nodes().get(2);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void slowDisks() throws Throwable {
    SlowDisks disks = new SlowDisks(cluster, data);
    cluster.start();
    whileClientsWork(
        cluster.uris(),
        () -> {
          transferTo("n2");
          disks.set(0, 0, 20);
          workload.awaitProgress(Soak.times(600, 6_000), WITHIN);
          client.get(third.uri(), "/api/v1/namespaces?consistency=linearizable").expect(200);
          disks.set(200, 0, 0);
          pauseLeaderUntilItIsReplaced();
          disks.set(70, 70, 70);
          pauseLeaderUntilItIsReplaced();
          disks.set(500, 500, 500);
          transferTo(cluster.leader() == third ? "n1" : "n3");
          pauseLeaderUntilItIsReplaced();
          disks.set(0, 0, 0);
        });
  }

  @Test
  void aLeftoverVolumeIsRefusedAndItsReplacementCatchesUpOverASlowLink() throws Throwable {
    PodNetwork.assumePossible();
    try (PodNetwork network = new PodNetwork(data)) {
      moveThirdNodeBehind(network);
      cluster.start();
      compactLog(1);
      for (int i = 0; i < 10; i++) {
        transferTo("n" + (i % 2 + 1));
      }
      String earlier = status().headers().firstValue("Muster-Cluster").orElseThrow();
      cluster.close();
      Path leftover = Files.move(third.data().resolve("raft"), data.resolve("leftover"));
      cluster.nodes().forEach(MusterProcess::emptyData);

      cluster.start();
      String current = status().headers().firstValue("Muster-Cluster").orElseThrow();
      compactLog(10);
      third.stop();
      third.emptyData();
      Files.move(leftover, third.data().resolve("raft"));
      whileClientsWork(
          cluster.uris().subList(0, 2),
          () -> {
            assertEquals(78, third.start().awaitExit());
            for (MusterProcess node : cluster.nodes()) {
              assertTrue(
                  node.output()
                      .lines()
                      .anyMatch(line -> line.contains(earlier) && line.contains(current)),
                  node::output);
            }
            assertTrue(
                status().json().path("term").asLong() < 10, "the stranger's term was adopted");

            third.emptyData();
            network.limitRate("5mbit");
            workload.throttleDuring(() -> {
              third.start();
              Await.until(WITHIN.multipliedBy(2), third::output, third::isReady);
            });
            assertTrue(third.output().contains("installed the leader's snapshot"), third::output);
            long bytes =
                client.get(third.uri(), "/api/v1/cluster").json().path("snapshotBytes").asLong();
            assertTrue(bytes >= 10 << 20, "the snapshot has only " + bytes + " bytes");
          });
    }
  }

  private void moveThirdNodeBehind(PodNetwork network) {
    String members =
        "n1@%1$s:%3$d,n2@%1$s:%4$d,n3@%2$s:%5$d"
            .formatted(
                network.localAddress(),
                network.remoteAddress(),
                Ports.free(),
                Ports.free(),
                Ports.free());
    for (MusterProcess node : cluster.nodes()) {
      node.set("muster.cluster.members", members).set("muster.insecure.plain-members", "true");
    }
    third
        .set("quarkus.http.host", network.remoteAddress())
        .set("muster.insecure.plain-http", "true")
        .set("muster.insecure.no-tokens", "true");
    third.setUri(URI.create("http://" + network.remoteAddress() + ":" + third.httpPort()));
    third.command(
        Stream.concat(
                Stream.of("nsenter", "--net", "--target", Long.toString(network.pid())),
                third.command().stream())
            .toList());
  }

  /**
   * Stores about this many MiB, and overwrites them until every node has deleted the start of its
   * log.
   */
  private void compactLog(int mebibytes) throws IOException {
    URI first = cluster.uris().get(0);
    client.putJson(first, LARGE, Map.of("history", Map.of("releasesMax", 1))).expect(201);
    AtomicInteger writes = new AtomicInteger();
    Await.until(
        WITHIN,
        () -> "the logs are compacted",
        () -> {
          int number = writes.getAndIncrement();
          client
              .put(
                  first,
                  LARGE + "/configs/" + number % mebibytes,
                  "%04d".formatted(number).repeat(1 << 18))
              .expect(200, 201, 503);
          return cluster.nodes().stream()
              .noneMatch(node ->
                  Files.exists(node.data().resolve("raft/log/segment-%020d.log".formatted(1))));
        });
  }

  private void whileClientsWork(List<URI> nodes, Executable faults) throws Throwable {
    cluster.leader().awaitReady();
    try (Fleet fleet = new Fleet(new Fleet.Size(1, 2, 3, 1, 15, 0), nodes).prepare("").start()) {
      workload = new Workload(nodes, Soak.SEED);
      workload.start();
      faults.execute();
      fleet.awaitHeartbeatsAfter(System.nanoTime());
      assertEquals(List.of(), fleet.lost());
      long last = workload.finish();
      assertEquals(List.of(), new WorkloadChecker(workload).violations(cluster.uris(), last));
      assertEquals(1, cluster.digests().size(), "the replicas differ");
    }
  }

  private void pauseLeaderUntilItIsReplaced() {
    workload.nextPhase();
    MusterProcess leader = cluster.leader();
    URI other = cluster.uris().get(leader == third ? 0 : 2);
    leader.pause();
    Await.until(
        WITHIN,
        () -> "a new leader accepts a registration",
        () ->
            client
                    .putJson(
                        other,
                        "/api/v1/namespaces/"
                            + Workload.NAMESPACE
                            + "/services/late/instances/"
                            + System.nanoTime(),
                        Map.of("address", "127.0.0.1", "port", 80, "ttlSeconds", 600))
                    .status()
                == 201);
    leader.resume();
    leader.awaitReady();
    workload.awaitProgress(5, WITHIN);
  }

  /** Repeats the request after a 503, which a busy machine can cause. */
  private void transferTo(String name) {
    Await.until(
        WITHIN,
        () -> name + " takes over",
        () ->
            client
                    .send(cluster.uris().get(0), "POST", "/api/v1/cluster/leader?to=" + name, null)
                    .expect(200, 503)
                    .status()
                == 200);
  }

  private MusterClient.Response status() throws IOException {
    return client.get(cluster.uris().get(0), "/api/v1/cluster").expect(200);
  }
}
