package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.MusterClient.Response;
import dev.muster.config.secret.TestMasterKeys;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Rotates the master key as documented, from a configured key to one that a command supplies.
 * Readers and writers of secrets must see no interruption other than leader failovers.
 */
@Tag("release")
class MasterKeyIT {
  private static final String SECRET = "/api/v1/namespaces/shop/configs/db.yaml";
  private static final Duration REWRAPPED_WITHIN = Duration.ofSeconds(60);

  /** Allows for a node that starts at the same time, on a busy machine. */
  private static final Duration FAILOVER_MAX = Duration.ofSeconds(15);

  private final MusterClient client = new MusterClient(Duration.ofSeconds(5));

  @TempDir private Path folder;

  @Test
  void rotatesKeyWhileSecretsAreInUse() throws Exception {
    String command = TestMasterKeys.command(folder);
    Path logs = Path.of("target", "cluster-logs", "MasterKeyIT");
    try (MusterCluster cluster = new MusterCluster(3, folder, logs)) {
      cluster.nodes().forEach(node -> node.set("muster.secrets.keys", TestMasterKeys.text("old")));
      cluster.start();
      URI first = cluster.uris().get(0);
      client.put(first, "/api/v1/namespaces/shop", "").expect(201);
      client.put(first, SECRET + "?secret=true", "password: 0").expect(201);

      Set<String> keyErrors = new ConcurrentSkipListSet<>();
      List<SecretUser> users = new ArrayList<>();
      users.add(new SecretUser(cluster.uris(), keyErrors, (at, i) -> client.get(at, SECRET)));
      users.add(
          new SecretUser(
              cluster.uris(), keyErrors, (at, i) -> client.put(at, SECRET, "password: " + i)));
      users.forEach(Thread::start);
      cluster.nodes().forEach(node -> node.set("muster.secrets.key-command", command));
      restart(cluster, TestMasterKeys.text("old") + ",new:command");
      restart(cluster, "new:command," + TestMasterKeys.text("old"));
      Await.until(
          REWRAPPED_WITHIN, () -> "nothing needs the old key", () -> isRewrapped(cluster.leader()));
      restart(cluster, "new:command");
      for (SecretUser user : users) {
        Duration longest = user.end();
        System.out.printf("secrets were unavailable for at most %d ms%n", longest.toMillis());
        assertTrue(longest.compareTo(FAILOVER_MAX) < 0, () -> "unavailable for " + longest);
      }
      assertEquals(Set.of(), keyErrors);
      for (URI node : cluster.uris()) {
        assertTrue(client.get(node, SECRET).expect(200).text().startsWith("password: "));
      }
    }
  }

  /** Restarts the nodes one at a time. The leader goes last and is killed. */
  private static void restart(MusterCluster cluster, String keys) {
    MusterProcess leader = cluster.leader();
    for (MusterProcess node : cluster.nodes()) {
      if (node != leader) {
        node.stop();
        restart(node, keys);
      }
    }
    leader.kill();
    restart(leader, keys);
  }

  private static void restart(MusterProcess node, String keys) {
    node.set("muster.secrets.keys", keys).start().awaitReady();
  }

  private boolean isRewrapped(MusterProcess leader) throws IOException {
    return client.get(leader.uri(), "/api/v1/problems").text().contains("master-key-retired");
  }

  @FunctionalInterface
  private interface SecretOperation {
    Response send(URI node, int number) throws IOException;
  }

  /** Repeats an operation on the nodes in turn and measures the longest time without a success. */
  private static final class SecretUser extends Thread {
    private final List<URI> nodes;
    private final Set<String> keyErrors;
    private final SecretOperation operation;
    private volatile boolean ended;
    private long longestNanos;

    /**
     * Creates the thread.
     *
     * @param keyErrors receives the key errors, which no node may ever return
     */
    SecretUser(List<URI> nodes, Set<String> keyErrors, SecretOperation operation) {
      this.nodes = nodes;
      this.keyErrors = keyErrors;
      this.operation = operation;
      setDaemon(true);
    }

    @Override
    public void run() {
      long last = System.nanoTime();
      for (int i = 1; !ended; i++) {
        try {
          Response response = operation.send(nodes.get(i % nodes.size()), i);
          if (response.status() == 200) {
            longestNanos = Math.max(longestNanos, System.nanoTime() - last);
            last = System.nanoTime();
          } else if (Set.of("no-master-key", "damaged-secret").contains(response.code())) {
            keyErrors.add(response.toString());
          }
        } catch (IOException restarting) {
          // Try the next node.
        }
        Await.pause();
      }
      longestNanos = Math.max(longestNanos, System.nanoTime() - last);
    }

    /** Stops the thread and returns the longest time without a success. */
    Duration end() throws InterruptedException {
      ended = true;
      join();
      return Duration.ofNanos(longestNanos);
    }
  }
}
