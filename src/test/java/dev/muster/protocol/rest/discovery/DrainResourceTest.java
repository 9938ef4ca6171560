package dev.muster.protocol.rest.discovery;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.empty;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.greaterThan;
import static org.hamcrest.Matchers.nullValue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.protocol.rest.Http;
import dev.muster.protocol.rest.LongPollTestBase;
import dev.muster.store.replicated.peer.MemoryPeers;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.RestAssured;
import io.restassured.path.json.JsonPath;
import io.restassured.response.ValidatableResponse;
import jakarta.inject.Inject;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@QuarkusTest
class DrainResourceTest extends LongPollTestBase {
  private static final HttpClient CLIENT = HttpClient.newHttpClient();

  @Inject MemoryPeers peers;

  private String services;
  private String instances;

  @BeforeEach
  void createNamespace() {
    services = Http.API + "/namespaces/" + Http.createNamespace() + "/services";
    instances = services + "/cart/instances";
  }

  private long register(String id) {
    return given()
        .contentType("application/json")
        .body("{\"address\": \"10.0.0.1\", \"port\": 8080}")
        .put(instances + "/" + id)
        .then()
        .extract()
        .jsonPath()
        .getLong("revision");
  }

  private ValidatableResponse drain(String id, int waitSeconds) {
    return given()
        .header("Prefer", "wait=" + waitSeconds)
        .put(instances + "/" + id + "/drain")
        .then()
        .statusCode(200);
  }

  private CompletableFuture<JsonPath> drainAsync(String id) {
    return drainResponse(id).thenApply(response -> new JsonPath(response.body()));
  }

  private CompletableFuture<HttpResponse<String>> drainResponse(String id) {
    HttpRequest request =
        HttpRequest.newBuilder(
                URI.create(
                    "http://127.0.0.1:" + RestAssured.port + instances + "/" + id + "/drain"))
            .header("Prefer", "wait=50")
            .timeout(Duration.ofSeconds(60))
            .PUT(HttpRequest.BodyPublishers.noBody())
            .build();
    return CLIENT.sendAsync(request, HttpResponse.BodyHandlers.ofString());
  }

  private CompletableFuture<HttpResponse<String>> poll(String client, long revision) {
    return poll(client, revision, "?health=passing");
  }

  private CompletableFuture<HttpResponse<String>> poll(String client, long revision, String view) {
    return Http.getAsync(
        instances + view,
        "If-None-Match",
        "\"" + revision + "\"",
        "Prefer",
        "wait=50",
        "Muster-Client",
        client);
  }

  private static long etag(CompletableFuture<HttpResponse<String>> poll) throws Exception {
    HttpResponse<String> response = poll.get(40, TimeUnit.SECONDS);
    return Long.parseLong(response.headers().firstValue("ETag").orElseThrow().replace("\"", ""));
  }

  private long currentRevision() {
    return Long.parseLong(given().get(instances).then().extract().header("ETag").replace("\"", ""));
  }

  private ValidatableResponse subscribers() {
    return given().get(services + "/cart/subscribers").then().statusCode(200);
  }

  @Test
  void drainedInstanceLeavesTrafficButStaysRegistered() {
    register("a");
    register("b");
    long revision =
        drain("a", 0).body("drained", equalTo(true)).extract().jsonPath().getLong("revision");
    given().get(instances + "?health=passing").then().body("instances.id", contains("b"));
    given()
        .get(instances)
        .then()
        .body("instances.id", contains("a", "b"))
        .body("instances.draining", contains(true, null));
    given().put(instances + "/a/lease").then().statusCode(200);
    register("a"); // An identical registration keeps the drain.
    assertEquals(revision, drain("a", 0).extract().jsonPath().getLong("revision"), "idempotent");
    given()
        .get(instances + "/a/drain")
        .then()
        .statusCode(200)
        .body("draining", equalTo(true))
        .body("drained", equalTo(true));
    given()
        .delete(instances + "/a/drain")
        .then()
        .statusCode(200)
        .body("draining", equalTo(false))
        .body("drained", nullValue());
    given().get(instances + "/a/drain").then().body("draining", equalTo(false));
    given().get(instances + "?health=passing").then().body("instances.id", contains("a", "b"));
  }

  @Test
  void newRegistrationIsNotDrained() {
    register("a");
    drain("a", 0);
    given().delete(instances + "/a").then().statusCode(200);
    given()
        .put(instances + "/a/drain")
        .then()
        .statusCode(404)
        .body("code", equalTo("unknown-instance"));
    given().get(instances + "/a/drain").then().statusCode(404);
    given().delete(instances + "/a/drain").then().statusCode(404);
    register("a");
    given().get(instances + "?health=passing").then().body("instances.id", contains("a"));
  }

