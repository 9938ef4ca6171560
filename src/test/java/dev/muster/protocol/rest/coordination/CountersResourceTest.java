package dev.muster.protocol.rest.coordination;

import static dev.muster.protocol.rest.discovery.InstancesResourceTest.problem;
import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.nullValue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.protocol.rest.Http;
import dev.muster.protocol.rest.LongPollTestBase;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.response.Response;
import io.restassured.specification.RequestSpecification;
import java.net.http.HttpResponse;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@QuarkusTest
class CountersResourceTest extends LongPollTestBase {
  private String counters;
  private String orders;

  @BeforeEach
  void createNamespace() {
    counters = Http.API + "/namespaces/" + Http.createNamespace() + "/counters";
    orders = counters + "/orders";
  }

  private static RequestSpecification json(String body) {
    return given().contentType("application/json").body(body);
  }

  @Test
  void addsComparesAndSetsAndDeletes() {
    given()
        .get(orders)
        .then()
        .statusCode(200)
        .header("ETag", "\"0\"")
        .body("name", equalTo("orders"))
        .body("value", equalTo(0))
        .body("revision", equalTo(0));
    json("{\"add\":5}")
        .post(orders)
        .then()
        .statusCode(200)
        .body("value", equalTo(5))
        .body("previous", equalTo(0));
    Response added = json("{\"add\":-7}").post(orders);
    added.then().statusCode(200).body("value", equalTo(-2)).body("previous", equalTo(5));
    String tag = added.header("ETag");
    given().get(orders).then().body("value", equalTo(-2)).header("ETag", tag);
    given().header("If-None-Match", tag).get(orders).then().statusCode(304);

    problem(json("{\"value\":1}").header("If-None-Match", "*").put(orders), 412, "already-exists");
    Response set = json("{\"value\":1}").header("If-Match", tag).put(orders);
    set.then().statusCode(200).body("value", equalTo(1)).body("previous", equalTo(-2));
    problem(json("{\"value\":2}").header("If-Match", tag).put(orders), 412, "revision-conflict")
        .body("actual", equalTo(set.path("revision")));
    json("{\"value\":1}").put(orders).then().header("ETag", set.header("ETag"));

    problem(given().header("If-Match", tag).delete(orders), 412, "revision-conflict");
    problem(given().header("If-None-Match", "*").delete(orders), 400, "invalid-header");
    given().header("If-Match", set.header("ETag")).delete(orders).then().statusCode(200);
    given().delete(orders).then().statusCode(200);
    given().get(orders).then().statusCode(200).body("value", equalTo(0));
    json("{\"value\":0}").header("If-None-Match", "*").put(orders).then().statusCode(201);
  }

  @Test
  void supportsFull64BitRange() {
    String max = Long.toString(Long.MAX_VALUE);
    json("{\"value\":" + max + "}").put(orders).then().statusCode(201);
    assertTrue(given().get(orders).asString().contains("\"value\":" + max + ","));
    problem(json("{\"add\":1}").post(orders), 409, "counter-overflow")
        .body("value", equalTo(Long.MAX_VALUE));
    json("{\"add\":" + Long.MIN_VALUE + "}").post(orders).then().body("value", equalTo(-1));
  }

  @Test
  void listsOnlySetCounters() {
    for (String name : new String[] {"b", "a", "c", "d"}) {
      json("{\"add\":1}").post(counters + "/" + name).then().statusCode(200);
    }
    given().delete(counters + "/b").then().statusCode(200);
    Response page = given().get(counters + "?limit=2");
    page.then().statusCode(200).body("counters.name", contains("a", "c"));
    given()
        .get(counters + "?limit=2&cursor=" + page.path("next"))
        .then()
        .body("counters.name", contains("d"))
        .body("next", nullValue());
    given().get(counters + "?limit=3").then().body("next", nullValue());
  }

  @Test
  void longPollReturnsNextValue() throws Exception {
    CompletableFuture<HttpResponse<String>> poll =
        Http.getAsync(orders, "If-None-Match", "\"0\"", "Prefer", "wait=30");
    awaitWaitingCalls(1);
    json("{\"add\":4}").post(counters + "/another").then().statusCode(200);
    json("{\"add\":3}").post(orders).then().statusCode(200);
    assertTrue(poll.get().body().contains("\"value\":3"), poll.get().body());
    assertEquals(200, poll.get().statusCode());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{} | missing-field",
        "{\"add\":null} | missing-field",
        "{\"add\":1.5} | invalid-field",
        "{\"add\":\"1\"} | invalid-field",
        "{\"add\":9223372036854775808} | invalid-field",
        "{\"value\":1} | unknown-field",
        "[] | invalid-json",
      })
  void rejectsInvalidBodies(String body, String code) {
    problem(json(body).post(orders), 400, code);
    given().get(orders).then().body("revision", equalTo(0));
  }

  @Test
  void rejectsInvalidNamesAndWaitTimes() {
    problem(given().get(counters + "/-a"), 400, "invalid-name");
    problem(json("{\"add\":1}").post(counters + "/a%20b"), 400, "invalid-name");
    problem(given().header("Prefer", "wait=61").get(orders), 400, "wait-too-long")
        .body("max", equalTo(60))
        .body("value", equalTo(61));
    problem(given().header("Prefer", "wait=61").get(counters), 400, "wait-too-long");
    problem(given().get(Http.API + "/namespaces/nowhere/counters/a"), 404, "unknown-namespace");
    problem(
        json("{\"add\":1}").post(Http.API + "/namespaces/nowhere/counters/a"),
        404,
        "unknown-namespace");
    problem(given().get(Http.API + "/namespaces/nowhere/counters"), 404, "unknown-namespace");
  }
}
