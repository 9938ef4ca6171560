package dev.muster.protocol.rest.config.rollout;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.empty;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.nullValue;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.cluster.Await;
import dev.muster.config.transfer.Zips;
import dev.muster.protocol.rest.Http;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.path.json.JsonPath;
import io.restassured.response.ValidatableResponse;
import java.net.http.HttpResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An import with an edit, an addition and a deletion, as its canary and its operator see it. */
@QuarkusTest
class WholeChangeTest {
  private static final String CANARY = "cart@canary";

  private String namespace;
  private String url;

  @BeforeEach
  void startRollout() {
    namespace = Http.createNamespace();
    url = Http.API + "/namespaces/" + namespace;
    Http.put(namespace, "application.yml", "old: 1");
    Http.put(namespace, "cart.yml", "pool: 1");
    startRollout(1, Zips.of("cart.yml", "pool: 2", "cart-prod.yml", "new: 1"));
  }

  private void startRollout(int request, byte[] files) {
    given()
        .config(Http.EXACT_CONTENT_TYPE)
        .contentType("application/octet-stream")
        .body(files)
        .post(url + "/import?mode=mirror&steps=1:1h,100&allow=break")
        .then()
        .statusCode(202)
        .body("skipped", empty());
    post("/change-requests/" + request + "?action=publish").statusCode(200);
    post("/rollouts/cart.yml?percent=0&clients=" + CANARY).statusCode(200);
  }

  private ValidatableResponse post(String path) {
    return given().post(url + path).then();
  }

  private ValidatableResponse progress() {
    return given().get(url + "/change-requests/1/progress").then().statusCode(200);
  }

  private static HttpResponse<String> read(String path, String client) {
    return Http.getAsync(path, "Muster-Client", client).join();
  }

  private String effective() {
    return url + "/effective/cart?profile=prod&as=flat";
  }

  @Test
  void everyReadHasTheWholeOldOrTheWholeNewState() {
    for (String path : List.of(effective(), "/ns/" + namespace + "/spring/cart-prod.json")) {
      assertEquals(Map.of("pool", "2", "new", "1"), values(read(path, CANARY)), path);
      assertEquals(Map.of("pool", "1", "old", "1"), values(read(path, "other")), path);
    }
    String keys = "/ns/" + namespace + "/v1/kv/?keys";
    assertEquals(
        List.of("cart-prod.yml", "cart.yml"),
        JsonPath.from(read(keys, CANARY).body()).getList("$"));
    assertEquals(
        List.of("application.yml", "cart.yml"),
        JsonPath.from(read(keys, "other").body()).getList("$"));
    assertEquals("new: 1", read(url + "/configs/cart-prod.yml", CANARY).body());
    assertEquals(404, read(url + "/configs/cart-prod.yml", "other").statusCode());
    assertEquals(404, read(url + "/configs/application.yml", CANARY).statusCode());
  }

  private static Map<String, String> values(HttpResponse<String> response) {
    return JsonPath.from(response.body()).getMap("$", String.class, String.class);
  }

  @Test
  void anAbortWakesTheCanaries() {
    var polls =
        Stream.of(effective(), url + "/configs/cart-prod.yml")
            .map(path ->
                Http.getAsync(
                    path,
                    "Prefer",
                    "wait=30",
                    "Muster-Client",
                    CANARY,
                    "If-None-Match",
                    read(path, CANARY).headers().firstValue("ETag").orElseThrow()))
            .toList();
    given().delete(url + "/rollouts/application.yml").then().statusCode(200);
    assertEquals(Map.of("pool", "1", "old", "1"), values(polls.get(0).join()));
    assertEquals(404, polls.get(1).join().statusCode());
    progress().body("state", equalTo("aborted")).body("rollout", nullValue());
    given().get(url + "/change-requests/1").then().body("request.outcome", equalTo("aborted"));
  }

  @Test
  void progressCountsEachClientOnceAndNamesAFailure() {
    progress().body("state", equalTo("running")).body("untried", equalTo(true));
    int revision = progress().extract().path("rollout.revision");
    for (String report : List.of("cart.yml?restart=true", "application.yml?restart=false")) {
      given()
          .header("Muster-Client", CANARY)
          .put(url + "/reports/" + report + "&revision=" + revision)
          .then()
          .statusCode(200);
    }
    String cart = "applications.find { it.name == 'cart' }";
    progress()
        .body("untriedApplications", contains("cart"))
        .body(cart + ".items", contains("application.yml", "cart-prod.yml", "cart.yml"))
        .body(cart + ".applied", equalTo(0))
        .body(cart + ".needsRestart", equalTo(1));
    given()
        .header("Muster-Client", CANARY)
        .put(url + "/reports/cart-prod.yml?failed=no&revision=" + revision)
        .then()
        .statusCode(200);
    progress()
        .body(cart + ".failed", equalTo(1))
        .body(
            "failures",
            contains(Map.of("client", CANARY, "item", "cart-prod.yml", "reason", "no")));
  }

  @Test
  void theServerBlamesOnlyTheFileThatBreaksACanary() {
    given().delete(url + "/rollouts/cart.yml").then().statusCode(200);
    startRollout(
        2, Zips.of("application.yml", "old: 2", "cart.yml", "muster.include: missing.yml"));
    assertEquals(422, read(effective(), CANARY).statusCode());
    Await.until(
        "the failure is recorded",
        () ->
            List.of("cart.yml")
                .equals(given().get(url + "/change-requests/2/progress").path("failures.item")));
  }

  @Test
  void isPromotedAndRolledBackAsOne() {
    assertDiffs();
    post("/rollouts/application.yml?promote=true").statusCode(200);
    assertEquals(Map.of("pool", "2", "new", "1"), values(read(effective(), "other")));
    assertDiffs();
    int revision =
        progress().body("state", equalTo("published")).extract().path("publishedRevision");

    String rollback = "/rollback?revision=" + revision;
    post(rollback + "&dryRun=true").body("steps.action", contains("create", "delete", "replace"));
    Map<String, String> outcomes =
        Map.of(
            url + "/change-requests",
            "requests[0].outcome",
            "/api/v1/change-requests?limit=1000",
            "requests.find { '%s'.endsWith('/' + it.namespace) }.request.outcome".formatted(url));
    Map<String, String> tags = new HashMap<>();
    outcomes.forEach((list, outcome) ->
        tags.put(
            list,
            given().get(list).then().body(outcome, equalTo("untried")).extract().header("ETag")));
    post(rollback).statusCode(200);
    outcomes.forEach((list, outcome) ->
        given()
            .header("If-None-Match", tags.get(list))
            .get(list)
            .then()
            .statusCode(200)
            .body(outcome, equalTo("rolled-back")));
    assertEquals(Map.of("pool", "1", "old", "1"), values(read(effective(), "other")));
    post(rollback).statusCode(200).body("steps.size()", equalTo(0));
    post("/rollback?revision=1").statusCode(404).body("code", equalTo("unknown-release"));
  }

  private void assertDiffs() {
    given()
        .get(url + "/change-requests/1")
        .then()
        .body(
            "changes.unified",
            contains(
                containsString("-old: 1"), containsString("+new: 1"), containsString("+pool: 2")));
  }
}