  @Test
  void respondsOnceAllSubscribersConfirm() throws Exception {
    register("a");
    long known = currentRevision();
    var one = poll("one", known);
    var two = poll("two", known);
    awaitWaitingCalls(2);
    subscribers()
        .body("subscribers.client", contains("one", "two"))
        .body("subscribers.confirmed", contains((int) known, (int) known))
        .body("subscribers.connected", contains(true, true))
        .body("total", equalTo(2))
        .body("silentNodes", empty());
    CompletableFuture<JsonPath> drained = drainAsync("a");
    long drainedRevision = etag(one);
    assertEquals(drainedRevision, etag(two));
    assertFalse(one.get().body().contains("\"a\""), one.get().body());
    var oneAgain = poll("one", drainedRevision);
    awaitWaitingCalls(2); // The poll and the waiting drain request.
    drain("a", 1)
        .body("drained", equalTo(false))
        .body("unconfirmed.client", contains("two"))
        .body("unconfirmed.kind", contains("poll"))
        .body("unconfirmed.told", contains((int) drainedRevision))
        .body("unconfirmed.confirmed", contains((int) known))
        .header("Preference-Applied", equalTo("wait=1"));
    assertFalse(drained.isDone());
    var twoAgain = poll("two", drainedRevision);
    JsonPath result = drained.get(40, TimeUnit.SECONDS);
    assertTrue(result.getBoolean("drained"));
    assertEquals(0, result.getList("unconfirmed").size());
    register("b");
    etag(oneAgain);
    etag(twoAgain);
  }

  @Test
  void compactFormOmitsDrainedInstances() throws Exception {
    register("a");
    register("b");
    long known = currentRevision();
    String compact = "?form=compact";
    given().get(instances + compact).then().body("endpoints.collect{it[0]}", contains("a", "b"));
    var poll = poll("proxy", known, compact);
    awaitWaitingCalls(1);
    CompletableFuture<JsonPath> drained = drainAsync("a");
    long drainedRevision = etag(poll);
    assertFalse(poll.get().body().contains("\"a\""), poll.get().body());
    drain("a", 0).body("drained", equalTo(false)).body("unconfirmed.client", contains("proxy"));
    assertFalse(drained.isDone());
    var again = poll("proxy", drainedRevision, compact);
    assertTrue(drained.get(40, TimeUnit.SECONDS).getBoolean("drained"));
    register("c");
    etag(again);
  }

  @Test
  void unchangedFirstPageDoesNotConfirmDrain() throws Exception {
    register("a");
    register("b");
    register("c");
    long known = currentRevision();
    var page = poll("pager", known, "?limit=2");
    awaitWaitingCalls(1);
    drain("c", 1)
        .body("drained", equalTo(false))
        .body("unconfirmed.client", contains("pager"))
        .body("unconfirmed.confirmed", contains((int) known));
    long drainedRevision = etag(page);
    assertTrue(drainedRevision > known);
    var again = poll("pager", drainedRevision, "?limit=2");
    awaitWaitingCalls(1);
    drain("c", 0).body("drained", equalTo(true));
    register("d");
    etag(again);
  }

  @ParameterizedTest
  @ValueSource(strings = {"undrained", "registered again", "deregistered"})
  void cancelledDrainIsNotReportedAsDrained(String ending) throws Exception {
    register("a");
    register("b");
    long known = currentRevision();
    var poll = poll("one", known);
    awaitWaitingCalls(1);
    CompletableFuture<HttpResponse<String>> drained = drainResponse("a");
    etag(poll);
    if (ending.equals("undrained")) {
      given().delete(instances + "/a/drain").then().statusCode(200);
    } else {
      given().delete(instances + "/a").then().statusCode(200);
    }
    if (ending.equals("registered again")) {
      register("a");
    }
    var again = poll("one", currentRevision());
    HttpResponse<String> response = drained.get(40, TimeUnit.SECONDS);
    // The drain ends as soon as it is cancelled, which may be before the new registration.
    boolean endedInTheGap = ending.equals("registered again") && response.statusCode() == 404;
    if (ending.equals("deregistered") || endedInTheGap) {
      assertEquals(404, response.statusCode());
      assertEquals("unknown-instance", new JsonPath(response.body()).getString("code"));
    } else {
      assertEquals(200, response.statusCode());
      assertFalse(new JsonPath(response.body()).getBoolean("draining"), response.body());
      assertFalse(response.body().contains("\"drained\""), response.body());
    }
    register("c");
    etag(again);
  }

