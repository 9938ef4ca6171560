package dev.muster.protocol.rest;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.equalTo;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.UnavailableException.Outcome;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.RestAssured;
import jakarta.inject.Inject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@QuarkusTest
class UnavailableTest {
  @Inject LocalStore store;

  @AfterEach
  void restoreQuorum() {
    store.resume();
  }

  /** Fails stalled commands until the request completes, since some may be from earlier tests. */
  private HttpResponse<String> failStalled(
      CompletableFuture<HttpResponse<String>> request, Outcome outcome) {
    Await.until(
        "the request has failed",
        () -> {
          store.failStalled(outcome);
          return request.isDone();
        });
    return request.join();
  }

  @ParameterizedTest
  @CsvSource({"NOT_DONE, not-done", "UNKNOWN, unknown"})
  void failedWriteReportsOutcome(Outcome outcome, String text) {
    String namespace = Http.createNamespace();
    store.stall();
    CompletableFuture<HttpResponse<String>> write =
        HttpClient.newHttpClient()
            .sendAsync(
                HttpRequest.newBuilder(
                        URI.create(
                            "http://127.0.0.1:" + RestAssured.port + Http.itemPath(namespace, "x")))
                    .PUT(HttpRequest.BodyPublishers.ofString("x"))
                    .build(),
                HttpResponse.BodyHandlers.ofString());
    HttpResponse<String> response = failStalled(write, outcome);
    assertEquals(503, response.statusCode());
    assertEquals("1", response.headers().firstValue("Retry-After").orElseThrow());
    assertTrue(response.body().contains("\"code\":\"unavailable\""), response.body());
    assertTrue(response.body().contains("\"outcome\":\"" + text + "\""), response.body());
  }

  @Test
  void failedReadHasNoOutcome() {
    String namespace = Http.createNamespace();
    store.stall();
    CompletableFuture<HttpResponse<String>> read =
        Http.getAsync(Http.API + "/namespaces/" + namespace + "?consistency=linearizable");
    HttpResponse<String> response = failStalled(read, Outcome.UNKNOWN);
    assertEquals(503, response.statusCode());
    assertEquals("1", response.headers().firstValue("Retry-After").orElseThrow());
    assertTrue(response.body().contains("\"code\":\"unavailable\""), response.body());
    assertFalse(response.body().contains("outcome"), response.body());
  }

  @Test
  void withoutQuorumLocalReadsWorkButReadinessFails() {
    String namespace = Http.createNamespace();
    Await.until("the node is ready", () -> given().get("/q/health/ready").statusCode() == 200);
    given()
        .get("/q/health/ready")
        .then()
        .body("checks.find { it.name == 'cluster' }.data.leader", equalTo("local"));
    store.stall();
    given().get("/api/v1/namespaces/" + namespace).then().statusCode(200);
    given().get("/q/health/ready").then().statusCode(200); // It may be an election.
    Await.until("the node is not ready", () -> given().get("/q/health/ready").statusCode() != 200);
    given().get("/q/health/ready").then().statusCode(503).body("status", equalTo("DOWN"));
    given().get("/q/health/live").then().statusCode(200);
    given().get("/q/health/started").then().statusCode(200);
  }

  @Test
  void withoutQuorumAReadDoesNotWaitToCreateTheDefaultNamespace() {
    String namespace = Http.API + "/namespaces/default";
    given().delete(namespace + "?force=true");
    store.stall();
    given().get(namespace + "/configs").then().body("code", equalTo("unknown-namespace"));
  }

  @Test
  void exportsMetrics() {
    Http.createNamespace(); // Requests for /q are not counted.
    Await.until(
        "a request was counted",
        () -> given().get("/q/metrics").asString().contains("\nhttp_server_requests"));
    String metrics = given().get("/q/metrics").asString();
    for (String metric :
        new String[] {
          "muster_revision", "muster_tree_nodes", "muster_tree_bytes", "muster_sessions",
          "muster_watchers_parked", "muster_ready", "muster_leader", "http_server_requests"
        }) {
      assertTrue(metrics.contains("\n" + metric), metric + " in " + metrics);
    }
  }
}
