package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cluster.MusterClient.Response;
import dev.muster.config.secret.TestMasterKeys;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Takes a secret through its life cycle, then searches all responses and all of the nodes' files
 * for it, in plain text and in common encodings.
 */
@Tag("extended")
class SecretsIT {
  private static final String PASSWORD = "s3cr/t+horse battery-staple";

  /** A value that is not secret. The search must find it, which shows that the search works. */
  private static final String PLAIN = "pl41n/t+donkey cushion-paper";

  private static final String SHOP = "/api/v1/namespaces/shop";
  private static final String DB = SHOP + "/configs/db.yaml";

  /** Path fragments of the endpoints that take JSON. */
  private static final List<String> JSON =
      List.of("/access/", "/metadata/", "/change-requests", "/effective/", "/poll");

  /** The event streams that cover the secret. */
  private static final List<String> STREAMS =
      List.of(SHOP + "/configs?content=true", DB + "?content=true", "/api/v1/tree?recursive=true");

  /** A proposed change that would copy the secret into an item that is not secret. */
  private static final String LEAKING_CHANGE =
      """
      {"changes": [{"item": "web/application.yaml",
        "content": "muster.include: db.yaml\\nseen: x-${password}"}]}
      """;

  /** The endpoints that return the secret to a caller with the reveal permission. */
  private static final List<String> REVEALING =
      List.of(
          "/configs/{item}",
          "/properties/{item}",
          "/diff/{item}",
          "/effective/{app}",
          "/rollouts/{item}",
          "{namespace}/snapshot",
          "{namespace}/snapshot/standby");

  private static final Duration SNAPSHOT_WITHIN = Duration.ofSeconds(60);

  private final MusterClient client = new MusterClient(Duration.ofSeconds(20));
  private MusterCluster cluster;

  /** The node that receives the requests. */
  private MusterProcess node;

  private String admin;

  @TempDir private Path folder;

  @Test
  void neverLeaksPlaintext() throws Exception {
    Path keys = folder.resolve("keys");
    Files.writeString(keys, TestMasterKeys.text("2026a"));
    Path logs = Path.of("target", "cluster-logs", "SecretsIT");
    try (MusterCluster started = new MusterCluster(3, folder, logs)) {
      cluster = started;
      node = cluster.nodes().get(0);
      for (MusterProcess each : cluster.nodes()) {
        each.set("muster.secrets.key-file", keys.toString());
        each.set("muster.access.tokens-on-loopback", "true");
        each.set("muster.data.snapshot-log-bytes", "1048576");
      }
      cluster.start();
      admin = bootstrapToken();
      String reader = createToken("reader");
      send("PUT", SHOP, "").expect(201);
      List<EventStream> streams = new ArrayList<>();
      for (String path : STREAMS) {
        streams.add(stream(admin, path));
        streams.add(stream(reader, path));
      }
      runSecretLifeCycle();
      checkEvents(streams);
      checkZnodes();
      checkGetEndpoints(reader, List.of());
      checkGetEndpoints(admin, REVEALING);
      String editor = "{\"grants\":[{\"verbs\":[\"read\",\"publish\",\"approve\"],\"on\":\"/\"}]}";
      send("PUT", "/api/v1/access/roles/editor", editor).expect(201);
      checkPostEndpoints(createToken("editor"));
      awaitSnapshots();
      assertEquals("password: " + PASSWORD + "\n", getAs(admin, DB).expect(200).text());

      cluster
          .nodes()
          .forEach(
              MusterProcess::kill); // The files that remain are what a disk backup would contain.
      assertEquals(List.of(), findFilesContaining(PASSWORD, folder));
      assertEquals(List.of(), findFilesContaining(PASSWORD, logs));
      List<String> plain = findFilesContaining(PLAIN, folder);
      assertTrue(plain.stream().anyMatch(SecretsIT::isSnapshot), plain::toString);
      assertTrue(plain.stream().anyMatch(file -> !isSnapshot(file)), plain::toString);

      cluster.start();
      awaitTokenAccepted(admin);
      Response afterRestart = getAs(admin, DB + "?consistency=linearizable").expect(200);
      assertEquals("password: " + PASSWORD + "\n", afterRestart.text());
    }
  }

