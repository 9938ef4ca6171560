package dev.muster.gitsource;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.cluster.Await;
import dev.muster.cluster.MusterClient;
import dev.muster.cluster.MusterProcess;
import dev.muster.config.secret.TestMasterKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Push hooks from a real Gitea. The sources poll once a day, so only a hook makes them sync. */
@Tag("release")
class PushHooksIT {
  private static final String SECRET = "hunter2";
  private static final MusterClient CLIENT = new MusterClient(Duration.ofSeconds(30));

  @TempDir static Path root;
  private static Gitea gitea;
  private static MusterProcess node;

  @BeforeAll
  static void start() throws IOException {
    Path keys = Files.writeString(root.resolve("keys"), TestMasterKeys.text("a"));
    node = new MusterProcess("n1", root.resolve("data"), root);
    node.set("muster.secrets.key-file", keys.toString())
        .set("muster.outbound.allow", "127.0.0.1/32")
        .start();
    gitea = new Gitea(root.resolve("gitea"));
    gitea.awaitReady();
    node.awaitReady();
    gitea.create("user/repos", Map.of("name", "config", "auto_init", true));
  }

  @AfterAll
  static void stop() {
    node.close();
    if (gitea != null) {
      gitea.close();
    }
  }

  /** Makes a new namespace follow the repository, and returns the path of its source. */
  private static String follow(String namespace, String secret) throws IOException {
    String source = "/api/v1/namespaces/" + namespace + "/source";
    CLIENT.put(node.uri(), "/api/v1/namespaces/" + namespace, null).expect(201);
    var settings =
        Map.of("url", gitea.cloneUrl("config"), "intervalSeconds", 86_400, "webhookSecret", secret);
    Await.until(
        "sources are enabled",
        () -> CLIENT.putJson(node.uri(), source, settings).expect(201, 422).status() == 201);
    await(source, "/state", "synced");
    return source;
  }

  private static void await(String source, String field, String value) {
    Await.until(
        Duration.ofSeconds(60),
        () -> field + " of " + source + " is " + value + ": " + node.output(),
        () -> CLIENT.get(node.uri(), source).json().at(field).asText().equals(value));
  }

  @Test
  void everyKindOfGiteaHookStartsASync() throws IOException {
    Map<String, Map<String, String>> hooks = new HashMap<>();
    for (String type : List.of("json", "form")) {
      for (String secret : List.of("", SECRET)) {
        String source = follow(type + secret, secret);
        String url = node.uri().resolve(source + "/webhook").toString();
        hooks.put(source, Map.of("url", url, "content_type", type, "secret", secret));
      }
    }
    for (Map<String, String> config : hooks.values()) {
      gitea.create(
          "repos/ann/config/hooks", Map.of("type", "gitea", "active", true, "config", config));
    }
    var file = Map.of("content", "YTogMQ==", "message", "Größe: 100% + a&b");
    String commit =
        gitea.create("repos/ann/config/contents/a.yaml", file).at("/commit/sha").asText();
    hooks.keySet().forEach(source -> await(source, "/commit/id", commit));
  }

  @Test
  void verifiesAnEventOfGitHubsLargestSize() throws IOException, GeneralSecurityException {
    String webhook = follow("large", SECRET) + "/webhook";
    String event = "x".repeat(25_000_000);
    Mac mac = Mac.getInstance("HmacSHA256");
    mac.init(new SecretKeySpec(SECRET.getBytes(UTF_8), "HmacSHA256"));
    String signature = "sha256=" + HexFormat.of().formatHex(mac.doFinal(event.getBytes(UTF_8)));
    post(webhook, event, signature).expect(202);
    assertEquals("invalid-signature", post(webhook, event + "x", signature).code());
    assertEquals("invalid-signature", post(webhook, "{}", "sha256=").code());
    assertEquals("invalid-signature", post(webhook, null, signature).code());
    assertEquals("[\"*\"]", post("/ns/large/spring/monitor", event, signature).json().toString());
    post("/ns/large/spring/monitor", event + "x", signature).expect(403);
  }

  private static MusterClient.Response post(String path, String event, String signature)
      throws IOException {
    return CLIENT.send(node.uri(), "POST", path, event, "X-Hub-Signature-256", signature);
  }
}
