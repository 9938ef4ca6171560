package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a cluster creates one bootstrap token, and that all nodes accept and revoke it. */
@Tag("extended")
class AccessIT {
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  @TempDir Path data;

  @Test
  void createsOneBootstrapTokenThatSurvivesRestarts() throws Exception {
    Path logs = Path.of("target", "cluster-logs", "AccessIT");
    try (MusterCluster cluster = new MusterCluster(3, data, logs)) {
      cluster.nodes().forEach(node -> node.set("muster.access.tokens-on-loopback", "true"));
      MusterProcess firstNode = cluster.nodes().get(0).start();
      Path proposal = firstNode.data().resolve("admin-token.pending");
      Await.until(
          MusterProcess.READY_WITHIN, () -> "a token is proposed", () -> Files.exists(proposal));
      assertFalse(
          Files.exists(tokenFile(firstNode)), "A token that is not valid yet must not be offered.");
      cluster.start();
      List<Path> files = cluster.nodes().stream().map(AccessIT::tokenFile).toList();
      Await.until(
          MusterProcess.READY_WITHIN,
          () -> "one node stores the bootstrap token: " + files,
          () -> {
            List<Path> existing = files.stream().filter(Files::exists).toList();
            return existing.size() == 1
                && send(cluster.nodes().get(0), "GET", "ping", read(existing)) == 200;
          });
      String token = read(files);
      awaitStatus(cluster, token, 200);

      cluster.nodes().forEach(MusterProcess::kill);
      cluster.start();
      awaitStatus(cluster, token, 200);

      assertEquals(200, send(cluster.nodes().get(0), "DELETE", "access/tokens/admin", token));
      awaitStatus(cluster, token, 401);
    }
  }

  private static Path tokenFile(MusterProcess node) {
    return node.data().resolve("admin-token");
  }

  private static String read(List<Path> files) {
    for (Path file : files) {
      try {
        return Files.readString(file).strip();
      } catch (IOException missing) {
        // Another node holds the token.
      }
    }
    return "";
  }

  private static void awaitStatus(MusterCluster cluster, String token, int status) {
    for (MusterProcess node : cluster.nodes()) {
      Await.until(
          MusterProcess.READY_WITHIN,
          () -> node.name() + " returns " + status,
          () -> send(node, "GET", "namespaces", token) == status);
    }
  }

  private static int send(MusterProcess node, String method, String path, String token) {
    HttpRequest request =
        HttpRequest.newBuilder(node.uri().resolve("/api/v1/" + path))
            .timeout(Duration.ofSeconds(10))
            .header("Authorization", "Bearer " + token)
            .method(method, HttpRequest.BodyPublishers.noBody())
            .build();
    try {
      return HTTP.send(request, BodyHandlers.discarding()).statusCode();
    } catch (IOException unreachable) {
      return 0;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return 0;
    }
  }
}