  private String bootstrapToken() throws IOException {
    List<Path> files =
        cluster.nodes().stream().map(each -> each.data().resolve("admin-token")).toList();
    Await.until(
        MusterProcess.READY_WITHIN,
        () -> "the first token",
        () -> files.stream().anyMatch(Files::exists));
    Path file = files.stream().filter(Files::exists).findFirst().orElseThrow();
    String token = Files.readString(file).strip();
    awaitTokenAccepted(token);
    return token;
  }

  private void awaitTokenAccepted(String token) {
    Await.until(
        MusterProcess.READY_WITHIN,
        () -> "the token is accepted",
        () -> {
          try {
            return getAs(token, "/api/v1/ping").status() == 200;
          } catch (IOException notYet) {
            return false;
          }
        });
  }

  private String createToken(String role) throws IOException {
    String body = "{\"name\":\"%s\",\"roles\":[\"%s\"]}".formatted(role, role);
    return send("POST", "/api/v1/access/tokens", body).expect(201).json().get("token").asText();
  }

  private Response getAs(String token, String path) throws IOException {
    return client.get(node.uri(), path, "Authorization", "Bearer " + token);
  }

  /**
   * Sends a write as the administrator and checks that the response does not contain the secret.
   */
  private Response send(String method, String path, String body) throws IOException {
    Response response = send(admin, method, path, body);
    assertEquals(List.of(), findEncodings(PASSWORD, response.text()), () -> path + ": " + response);
    return response;
  }

  private Response send(String token, String method, String path, String body) throws IOException {
    return client.send(
        node.uri(),
        method,
        path,
        body,
        "Authorization",
        "Bearer " + token,
        "Content-Type",
        method.equals("PATCH")
            ? "application/merge-patch+json"
            : JSON.stream().anyMatch(path::contains)
                ? "application/json"
                : path.contains("/properties/") ? "text/plain" : "application/octet-stream");
  }

  /** Applies every kind of change to the secret. */
  private void runSecretLifeCycle() throws IOException {
    send("PUT", SHOP + "/configs/plain.yaml", "text: " + PLAIN).expect(201);
    send("PUT", SHOP + "/configs/web/application.yaml", "muster.include: db.yaml").expect(201);
    send("PUT", DB + "?secret=true", "password: " + PASSWORD + "\n").expect(201);
    send("PUT", DB, "password: old-" + PASSWORD + "\nuser: ann\n").expect(200);
    send("PATCH", DB, "{\"password\":\"" + PASSWORD + "\"}").expect(200);
    send("PUT", SHOP + "/properties/db.yaml?key=user", PASSWORD).expect(200);
    send("PUT", SHOP + "/metadata/db.yaml", "{\"owner\":\"ann\"}").expect(200);
    send("PUT", SHOP + "/rollouts/db.yaml?percent=50", "password: new-" + PASSWORD).expect(201);
    failToApply();
    send("POST", SHOP + "/rollouts/db.yaml?promote=true", "").expect(200);
    send("DELETE", DB, "").expect(200);
    send("POST", SHOP + "/history/db.yaml?rollback=1", "").expect(201);
    String body = "{\"item\":\"db.yaml\",\"content\":\"password: asked-" + PASSWORD + "\"}";
    send("POST", SHOP + "/change-requests", "{\"changes\":[" + body + "]}").expect(201);
    send("PUT", SHOP + "/rollouts/db.yaml?percent=0", "password: next-" + PASSWORD).expect(201);
    send("PUT", "/api/v1/namespaces/other", "").expect(201);
    send("POST", "/api/v1/namespaces/other/copy?from=shop&allow=secret", "").expect(200);
  }

  /** Reports a failure that quotes the secret, as a parser's error message might. */
  private void failToApply() throws IOException {
    Response rollout = getAs(admin, SHOP + "/rollouts/db.yaml").expect(200);
    long revision = rollout.json().path("rollout").path("revision").asLong();
    String reason = URLEncoder.encode("no number: \"" + PASSWORD + "\"", StandardCharsets.UTF_8);
    String report = SHOP + "/reports/db.yaml?revision=" + revision + "&failed=" + reason;
    client
        .put(node.uri(), report, "", "Authorization", "Bearer " + admin, "Muster-Client", "web")
        .expect(200);
    Await.until(
        Duration.ofSeconds(60),
        () -> "the rollout is halted",
        () -> getAs(admin, SHOP + "/rollouts/db.yaml").text().contains("The reason is not stored"));
  }

