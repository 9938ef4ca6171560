package dev.muster.protocol.rest.config.rollout;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.empty;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.hasItem;
import static org.hamcrest.Matchers.hasSize;
import static org.hamcrest.Matchers.not;
import static org.hamcrest.Matchers.nullValue;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.cluster.Await;
import dev.muster.protocol.rest.Http;
import dev.muster.protocol.rest.LongPollTestBase;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.path.json.JsonPath;
import io.restassured.response.ValidatableResponse;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@QuarkusTest
class RolloutResourceTest extends LongPollTestBase {
  private static final String ITEM = "app/limits.yaml";

  private String namespace = "";
  private String rollout = "";

  @BeforeEach
  void publish() {
    namespace = Http.createNamespace();
    rollout = Http.API + "/namespaces/" + namespace + "/rollouts/" + ITEM;
    Http.put(namespace, ITEM, "max: 1");
  }

  private ValidatableResponse startRollout(String query, String content) {
    return put(rollout + query, content);
  }

  private static ValidatableResponse put(String path, String content) {
    return given()
        .config(Http.EXACT_CONTENT_TYPE)
        .urlEncodingEnabled(false)
        .contentType("application/yaml")
        .body(content.getBytes(StandardCharsets.UTF_8))
        .put(path)
        .then();
  }

  private String read(String... headers) {
    return get(headers).body();
  }

  private HttpResponse<String> get(String... headers) {
    return Http.getAsync(Http.itemPath(namespace, ITEM), headers).join();
  }

  private static String etag(String path) {
    return Http.getAsync(path).join().headers().firstValue("ETag").orElseThrow();
  }

  @Test
  void servesCanaryToTargetsUntilPromoted() {
    startRollout("?clients=canary,other&author=ann", "max: 2")
        .statusCode(201)
        .body("result", equalTo("created"));
    assertEquals("max: 2", read("Muster-Client", "canary"));
    assertEquals("max: 1", read("Muster-Client", "web-1"));
    assertEquals("max: 1", read());

    given()
        .get(rollout)
        .then()
        .statusCode(200)
        .body("rollout.clients", contains("canary", "other"))
        .body("rollout.author", equalTo("ann"))
        .body("rollout.message", equalTo(""))
        .body("content", equalTo("max: 2"))
        .body("given", nullValue());
    given()
        .get(rollout + "?client=web-1")
        .then()
        .body("given", equalTo(false))
        .body("why", equalTo("The client is not targeted by name or address."));

    given().post(rollout + "?promote=true&message=fine").then().statusCode(200);
    assertEquals("max: 2", read());
    assertEquals("application/yaml", get().headers().firstValue("Content-Type").orElseThrow());
    given().get(rollout).then().statusCode(404).body("code", equalTo("unknown-rollout"));
    given()
        .get(Http.API + "/namespaces/" + namespace + "/history/" + ITEM)
        .then()
        .body("releases[0].message", equalTo("fine"));
  }

  @Test
  void doesNotWakeUntargetedClients() throws Exception {
    String etag = get().headers().firstValue("ETag").orElseThrow();
    CompletableFuture<HttpResponse<String>> canary = poll(etag, "canary");
    CompletableFuture<HttpResponse<String>> web = poll(etag, "web-1");
    awaitWaitingCalls(2);
    startRollout("?clients=canary", "max: 2").statusCode(201);
    HttpResponse<String> canaryResponse = canary.get(40, TimeUnit.SECONDS);
    assertEquals("max: 2", canaryResponse.body());
    String newer = canaryResponse.headers().firstValue("ETag").orElseThrow();
    CompletableFuture<HttpResponse<String>> again = poll(newer, "canary");
    awaitWaitingCalls(2);
    given().delete(rollout).then().statusCode(200);
    HttpResponse<String> reverted = again.get(40, TimeUnit.SECONDS);
    assertEquals("max: 1", reverted.body());
    assertEquals(etag, reverted.headers().firstValue("ETag").orElseThrow());
    Http.put(namespace, ITEM, "max: 3");
    assertEquals(
        "max: 3", web.get(40, TimeUnit.SECONDS).body(), "the first change that this client sees");
  }

  private CompletableFuture<HttpResponse<String>> poll(String etag, String client) {
    return Http.getAsync(
        Http.itemPath(namespace, ITEM),
        "If-None-Match",
        etag,
        "Prefer",
        "wait=50",
        "Muster-Client",
        client);
  }

