package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.cluster.MusterClient.Response;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a leader serves no linearizable read that a majority has not confirmed. */
@Tag("extended")
class LinearizableReadsIT {
  private static final String NODE = "/api/v1/tree/register";
  private static final String READ = NODE + "?consistency=linearizable";
  private static final Duration WITHIN = Duration.ofSeconds(60);

  private final MusterClient client = new MusterClient(WITHIN);
  private final List<String> violations = new ArrayList<>();

  @TempDir Path data;

  @Test
  void isolatedOrDeposedLeaderServesNoStaleRead() throws Exception {
    Path logs = Path.of("target", "cluster-logs", "LinearizableReadsIT");
    try (MusterCluster cluster = new MusterCluster(3, data, logs)) {
      cluster.nodes().forEach(node -> node.set("muster.request.timeout", "2s"));
      cluster.start();
      readFromIsolatedLeader(cluster);
      readFromDeposedLeader(cluster);
      for (MusterProcess node : cluster.nodes()) {
        awaitValue(node, "new");
      }
    }
    assertEquals(List.of(), violations);
  }

  /** Paused followers look like a partition to the leader, which keeps its role for 2 s. */
  private void readFromIsolatedLeader(MusterCluster cluster) throws IOException {
    MusterProcess leader = leaderWithValue(cluster, "old");
    List<MusterProcess> followers = without(leader, cluster);
    followers.forEach(MusterProcess::pause);
    try {
      Response response = client.get(leader.uri(), READ);
      if (response.status() != 503) {
        violations.add("the isolated leader responded with " + response);
      }
    } finally {
      followers.forEach(MusterProcess::resume);
    }
  }

  /** The reads wait in the paused leader's sockets, and race with the news of its successor. */
  private void readFromDeposedLeader(MusterCluster cluster) throws IOException {
    MusterProcess leader = leaderWithValue(cluster, "old");
    List<Socket> connections = new ArrayList<>();
    leader.pause();
    try {
      write(without(leader, cluster).get(0), "new");
      for (int i = 0; i < 32; i++) {
        Socket connection = new Socket(leader.uri().getHost(), leader.httpPort());
        connections.add(connection);
        connection.setSoTimeout((int) WITHIN.toMillis());
        String request =
            "GET " + READ + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";
        connection.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
      }
    } finally {
      leader.resume();
    }
    for (Socket connection : connections) {
      try (connection) {
        var response =
            new String(connection.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (!response.startsWith("HTTP/1.1 503") && !response.endsWith("\r\n\r\nnew")) {
          violations.add("the deposed leader responded with " + response);
        }
      }
    }
  }

  private MusterProcess leaderWithValue(MusterCluster cluster, String value) {
    write(cluster.nodes().get(0), value);
    cluster.nodes().forEach(node -> awaitValue(node, value));
    return cluster.leader();
  }

  private void write(MusterProcess node, String value) {
    Await.until(
        WITHIN,
        () -> node.name() + " acknowledges a write",
        () -> client.put(node.uri(), NODE, value).status() < 300);
  }

  private void awaitValue(MusterProcess node, String value) {
    Await.until(
        WITHIN,
        () -> node.name() + " reads " + value,
        () -> client.get(node.uri(), READ).text().equals(value));
  }

  private static List<MusterProcess> without(MusterProcess leader, MusterCluster cluster) {
    return cluster.nodes().stream().filter(node -> node != leader).toList();
  }
}
