package dev.muster.cli;

import static io.restassured.RestAssured.given;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.muster.cluster.Await;
import dev.muster.discovery.history.ServiceRecord;
import dev.muster.store.replicated.ReplicatedStore;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.response.Response;
import jakarta.inject.Inject;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A service's history and outage, from the leader's recorder to the command line. */
@QuarkusTest
class ServicesCommandTest extends CliFixture {
  private static final List<String> DOWN =
      List.of("No instance of 'cart' is serving in this region now.");

  @Inject ReplicatedStore store;

  @BeforeEach
  void awaitRecorder() {
    Await.until(
        "the new cluster records", () -> store.local().tree().find(ServiceRecord.ALL) != null);
  }

  @Test
  void theHistorySaysWhyAnInstanceHasGoneAfterItsServiceHas() {
    register("cart-1", 600);
    register("cart-2", 600);
    awaitHistory("cart-2");
    ok("drain", "cart", "cart-1", "--wait", "0");
    awaitHistory("drained");
    given().delete(api("/services/cart/instances/cart-1")).then().statusCode(200);
    given().delete(api("/services/cart/instances/cart-2")).then().statusCode(200);

    awaitHistory("0 of 0 expected");
    Await.until(
        "cart-2 is gone", () -> ok("services", "cart", "cart-2").out().contains("eregistered"));
    assertFalse(ok("services", "cart", "cart-2").out().contains("drained"));
    assertContains("drained", ok("services", "cart", "cart-1").out());
    assertEquals(List.of(), problems());
  }

  @Test
  void aServiceWhoseLastInstanceCrashedIsListedUntilItIsDismissed() {
    given()
        .contentType("application/json")
        .body(Map.of("owner", "team-cart"))
        .put(api("/services/cart"))
        .then()
        .statusCode(201);
    register("cart-1", 2);
    Await.until("the service is lost", () -> problems().equals(List.of("service-lost")));
    assertContains("0 of 1 expected", ok("services", "cart", "--history").out());

    ok("services", "cart", "--dismiss");
    Await.until("the problem has gone", () -> problems().isEmpty());
    assertContains("0 of 0 expected", ok("services", "cart", "--history").out());
    assertContains("need the name of a service", exits(1, "services", "--dismiss").err());
  }

  @Test
  void aWriteThatLeavesAServiceWithoutTrafficWarns() {
    register("cart-1", 600);
    register("cart-2", 600);
    assertNull(warnings(given().put(api("/services/cart/instances/cart-1/drain"))));
    assertEquals(DOWN, warnings(given().put(api("/services/cart/instances/cart-2/drain"))));

    ok("drain", "cart", "cart-1", "--cancel");
    assertEquals(DOWN, warnings(setWeight(0)));
    assertNull(warnings(setWeight(5)));
    assertNull(warnings(given().delete(api("/services/cart/instances/cart-2"))));
    assertEquals(DOWN, warnings(given().delete(api("/services/cart/instances/cart-1"))));
  }

  private void register(String id, int ttlSeconds) {
    given()
        .contentType("application/json")
        .body(
            Map.of(
                "address",
                "10.0.0.1",
                "port",
                80,
                "version",
                "1",
                "ttlSeconds",
                ttlSeconds,
                "graceSeconds",
                0))
        .put(api("/services/cart/instances/" + id))
        .then()
        .statusCode(201);
  }

  private Response setWeight(int weight) {
    return given()
        .contentType("application/json")
        .body(Map.of("weights", List.of(Map.of("where", "version=1", "weight", weight))))
        .put(api("/services/cart/weights"));
  }

  private static List<String> warnings(Response response) {
    return response.then().statusCode(200).extract().path("warnings");
  }

  private void awaitHistory(String text) {
    Await.until(text, () -> ok("services", "cart", "--history").out().contains(text));
  }

  private List<String> problems() {
    return given()
        .get("/api/v1/problems")
        .path(
            "problems.findAll { it.namespace == '%s' && it.scope == 'service' }.kind"
                .formatted(namespace));
  }
}
