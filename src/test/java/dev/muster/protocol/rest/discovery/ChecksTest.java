package dev.muster.protocol.rest.discovery;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.hasSize;
import static org.hamcrest.Matchers.nullValue;
import static org.hamcrest.Matchers.oneOf;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.net.httpserver.HttpServer;
import dev.muster.protocol.rest.Http;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.QuarkusTestProfile;
import io.quarkus.test.junit.TestProfile;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs active checks end to end, against a real HTTP server whose status changes. */
@QuarkusTest
@TestProfile(ChecksTest.LoopbackAllowed.class)
class ChecksTest {
  private static final String NAMESPACE = "/api/v1/namespaces/checked";
  private static final String INSTANCE = NAMESPACE + "/services/cart/instances/cart-1";

  /** Allows checks of loopback addresses. */
  public static class LoopbackAllowed implements QuarkusTestProfile {
    @Override
    public Map<String, String> getConfigOverrides() {
      return Map.of("muster.checks.allow", "127.0.0.1/32");
    }
  }

  private HttpServer server;
  private volatile int status = 503;

  @BeforeEach
  void serve() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/health",
        exchange -> {
          exchange.sendResponseHeaders(status, -1);
          exchange.close();
        });
    server.start();
    given().put(NAMESPACE);
  }

  @AfterEach
  void stop() {
    server.stop(0);
    given().delete(INSTANCE);
  }

  private void register(String checks) {
    given()
        .contentType("application/json")
        .body(
            "{\"address\":\"127.0.0.1\",\"port\":"
                + server.getAddress().getPort()
                + ",\"ephemeral\":false,\"checks\":"
                + checks
                + "}")
        .put(INSTANCE)
        .then()
        .statusCode(oneOf(200, 201));
  }

  private static String health() {
    return given().get(INSTANCE).path("health");
  }

  private static String checkOutput() {
    return given().get(INSTANCE).path("components.'check:web'.output");
  }

  private static void awaitHealth(String health) {
    Http.await(health, () -> health.equals(health()));
  }

  @Test
  void healthFollowsServerStatus() {
    register(
        "[{\"id\":\"web\",\"type\":\"http\",\"path\":\"/health\",\"intervalSeconds\":1,"
            + "\"timeoutMillis\":900,\"unhealthyThreshold\":1}]");
    assertEquals("critical", health());
    given()
        .get(INSTANCE)
        .then()
        .body("checks", hasSize(1))
        .body("checks[0].expectedStatus", equalTo("200-299"));
    given()
        .get(NAMESPACE + "/services/cart/instances")
        .then()
        .body("instances", hasSize(1))
        .body("instances[0].checks", nullValue());

    status = 200;
    awaitHealth("passing");
    status = 429;
    awaitHealth("warning");
    status = 500;
    awaitHealth("critical");
    for (int i = 0;
        i < 10 && !checkOutput().contains("500");
        i++) { // A probe timed out on a busy machine.
      status = 200;
      awaitHealth("passing");
      status = 500;
      awaitHealth("critical");
    }
    given()
        .get(INSTANCE)
        .then()
        .body("components.'check:web'.output", containsString("500"))
        .body("history[-1].component", equalTo("check:web"));

    register("[]");
    assertEquals("passing", health());
  }

  @Test
  void rejectsInvalidChecks() {
    given()
        .contentType("application/json")
        .body(
            "{\"address\":\"127.0.0.1\",\"port\":1,"
                + "\"checks\":[{\"id\":\"a\",\"type\":\"http\",\"pfad\":\"/\"}]}")
        .put(INSTANCE)
        .then()
        .statusCode(400)
        .body("field", equalTo("checks[0].pfad"));
    given()
        .contentType("application/json")
        .body(
            "{\"address\":\"127.0.0.2\",\"port\":80,"
                + "\"checks\":[{\"id\":\"a\",\"type\":\"http\"}]}")
        .put(INSTANCE)
        .then()
        .statusCode(400)
        .body("detail", containsString("not allowed by muster.checks.allow"));
  }
}
