package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.store.core.Feature;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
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
  /** Features are numbered from 1, so the release's newest feature gives their count. */
  private static final int RELEASED_FEATURES = Feature.STANDBY.number();

  private static final int ALL_FEATURES = Feature.values().length;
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
    String release = System.getProperty("muster.release.jar");
    assertNotNull(release, "muster.release.jar is not set. Run: .ci/extended upgrade");
    try (MusterCluster cluster =
        new MusterCluster(3, data, Path.of("target", "cluster-logs", "RollingUpgradeIT"))) {
      // Frequent snapshots, so that nodes also catch up from those of the other version.
      cluster
          .nodes()
          .forEach(
              node ->
                  node.build(Path.of(release))
                      .set("muster.outbound.allow", "127.0.0.1/32")
                      .set("muster.data.snapshot-log-bytes", "50000"));
      cluster.start();
      URI first = cluster.uris().get(0);
      Await.until(
          WRITES_WITHIN,
          () -> "the release enables its features",
          () -> featureCount(first) == RELEASED_FEATURES);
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

      // The leader goes second, so its successor is elected by one node of each version.
      MusterProcess leader = cluster.leader();
      List<MusterProcess> order = new ArrayList<>(cluster.nodes());
      Collections.swap(order, 1, order.indexOf(leader));
      for (MusterProcess node : order) {
        workload.nextPhase();
        node.stop();
        workload.awaitProgress(WRITES, WRITES_WITHIN);
        node.build(MusterProcess.jar()).start();
        workload.throttleDuring(node::awaitFirstOutput);
        node.awaitReady();
        workload.awaitProgress(WRITES, WRITES_WITHIN);

        List<String> old =
            order.stream().skip(order.indexOf(node) + 1).map(MusterProcess::name).sorted().toList();
        List<String> blocking = RELEASED_FEATURES == ALL_FEATURES ? List.of() : old;
        Await.until(
            WRITES_WITHIN,
            () -> "the upgrade waits for " + blocking,
            () -> waitsFor(node).equals(blocking));
        git.assertUnchanged(node.uri());
        for (URI each : cluster.uris()) {
          if (old.isEmpty()) {
            Await.until(
                WRITES_WITHIN,
                () -> each + " has all features",
                () -> featureCount(each) == ALL_FEATURES);
          } else {
            assertEquals(
                RELEASED_FEATURES,
                featureCount(each),
                "the features while " + old + " are not upgraded");
          }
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

  private int featureCount(URI node) throws IOException {
    JsonNode settings = client.get(node, "/api/v1/cluster/settings").expect(200).json();
    return settings.path("features").size();
  }

  private List<String> waitsFor(MusterProcess node) throws IOException {
    JsonNode status = client.get(node.uri(), "/api/v1/cluster").expect(200).json();
    return status.path("upgradeWaitsFor").valueStream().map(JsonNode::asText).toList();
  }
}
