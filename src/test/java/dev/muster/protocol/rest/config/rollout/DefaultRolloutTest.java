package dev.muster.protocol.rest.config.rollout;

import static io.restassured.RestAssured.given;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.nullValue;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.cluster.Await;
import dev.muster.config.transfer.Zips;
import dev.muster.protocol.rest.Http;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.response.ValidatableResponse;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The namespace setting {@code rollout}. */
@QuarkusTest
class DefaultRolloutTest {
  private static final String STEPS = "10:1h,100";
  private static final Map<String, Object> METRIC =
      Map.of("url", "http://127.0.0.1:1", "query", "up", "max", 1);

  private String namespace;
  private String url;

  @BeforeEach
  void setDefault() {
    namespace = Http.createNamespace();
    url = Http.API + "/namespaces/" + namespace;
    Http.put(namespace, "cart.yml", "pool: 1");
    configure(Map.of("steps", STEPS, "bake", "10m", "metric", METRIC)).statusCode(200);
  }

  private ValidatableResponse configure(Map<String, Object> rollout) {
    return given().contentType("application/json").body(Map.of("rollout", rollout)).put(url).then();
  }

  private ValidatableResponse send(String method, String path, byte[] body) {
    return given()
        .config(Http.EXACT_CONTENT_TYPE)
        .contentType(path.contains("import") ? "application/zip" : "application/yaml")
        .body(body)
        .request(method, url + path)
        .then();
  }

  private ValidatableResponse request(Map<String, Object> change) {
    int number =
        given()
            .contentType("application/json")
            .body(Map.of("changes", List.of(change)))
            .post(url + "/change-requests")
            .then()
            .statusCode(201)
            .extract()
            .path("number");
    return given().get(url + "/change-requests/" + number).then();
  }

  @Test
  void staysUntilItIsRemoved() {
    given()
        .contentType("application/json")
        .body(Map.of("description", "shop"))
        .put(url)
        .then()
        .statusCode(200);
    given()
        .get(url)
        .then()
        .body("rollout.steps", equalTo(STEPS))
        .body("rollout.bake", equalTo("10m"))
        .body("rollout.metric.query", equalTo("up"));
    configure(Map.of("bake", "1m")).statusCode(200);
    send("POST", "/import", Zips.of("cart.yml", "pool: 2")).statusCode(200);
    configure(Map.of()).statusCode(200);
    given().get(url).then().body("rollout", nullValue());
  }

  @Test
  void rejectsInvalidSettings() {
    Map.<String, Map<String, Object>>of(
            "rollout", Map.of("untried", "publish"),
            "rollout.steps", Map.of("steps", "10:1h,50"),
            "rollout.bake", Map.of("bake", "soon"),
            "rollout.untried", Map.of("steps", STEPS, "untried", "skip"),
            "rollout.metric", Map.of("steps", STEPS, "metric", Map.of("query", "up")))
        .forEach(
            (field, rollout) -> configure(rollout).statusCode(400).body("field", equalTo(field)));
  }

  @Test
  void appliesToRequestsAndImportsUnlessTheyDecline() {
    request(Map.of("item", "cart.yml", "content", "pool: 2"))
        .body("changes[0].rollout.bake", equalTo("10m"));
    request(Map.of("item", "cart.yml", "content", "pool: 2", "rollout", Map.of("steps", "none")))
        .body("changes[0].rollout", nullValue());
    send("POST", "/import?review=always", Zips.of("cart.yml", "pool: 2"))
        .statusCode(202)
        .body("request", equalTo(3))
        .body("rollingOut", nullValue());
    given().get(url + "/change-requests/3").then().body("changes[0].rollout.steps", equalTo(STEPS));
    send("POST", "/import?steps=5:1m,100&untried=publish&bake=1m", Zips.of("cart.yml", "pool: 2"))
        .statusCode(202);
    given()
        .get(url + "/change-requests/4")
        .then()
        .body("changes[0].rollout.untried", equalTo("publish"))
        .body("changes[0].rollout.metric", nullValue());
    send("POST", "/import?steps=none", Zips.of("cart.yml", "pool: 3")).statusCode(200);
  }

  @Test
  void anImportStartsItsRolloutWithoutAPerson() {
    send("POST", "/import", Zips.of("cart.yml", "pool: 2"))
        .statusCode(202)
        .body("rollingOut", equalTo(true));

    given().get(url + "/rollouts/cart.yml").then().body("rollout.state", equalTo("running"));
    assertEquals("pool: 1", given().get(url + "/configs/cart.yml").asString());

    // A second one cannot start, and says so.
    send("POST", "/import", Zips.of("cart.yml", "pool: 3"))
        .statusCode(202)
        .body("rollingOut", nullValue());
  }

