package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.gitsource.git.GitDaemon;
import dev.muster.gitsource.git.TestRepository;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** A Git source with a running canary, an aborted commit and a rolled-back one. */
final class UpgradedGitSource implements AutoCloseable {
  private static final String NS = "/api/v1/namespaces/git";

  private final MusterClient client;
  private final GitDaemon daemon;
  private final TestRepository repository;
  private final long canaryRevision;

  UpgradedGitSource(MusterClient client, URI node, Path directory) throws IOException {
    this.client = client;
    daemon = new GitDaemon(directory);
    repository = new TestRepository(directory, "config");
    client.put(node, NS, null).expect(201);
    repository.commit("First", "cart.yml", "a: 1", "till.yml", "a: 1", "gate.yml", "a: 1");
    client
        .putJson(
            node,
            NS + "/source",
            Map.of("url", daemon.url("config"), "rollout", Map.of("steps", "10:1h,100")))
        .expect(201);
    awaitCanary(node, "cart.yml");
    post(node, "/rollouts/cart.yml?promote=true");
    push(node, "cart.yml", "a: 2");
    post(node, "/rollouts/cart.yml?promote=true");
    post(node, "/history/cart.yml?rollback=1");
    push(node, "till.yml", "a: 2");
    client.delete(node, NS + "/rollouts/till.yml").expect(200);
    canaryRevision = push(node, "gate.yml", "a: 2");
  }

  private void post(URI node, String path) throws IOException {
    client.send(node, "POST", NS + path, null).expect(200, 201);
  }

  private long push(URI node, String file, String content) throws IOException {
    repository.commit("Change", file, content);
    return awaitCanary(node, file);
  }

  private long awaitCanary(URI node, String file) throws IOException {
    Await.until(
        "a canary of " + file,
        () ->
            client.send(node, "POST", NS + "/source/sync", null).status() < 500
                && client.get(node, NS + "/rollouts/" + file).status() == 200);
    return client.get(node, NS + "/rollouts/" + file).json().at("/rollout/revision").asLong();
  }

  /** Syncs a commit without changes, and checks that the canary runs on and nothing else starts. */
  void assertUnchanged(URI node) throws IOException {
    repository.commit("Nothing");
    Await.until(
        "the sync ends",
        () ->
            client
                .send(node, "POST", NS + "/source/sync", null)
                .json()
                .path("state")
                .asText()
                .equals("rolling-out"));
    JsonNode rollouts = client.get(node, NS + "/rollouts").expect(200).json().path("rollouts");
    assertEquals(
        List.of("gate.yml running " + canaryRevision),
        rollouts
            .valueStream()
            .map(at ->
                at.path("name").asText()
                    + " "
                    + at.path("state").asText()
                    + " "
                    + at.path("revision"))
            .toList());
    assertEquals("a: 1", client.get(node, NS + "/configs/cart.yml").text());
    assertEquals("a: 1", client.get(node, NS + "/configs/till.yml").text());
  }

  /** Checks that a fix starts beside the canary, and that the rolled-back file stays as it is. */
  void assertFixRunsInParallel(URI node) throws IOException {
    push(node, "till.yml", "a: 3");
    JsonNode changes = client.get(node, NS + "/source").json().path("changes");
    assertEquals(
        List.of("cart.yml rolled-back", "gate.yml rolling-out", "till.yml rolling-out"),
        changes
            .valueStream()
            .map(at -> at.at("/items/0").asText() + " " + at.path("state").asText())
            .sorted()
            .toList());
    assertEquals(canaryRevision, awaitCanary(node, "gate.yml"));
  }

  @Override
  public void close() {
    daemon.close();
  }
}