  @Test
  void targetsByLabelsPercentageAndAddress() {
    startRollout("?where=zone+in+(a,b)", "max: 2").statusCode(201);
    assertEquals("max: 2", read("Muster-Labels", "zone=a,version=2"));
    assertEquals("max: 1", read("Muster-Labels", "zone=c"));
    assertEquals(400, get("Muster-Labels", "zone").statusCode());

    given().post(rollout + "?percent=0").then().statusCode(200);
    assertEquals("max: 1", read("Muster-Labels", "zone=a"), "0 percent targets no client");
    given().post(rollout + "?percent=100&where=").then().statusCode(200);
    assertEquals("max: 2", read());
    given().post(rollout + "?percent=0&addresses=127.0.0.0/8,::1").then().statusCode(200);
    assertEquals("max: 2", read());
  }

  @Test
  void batchPollsServeTheCanary() {
    startRollout("?clients=canary", "max: 2").statusCode(201);
    String body =
        "{\"content\":true,\"items\":[{\"namespace\":\"%s\",\"name\":\"%s\"}]}"
            .formatted(namespace, ITEM);
    for (String client : new String[] {"canary", "web-1", "canary"}) {
      given()
          .contentType("application/json")
          .header("Muster-Client", client)
          .body(body)
          .post(Http.API + "/poll")
          .then()
          .body("changed[0].content", equalTo(client.equals("canary") ? "max: 2" : "max: 1"))
          .body("changed[0].rollout", equalTo(client.equals("canary") ? true : null));
    }
  }

  @Test
  void blocksOtherWritesToTheItem() {
    startRollout("?percent=5", "max: 2").statusCode(201);
    String path = Http.itemPath(namespace, ITEM);
    put(path, "max: 3").statusCode(409).body("code", equalTo("rollout-under-way"));
    given().delete(path).then().statusCode(409).body("code", equalTo("rollout-under-way"));
    startRollout("?percent=5", "max: 4").statusCode(200).body("result", equalTo("replaced"));
    given().delete(rollout).then().statusCode(200);
    given().delete(path).then().statusCode(200);
    startRollout("?percent=5", "max: 2").statusCode(404).body("code", equalTo("unknown-item"));
  }

  @Test
  void showsAndUpdatesThePlan() {
    startRollout("?steps=5:10m,25:1h,100&failures=2&service=cart", "max: 2").statusCode(201);
    given()
        .get(rollout)
        .then()
        .body("rollout.state", equalTo("running"))
        .body("rollout.percent", equalTo(5))
        .body("rollout.steps", equalTo("5:10m,25:1h,100"))
        .body("rollout.next", equalTo(25))
        .body("rollout.failures", equalTo(2))
        .body("rollout.service", equalTo("cart"));
    String etag = etag(rollout);
    given().post(rollout + "?state=paused&message=lunch").then().statusCode(200);
    given()
        .header("If-Match", etag)
        .post(rollout + "?promote=true")
        .then()
        .statusCode(412)
        .body("code", equalTo("revision-conflict"));
    given()
        .get(rollout)
        .then()
        .body("rollout.state", equalTo("paused"))
        .body("rollout.why", equalTo("lunch"))
        .body("rollout.next", nullValue());
    given().post(rollout + "?percent=100").then().statusCode(200);
    assertEquals("max: 2", read("Muster-Client", "a"));
    given().post(rollout + "?state=halted").then().statusCode(200);
    assertEquals("max: 1", read("Muster-Client", "a"));
    given().post(rollout + "?state=running").then().statusCode(200);
    assertEquals("max: 2", read("Muster-Client", "a"));
    given().post(rollout + "?state=halted").then().statusCode(200);
    Http.put(namespace, ITEM, "max: 3");
    given().get(rollout).then().statusCode(404);
  }

  @Test
  void countTargetsWatchingClients() throws Exception {
    String etag = get().headers().firstValue("ETag").orElseThrow();
    List<CompletableFuture<HttpResponse<String>>> waiting =
        List.of(poll(etag, "a"), poll(etag, "b"), poll(etag, "c"));
    awaitWaitingCalls(3);
    startRollout("?count=4", "max: 2")
        .statusCode(400)
        .body("detail", containsString("only 3 named client(s)"));
    startRollout("?count=2", "max: 2").statusCode(201);
    given().get(rollout).then().body("rollout.clients", hasSize(2));
    Await.until(
        "two polls have returned",
        () -> waiting.stream().filter(each -> each.isDone()).count() == 2);
    given().post(rollout + "?promote=true").then().statusCode(200);
    for (CompletableFuture<HttpResponse<String>> each : waiting) {
      assertEquals("max: 2", each.get(40, TimeUnit.SECONDS).body());
    }
  }

