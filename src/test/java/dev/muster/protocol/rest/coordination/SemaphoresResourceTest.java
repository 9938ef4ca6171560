package dev.muster.protocol.rest.coordination;

import static dev.muster.protocol.rest.discovery.InstancesResourceTest.problem;
import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.equalTo;

import dev.muster.protocol.rest.coordination.CoordinationRequests.Client;
import io.quarkus.test.junit.QuarkusTest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@QuarkusTest
class SemaphoresResourceTest {
  private CoordinationRequests world;
  private Client one;
  private Client two;

  @BeforeEach
  void open() {
    world = new CoordinationRequests();
    one = Client.open();
    two = Client.open();
  }

  private void define(long permits) {
    given()
        .contentType("application/json")
        .body("{\"permits\":" + permits + "}")
        .put(world.semaphore("pool"))
        .then()
        .statusCode(200)
        .body("permits", equalTo((int) permits));
  }

  @Test
  void grantsAsManyPermitsAsThereAre() {
    problem(given().get(world.semaphore("pool")), 404, "unknown-semaphore");
    problem(one.with().put(world.permits("pool", one)), 404, "unknown-semaphore");
    define(3);
    one.with("{\"permits\":2}").put(world.permits("pool", one)).then().statusCode(200);
    problem(two.with("{\"permits\":2}").put(world.permits("pool", two)), 409, "not-acquired");
    problem(two.with("{\"permits\":4}").put(world.permits("pool", two)), 400, "invalid-permits");
    two.with().put(world.permits("pool", two)).then().statusCode(200);
    given()
        .get(world.semaphore("pool"))
        .then()
        .body("permits", equalTo(3))
        .body("free", equalTo(0))
        .body("holders.permits", contains(2, 1));
    problem(two.with("{\"permits\":2}").put(world.permits("pool", two)), 409, "claim-differs");
    one.with().delete(world.permits("pool", one)).then().statusCode(200);
    given().get(world.semaphore("pool")).then().body("free", equalTo(2));
    given().get(world.base + "/semaphores").then().body("semaphores.free", contains(2));
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "-1", "1000001", "9223372036854775807"})
  void aSemaphoreHasAtLeastOnePermitAndNotTooMany(String permits) {
    problem(
        given()
            .contentType("application/json")
            .body("{\"permits\":" + permits + "}")
            .put(world.semaphore("pool")),
        400,
        "invalid-permits");
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "-1", "-9223372036854775808"})
  void aClaimIsForAtLeastOnePermit(String permits) {
    define(3);
    problem(
        one.with("{\"permits\":" + permits + "}").put(world.permits("pool", one)),
        400,
        "invalid-permits");
  }

  @Test
  void theNumberOfPermitsIsNeeded() {
    problem(
        given().contentType("application/json").body("{}").put(world.semaphore("pool")),
        400,
        "missing-field");
  }
}
