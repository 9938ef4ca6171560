package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.backup.Backup;
import dev.muster.backup.BackupFiles;
import dev.muster.backup.BackupFormat;
import dev.muster.backup.ClusterRestore;
import dev.muster.cluster.MusterClient.Response;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.retry.RetryForever;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backs up and restores a real node. */
@Tag("extended")
class BackupIT {
  private static final String API = "/api/v1";
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final MusterClient CLIENT = new MusterClient(TIMEOUT);
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private static final String[] JSON = {"Content-Type", "application/json"};

  @TempDir static Path directory;
  private static MusterProcess node;

  @BeforeAll
  static void start() {
    node =
        new MusterProcess(
                "n1", directory.resolve("n1"), Path.of("target", "cluster-logs", "BackupIT"))
            .set("muster.secrets.keys", "test:" + Base64.getEncoder().encodeToString(new byte[32]))
            .set("muster.backup.dir", directory.resolve("scheduled").toString());
    node.start().awaitReady();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @Test
  void restoringTwiceRepeatsNoRevisionAndClientsResynchronize() throws Exception {
    String items = "/namespaces/shop/configs/";
    put("/namespaces/shop", null);
    put(items + "a.txt", "saved");
    put(items + "key.txt?secret=true", "hunter2");
    long token = acquireLock("held");
    Backup backup = download();

    try (var curator =
            CuratorFrameworkFactory.newClient(
                "127.0.0.1:" + node.zooKeeperPort(), 40_000, 5_000, new RetryForever(100));
        var cache = CuratorCache.build(curator, "/config/shop")) {
      curator.start();
      cache.start();
      for (int round = 0; round < 2; round++) {
        Response changed = put(items + "a.txt", "lost");
        Response created = put(items + "b.txt", "lost");
        awaitCached(cache, "lost", "lost");
        long highest = acquireLock("later");
        assertTrue(highest > token);

        node.kill();
        node.emptyData();
        assertTrue(ClusterRestore.restore(backup, node.data()) > highest);
        node.start().awaitReady();

        token = acquireLock("held");
        assertTrue(token > highest && token < 1L << 53, "token " + token);
        assertEquals("hunter2", get(items + "key.txt").text());
        assertEquals("restore", get("/namespaces/shop/restarts").json().path("paused").asText());
        send("PUT", items + "a.txt", "stale", "If-Match", changed.etag()).expect(412);
        assertEquals("saved", poll(items + "a.txt", changed).expect(200).text());
        poll(items + "b.txt", created).expect(404);
        String seen = Long.toString(highest);
        for (String watched : List.of(items + "a.txt", "/namespaces/shop/configs")) {
          assertEquals(
              410,
              assertThrows(
                      EventStream.StreamRejectedException.class,
                      () -> new EventStream(uri(watched), seen).close())
                  .status);
        }
        try (var stream = new EventStream(uri(items + "b.txt"), seen)) {
          String type = stream.next().type();
          assertEquals("reset", type.equals("bookmark") ? stream.next().type() : type);
        }
        awaitCached(cache, "saved", "absent");
        assertTrue(
            curator.checkExists().forPath(curator.create().forPath("/new")).getCzxid() > token);
      }
    }
  }

  @Test
  void restoresANamespaceAfterShowingTheDiff() throws Exception {
    String items = "/namespaces/edited/configs/";
    put("/namespaces/edited", null);
    put(items + "a.txt", "saved\n");
    put(items + "rotated.txt?secret=true", "first-password");
    put(items + "same.txt?secret=true", "same-password");
    Backup backup = download();
    put(items + "a.txt", "broken\n");
    put(items + "extra.txt", "extra");
    put(items + "rotated.txt", "second-password");

    Response plan =
        restore(backup, "edited", "mode=mirror&dryRun=true&diff=true&allow=secret").expect(200);
    assertEquals(
        List.of("replace", "delete", "replace", "unchanged"),
        plan.json().findValuesAsText("action"));
    assertTrue(
        plan.text().contains("-broken\\n+saved") && !plan.text().contains("password"), plan.text());
    assertEquals("broken\n", get(items + "a.txt").text());

    restore(backup, "edited", "prefix=a", "If-Match", plan.etag()).expect(200);
    assertEquals("saved\n", get(items + "a.txt").text());
    assertEquals("second-password", get(items + "rotated.txt").text());
    restore(backup, "edited", "mode=mirror", "If-Match", plan.etag()).expect(412);
    restore(backup, "edited", "mode=mirror&allow=secret").expect(200);
    assertEquals("first-password", get(items + "rotated.txt").text());
    get(items + "extra.txt").expect(404);
  }

  @Test
  void recreatesADeletedNamespaceWithSecretsSchemasAndSettings() throws Exception {
    String namespace = "/namespaces/deleted";
    String large = "x".repeat(1_000_000);
    put(namespace, "{\"description\":\"Billing\"}", JSON);
    put(namespace + "/configs/key.txt?secret=true", "hunter2");
    put(namespace + "/schemas/a.json", "{\"type\":\"object\"}", JSON);
    for (int i = 0; i < 5; i++) {
      put(namespace + "/configs/large" + i + ".txt", large);
    }
    Backup backup = download().extract("deleted", "");
    send("DELETE", namespace + "?force=true", null).expect(200);

    Response plan = restore(backup, "deleted", "dryRun=true").expect(200);
    assertEquals(6, plan.json().path("created").asInt());
    get(namespace).expect(404);
    restore(backup, "deleted", "mode=merge", "If-Match", plan.etag()).expect(200);

    assertEquals("Billing", get(namespace).json().path("description").asText());
    assertEquals("hunter2", get(namespace + "/configs/key.txt").text());
    assertTrue(Content.of(Configs.find(download().state(), "deleted", "key.txt")).isEncrypted());
    assertEquals(large, get(namespace + "/configs/large4.txt").text());
    assertEquals("schema-violation", send("PUT", namespace + "/configs/a.json", "[]", JSON).code());
    assertEquals(
        List.of("done"), auditOutcomes("action=namespace.restore&subject=namespaces/deleted"));
    assertEquals("invalid-archive", restore(backup, "other", "dryRun=true").code());
    assertEquals("invalid-archive", send("POST", namespace + "/restore", "no backup").code());
  }

  @Test
  void requiresAClusterAdministratorAndIsAudited() throws Exception {
    put(
        "/access/roles/team",
        """
        {"grants": [{"verbs": ["read"], "on": "/"}, {"verbs": ["admin", "publish"], "on": "/namespaces/team"}]}
        """,
        JSON);
    Response token =
        send("POST", "/access/tokens", "{\"name\":\"team\",\"roles\":[\"team\"]}", JSON)
            .expect(201);
    String[] team = {"Authorization", "Bearer " + token.json().path("token").asText()};
    get("/cluster/backup", team).expect(403);
    send("POST", "/namespaces/team/restore?dryRun=true", "unread", team).expect(403);
    download();
    assertEquals(Set.of("done", "refused"), Set.copyOf(auditOutcomes("action=backup.save")));
  }

  @Test
  void theScheduleSavesABackupAndReportsItsTime() throws Exception {
    Await.until(
        TIMEOUT,
        () -> "a scheduled backup",
        () -> metric(node, "muster_backup_last_success_timestamp_seconds") > 0);
    Backup saved =
        BackupFiles.read(directory.resolve("scheduled").toFile().listFiles()[0].toPath());
    assertEquals(
        saved.createdAt().getEpochSecond(),
        metric(node, "muster_backup_last_success_timestamp_seconds"));
    assertEquals(0, metric(node, "muster_backup_failures_total"));
  }

  @Test
  void aNodeThatWaitsForItsClusterReportsNoFailedBackup(@TempDir Path data) throws Exception {
    try (var cluster =
        new MusterCluster(2, data, Path.of("target", "cluster-logs", "BackupIT-waiting"))) {
      MusterProcess first = cluster.nodes().get(0);
      first.set("muster.backup.dir", data.resolve("scheduled").toString()).start().awaitStarted();
      // These reads outlast the one with which a backup would have begun.
      for (int i = 0; i < 2; i++) {
        CLIENT.get(first.uri(), API + "/namespaces?consistency=linearizable").expect(503);
      }
      cluster.start();
      Await.until(
          TIMEOUT,
          () -> "a scheduled backup",
          () -> metric(first, "muster_backup_last_success_timestamp_seconds") > 0);
      assertEquals(0, metric(first, "muster_backup_failures_total"));
    }
  }

  private static long metric(MusterProcess node, String name) throws IOException {
    String line =
        CLIENT
            .get(node.uri(), "/q/metrics")
            .text()
            .lines()
            .filter(each -> each.startsWith(name))
            .findFirst()
            .orElseThrow();
    return (long) Double.parseDouble(line.substring(line.lastIndexOf(' ')));
  }

  private static List<String> auditOutcomes(String query) throws IOException {
    return get("/audit?" + query).expect(200).json().findValuesAsText("outcome");
  }

  private static void awaitCached(CuratorCache cache, String a, String b) {
    Supplier<List<String>> cached =
        () ->
            Stream.of("a.txt", "b.txt")
                .map(name ->
                    cache
                        .get("/config/shop/" + name)
                        .map(child -> new String(child.getData(), StandardCharsets.UTF_8))
                        .orElse("absent"))
                .toList();
    Await.until(
        TIMEOUT,
        () -> "Curator has " + List.of(a, b) + " instead of " + cached.get(),
        () -> cached.get().equals(List.of(a, b)));
  }

  private static long acquireLock(String name) throws IOException {
    JsonNode session = send("POST", "/sessions", "{\"ttlSeconds\":600}", JSON).expect(201).json();
    return put(
            "/namespaces/shop/locks/" + name + "/claims/" + session.path("id").asText(),
            null,
            "Muster-Session-Secret",
            session.path("secret").asText())
        .json()
        .findValue("token")
        .asLong();
  }

  private static Backup download() throws Exception {
    Path file = directory.resolve("download.backup");
    try (InputStream body =
        HTTP.send(
                HttpRequest.newBuilder(uri("/cluster/backup")).build(),
                BodyHandlers.ofInputStream())
            .body()) {
      BackupFiles.save(file, body::transferTo);
    }
    return BackupFiles.read(file);
  }

  private static Response restore(Backup backup, String namespace, String query, String... headers)
      throws Exception {
    var bytes = new ByteArrayOutputStream();
    BackupFormat.write(backup, bytes);
    var request =
        HttpRequest.newBuilder(uri("/namespaces/" + namespace + "/restore?" + query))
            .timeout(TIMEOUT)
            .POST(BodyPublishers.ofByteArray(bytes.toByteArray()));
    var response =
        HTTP.send(
            (headers.length == 0 ? request : request.headers(headers)).build(),
            BodyHandlers.ofString());
    return new Response(node.uri(), response.statusCode(), response.headers(), response.body());
  }

  private static Response poll(String path, Response known) throws IOException {
    return get(path, "If-None-Match", known.etag(), "Prefer", "wait=10");
  }

  private static Response get(String path, String... headers) throws IOException {
    return send("GET", path, null, headers);
  }

  private static Response put(String path, String body, String... headers) throws IOException {
    return send("PUT", path, body, headers).expect(200, 201);
  }

  private static Response send(String method, String path, String body, String... headers)
      throws IOException {
    return CLIENT.send(node.uri(), method, API + path, body, headers);
  }

  private static URI uri(String path) {
    return node.uri().resolve(API + path);
  }
}
