package dev.muster.cluster.robustness;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import dev.muster.cluster.ControlBuild;
import dev.muster.cluster.MusterCluster;
import dev.muster.cluster.Pace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Shows that the checkers of locks and renewals can fail, by running a broken server. */
@Tag("extended")
class BrokenServerIT {
  private static final int GRANTS = 300;

  @TempDir Path data;

  @Test
  void detectsAServerThatIgnoresFences() throws Exception {
    try (MusterCluster cluster = startWithBroken("dev.muster.coordination.sync.FencedStore");
        Contention contention = new Contention(cluster.uris(), "contention", new Pace())) {
      contention.start();
      contention.awaitGrants(GRANTS);
      contention.finish();
      List<String> violations = contention.violations();
      assertTrue(
          violations.stream().anyMatch(each -> each.contains("landed at revision")),
          () -> "no write with a stale token was found, only " + violations);
    }
  }

  @Test
  void detectsAServerThatAcknowledgesRenewalsBeforeRecordingThem() throws Exception {
    try (MusterCluster cluster = startWithBroken("dev.muster.store.leader.HeartbeatRelay");
        RenewalWorkload renewals = new RenewalWorkload(cluster.uris())) {
      renewals.start();
      Await.until("the checker finds a lost renewal", () -> !renewals.violations().isEmpty());
    }
  }

  private MusterCluster startWithBroken(String type) throws IOException {
    Path control = ControlBuild.with(type, data);
    var cluster = new MusterCluster(1, data, Path.of("target", "cluster-logs", "BrokenServerIT"));
    cluster.nodes().forEach(node -> node.build(control));
    return cluster.start();
  }
}
