package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades three nodes of the last release under load, one at a time. The history must be
 * linearizable, watchers must miss nothing, and the replicas must end up identical. The release's
 * features work throughout, a running canary goes on, and stopped files stay stopped. Newer
 * features, if any, are enabled only after the last node is upgraded.
 */
@Tag("upgrade")
class RollingUpgradeIT {
  private static final int WRITES = 100;
  private static final Duration WRITES_WITHIN = Duration.ofSeconds(60);

  private final MusterClient client = new MusterClient(Duration.ofSeconds(30));

  private UpgradedGitSource git;

  @AfterEach
  void stopGitServer() {
    if (git != null) {
      git.close();
    }
  }

  @Test
  void losesNothingAndKeepsAcceptingWrites(@TempDir Path data) throws Exception {
    try (MusterCluster cluster =
        new MusterCluster(3, data, Path.of("target", "cluster-logs", "RollingUpgradeIT"))) {
      // Frequent snapshots, so that nodes also catch up from those of the other version.
      cluster
          .nodes()
          .forEach(node ->
              node.set("muster.outbound.allow", "127.0.0.1/32")
                  .set("muster.data.snapshot-log-bytes", "50000"));
      RollingUpgrade.startRelease(cluster);
      URI first = cluster.uris().get(0);
      git = new UpgradedGitSource(client, first, Files.createDirectory(data.resolve("git")));
      Workload workload = new Workload(cluster.uris(), Soak.SEED);
      workload.start();
      workload.awaitProgress(WRITES, WRITES_WITHIN);

      // A membership change, so that the log and the snapshots contain one.
      String learner = "/api/v1/cluster/members/n4";
      client
          .putJson(first, learner, Map.of("address", "127.0.0.1:" + Ports.free()))
          .expect(200, 201);
      client.delete(first, learner).expect(200);
      String registration = "/api/v1/namespaces/upgrade/services/cart/instances/a";
      client.put(first, "/api/v1/namespaces/upgrade", null).expect(201);
      client
          .putJson(
              first, registration, Map.of("address", "10.0.0.1", "port", 80, "ttlSeconds", 600))
          .expect(201);

      List<MusterProcess> order = RollingUpgrade.order(cluster);
      for (MusterProcess node : order) {
        workload.nextPhase();
        node.stop();
        workload.awaitProgress(WRITES, WRITES_WITHIN);
        node.build(MusterProcess.jar()).start();
        workload.throttleDuring(node::awaitFirstOutput);
        node.awaitReady();
        workload.awaitProgress(WRITES, WRITES_WITHIN);

        RollingUpgrade.awaitUpgraded(cluster, order, node);
        git.assertUnchanged(node.uri());
        for (URI each : cluster.uris()) {
          // A long value needs EXTENDED_CATALOG, one of the release's features.
          var instance =
              Map.of(
                  "address",
                  "10.0.0.2",
                  "port",
                  80,
                  "ephemeral",
                  false,
                  "metadata",
                  Map.of(node.name() + "-" + each.getPort(), "x".repeat(2_000)));
          Await.until(
              WRITES_WITHIN,
              () -> "a registration is accepted by " + each,
              () -> client.putJson(each, registration + "-extended", instance).status() < 300);
          Await.until(
              WRITES_WITHIN,
              () -> "a heartbeat is acknowledged by " + each,
              () -> client.put(each, registration + "/lease", null).status() == 200);
        }
      }

      long lastRevision = workload.finish();
      git.assertFixRunsInParallel(first);
      assertEquals(
          List.of(), new WorkloadChecker(workload).violations(cluster.uris(), lastRevision));
      assertEquals(1, cluster.digests().size(), "the replicas differ");
    }
  }
}
