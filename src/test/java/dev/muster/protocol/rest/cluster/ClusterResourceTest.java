package dev.muster.protocol.rest.cluster;

import static dev.muster.protocol.rest.discovery.InstancesResourceTest.problem;
import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.matchesPattern;
import static org.hamcrest.Matchers.notNullValue;
import static org.hamcrest.Matchers.nullValue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.muster.store.codec.SnapshotCodec;
import dev.muster.store.core.State;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.peer.MemoryPeers;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.response.Response;
import jakarta.inject.Inject;
import java.lang.management.ManagementFactory;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@QuarkusTest
class ClusterResourceTest {
  private static final String CLUSTER = "/api/v1/cluster";
  private static final long BUDGET_DEFAULT = 1L << 30;

  @Inject LocalStore store;
  @Inject MemoryPeers peers;

  @Test
  void reportsStatus() {
    State state = store.local();
    given()
        .get(CLUSTER)
        .then()
        .statusCode(200)
        .header("Muster-Revision", Long.toString(state.revision()))
        .body("node", equalTo("local"))
        .body("leader", equalTo("local"))
        .body("ready", equalTo(true))
        .body("revision", equalTo((int) state.revision()))
        .body("nodes", equalTo((int) state.tree().root().subtreeNodes()))
        .body("sessions", equalTo(state.sessions().size()))
        .body("dataBytes", equalTo((int) state.tree().root().subtreeBytes()))
        .body("dataBudgetBytes", equalTo((int) BUDGET_DEFAULT))
        .body("version", matchesPattern("[0-9]+\\.[0-9]+\\..*"))
        .body("startedMillis", equalTo(ManagementFactory.getRuntimeMXBean().getStartTime()))
        .body("diskBytes", equalTo(1_000_000_000))
        .body("diskFreeBytes", equalTo(400_000_000))
        .body("quorum", equalTo(1))
        .body("failuresTolerated", equalTo(0))
        .body("members[0].name", equalTo("local"));
    given()
        .get(CLUSTER + "/members")
        .then()
        .statusCode(200)
        .body("members[0].leader", equalTo(true))
        .body("members[0].reachable", equalTo(true));
  }

  @Test
  void digestChangesWithState() {
    Response first = given().get(CLUSTER + "/digest");
    first
        .then()
        .statusCode(200)
        .body("node", equalTo("local"))
        .body("applied", notNullValue())
        .body("chain", matchesPattern("[0-9a-f]{16}"))
        .body("sha256", matchesPattern("[0-9a-f]{64}"));
    assertEquals(
        HexFormat.of().formatHex(SnapshotCodec.digest(store.local())), first.path("sha256"));
    assertEquals((String) first.path("sha256"), given().get(CLUSTER + "/digest").path("sha256"));

    given().contentType("application/json").body("{}").post("/api/v1/sessions");
    assertNotEquals((String) first.path("sha256"), given().get(CLUSTER + "/digest").path("sha256"));
  }

  @Test
  void reportsEveryNode() {
    MemoryPeers silent = peers.join("silent");
    try {
      given()
          .get(CLUSTER + "/nodes")
          .then()
          .statusCode(200)
          .body("nodes.name", contains("local"))
          .body("nodes[0].version", matchesPattern("[0-9]+\\.[0-9]+\\..*"))
          .body(
              "nodes[0].startedMillis",
              equalTo(ManagementFactory.getRuntimeMXBean().getStartTime()))
          .body("nodes[0].ready", equalTo(true))
          .body("nodes[0].lag", equalTo(0))
          .body("nodes[0].diskBytes", equalTo(1_000_000_000))
          .body("nodes[0].diskFreeBytes", equalTo(400_000_000))
          .body("nodes[0].digest", nullValue())
          .body("silentNodes", contains("silent"));
      Response digest = given().get(CLUSTER + "/nodes?digest=true");
      assertEquals(
          (String) given().get(CLUSTER + "/digest").path("sha256"),
          digest.path("nodes[0].digest.sha256"));
      digest.then().body("nodes[0].digest.applied", equalTo((int) store.local().applied()));
    } finally {
      silent.leave();
    }
    problem(given().get(CLUSTER + "/nodes?digest=perhaps"), 400, "invalid-parameter");
  }

  @Test
  void setsTheDataBudget() {
    // Fits one more 1 MiB node but not two, because each node has overhead beyond its data.
    int budget = (int) store.local().tree().root().subtreeBytes() + (2 << 20);
    try {
      putSettings("{\"dataBudgetBytes\":" + budget + "}")
          .then()
          .statusCode(200)
          .body("dataBudgetBytes", equalTo(budget));
      given()
          .get(CLUSTER + "/settings")
          .then()
          .statusCode(200)
          .body("dataBudgetBytes", equalTo(budget));
      byte[] megabyte = new byte[1 << 20];
      String tree = "/api/v1/tree/budget";
      given()
          .contentType("application/octet-stream")
          .body(megabyte)
          .put(tree)
          .then()
          .statusCode(201);
      problem(
          given().contentType("application/octet-stream").body(megabyte).put(tree + "2"),
          507,
          "data-budget-exceeded");
      given().delete(tree).then().statusCode(200);
    } finally {
      putSettings("{\"dataBudgetBytes\":" + BUDGET_DEFAULT + "}").then().statusCode(200);
    }
  }

  @Test
  void rejectsSettingsWithStaleEtag() {
    String body = "{\"dataBudgetBytes\":%d}";
    try {
      putSettings(body.formatted(BUDGET_DEFAULT)).then().statusCode(200);
      String seen = given().get(CLUSTER + "/settings").header("ETag");
      putSettingsIfMatch(seen, body.formatted(BUDGET_DEFAULT + 1)).then().statusCode(200);
      problem(
          putSettingsIfMatch(seen, body.formatted(BUDGET_DEFAULT + 2)), 412, "revision-conflict");
      given()
          .get(CLUSTER + "/settings")
          .then()
          .body("dataBudgetBytes", equalTo((int) BUDGET_DEFAULT + 1));
    } finally {
      putSettings(body.formatted(BUDGET_DEFAULT)).then().statusCode(200);
    }
  }

  private static Response putSettingsIfMatch(String etag, String body) {
    return given()
        .header("If-Match", etag)
        .contentType("application/json")
        .body(body)
        .put(CLUSTER + "/settings");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{\"requestsPerSecond\":{\"identityReads\":0}} | limit-exceeded",
        "{} | missing-field",
        "{\"dataBudgetBytes\":\"1GiB\"} | invalid-field",
        "{\"dataBudgetBytes\":-1} | limit-exceeded",
        "{\"dataBudgetBytes\":0} | limit-exceeded",
        "{\"dataBudgetBytes\":1099511627777} | limit-exceeded",
        "{\"budget\":1} | unknown-field"
      })
  void rejectsInvalidSettings(String body, String code) {
    problem(putSettings(body), 400, code);
  }

  private static Response putSettings(String body) {
    return given().contentType("application/json").body(body).put(CLUSTER + "/settings");
  }
}