  @Test
  void theFirstFilesOfAnApplicationThatDoesNotRunArePublishedAtOnce() {
    startProcess("cart", "/effective/cart");
    send("POST", "/import", Zips.of("till.yml", "a: 1", "till-prod.yml", "a: 2")).statusCode(200);
    assertEquals("a: 1", given().get(url + "/configs/till.yml").asString());

    // Not the first file, a file that others read too, explicit steps, and a review.
    send("POST", "/import", Zips.of("till-test.yml", "a: 3")).statusCode(202);
    send("POST", "/import", Zips.of("gate.yml", "a: 1", "application.yml", "b: 1")).statusCode(202);
    send("POST", "/import?steps=" + STEPS, Zips.of("desk.yml", "a: 1")).statusCode(202);
    send("POST", "/import?review=always", Zips.of("door.yml", "a: 1"))
        .statusCode(202)
        .body("steps.canary", contains(true));
  }

  @Test
  void theFirstFileOfARunningApplicationTakesTheRollout() {
    startProcess("till", "/effective/till");
    // The process has no item to report on, so nothing shows that it has started.
    given().get(url + "/applications/till").then().body("status", equalTo("unknown"));

    send("POST", "/import", Zips.of("till.yml", "a: 1")).statusCode(202);
    given().get(url + "/applications/till").then().body("status", equalTo("rolling-out"));
  }

  @Test
  void aNewItemTakesTheRolloutWhileAProcessReadsSingleItems() {
    startProcess("cart", "/configs/cart.yml");
    send("POST", "/import", Zips.of("till.yml", "a: 1")).statusCode(202);
  }

  @Test
  void aNewItemThatARegisteredServiceMayWatchTakesTheRollout() {
    given()
        .contentType("application/json")
        .body(Map.of("address", "10.0.0.1", "port", 80))
        .put(url + "/services/cart/instances/1")
        .then()
        .statusCode(201);
    send("POST", "/import", Zips.of("till.yml", "a: 1")).statusCode(200);
    send("POST", "/import", Zips.of("config/cart/data", "a: 1")).statusCode(202);
  }

  private void startProcess(String application, String path) {
    given().header("Muster-Client", application + "@1").get(url + path).then().statusCode(200);
    Await.that("the process is recorded")
        .untilAsserted(() ->
            given()
                .get(url + "/applications/" + application)
                .then()
                .body("counts.total", equalTo(1)));
  }

  @Test
  void aHaltedCanaryStaysInTheTimelineWhenItIsCorrected() {
    send("PUT", "/rollouts/cart.yml?message=bad", "pool: 0".getBytes(UTF_8)).statusCode(201);
    given().post(url + "/rollouts/cart.yml?state=halted").then().statusCode(200);
    send("PUT", "/rollouts/cart.yml?message=good", "pool: 2".getBytes(UTF_8)).statusCode(200);

    given()
        .get(url + "/changes?app=cart&diff=true")
        .then()
        .body("changes.outcome", contains("rolling-out", "replaced", "published"))
        .body("changes.message", contains("good", "bad", ""))
        .body("changes[0].items[0].unified", containsString("+pool: 2"))
        .body("changes[1].items[0].unified", containsString("+pool: 0"));
  }

  @Test
  void aDirectWriteAndARollbackArePublishedAtOnce() {
    Http.put(namespace, "cart.yml", "pool: 2");
    given().post(url + "/rollback/cart.yml?release=1").then().statusCode(200);
    assertEquals("pool: 1", given().get(url + "/configs/cart.yml").asString());
  }

  @Test
  void aRolloutWithoutTargetsGetsItAndItsChecksCanBeChanged() {
    send("PUT", "/rollouts/cart.yml?untried=publish", "pool: 2".getBytes(UTF_8)).statusCode(201);
    given().post(url + "/rollouts/cart.yml?metricUrl=&bake=5m").then().statusCode(200);
    given()
        .get(url + "/rollouts/cart.yml")
        .then()
        .body("rollout.steps", equalTo(STEPS))
        .body("rollout.untried", equalTo("publish"))
        .body("rollout.bake", equalTo("5m"))
        .body("rollout.metric", nullValue());
    given()
        .post(url + "/rollouts/cart.yml?metricQuery=up")
        .then()
        .statusCode(400)
        .body("code", equalTo("invalid-parameter"));
  }
}
