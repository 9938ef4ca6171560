package dev.muster.protocol.rest.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.empty;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.not;
import static org.hamcrest.Matchers.nullValue;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.cluster.Await;
import dev.muster.config.application.process.ProcessIndex;
import dev.muster.protocol.rest.Http;
import dev.muster.protocol.rest.TokensOnly;
import dev.muster.store.replicated.ReplicatedStore;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.http.ContentType;
import io.restassured.path.json.JsonPath;
import io.restassured.response.Response;
import io.restassured.response.ValidatableResponse;
import io.restassured.specification.RequestSpecification;
import jakarta.inject.Inject;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the statuses of applications, and what a team sees of them. */
@QuarkusTest
@TestProfile(TokensOnly.class)
class ApplicationStatusTest extends AccessFixture {
  private static final String OWN = "till/application.yml";
  private static final String IMPORTED = "hidden/db.yml";

  @Inject ReplicatedStore store;

  private String namespace;
  private String base;

  @BeforeEach
  void createNamespace() {
    namespace = uniqueName("apps");
    base = "/api/v1/namespaces/" + namespace;
    as(admin).put(base).then().statusCode(201);
    write("/configs/" + IMPORTED, "pool: 1");
    write("/configs/" + OWN, "muster.include: " + IMPORTED);
  }

  @Test
  void aProcessGoesThroughEveryStatus() {
    awaitStatus("till", "unknown");
    register("till", client("host-1"));
    awaitStatus("till", "unknown", "null i1 unknown");
    load("host-1", "");
    awaitStatus("till", "current", "host-1 i1 current");

    write("/configs/" + IMPORTED, "pool: 2");
    awaitStatus("till", "behind", "host-1 i1 behind");
    client("host-1").get(base + "/effective/till").then().statusCode(200);
    awaitStatus("till", "unknown", "host-1 i1 unknown");
    load("host-1", "&restart=true");
    awaitStatus("till", "needs-restart", "host-1 i1 needs-restart");

    write("/rollouts/" + IMPORTED + "?clients=host-1", "pool: 3");
    awaitStatus("till", "rolling-out", "host-1 i1 needs-restart");
    load("host-1", "");
    awaitStatus("till", "rolling-out", "host-1 i1 rolling-out");
  }

  @Test
  void aProcessThatHasLostAllItsFilesIsUnknownUntilItStartsWithoutThem() {
    register("till", client("host-1"));
    load("host-1", "");
    awaitStatus("till", "current", "host-1 i1 current");

    as(admin).delete(base + "/configs/" + OWN + "?allow=drop").then().statusCode(200);
    load("host-1", "");
    awaitStatus("till", "unknown", "host-1 i1 unknown");

    as(admin).delete(base + "/services/till/instances/i1").then().statusCode(200);
    register("till", client("host-1"));
    awaitStatus("till", "current", "host-1 i1 current");
  }

  @Test
  void aStoredKeyThatMayComeFromASecretIsNotShown() {
    long revision = write("/configs/" + IMPORTED, "pool: 2");
    register("till", client("host-1"));
    load("host-1", "");
    awaitStatus("till", "current", "host-1 i1 current");
    List<String> keys = List.of("pool", "mail.passwordHunter2");
    Map<String, Object> report =
        Map.of("name", IMPORTED, "revision", revision, "restart", true, "restartKeys", keys);
    client("host-1")
        .contentType(ContentType.JSON)
        .body(Map.of("reports", List.of(report)))
        .post(base + "/reports")
        .then()
        .statusCode(200);
    awaitStatus("till", "needs-restart", "host-1 i1 needs-restart");
    assertRestartKeys(keys);

    write("/configs/mail.yml?secret=true", "mail.password: Hunter2");
    assertRestartKeys(List.of("pool", "…"));
  }

  private void assertRestartKeys(List<String> keys) {
    as(admin)
        .get(base + "/reports/" + IMPORTED)
        .then()
        .body("reports[0].restartKeys", equalTo(keys));
    as(admin)
        .get(base + "/applications/till")
        .then()
        .body("processes[0].restartKeys", equalTo(keys));
  }