  @Test
  void countsClientReports() {
    String reports = Http.API + "/namespaces/" + namespace + "/reports/" + ITEM;
    startRollout("?clients=a,b", "max: 2").statusCode(201);
    String revision =
        get("Muster-Client", "a").headers().firstValue("ETag").orElseThrow().replace("\"", "");
    given()
        .header("Muster-Client", "a")
        .put(reports + "?revision=" + revision)
        .then()
        .statusCode(200)
        .body("client", equalTo("a"));
    String failure = "?revision=" + revision + "&failed=overload";
    given().header("Muster-Client", "b").put(reports + failure).then().statusCode(200);
    given().get(rollout).then().body("applied", equalTo(1)).body("failed", equalTo(1));
    given()
        .get(reports + "?failed=true")
        .then()
        .body("reports.client", contains("b"))
        .body("reports.failure", contains("overload"))
        .body("ofRollout", equalTo(Integer.valueOf(revision)))
        .body("revisions[0].applied", equalTo(1));
    given().put(reports + failure).then().statusCode(400).body("code", equalTo("invalid-header"));
    given()
        .header("Muster-Client", "b")
        .put(reports)
        .then()
        .statusCode(400)
        .body("parameter", equalTo("revision"));
    given()
        .header("Muster-Client", "b")
        .put(reports + "-absent?revision=1")
        .then()
        .statusCode(404)
        .body("code", equalTo("unknown-item"));
  }

  @ParameterizedTest
  @CsvSource({
    "?steps=x, 400, invalid-parameter",
    "?failures=1, 400, invalid-parameter",
    "?percent=5&base=1, 412, revision-conflict",
    "?count=2&where=a, 400, invalid-parameter",
    "?percent=5&state=stopped, 400, invalid-parameter",
    "'', 400, invalid-parameter",
    "?percent=101, 400, invalid-parameter",
    "?where=(, 400, invalid-parameter",
    "?addresses=10.0.0.1/8, 400, invalid-parameter",
    "?clients=a b, 400, invalid-parameter",
    "?promote=true, 400, unknown-parameter",
  })
  void rejectsInvalidTargeting(String query, int status, String code) {
    startRollout(query.replace(" ", "%20"), "max: 2")
        .statusCode(status)
        .body("code", equalTo(code));
  }

  @Test
  void rejectsMalformedContent() {
    startRollout("?percent=5", "max: 1\nmax: 2")
        .statusCode(422)
        .body("code", equalTo("invalid-content"));
  }

  @Test
  void listsRolloutsAndDeletesThemWithNamespace() {
    String list = Http.API + "/namespaces/" + namespace + "/rollouts";
    given().get(list).then().body("rollouts", empty());
    startRollout("?percent=5", "max: 2").statusCode(201);
    given().get(list).then().body("rollouts.name", contains(ITEM));
    given().delete(Http.API + "/namespaces/" + namespace + "?force=true").then().statusCode(200);
    given().put(Http.API + "/namespaces/" + namespace).then().statusCode(201);
    given().get(list).then().body("rollouts", empty());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 100})
  void filtersAllNamespacesByState(int limit) {
    List<String> namespaces = Stream.of(namespace, Http.createNamespace()).sorted().toList();
    for (String each : namespaces) {
      for (String item : List.of("a/halted", "b", "c/halted")) {
        Http.put(each, item, "1");
        String path = Http.API + "/namespaces/" + each + "/rollouts/" + item;
        put(path + "?percent=5", "2").statusCode(201);
        if (item.endsWith("halted")) {
          given().post(path + "?state=halted&message=slow").then().statusCode(200);
        }
      }
    }
    List<String> found = new ArrayList<>();
    String cursor = "";
    while (cursor != null) {
      String path = Http.API + "/rollouts?state=halted&limit=" + limit + cursor;
      JsonPath page = given().get(path).then().statusCode(200).extract().jsonPath();
      for (Map<String, Object> each : page.<Map<String, Object>>getList("rollouts")) {
        if (namespaces.contains(each.get("namespace"))) { // Other tests also halt rollouts.
          Map<?, ?> line = (Map<?, ?>) each.get("rollout");
          found.add(each.get("namespace") + " " + line.get("name") + " " + line.get("why"));
        }
      }
      String next = page.getString("next");
      cursor = next == null ? null : "&cursor=" + next;
    }
    assertEquals(
        namespaces.stream()
            .flatMap(each -> Stream.of(each + " a/halted slow", each + " c/halted slow"))
            .toList(),
        found);
    given().delete(Http.API + "/namespaces/" + namespace + "?force=true").then().statusCode(200);
    given()
        .get(Http.API + "/rollouts")
        .then()
        .statusCode(200)
        .body("rollouts.namespace", not(hasItem(namespace)));
  }

  @ParameterizedTest
  @CsvSource({
    "state=stopped, invalid-parameter",
    "cursor=AAAA, invalid-cursor",
    "open=true, unknown-parameter"
  })
  void rejectsInvalidListParameters(String query, String code) {
    given().get(Http.API + "/rollouts?" + query).then().statusCode(400).body("code", equalTo(code));
  }
}
