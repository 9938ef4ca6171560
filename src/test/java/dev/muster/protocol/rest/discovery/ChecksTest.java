package dev.muster.protocol.rest.discovery;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.endsWith;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.hasSize;
import static org.hamcrest.Matchers.nullValue;
import static org.hamcrest.Matchers.oneOf;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.cluster.Await;
import dev.muster.discovery.health.probe.ProbeResult;
import dev.muster.discovery.health.probe.Prober;
import dev.muster.discovery.instance.Health;
import dev.muster.protocol.rest.DnsAndChecks;
import dev.muster.protocol.rest.DnsAndChecks.StubProber;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import jakarta.inject.Inject;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs active checks end to end, with a stub prober that opens no connection. */
@QuarkusTest
@TestProfile(DnsAndChecks.class)
class ChecksTest {
  private static final String NAMESPACE = "/api/v1/namespaces/checked";
  private static final String INSTANCE = NAMESPACE + "/services/cart/instances/cart-1";

  @Inject StubProber prober;

  @BeforeEach
  void createNamespace() {
    given().put(NAMESPACE);
  }

  @AfterEach
  void deregister() {
    given().delete(INSTANCE);
  }

  private void register(String checks) {
    given()
        .contentType("application/json")
        .body(
            "{\"address\":\"127.0.0.1\",\"port\":8080,\"ephemeral\":false,\"checks\":"
                + checks
                + "}")
        .put(INSTANCE)
        .then()
        .statusCode(oneOf(200, 201));
  }

  private static String health() {
    return given().get(INSTANCE).path("health");
  }

  private static void awaitHealth(String health) {
    Await.until(health, () -> health.equals(health()));
  }

  @Test
  void healthFollowsProbeResults() {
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

    prober.result = ProbeResult.passing("HTTP 200");
    awaitHealth("passing");
    prober.result = new ProbeResult.Completed(Health.WARNING, "HTTP 429");
    awaitHealth("warning");
    prober.result = ProbeResult.critical("HTTP 500");
    awaitHealth("critical");
    assertEquals(Set.of(new Prober.Target("127.0.0.1", 8080)), prober.targets);
    given()
        .get(INSTANCE)
        .then()
        .body("components.'check:web'.output", endsWith(": HTTP 500"))
        .body("history[-1].component", equalTo("check:web"));

    register("[]");
    assertEquals("passing", health());
  }

  @Test
  void aPersistentNacosInstanceWithAClosedPortIsUnhealthyInEveryProtocol() {
    prober.result = new ProbeResult.Unanswered("connection refused");
    String nacos = "/ns/checked/nacos/v1/ns/instance";
    String instance = nacos + "?serviceName=db&ip=127.0.0.1&port=8080&ephemeral=false";
    given().post(instance).then().statusCode(200);
    Await.until(
        "Nacos lists it as unhealthy",
        () -> !given().get(nacos + "/list?serviceName=db").<Boolean>path("hosts[0].healthy"));
    given()
        .get("/ns/checked/v1/health/checks/db")
        .then()
        .body("findAll { it.Status == 'critical' }.Type", equalTo(List.of("tcp")));
    given()
        .put(instance.replace("/ns/instance", "/ns/health/instance") + "&healthy=true")
        .then()
        .statusCode(400)
        .body(containsString("fails its health check"));
    given().delete(instance).then().statusCode(200);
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
