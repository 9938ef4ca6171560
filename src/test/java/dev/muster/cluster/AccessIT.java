package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.muster.cluster.MusterClient.Response;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that a cluster creates one bootstrap token, that all nodes accept and revoke it, and that
 * they agree on who owns a process.
 */
@Tag("extended")
class AccessIT {
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private static final MusterClient CLIENT = new MusterClient(Duration.ofSeconds(30));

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

      assertOnlyItsOwnerReportsThroughAnotherNode(cluster, token);

      cluster.nodes().forEach(MusterProcess::kill);
      cluster.start();
      awaitStatus(cluster, token, 200);

      assertEquals(409, send(cluster.nodes().get(0), "DELETE", "access/tokens/admin", token));
      String next = "{\"name\": \"next\", \"roles\": [\"admin\"]}";
      call(cluster.uris().get(1), "POST", "/api/v1/access/tokens", next, token).expect(201);
      assertEquals(200, send(cluster.nodes().get(0), "DELETE", "access/tokens/admin", token));
      awaitStatus(cluster, token, 401);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void firstTokenExistsAndWorksOnceTheNodesAreReady(int size) throws Exception {
    Path logs = Path.of("target", "cluster-logs", "AccessIT-" + size);
    try (MusterCluster cluster = new MusterCluster(size, data, logs)) {
      cluster.nodes().forEach(node -> node.set("muster.access.tokens-on-loopback", "true"));
      cluster.nodes().forEach(MusterProcess::start);
      cluster.nodes().forEach(MusterProcess::awaitReady);

      List<Path> files =
          cluster.nodes().stream().map(AccessIT::tokenFile).filter(Files::exists).toList();
      assertEquals(1, files.size(), files::toString);
      for (MusterProcess node : cluster.nodes()) {
        assertEquals(200, send(node, "GET", "ping", read(files)), node.name());
      }
    }
  }

  /** Starts a process with a read-only token on one node, and reports for it on the others. */
  private static void assertOnlyItsOwnerReportsThroughAnotherNode(
      MusterCluster cluster, String admin) throws IOException {
    String shop = "/api/v1/namespaces/shop";
    URI first = cluster.uris().get(0);
    call(first, "PUT", shop, null, admin).expect(201);
    long revision =
        call(first, "PUT", shop + "/configs/a.json", "{}", admin).expect(201).revision();
    String owner = createReader(first, admin, "owner");
    String stranger = createReader(first, admin, "stranger");
    String item = shop + "/configs/a.json";
    CLIENT.get(first, item, "Authorization", "Bearer " + owner, "Muster-Client", "a@1").expect(200);

    String report = shop + "/reports/a.json?failed=no&revision=" + revision;
    for (URI node : cluster.uris()) {
      Await.until(
          node + " has the process",
          () ->
              call(node, "GET", "/api/v1/tree/muster/processes/shop", null, admin).status() == 200);
      call(node, "PUT", report, null, stranger, "Muster-Client", "a@1").expect(403);
      call(node, "PUT", report, null, owner, "Muster-Client", "a@1").expect(200);
    }
  }

  private static String createReader(URI node, String admin, String name) throws IOException {
    String role = "{\"grants\": [{\"verbs\": [\"read\"], \"on\": \"/namespaces/shop\"}]}";
    call(node, "PUT", "/api/v1/access/roles/" + name, role, admin).expect(201);
    String token = "{\"name\": \"%1$s\", \"roles\": [\"%1$s\"]}".formatted(name);
    Response created = call(node, "POST", "/api/v1/access/tokens", token, admin).expect(201);
    return created.json().required("token").asText();
  }

  private static Response call(
      URI node, String method, String path, @Nullable String json, String token, String... more)
      throws IOException {
    List<String> headers = new ArrayList<>(List.of(more));
    headers.addAll(List.of("Authorization", "Bearer " + token, "Content-Type", "application/json"));
    return CLIENT.send(node, method, path, json, headers.toArray(String[]::new));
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
