package dev.muster.cli.migrate;

import static dev.muster.cli.CliFixture.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.bridge.follow.ConsulAgent;
import dev.muster.cluster.Await;
import dev.muster.cluster.MusterClient;
import dev.muster.cluster.MusterCluster;
import dev.muster.cluster.MusterProcess;
import dev.muster.cluster.Ports;
import dev.muster.config.secret.TestMasterKeys;
import dev.muster.outbound.RecordingProxy;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the documented procedure against a cluster, also with a real Consul and a failover. */
@Tag("release")
class MigrateIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String SERVICE =
      """
      {"ID": "web-%1$d", "Name": "web", "Address": "127.0.0.1", "Port": %1$d, "Tags": ["blue"],
       "Meta": {"team": "shop"}}\
      """;

  @TempDir static Path root;
  private static MusterCluster cluster;

  private final MusterClient http = new MusterClient(Duration.ofSeconds(20));
  private URI node;

  @BeforeAll
  static void start() throws IOException {
    Path keys = Files.writeString(root.resolve("keys"), TestMasterKeys.text("a"));
    cluster =
        new MusterCluster(3, root.resolve("data"), Path.of("target", "cluster-logs", "MigrateIT"));
    for (MusterProcess each : cluster.nodes()) {
      each.set("muster.secrets.key-file", keys.toString())
          .set("muster.outbound.allow", "127.0.0.1/32")
          .set("muster.checks.allow", "127.0.0.1/32");
    }
    cluster.start();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @BeforeEach
  void chooseFollower() {
    MusterProcess leader = cluster.leader();
    node =
        cluster.nodes().stream()
            .filter(each -> each != leader && each.isAlive())
            .findFirst()
            .orElseThrow()
            .uri();
    Await.until(
        TIMEOUT,
        () -> "all members support bridges",
        () ->
            http.get(node, "/api/v1/cluster/settings")
                .text()
                .toLowerCase(Locale.ROOT)
                .contains("bridges"));
  }

  @Test
  void followsConsulThroughFailoverUntilTheCutOver() throws IOException {
    try (var consul = new ConsulAgent(root)) {
      consul.put("app/db.json?flags=7", "{broken");
      consul.put("app/", "");
      consul.put("gone", "1");
      consul.put("edited", "1");
      consul.put("job/.lock?flags=3304740253564472344", "");
      consul.call("PUT", "/v1/agent/service/register", SERVICE.formatted(1001));
      http.put(node, "/v1/agent/service/register", SERVICE.formatted(1002)).expect(200);

      String migrate = "migrate consul --from " + consul.url();
      assertContains("Everything compared is equal.", muster(0, migrate));

      http.put(node, "/v1/kv/edited", "mine").expect(200);
      cluster.leader().kill();
      chooseFollower(); // The node in use may have become the leader.
      consul.put("edited", "2");
      consul.delete("gone");
      Await.until(
          TIMEOUT,
          () -> "the new leader has followed the deletion",
          () -> http.get(node, "/v1/kv/gone").status() == 404);
      assertContains("edited: Edited on Muster", muster(3, "bridge cut-over consul"));

      muster(0, "bridge cut-over consul --anyway");
      consul.put("late", "1");
      consul.call("PUT", "/v1/agent/service/register", SERVICE.formatted(1003));
      Await.until(
          TIMEOUT,
          () -> "instances are still copied",
          () -> http.get(node, "/v1/health/service/web").json().size() == 3);
      muster(0, migrate);
      assertContains("only on the old server: 2", muster(3, "bridge delete consul"));
      assertEquals(3, http.get(node, "/v1/health/service/web").json().size());
      // A moved instance does not wait for its first check.

      String moved =
          SERVICE
              .formatted(1003)
              .replaceFirst(
                  "}$",
                  ",\"Checks\":[{\"TTL\":\"60s\"},{\"HTTP\":\"%s/v1/status/leader\",\"Interval\":\"30s\"}]}"
                      .formatted(consul.url()));
      http.put(node, "/v1/agent/service/register", moved).expect(200);
      assertEquals(3, http.get(node, "/v1/health/service/web?passing").json().size());

      // The next bridge removes a copy that this one leaves behind.
      muster(0, "bridge delete consul --force");
      http.put(node, "/v1/agent/service/deregister/web-1002", "").expect(200);
      http.put(node, "/v1/agent/service/deregister/web-1003", "").expect(200);
      assertEquals(3, consul.call("GET", "/v1/health/service/web", null).json().size());
      muster(0, migrate + " --no-config");
      assertEquals(2, consul.call("GET", "/v1/health/service/web", null).json().size());
      muster(0, "bridge delete consul --anyway");
      assertEquals("mine", http.get(node, "/v1/kv/edited?raw").text());
      assertEquals(404, http.get(node, "/v1/kv/late").status());
    }
  }

  /** The old server is another namespace, through Muster's Nacos API. */
  @Test
  void repeatedMigrationKeepsEditsOnMuster() throws IOException {
    String nacos = "migrate nacos -n new --nacos-namespace old --from " + node;
    publish("old", "app", "1");
    publish("old", "cipher-db", "hunter2");
    assertContains("Everything compared is equal.", muster(0, nacos));
    assertEquals("yaml", read("app").headers().firstValue("Config-Type").orElseThrow());
    publish("old", "app", "2");
    Await.until(TIMEOUT, () -> "the change has arrived", () -> read("app").text().equals("2"));

    publish("new", "app", "3");
    assertContains("app: Edited on Muster", muster(3, nacos));
    muster(0, "bridge sync nacos -n new --force");
    assertEquals("2", read("app").text());

    muster(0, "bridge cut-over nacos -n new");
    publish("new", "app", "4");
    assertContains("Configuration: not followed.", muster(0, nacos));
    muster(1, nacos + " --force");

    muster(0, "bridge delete nacos -n new");
    assertContains("app: Edited on Muster", muster(3, nacos));
    assertEquals("4", read("app").text());
    muster(0, nacos + " --force");
    assertEquals("2", read("app").text());
    muster(0, "bridge delete nacos -n new");
  }

  /** The old server is another namespace, through Muster's Eureka API. */
  @Test
  void deletingABridgeWaitsForEurekasCache() throws IOException {
    String instance = "/api/v1/namespaces/fleet/services/cart/instances/c1";
    http.put(node, "/api/v1/namespaces/legacy", "").expect(201);
    http.put(node, "/api/v1/namespaces/fleet", "").expect(201);
    muster(0, "migrate eureka -n fleet --from " + node.resolve("/ns/legacy/eureka"));
    http.putJson(node, instance, Map.of("address", "127.0.0.1", "port", 1, "ttlSeconds", 600))
        .expect(201);
    String copy = "/ns/legacy/eureka/apps/CART";
    Await.until(TIMEOUT, () -> "the copy exists", () -> http.get(node, copy).status() == 200);

    assertContains("Deleted bridge eureka.", muster(0, "bridge delete eureka -n fleet"));
    http.get(node, copy).expect(404);
  }

  /** Nacos 3 is another namespace, through the v3 part of Muster's Nacos API. */
  @Test
  void migratesFromNacos3WithDubboAndReportsWhatIsLeftBehind() throws IOException {
    String mapping = "/nacos/v1/cs/configs?group=mapping&tenant=%s&dataId=%s";
    String instance =
        "/nacos/v1/ns/instance?serviceName=cart&ip=127.0.0.2&ephemeral=false&namespaceId=%s&port=%d";
    String service = "/nacos/v1/ns/service?serviceName=cart&protectThreshold=0.5&namespaceId=";
    publish("three", "app", "1");
    post(mapping.formatted("three", "Shared") + "&content=a");
    post(instance.formatted("three", 1));
    http.send(node, "PUT", service + "three", null).expect(200);
    try (var nacos = new RecordingProxy(node.toString(), "/nacos/v1/")) {
      String stopped = "http://127.0.0.1:" + Ports.free();
      String migrate = "migrate nacos -n moved --nacos-namespace three --from ";
      String both = migrate + stopped + "," + nacos.url();
      assertContains("protectThreshold 0.5", muster(3, both));
      http.send(node, "PUT", service + "moved", null).expect(200);
      post(instance.formatted("moved", 2));
      post(mapping.formatted("moved", "Added") + "&content=b");
      post(mapping.formatted("moved", "Shared") + "&content=a,b");
      publish("three", "app", "2");
      Await.until(
          TIMEOUT,
          () -> "both sides have everything",
          () ->
              http.get(node, mapping.formatted("three", "Added")).text().equals("b")
                  && http.get(node, mapping.formatted("three", "Shared")).text().equals("a,b")
                  && http.get(
                          node, "/nacos/v1/cs/configs?group=DEFAULT_GROUP&tenant=moved&dataId=app")
                      .text()
                      .equals("2")
                  && http.get(node, instance.formatted("three", 2)).status() == 200);
      muster(0, "bridge sync nacos -n moved");
      assertContains("Everything compared is equal.", muster(0, both));

      // A mapping that Nacos has seen is followed again, so a removal there is not undone.
      post(mapping.formatted("three", "Shared") + "&content=b");
      muster(0, "bridge sync nacos -n moved");
      assertEquals("b", http.get(node, mapping.formatted("moved", "Shared")).text());

      muster(1, migrate + node);
      muster(0, migrate + node + " --change-address");
    }
    http.send(node, "DELETE", instance.formatted("three", 1), null).expect(200);
    publish("moved", "app", "3");
    muster(3, "bridge sync nacos -n moved");
    Await.until(
        TIMEOUT,
        () -> "no instance is only on the old server",
        () ->
            http.get(node, "/api/v1/namespaces/moved/bridges/nacos")
                    .json()
                    .at("/status/imported")
                    .asInt()
                == 0);
    assertContains("app: Edited on Muster", muster(3, "bridge delete nacos -n moved"));
    muster(0, "bridge delete nacos -n moved --force");
  }

  private void post(String path) throws IOException {
    http.send(node, "POST", path, null).expect(200);
  }

  private void publish(String tenant, String dataId, String content) throws IOException {
    String form =
        "group=DEFAULT_GROUP&type=yaml&tenant=%s&dataId=%s&content=%s"
            .formatted(tenant, dataId, content);
    http.send(node, "POST", "/nacos/v1/cs/configs?" + form, null).expect(200);
  }

  private MusterClient.Response read(String dataId) throws IOException {
    return http.get(node, "/nacos/v1/cs/configs?group=DEFAULT_GROUP&tenant=new&dataId=" + dataId);
  }

  private String muster(int exit, String arguments) {
    var environment =
        Map.of("MUSTER_URL", node.toString(), "MUSTER_WITH_CREDENTIALS", ConsulAgent.TOKEN);
    return MigrateTest.run(environment, exit, arguments.split(" ")).out();
  }
}