  private EventStream stream(String token, String path) throws IOException {
    return new EventStream(
        URI.create("http://" + token + "@127.0.0.1:" + node.httpPort() + path), null);
  }

  /** Checks the events that the streams delivered while the secret was changed. */
  private void checkEvents(List<EventStream> streams) throws IOException {
    long last = getAs(admin, DB).expect(200).modifiedRevision();
    StringBuilder received = new StringBuilder();
    for (EventStream stream : streams) {
      try (stream) {
        for (long seen = 0; seen < last; ) {
          EventStream.Event event = stream.next();
          assertNotNull(event, received::toString);
          received.append(event).append('\n');
          seen = event.id().isEmpty() ? 0 : Long.parseLong(event.id());
        }
      }
    }
    assertEquals(List.of(), findEncodings(PASSWORD, received.toString()));
    assertNotEquals(List.of(), findEncodings(PLAIN, received.toString()));
  }

  /** Checks every znode that the administrator can read over the ZooKeeper protocol. */
  private void checkZnodes() throws Exception {
    ByteArrayOutputStream allData = new ByteArrayOutputStream();
    try (ZooKeeperClient connected =
        new ZooKeeperClient(new ZooKeeperRoute(cluster, node), 30_000)) {
      ZooKeeper client = connected.client();
      client.addAuthInfo("muster", admin.getBytes(StandardCharsets.UTF_8));
      assertNotNull(client.exists("/config/shop/db.yaml", false));
      Deque<String> paths = new ArrayDeque<>(List.of("/"));
      while (!paths.isEmpty()) {
        String path = paths.remove();
        if (path.equals("/config/shop/db.yaml")) {
          assertThrows(
              KeeperException.NoAuthException.class, () -> client.getData(path, false, null));
          continue;
        }
        byte[] data = client.getData(path, false, null);
        if (data != null) {
          allData.writeBytes(data);
        }
        for (String child : client.getChildren(path, false)) {
          paths.add((path.equals("/") ? "" : path) + "/" + child);
        }
      }
    }
    assertEquals(List.of(), findEncodings(PASSWORD, allData.toString(StandardCharsets.ISO_8859_1)));
    assertNotEquals(List.of(), findEncodings(PLAIN, allData.toString(StandardCharsets.ISO_8859_1)));
  }

  /** Checks every GET endpoint in the OpenAPI document, except the excluded ones. */
  private void checkGetEndpoints(String token, List<String> excluded) throws IOException {
    JsonNode paths = getAs(token, "/q/openapi?format=json").expect(200).json().get("paths");
    int successes = 0;
    for (Map.Entry<String, JsonNode> path : paths.properties()) {
      if (!path.getValue().has("get") || excluded.stream().anyMatch(path.getKey()::endsWith)) {
        continue;
      }
      for (String target : requestsFor(path.getKey())) {
        Response response = getAs(token, target);
        successes += response.status() == 200 ? 1 : 0;
        assertEquals(
            List.of(), findEncodings(PASSWORD, response.text()), () -> target + ": " + response);
      }
    }
    assertTrue(successes > 30, "successful responses: " + successes);
  }