  @Test
  void anOverriddenKeyIsNamedUnlessItsItemIsSecret() {
    for (boolean isSecret : List.of(false, true)) {
      String item = isSecret + ".yaml";
      long revision = write("/configs/" + item + "?secret=" + isSecret, "pin: 1");
      Map<String, Object> report =
          Map.of(
              "name",
              item,
              "revision",
              revision,
              "overridden",
              true,
              "overriddenKeys",
              List.of("pin"));
      client("cart")
          .contentType(ContentType.JSON)
          .body(Map.of("reports", List.of(report)))
          .post(base + "/reports")
          .then()
          .statusCode(200);
      as(admin)
          .get(base + "/reports/" + item)
          .then()
          .body("reports.result", contains("overridden"))
          .body("reports[0].overriddenKeys", equalTo(isSecret ? List.of() : List.of("pin")))
          .body("revisions.applied", contains(0))
          .body("revisions.overridden", contains(1));
    }
  }

  @Test
  void aRejectedImportIsOneFailedRowAndIsListed() {
    register("till", as(admin));
    load("till@i1", "");
    long bad = write("/configs/" + IMPORTED, "pool: many");
    client("till@i1").get(base + "/effective/till").then().statusCode(200);
    report("till@i1", IMPORTED, bad, "&failed=no-number");

    awaitStatus("till", "rejecting", "till@i1 i1 rejecting")
        .then()
        .body("files", contains(IMPORTED, OWN))
        .body("loader", equalTo("muster"))
        .body("processes[0].items.name", contains(IMPORTED))
        .body("processes[0].items.failure", contains("no-number"));
    as(admin)
        .get(base + "/applications")
        .then()
        .body("applications.find { it.name == 'till' }.status", equalTo("rejecting"))
        .body("applications.find { it.name == 'till' }.counts.rejecting", equalTo(1));
    String rejections = "rejections.findAll { it.namespace == '" + namespace + "' }";
    as(admin)
        .get("/api/v1/rejections")
        .then()
        .body(rejections + ".item", contains(IMPORTED))
        .body(rejections + ".applications", contains(List.of("till")));

    write("/configs/" + IMPORTED, "pool: 2");
    as(admin).get("/api/v1/rejections").then().body(rejections, empty());
  }

  @Test
  void aTeamSeesTheTrueStatusButNoOtherName() {
    write("/configs/hidden-app/application.yml", "a: 1");
    register("till", as(admin));
    load("till@i1", "");
    write("/configs/" + IMPORTED, "pool: 2");
    awaitStatus("till", "behind", "till@i1 i1 behind").then().body("filtered", nullValue());

    String team = tokenWithGrant("read", "/namespaces/" + namespace + "/configs/till");
    as(team)
        .get(base + "/applications/till")
        .then()
        .body("status", equalTo("behind"))
        .body("filtered", equalTo(true))
        .body("files", contains(OWN))
        .body("processes.client", contains("till@i1"))
        .body("processes[0].instance", nullValue())
        .body(not(containsString("hidden")));
    as(team)
        .get(base + "/applications")
        .then()
        .body("applications.name", contains("till"))
        .body("filtered", equalTo(true));
    for (String name : List.of("hidden-app", "absent")) {
      as(team)
          .get(base + "/applications/" + name)
          .then()
          .statusCode(404)
          .body("code", equalTo("unknown-application"));
    }
  }

  @Test
  void anApplicationNamesTheRolloutsThatTheCallerMayRead() {
    write("/configs/other/application.yml", "a: 1");
    write("/rollouts/" + IMPORTED + "?clients=host-1", "pool: 2");
    write("/rollouts/other/application.yml?clients=host-1", "a: 2");
    as(admin)
        .get(base + "/applications")
        .then()
        .body("applications.find { it.name == 'till' }.rollouts", contains(IMPORTED));
    String team = tokenWithGrant("read", "/namespaces/" + namespace + "/configs/till");
    as(team).get(base + "/applications/till").then().body("rollouts", empty());
  }

  @Test
  void aSpringCloudConfigClientStaysCurrentWhenItsCanaryIsPromoted() {
    write("/configs/gate.yml", "pool: 1");
    register("gate", as(admin));
    write("/rollouts/gate.yml?addresses=127.0.0.1", "pool: 2");
    as(admin).get("/spring/gate/prod/" + namespace).then().statusCode(200);
    awaitStatus("gate", "rolling-out", "gate@127.0.0.1 i1 rolling-out");

    as(admin).post(base + "/rollouts/gate.yml?promote=true").then().statusCode(200);
    awaitStatus("gate", "current", "gate@127.0.0.1 i1 current")
        .then()
        .body("loader", equalTo("spring"))
        .body("profiles", contains("prod"));
    write("/configs/gate.yml", "pool: 3");
    awaitStatus("gate", "behind", "gate@127.0.0.1 i1 behind");
  }

