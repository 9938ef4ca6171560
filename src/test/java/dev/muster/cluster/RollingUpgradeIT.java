package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades three nodes of the last release under load, one at a time. The history must be
 * linearizable, watchers must miss nothing, and the replicas must end up identical.
 */
@Tag("upgrade")
class RollingUpgradeIT {
  private static final int WRITES = 100;
  private static final Duration WRITES_WITHIN = Duration.ofSeconds(60);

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
              node -> node.build(Path.of(release)).set("muster.data.snapshot-log-bytes", "50000"));
      cluster.start();
      Workload workload = new Workload(cluster.uris(), Soak.SEED);
      workload.start();
      workload.awaitProgress(WRITES, WRITES_WITHIN);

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
      }

      long lastRevision = workload.finish();
      assertEquals(List.of(), new Judge(workload).violations(cluster.uris(), lastRevision));
      assertEquals(1, cluster.digests().size(), "the replicas differ");
    }
  }
}
