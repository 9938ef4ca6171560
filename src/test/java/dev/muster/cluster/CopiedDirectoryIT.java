package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that a member started from an outdated copy of its data cannot erase acknowledged writes.
 */
@Tag("extended")
class CopiedDirectoryIT {
  private static final String NAMESPACE = "/api/v1/namespaces/acknowledged";

  @TempDir Path data;
  private final MusterClient client = new MusterClient(Duration.ofSeconds(20));

  @Test
  void anOutdatedCopyDoesNotEraseAcknowledgedWrites() throws Exception {
    try (var cluster =
        new MusterCluster(3, data, Path.of("target", "cluster-logs", "CopiedDirectoryIT"))) {
      cluster.start();
      MusterProcess a = cluster.nodes().get(0);
      MusterProcess b = cluster.nodes().get(1);
      MusterProcess c = cluster.nodes().get(2);
      Await.until(
          MusterProcess.READY_WITHIN,
          () -> "all members vote",
          () -> cluster.nodes().stream().allMatch(CopiedDirectoryIT::votes));

      b.pause();
      shell("cp -a n2 copy");
      b.resume();
      c.stop();
      a.awaitReady();
      client.put(a.uri(), NAMESPACE, null).expect(201);
      a.kill();
      b.kill();
      shell("rm -r n2 && cp -a copy n2");

      b.start();
      c.start();
      Await.until(
          MusterProcess.READY_WITHIN,
          () -> "B and C have tried to elect a leader",
          () -> c.output().contains("n2 cannot vote") || c.isReady());
      // Unlike an empty member, B has a state to serve.
      client.get(b.awaitStarted().uri(), "/api/v1/namespaces").expect(200);
      a.start();
      for (MusterProcess node : List.of(c, b, a)) {
        client.get(node.awaitReady().uri(), NAMESPACE + "?consistency=linearizable").expect(200);
      }

      Await.until(MusterProcess.READY_WITHIN, () -> "B votes again", () -> votes(b));
    }
  }

  private static boolean votes(MusterProcess node) {
    return !Files.exists(node.data().resolve("raft/abstaining"));
  }

  private void shell(String command) throws Exception {
    assertEquals(
        0, new ProcessBuilder("sh", "-c", command).directory(data.toFile()).start().waitFor());
  }
}