  /** Checks the POST queries. A caller without the reveal permission must never get the secret. */
  private void checkPostEndpoints(String editor) throws IOException {
    Map<String, String> revealing =
        Map.of(
            SHOP + "/diff/db.yaml",
            "password: guess",
            SHOP + "/effective/web?as=properties",
            LEAKING_CHANGE,
            SHOP + "/effective/web?diff=true",
            LEAKING_CHANGE,
            "/api/v1/poll",
            "{\"content\":true,\"items\":[{\"namespace\":\"shop\",\"name\":\"db.yaml\"}]}");
    for (Map.Entry<String, String> target : revealing.entrySet()) {
      Response revealed = send(admin, "POST", target.getKey(), target.getValue()).expect(200);
      assertNotEquals(
          List.of(), findEncodings(PASSWORD, revealed.text()), () -> target + ": " + revealed);
      Response response = send(editor, "POST", target.getKey(), target.getValue());
      assertEquals(
          List.of(), findEncodings(PASSWORD, response.text()), () -> target + ": " + response);
    }
    String copy = "/api/v1/namespaces/other/copy?from=shop&dryRun=true&diff=true";
    String body = "{\"changes\":[{\"item\":\"db.yaml\",\"content\":\"password: [\"}]}";
    String request = SHOP + "/change-requests/1?action=";
    for (String token : List.of(editor, admin)) {
      for (String target : List.of(copy, request + "rebase", request + "approve&version=1")) {
        Response response = send(token, "POST", target, "");
        assertEquals(
            List.of(), findEncodings(PASSWORD, response.text()), () -> target + ": " + response);
      }
      Response rejected = send(token, "POST", SHOP + "/change-requests", body).expect(422);
      assertEquals(List.of(), findEncodings(PASSWORD, rejected.text()), rejected::toString);
    }
  }

  private static List<String> requestsFor(String path) {
    String target = path.replace("{namespace}", "shop").replace("{item}", "db.yaml");
    List<String> all = new ArrayList<>();
    if (path.endsWith("/stream") || path.endsWith("/sign-on")) {
      return all; // These keep a session alive or redirect.
    }
    if (path.contains("/tree/")) {
      for (String node :
          List.of(
              "config/shop/db.yaml",
              "history/shop/db.yaml/r0000000000",
              "muster/rollouts/shop/db.yaml/content",
              "muster/change-requests/shop",
              "muster/secrets/shop/000000001")) {
        all.add("/api/v1/tree/" + node);
      }
      return all;
    }
    target = target.replace("{app}", "web").replace("{number}", "1").replaceAll("\\{[a-z]+}", "x");
    all.add(target);
    for (String query :
        List.of(
            "content=true",
            "release=1",
            "key=password",
            "prefix=pass",
            "as=properties",
            "from=1&to=2",
            "searchContent=s3cr",
            "limit=100")) {
      all.add(target + "?" + query);
    }
    return all;
  }

  /** Writes until every node has taken a snapshot. */
  private void awaitSnapshots() {
    String filling = "x".repeat(200_000);
    for (MusterProcess each : cluster.nodes()) {
      Await.until(
          SNAPSHOT_WITHIN,
          () -> each.name() + " has a snapshot",
          () -> { // Throws, and is retried, if a file is renamed during the search.
            if (findFilesContaining(PLAIN, each.data()).stream().anyMatch(SecretsIT::isSnapshot)) {
              return true;
            }
            send("PUT", SHOP + "/configs/filling", filling + System.nanoTime());
            return false;
          });
    }
  }

  private static boolean isSnapshot(String file) {
    return file.contains(".snap");
  }

  /** Returns the files that contain the text in any encoding. */
  private static List<String> findFilesContaining(String text, Path folder) throws IOException {
    List<String> matches = new ArrayList<>();
    List<Path> files;
    try (Stream<Path> all = Files.walk(folder)) {
      files = all.filter(Files::isRegularFile).toList();
    }
    for (Path file : files) {
      String content = Files.readString(file, StandardCharsets.ISO_8859_1);
      findEncodings(text, content)
          .forEach(encoding -> matches.add(file.getFileName() + ": " + encoding));
    }
    return matches;
  }

  /** Returns the encodings of {@code text}, including the plain one, that occur in the haystack. */
  private static List<String> findEncodings(String text, String haystack) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    TreeSet<String> encodings = new TreeSet<>();
    encodings.add(text);
    encodings.add(URLEncoder.encode(text, StandardCharsets.UTF_8));
    encodings.add(URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20"));
    encodings.add(text.replace("/", "\\/"));
    encodings.add(HexFormat.of().formatHex(bytes));
    for (int skipped = 0; skipped < 3; skipped++) { // Base64 output depends on the offset modulo 3.
      byte[] rest = Arrays.copyOfRange(bytes, skipped, bytes.length);
      String encoded = Base64.getEncoder().withoutPadding().encodeToString(rest);
      encodings.add(encoded.substring(0, encoded.length() - 2));
    }
    return encodings.stream().filter(haystack::contains).toList();
  }
}