  @Test
  void allListsAgreeThatAClientWithThePublishedContentIsNotBehind() {
    write("/configs/gate.yml", "pool: 1");
    register("gate", as(admin));
    client(namespace).get("/spring/gate/prod/" + namespace).then().statusCode(200);
    write("/configs/gate.yml", "pool: 2");
    awaitBehind("gate", "gate.yml", "behind", 1);
    write("/configs/gate.yml", "pool: 1");
    awaitBehind("gate", "gate.yml", "current", 0);
    write("/configs/gate.yml", "pool: 3");
    awaitBehind("gate", "gate.yml", "behind", 1);
  }

  @Test
  void aReportingClientWithThePublishedContentIsUnknownUntilItReports() {
    String etag = load(namespace, "").header("ETag");
    client(namespace)
        .header("If-None-Match", etag)
        .get(base + "/effective/till")
        .then()
        .statusCode(304);
    write("/configs/" + IMPORTED, "pool: 2");
    awaitBehind("till", IMPORTED, "behind", 1);
    as(admin).get(base + "/listeners/" + IMPORTED).then().body("behind", equalTo(1));
    write("/configs/" + IMPORTED, "pool: 1");
    awaitBehind("till", IMPORTED, "unknown", 0);
    as(admin)
        .get(base + "/listeners/" + IMPORTED)
        .then()
        .body("subscribers.behind", contains(false));
    load(namespace, "");
    awaitBehind("till", IMPORTED, "current", 0);
  }

  /** Waits for the status of the one process, which is named like the namespace, in every list. */
  private void awaitBehind(String application, String item, String status, int behind) {
    Await.that(application + " is " + status)
        .untilAsserted(() -> {
          JsonPath processes = as(admin).get(base + "/applications/" + application).jsonPath();
          JsonPath reports = as(admin).get(base + "/reports/" + item).jsonPath();
          JsonPath clients = as(admin).get("/api/v1/clients?search=" + namespace).jsonPath();
          assertEquals(
              List.of(List.of(status), List.of(behind > 0), List.of(behind)),
              List.of(
                  processes.getList("processes.findAll { it.client }.status"),
                  reports.getList("reports.behind"),
                  clients.getList("clients.behind")));
        });
  }

