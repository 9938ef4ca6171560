package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.cluster.Nemesis.Fault;
import dev.muster.store.raft.tls.MemberTlsFiles;
import dev.muster.store.raft.tls.TestAuthority;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs three native executables with mutual TLS under load, and checks the history of their items.
 */
@Tag("native")
class NativeClusterIT {
  private final Path logs = Path.of("target", "cluster-logs", "NativeClusterIT");

  @Test
  void survivesALeaderKillAndInstallsASnapshot(@TempDir Path data) throws Exception {
    MemberTlsFiles tls = new TestAuthority("members").issue(data.resolve("tls"));
    try (MusterCluster cluster = new MusterCluster(3, data, logs)) {
      for (MusterProcess node : cluster.nodes()) {
        node.set("muster.data.snapshot-log-bytes", "1000000")
            .set("muster.cluster.tls.certificate", tls.certificate().toString())
            .set("muster.cluster.tls.key", tls.key().toString())
            .set("muster.cluster.tls.ca", tls.ca().toString());
      }
      cluster.start();
      Workload workload = new Workload(cluster.uris(), Soak.SEED);
      workload.start();
      new Nemesis(cluster, workload, Soak.SEED).inject(Fault.KILL_LEADER);
      long last = workload.finish();
      assertEquals(List.of(), new WorkloadChecker(workload).violations(cluster.uris(), last));

      catchUpFromSnapshot(cluster);
      assertEquals(1, cluster.digests().size());
    }
  }

  /** Outgrows the retained log while a follower is down. */
  private static void catchUpFromSnapshot(MusterCluster cluster) throws IOException {
    MusterProcess leader = cluster.leader();
    MusterProcess follower =
        cluster.nodes().stream().filter(node -> node != leader).findFirst().orElseThrow();
    follower.kill();
    MusterClient client = new MusterClient(MusterProcess.READY_WITHIN);
    for (int i = 0; i < 80; i++) {
      client.put(leader.uri(), "/api/v1/tree/churn", "x".repeat(500_000) + i).expect(200, 201);
    }
    follower.start();
    Await.until(
        MusterProcess.READY_WITHIN,
        follower::output,
        () -> follower.output().contains("Installed the leader's snapshot"));
    follower.awaitReady();
  }
}
