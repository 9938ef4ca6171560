package dev.muster.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.config.secret.TestMasterKeys;
import dev.muster.gitsource.git.GitDaemon;
import dev.muster.gitsource.git.GitSshServer;
import dev.muster.gitsource.git.GitSshServer.SshKey;
import dev.muster.gitsource.git.TestRepository;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Git sources in a real cluster. They poll once a day, so only triggers and elections sync. */
@Tag("extended")
class GitSourceIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String SECRET = "webhook-hunter2";

  @TempDir static Path root;
  private static MusterCluster cluster;

  private final MusterClient client = new MusterClient(Duration.ofSeconds(20));

  @BeforeAll
  static void start() throws IOException {
    Path keys = Files.writeString(root.resolve("keys"), TestMasterKeys.text("a"));
    cluster =
        new MusterCluster(
            3, root.resolve("data"), Path.of("target", "cluster-logs", "GitSourceIT"));
    for (MusterProcess node : cluster.nodes()) {
      node.set("muster.secrets.key-file", keys.toString())
          .set("muster.outbound.allow", "127.0.0.1/32");
    }
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static URI follower() {
    MusterProcess leader = cluster.leader();
    return cluster.nodes().stream()
        .filter(node -> node != leader && node.isAlive())
        .findFirst()
        .orElseThrow()
        .uri();
  }

  private void follow(URI node, String namespace, Map<String, ?> source) throws IOException {
    client.put(node, namespace, null).expect(200, 201);
    Await.until(
        TIMEOUT,
        () -> "all members support sources",
        () -> client.putJson(node, namespace + "/source", source).status() != 422);
    await(node, namespace, "/state", "synced");
  }

  private JsonNode source(URI node, String namespace) throws IOException {
    return client.get(node, namespace + "/source?consistency=linearizable").expect(200).json();
  }

  private void await(URI node, String namespace, String field, String value) {
    String[] last = {""};
    Await.until(
        TIMEOUT,
        () -> field + " is " + value + " in " + last[0],
        () -> {
          var response = client.get(node, namespace + "/source");
          last[0] = response.text();
          return response.json().at(field).asText().equals(value);
        });
  }

  @Test
  void servesSpringClientsByCommit() throws IOException {
    cluster.start();
    URI node = follower();
    var repository = new TestRepository(root, "spring");
    String first = repository.commit("First", "cart.yml", "size: 1", "notes.txt", "hello");
    repository.git("branch", "staging");
    try (var daemon = new GitDaemon(root)) {
      for (var ref : Map.of("default", "main", "staging", "staging").entrySet()) {
        follow(
            node,
            "/api/v1/namespaces/" + ref.getKey(),
            Map.of("url", daemon.url("spring"), "ref", ref.getValue(), "intervalSeconds", 86_400));
      }
      assertEquals(first, version(node, "/spring/cart/default/" + first));
      String second = repository.commit("Second", "cart.yml", "size: 2");
      repository.git("branch", "-f", "staging");
      var notified = client.send(node, "POST", "/spring/monitor", "path=cart-prod.yml");
      assertEquals("[\"cart-prod\",\"cart\"]", notified.expect(200).json().toString());
      for (String label : List.of("", "/staging", "/" + second, "/" + second.substring(0, 7))) {
        assertEquals(second, version(node, "/spring/cart/default" + label));
      }
      for (String path : List.of("cart/default/%s", "%s/cart-default.yml", "cart/a/%s/notes.txt")) {
        client.get(node, "/spring/" + path.replace("%s", second)).expect(200);
        client.get(node, "/spring/" + path.replace("%s", first)).expect(404);
      }
      String event = "{\"commits\": [{\"modified\": [\"a/application.yml\"]}]}";
      assertEquals(
          "[\"*\"]", client.send(node, "POST", "/spring/monitor", event).json().toString());
    }
    var failed = client.send(node, "POST", "/api/v1/namespaces/default/source/sync", null);
    assertEquals("sync-failed", failed.expect(409).json().path("code").asText());
    JsonNode listed = client.get(node, "/api/v1/sources?failed=true").expect(200).json();
    assertEquals(List.of("default"), listed.findValuesAsText("namespace"));
    assertTrue(client.get(node, "/q/metrics").text().contains("muster_sources_failed 1.0"));
    assertEquals("size: 2\n", client.get(node, "/spring/cart-default.yml").text());
  }

  private String version(URI node, String path) throws IOException {
    return client.get(node, path).expect(200).json().path("version").asText();
  }

  @Test
  void followsOverSshAcrossLeaderKillsAndOpensOneRequest() throws IOException {
    cluster.start();
    String shop = "/api/v1/namespaces/shop";
    var repository = new TestRepository(root, "shop");
    repository.commit("First", "a.yaml", "a: 1");
    SshKey key = SshKey.generate(root, "ed25519");
    URI node = follower();
    try (var ssh = new GitSshServer(root, key, List.of(key))) {
      follow(
          node,
          shop,
          Map.of(
              "url", ssh.url("shop"),
              "sshKey", key.privateKey(),
              "hostKeys", key.publicKey(),
              "webhookSecret", SECRET,
              "intervalSeconds", 86_400));
      client.putJson(node, shop, Map.of("approvals", 1)).expect(200);
      String second = repository.commit("Second", "a.yaml", "a: 2");
      String webhook = shop + "/source/webhook";
      client.send(node, "POST", webhook, "{}").expect(403);
      client.send(node, "POST", webhook, "{}", "X-Gitlab-Token", "wrong").expect(403);
      client.send(node, "POST", "/ns/shop/spring/monitor", "{}", "X-Gitlab-Token", "x").expect(403);
      client.send(node, "POST", webhook, "{}", "X-Gitlab-Token", SECRET).expect(202);
      await(node, shop, "/proposed/id", second);
      client.send(node, "POST", shop + "/source/sync", null).expect(202);

      String third = repository.commit("Third", "a.yaml", "a: 3");
      cluster.leader().kill();
      await(node, shop, "/proposed/id", third);
      assertEquals(1, source(node, shop).path("request").asInt());
      client.get(node, shop + "/change-requests/2").expect(404);
      assertEquals("a: 1", client.get(node, shop + "/configs/a.yaml").text());
    }
    assertTrue(source(node, shop).path("hasCredential").asBoolean());
    StringBuilder everything = new StringBuilder(source(node, shop).toString());
    cluster.nodes().forEach(each -> everything.append(each.output()));
    try (Stream<Path> files = Files.walk(root.resolve("data"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        everything.append(new String(Files.readAllBytes(file), UTF_8));
      }
    }
    assertTrue(everything.indexOf("Third") >= 0);
    assertFalse(everything.indexOf(SECRET) >= 0 || everything.indexOf("PRIVATE KEY") >= 0);
  }
}