  @Test
  void aNacosClientOverHttpIsAProcessButAnOperatorsLookIsNot() {
    String item = "gate.yml";
    write("/configs/" + item, "pool: 1");
    register("gate", as(admin));
    as(admin).get(base + "/effective/typo").then().statusCode(200);
    for (String path :
        List.of("/spring/typo/prod/" + namespace, "/v1/kv/" + item + "?ns=" + namespace)) {
      as(admin).header("User-Agent", "curl/8.5.0").get(path).then().statusCode(200);
    }
    as(admin)
        .header("Client-Version", "1.4.1")
        .get("/nacos/v1/cs/configs?dataId=gate.yml&group=DEFAULT_GROUP&tenant=" + namespace)
        .then()
        .statusCode(200);
    awaitStatus("gate", "current", "127.0.0.1 i1 current");
    as(admin).get(base + "/applications/typo").then().statusCode(404);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/ns/%s/v1/kv/gate.yml",
        "/ns/%s/v1/kv/?recurse",
        "/ns/%s/apollo/configs/gate/default/application.yml",
        "/ns/%s/spring/gate/prod",
        "/ns/%s/spring/gate-prod.yml",
        "/nacos/v1/cs/configs?dataId=gate.yml&group=DEFAULT_GROUP&tenant=%s"
      })
  void aChangeDoesNotWaitForAScriptThatHasReadOnce(String path) {
    List<String> items = List.of("gate.yml", "gate/application.yml");
    items.forEach(item -> write("/configs/" + item, "pool: 1"));
    as(admin)
        .header("User-Agent", "Go-http-client/1.1")
        .header("Client-Version", "1.4.1")
        .get(path.formatted(namespace))
        .then()
        .statusCode(200);
    Await.until(
        "the read is recorded", () -> !ProcessIndex.of(store.local(), namespace).all().isEmpty());

    for (String item : items) {
      adoption(write("/configs/" + item, "pool: 2")).body("state", equalTo("unused"));
    }
  }

  @Test
  void aChangeWaitsForASpringCloudConfigApplicationThatHasReadOnce() {
    write("/configs/gate.yml", "pool: 1");
    as(admin)
        .header("User-Agent", "okhttp/4.12.0")
        .accept("application/vnd.spring-cloud.config-server.v2+json")
        .get("/spring/gate/prod/" + namespace)
        .then()
        .statusCode(200);
    awaitStatus("gate", "current", "gate@127.0.0.1 null current");

    adoption(write("/configs/gate.yml", "pool: 2")).body("state", equalTo("pending"));
  }

  @Test
  void aChangeWaitsForAConsulClientThatWatches() {
    write("/configs/gate.yml", "pool: 1");
    String key = "/ns/" + namespace + "/v1/kv/gate.yml";
    String index = as(admin).get(key).header("X-Consul-Index");
    as(admin).get(key + "?wait=10ms&index=" + index).then().statusCode(200);
    awaitStatus("gate", "current", "consul@127.0.0.1 null current");

    adoption(write("/configs/gate.yml", "pool: 2")).body("state", equalTo("pending"));
  }

  private ValidatableResponse adoption(long revision) {
    return as(admin).get(base + "/adoption?revision=" + revision).then().statusCode(200);
  }

  @Test
  void aPollReturnsWhenTheStatusChangesAndListsNameTheProcess() {
    register("till", as(admin));
    String etag = load("till@i1", "").header("ETag");
    String before = awaitStatus("till", "current", "till@i1 i1 current").header("ETag");
    var watch =
        CompletableFuture.supplyAsync(() -> poll(client("till@i1"), "/effective/till", etag));
    var status = CompletableFuture.supplyAsync(() -> poll(as(admin), "/applications/till", before));
    Await.that("the client is listed")
        .untilAsserted(() ->
            as(admin)
                .get(base + "/listeners/" + OWN)
                .then()
                .body("subscribers.application", contains("till"))
                .body("subscribers.instance", contains("i1")));
    as(admin)
        .get("/api/v1/clients?search=till@i1")
        .then()
        .body("clients.application", contains("till"))
        .body("clients.instance", contains("i1"));

    write("/configs/" + IMPORTED, "pool: 2");
    watch.join().then().statusCode(200);
    status.join().then().statusCode(200);
    awaitStatus("till", "unknown", "till@i1 i1 unknown");
  }

  private Response poll(RequestSpecification request, String path, String etag) {
    return request.header("If-None-Match", etag).header("Prefer", "wait=30").get(base + path);
  }

  /** Waits for an application's status, and each process's client, instance and status. */
  private Response awaitStatus(String application, String status, String... processes) {
    Response[] last = new Response[1];
    Await.that(application + " is " + status)
        .untilAsserted(() -> {
          last[0] = as(admin).get(base + "/applications/" + application);
          last[0].then().statusCode(200);
          JsonPath body = last[0].jsonPath();
          assertEquals(
              List.of(processes),
              body.<Map<String, Object>>getList("processes").stream()
                  .map(at -> at.get("client") + " " + at.get("instance") + " " + at.get("status"))
                  .toList());
          assertEquals(status, body.getString("status"));
        });
    return last[0];
  }

  private RequestSpecification client(String name) {
    return as(admin).header("Muster-Client", name);
  }

  /** Reads the configuration and reports on each layer, as Muster's own clients do. */
  private Response load(String client, String outcome) {
    Response response = client(client).get(base + "/effective/till");
    for (Map<String, Object> layer : response.jsonPath().<Map<String, Object>>getList("layers")) {
      report(
          client,
          (String) layer.get("item"),
          ((Number) layer.get("revision")).longValue(),
          layer.get("item").equals(IMPORTED) ? outcome : "");
    }
    return response;
  }

  private void report(String client, String item, long revision, String outcome) {
    client(client)
        .put(base + "/reports/" + item + "?revision=" + revision + outcome)
        .then()
        .statusCode(200);
  }

  private void register(String service, RequestSpecification request) {
    request
        .contentType(ContentType.JSON)
        .body("{\"address\":\"127.0.0.1\",\"port\":1,\"ephemeral\":false}")
        .put(base + "/services/" + service + "/instances/i1")
        .then()
        .statusCode(201);
  }

  private long write(String path, String content) {
    Response response =
        as(admin)
            .config(Http.EXACT_CONTENT_TYPE)
            .contentType("application/yaml")
            .body(content.getBytes(UTF_8))
            .put(base + path);
    assertEquals(2, response.statusCode() / 100, response.asString());
    return response.jsonPath().getLong("revision");
  }
}
