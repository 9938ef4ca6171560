package dev.muster.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.backup.Backup;
import dev.muster.backup.BackupFiles;
import dev.muster.backup.ClusterRestore;
import dev.muster.cluster.Await;
import dev.muster.cluster.MusterClient;
import dev.muster.cluster.MusterCluster;
import dev.muster.cluster.MusterProcess;
import dev.muster.cluster.SlowDisks;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.store.core.Change;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.State;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kills the leader of three nodes while it migrates the data of release 0.3.0. */
@Tag("extended")
class InterruptedMigrationIT {
  private static final Path LOGS = Path.of("target", "cluster-logs", "InterruptedMigrationIT");
  private static final String STEP = "Running the migration RewordInstanceStatus";
  private static final int SERVICES = 32;
  private static final int INSTANCES = 100;

  /** The step takes 200 batches, and so at least 20 seconds. */
  private static final int FSYNC_MILLIS = 100;

  private static final int RECORDS_BEFORE_KILL = 50;

  private final MusterClient client = new MusterClient(Duration.ofSeconds(30));

  @Test
  void theNextLeaderFinishesIt(@TempDir Path directory) throws Exception {
    Fixture fixture = Fixture.unpack("10a878dc", "backup.zip", directory);
    try (var cluster = new MusterCluster(3, directory, LOGS)) {
      ClusterRestore.restore(
          withManyOldRecords(BackupFiles.read(fixture.backup())), cluster.nodes().get(0).data());
      var disks = new SlowDisks(cluster, directory);
      disks.set(FSYNC_MILLIS, FSYNC_MILLIS, FSYNC_MILLIS);
      cluster.nodes().forEach(node -> ReleasedData.isolate(node).start());

      Await.until("the step begins", () -> !migrating(cluster.nodes()).isEmpty());
      MusterProcess leader = migrating(cluster.nodes()).get(0);
      List<MusterProcess> others = new ArrayList<>(cluster.nodes());
      others.remove(leader);
      long begun = revision(leader.awaitStarted());
      for (MusterProcess node : others) {
        node.awaitStarted();
        Await.until(
            node.name() + " has some of the records",
            () -> revision(node) > begun + RECORDS_BEFORE_KILL);
      }
      leader.kill();

      for (MusterProcess node : others) {
        assertFalse(node.isReady(), node.name() + " is ready before the data is");
      }
      client.put(others.get(0).uri(), "/api/v1/namespaces/early", null).expect(503);
      disks.set(0, 0, 0);
      others.forEach(MusterProcess::awaitReady);
      assertFalse(migrating(others).isEmpty(), "the killed leader has left nothing to migrate");

      cluster.start();
      fixture.assertServedBy(leader);
      assertRecordsAreMigrated(leader);
      assertEquals(1, cluster.digests().size(), "the replicas differ");
    }
  }

  /** Adds copies of the instance whose expired lease the release has described in its own words. */
  private static Backup withManyOldRecords(Backup backup) {
    State state = backup.state();
    Node old = state.tree().find(new InstanceKey("ill", "silent", "a").path());
    assertTrue(old.attributes().get("status").contains("not heard of for 5 s"));
    List<Change> copies = new ArrayList<>();
    for (int service = 0; service < SERVICES; service++) {
      var path = InstanceKey.servicePath("ill", "copy-" + service);
      copies.add(new Change.Ensure(path, NodeLifetime.persistent()));
      for (int id = 0; id < INSTANCES; id++) {
        // A restore ends all leases, so the copies have none.
        copies.add(
            new Change.Put(path.child("i" + id), old.data(), old.attributes().minus("lease")));
      }
    }
    return new Backup(
        backup.version(),
        backup.createdAt(),
        null,
        state.restoredAt(state.applied(), state.revision() + 1, copies.toArray(Change[]::new)));
  }

  private static List<MusterProcess> migrating(List<MusterProcess> nodes) {
    return nodes.stream().filter(node -> node.output().contains(STEP)).toList();
  }

  /** Reads a metric, because the API is closed during the migration. */
  private long revision(MusterProcess node) throws IOException {
    String metrics = client.get(node.uri(), "/q/metrics").expect(200).text();
    String line =
        metrics.lines().filter(at -> at.matches("muster_revision[ {].*")).findFirst().orElseThrow();
    return (long) Double.parseDouble(line.substring(line.lastIndexOf(' ')));
  }

  private void assertRecordsAreMigrated(MusterProcess node) throws IOException {
    for (int service = 0; service < SERVICES; service++) {
      String path = "/api/v1/namespaces/ill/services/copy-" + service + "/instances";
      JsonNode instances = client.get(node.uri(), path).expect(200).json().required("instances");
      assertEquals(
          Collections.nCopies(INSTANCES, "no heartbeat for 5 s"),
          instances.valueStream().map(each -> each.path("reason").asText()).toList(),
          path);
    }
  }
}
