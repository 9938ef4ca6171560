package dev.muster.protocol.rest.coordination;

import static dev.muster.protocol.rest.discovery.InstancesResourceTest.problem;
import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.nullValue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.coordination.recipe.Barriers;
import dev.muster.protocol.rest.Http;
import dev.muster.protocol.rest.LongPollTestBase;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.NodeLifetime;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.response.Response;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@QuarkusTest
class BarriersResourceTest extends LongPollTestBase {
  private String namespace;
  private String barriers;
  private String barrierPath;

  @BeforeEach
  void createNamespace() {
    namespace = Http.createNamespace();
    barriers = Http.API + "/namespaces/" + namespace + "/barriers";
    barrierPath = barriers + "/release";
  }

  @Test
  void isRaisedAndLifted() {
    given().get(barrierPath).then().statusCode(200).body("raised", equalTo(false));
    Response raised = given().put(barrierPath);
    raised.then().statusCode(201).body("raised", equalTo(true));
    given()
        .put(barrierPath)
        .then()
        .statusCode(200)
        .body("revision", equalTo(raised.path("revision")));
    given()
        .get(barrierPath)
        .then()
        .body("raised", equalTo(true))
        .header("ETag", raised.header("ETag"))
        .body("sinceMillis", equalTo(raised.path("sinceMillis")));
    given().get(barriers).then().body("barriers.name", contains("release"));
    given()
        .delete(barrierPath)
        .then()
        .statusCode(200)
        .body("raised", equalTo(false))
        .body("sinceMillis", nullValue());
    given().delete(barrierPath).then().statusCode(200).body("raised", equalTo(false));
    given().get(barriers).then().body("barriers.size()", equalTo(0));
  }

  @Test
  void writesOnlyWhenTheStateChanges() {
    int raised = given().put(barrierPath).path("revision");
    given().put(barrierPath).then().statusCode(200).body("revision", equalTo(raised));
    assertEquals(raised, barrierRevision());
    given().delete(barrierPath).then().statusCode(200);
    long lifted = barrierRevision();
    assertTrue(lifted > raised);
    given().delete(barrierPath).then().statusCode(200);
    assertEquals(lifted, barrierRevision());
    assertTrue(given().put(barrierPath).<Integer>path("revision") > raised);
  }

  private long barrierRevision() {
    return Barriers.key(namespace, "release").find(store.local()).stat().subtreeRevision();
  }

  @Test
  void releasesAllWaitersWhenLifted() throws Exception {
    given().put(barrierPath).then().statusCode(201);
    CompletableFuture<HttpResponse<String>> one = Http.getAsync(barrierPath, "Prefer", "wait=30");
    CompletableFuture<HttpResponse<String>> two = Http.getAsync(barrierPath, "Prefer", "wait=30");
    awaitWaitingCalls(2);
    given().put(barriers + "/another").then().statusCode(201);
    assertFalse(one.isDone());
    given().delete(barrierPath).then().statusCode(200);
    for (var each : List.of(one, two)) {
      assertEquals(200, each.get().statusCode());
      assertTrue(each.get().body().contains("\"raised\":false"), each.get().body());
      assertEquals("wait=30", each.get().headers().firstValue("Preference-Applied").orElse(""));
    }
  }

  @Test
  void reportsRaisedAfterTimeout() throws Exception {
    given().put(barrierPath).then().statusCode(201);
    HttpResponse<String> response = Http.getAsync(barrierPath, "Prefer", "wait=1").get();
    assertEquals(200, response.statusCode());
    assertTrue(response.body().contains("\"raised\":true"), response.body());
  }

  @Test
  void cancelsWaitOnDisconnect() throws Exception {
    given().put(barrierPath).then().statusCode(201);
    try (Socket socket = Http.connect()) {
      Http.write(socket, "GET " + barrierPath + " HTTP/1.1\r\nHost: a\r\nPrefer: wait=60\r\n\r\n");
      awaitWaitingCalls(1);
    }
    awaitWaitingCalls(0);
  }

  @Test
  void laggingNodeDoesNotReleaseWaiter() throws Exception {
    var key = Barriers.key(namespace, "release");
    store.holdBack();
    store.submitFromOtherNode(
        new Command.Transact(
            List.of(),
            List.of(
                new Change.Ensure(key.path(), NodeLifetime.persistent()),
                Change.Create.persistent(key.path().child("raised"), Bytes.EMPTY))));
    CompletableFuture<HttpResponse<String>> waiting =
        Http.getAsync(barrierPath, "Prefer", "wait=30");
    given().get(barrierPath).then().body("raised", equalTo(false));
    assertFalse(waiting.isDone());
    store.catchUp();
    awaitWaitingCalls(1);
    given().delete(barrierPath).then().statusCode(200);
    assertTrue(waiting.get().body().contains("\"raised\":false"));
  }

  @Test
  void longPollReturnsWhenRaised() throws Exception {
    CompletableFuture<HttpResponse<String>> poll =
        Http.getAsync(barrierPath, "If-None-Match", "\"0\"", "Prefer", "wait=30");
    awaitWaitingCalls(1);
    given().put(barrierPath).then().statusCode(201);
    assertTrue(poll.get().body().contains("\"raised\":true"), poll.get().body());
  }

  @Test
  void rejectsInvalidRequests() {
    problem(given().put(barriers + "/_a"), 400, "invalid-name");
    problem(given().header("Prefer", "wait=61").get(barrierPath), 400, "wait-too-long");
    problem(given().header("Prefer", "wait=x").get(barrierPath), 400, "invalid-header");
    problem(given().get(barrierPath + "?x=1"), 400, "unknown-parameter");
    problem(given().delete(Http.API + "/namespaces/nowhere/barriers/a"), 404, "unknown-namespace");
    problem(given().put(Http.API + "/namespaces/nowhere/barriers/a"), 404, "unknown-namespace");
    problem(
        given().header("Prefer", "wait=1").get(Http.API + "/namespaces/nowhere/barriers/a"),
        404,
        "unknown-namespace");
  }
}
