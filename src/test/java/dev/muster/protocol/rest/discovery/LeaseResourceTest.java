package dev.muster.protocol.rest.discovery;

import static dev.muster.protocol.rest.discovery.InstancesResourceTest.problem;
import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.hasSize;
import static org.hamcrest.Matchers.nullValue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.discovery.DiscoveryLimits;
import dev.muster.protocol.rest.Http;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.replicated.LocalStore;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.response.Response;
import jakarta.inject.Inject;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests heartbeats that report health, and the mass-failure protection of services. */
@QuarkusTest
class LeaseResourceTest {
  @Inject LocalStore store;

  private static String register(String namespace) {
    String instance = "/api/v1/namespaces/" + namespace + "/services/s/instances/i";
    given()
        .contentType("application/json")
        .body("{\"address\":\"10.0.0.1\",\"port\":80}")
        .put(instance)
        .then()
        .statusCode(201);
    return instance;
  }

  private static Response heartbeat(String instance, String json) {
    return given().contentType("application/json").body(json).put(instance + "/lease");
  }

  @Test
  void storesReportedHealthOnlyWhenItChanges() {
    String instance = register(Http.createNamespace());
    heartbeat(instance, "{\"status\":\"fail\",\"output\":\"no disk\"}").then().statusCode(200);
    given()
        .get(instance)
        .then()
        .body("health", equalTo("critical"))
        .body("components.heartbeat.output", equalTo("no disk"));
    long revision = store.local().revision();
    heartbeat(instance, "{\"status\":\"fail\",\"output\":\"no disk yet\"}").then().statusCode(200);
    given().put(instance + "/lease").then().statusCode(200);
    assertEquals(revision, store.local().revision());
    given().get(instance).then().body("health", equalTo("critical"));
    heartbeat(instance, "{\"status\":\"warn\"}").then().statusCode(200);
    given().get(instance).then().body("health", equalTo("warning"));
    heartbeat(instance, "{\"status\":\"pass\"}").then().statusCode(200);
    given().get(instance).then().body("health", equalTo("passing")).body("history", hasSize(3));
  }

  @Test
  void listsShowReasonAndIgnoreOutputOnlyChanges() {
    String instance = register(Http.createNamespace());
    String list = instance.substring(0, instance.lastIndexOf('/'));
    given().get(list).then().body("instances[0].reason", nullValue());
    heartbeat(instance, "{\"status\":\"warn\",\"output\":\"80 \\\"%\\\"\"}").then().statusCode(200);
    String etag =
        given()
            .get(list)
            .then()
            .body("instances[0].health", equalTo("warning"))
            .body("instances[0].reason", equalTo("80 \"%\""))
            .extract()
            .header("ETag");
    heartbeat(instance, "{\"status\":\"warn\",\"output\":\"81 %\"}").then().statusCode(200);
    given().header("If-None-Match", etag).get(list).then().statusCode(304);
    given().get(instance).then().body("reason", equalTo("80 \"%\""));
    heartbeat(instance, "{\"status\":\"pass\",\"output\":\"fine\"}").then().statusCode(200);
    given().get(list).then().body("instances[0].reason", nullValue());
  }

  @Test
  void truncatesLongOutput() {
    String instance = register(Http.createNamespace());
    String longOutput = "x".repeat(5_000);
    heartbeat(instance, "{\"status\":\"warn\",\"output\":\"" + longOutput + "\"}")
        .then()
        .statusCode(200);
    given()
        .get(instance)
        .then()
        .body(
            "components.heartbeat.output",
            equalTo("x".repeat(DiscoveryLimits.OUTPUT_BYTES_MAX) + "..."));
  }

  @Test
  void changedRegistrationResetsReportedHealth() {
    String instance = register(Http.createNamespace());
    heartbeat(instance, "{\"status\":\"fail\",\"output\":\"shutting down\"}")
        .then()
        .statusCode(200);
    String version = "{\"address\":\"127.0.0.1\",\"port\":80,\"version\":\"2\"}";
    given().contentType("application/json").body(version).put(instance).then().statusCode(200);
    given().get(instance).then().body("health", equalTo("passing")).body("history", hasSize(2));
    heartbeat(instance, "{\"status\":\"warn\"}").then().statusCode(200);
    given().contentType("application/json").body(version).put(instance).then().statusCode(200);
    given().get(instance).then().body("health", equalTo("warning"));
  }

  @Test
  void rejectsTagWithComma() {
    String instance = "/api/v1/namespaces/" + Http.createNamespace() + "/services/s/instances/i";
    String tagged = "{\"address\":\"127.0.0.1\",\"port\":80,\"tags\":[\"a,b\"]}";
    problem(
        given().contentType("application/json").body(tagged).put(instance), 400, "invalid-field");
  }

  @Test
  void rejectsInvalidHeartbeat() {
    String instance = register(Http.createNamespace());
    problem(heartbeat(instance, "{\"status\":\"well\"}"), 400, "invalid-field");
    problem(heartbeat(instance, "{\"output\":\"x\"}"), 400, "invalid-field");
    problem(heartbeat(instance + "x", "{\"status\":\"pass\"}"), 404, "unknown-instance");
  }

  @Test
  void listsShowProtectionUntilEnded() {
    String namespace = Http.createNamespace();
    register(namespace);
    String services = "/api/v1/namespaces/" + namespace + "/services";
    String list = services + "/s/instances?health=passing";
    given().get(list).then().body("protected", nullValue());
    Reply written =
        store
            .submit(
                new Command.Transact(
                    List.of(),
                    List.of(
                        new Change.Put(
                            Path.of("/services/" + namespace + "/s/.guard"),
                            Bytes.utf8("{\"lost\":2,\"of\":3}"),
                            Change.attributes(Map.of())))))
            .join();
    assertTrue(written instanceof Reply.Done);
    given().get(list).then().body("protected.lost", equalTo(2)).body("instances", hasSize(1));
    given().get(services).then().body("services[0].protected.of", equalTo(3));
    given().delete(services + "/s/protection").then().statusCode(200);
    given().get(list).then().body("protected", nullValue());
    given().delete(services + "/s/protection").then().statusCode(200);
    problem(
        given().delete("/api/v1/namespaces/no/services/s/protection"), 404, "unknown-namespace");
  }

  @Test
  void rejectsCheckOfUnknownPort() {
    String instance = "/api/v1/namespaces/" + Http.createNamespace() + "/services/s/instances/i";
    String check = "{\"id\":\"up\",\"type\":\"tcp\",\"port\":\"nope\"}";
    problem(
        given()
            .contentType("application/json")
            .body("{\"address\":\"127.0.0.1\",\"port\":80,\"checks\":[" + check + "]}")
            .put(instance),
        400,
        "invalid-field");
    given().get(instance).then().statusCode(404);
  }
}