  @Test
  void disconnectedSubscriberStaysUnconfirmed() throws Exception {
    register("a");
    long known = currentRevision();
    try (Socket socket = Http.connect()) {
      Http.write(
          socket,
          "GET "
              + instances
              + " HTTP/1.1\r\n"
              + "Host: x\r\n"
              + "Muster-Client: gone\r\n"
              + "Prefer: wait=50\r\n"
              + "If-None-Match: \""
              + known
              + "\"\r\n\r\n");
      awaitWaitingCalls(1);
    }
    awaitWaitingCalls(0);
    drain("a", 0)
        .body("drained", equalTo(false))
        .body("unconfirmed.client", contains("gone"))
        .body("unconfirmed.connected", contains(false));
  }

  @Test
  void streamConfirmsWithSeparateRequest() throws Exception {
    register("a");
    try (Socket socket = Http.connect()) {
      Http.write(
          socket,
          "GET "
              + instances
              + " HTTP/1.1\r\nHost: x\r\nMuster-Client: s1\r\nAccept: text/event-stream\r\n\r\n");
      Http.readUntil(socket, "bookmark");
      long drainedRevision =
          drain("a", 0)
              .body("drained", equalTo(false))
              .body("unconfirmed.kind", contains("stream"))
              .body("unconfirmed.client", contains("s1"))
              .extract()
              .jsonPath()
              .getLong("revision");
      Http.readUntil(socket, "\"draining\"");
      drain("a", 0).body("drained", equalTo(false));
      confirm("s1", drainedRevision)
          .statusCode(200)
          .body("confirmed", equalTo((int) drainedRevision));
      drain("a", 0).body("drained", equalTo(true));
      confirm("s2", drainedRevision).statusCode(404).body("code", equalTo("unknown-subscriber"));
      confirm("s1", Long.MAX_VALUE)
          .statusCode(400)
          .body("code", equalTo("invalid-field"))
          .body("detail", containsString("The latest is "));
      confirm("s1", -1).statusCode(400).body("code", equalTo("invalid-field"));
    }
  }

  private ValidatableResponse confirm(String client, long revision) {
    return given()
        .contentType("application/json")
        .body("{\"revision\": " + revision + "}")
        .put(services + "/cart/subscribers/" + client)
        .then();
  }

  @Test
  void reportsUnresponsiveNode() {
    MemoryPeers other = peers.join("other");
    try {
      register("a");
      drain("a", 0)
          .body("drained", equalTo(false))
          .body("unconfirmed", empty())
          .body("silentNodes", contains("other"));
      subscribers().body("silentNodes", contains("other"));
    } finally {
      other.leave();
    }
    drain("a", 0).body("drained", equalTo(true));
  }

  @Test
  void anonymousReadDoesNotSubscribe() {
    register("a");
    currentRevision();
    subscribers().body("total", equalTo(0));
    given().header("Muster-Client", "c").get(instances).then().statusCode(200);
    subscribers()
        .body("subscribers.client", contains("c"))
        .body("subscribers.told", contains(greaterThan(0)))
        .body("subscribers.confirmed", contains(nullValue()));
    drain("a", 0).body("unconfirmed.client", contains("c"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"with space", "a/b", "ä"})
  void rejectsMalformedClientName(String client) {
    given()
        .header("Muster-Client", client)
        .get(instances)
        .then()
        .statusCode(400)
        .body("code", equalTo("invalid-header"))
        .body("header", equalTo("Muster-Client"));
  }

  @Test
  void rejectsSubscriberListOfUnknownNamespace() {
    given()
        .get(Http.API + "/namespaces/none/services/cart/subscribers")
        .then()
        .statusCode(404)
        .body("code", equalTo("unknown-namespace"));
  }

  @Test
  void waitsForNoClientThatHasLeftUntilItReturns() {
    register("a");
    register("b");
    given().header("Muster-Client", "leaves").get(instances).then().statusCode(200);
    given().header("Muster-Client", "stays").get(instances).then().statusCode(200);
    for (int i = 0; i < 2; i++) {
      given()
          .delete(services + "/cart/subscribers/leaves")
          .then()
          .statusCode(200)
          .body("silentNodes", empty());
    }
    drain("a", 0).body("unconfirmed.client", contains("stays"));

    given().header("Muster-Client", "leaves").get(instances).then().statusCode(200);
    drain("b", 0).body("unconfirmedTotal", equalTo(2));
  }
}
