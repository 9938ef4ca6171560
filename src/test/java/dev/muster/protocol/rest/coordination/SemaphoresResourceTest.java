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
  private CoordinationRequests requests;
  private Client one;
  private Client two;

  @BeforeEach
  void open() {
    requests = new CoordinationRequests();
    one = Client.open();
    two = Client.open();
  }

  private void setPermits(long permits) {
    given()
        .contentType("application/json")
        .body("{\"permits\":" + permits + "}")
        .put(requests.semaphore("pool"))
        .then()
        .statusCode(200)
        .body("permits", equalTo((int) permits));
  }

  @Test
  void grantsUpToConfiguredPermits() {
    problem(given().get(requests.semaphore("pool")), 404, "unknown-semaphore");
    problem(one.request().put(requests.permits("pool", one)), 404, "unknown-semaphore");
    setPermits(3);
    one.request("{\"permits\":2}").put(requests.permits("pool", one)).then().statusCode(200);
    problem(two.request("{\"permits\":2}").put(requests.permits("pool", two)), 409, "not-acquired");
    problem(
        two.request("{\"permits\":4}").put(requests.permits("pool", two)), 400, "invalid-permits");
    two.request().put(requests.permits("pool", two)).then().statusCode(200);
    given()
        .get(requests.semaphore("pool"))
        .then()
        .body("permits", equalTo(3))
        .body("free", equalTo(0))
        .body("holders.permits", contains(2, 1));
    problem(
        two.request("{\"permits\":2}").put(requests.permits("pool", two)), 409, "claim-differs");
    one.request().delete(requests.permits("pool", one)).then().statusCode(200);
    given().get(requests.semaphore("pool")).then().body("free", equalTo(2));
    given().get(requests.base + "/semaphores").then().body("semaphores.free", contains(2));
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "-1", "1000001", "9223372036854775807"})
  void rejectsCapacityOutOfRange(String permits) {
    problem(
        given()
            .contentType("application/json")
            .body("{\"permits\":" + permits + "}")
            .put(requests.semaphore("pool")),
        400,
        "invalid-permits");
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "-1", "-9223372036854775808"})
  void rejectsClaimForFewerThanOnePermit(String permits) {
    setPermits(3);
    problem(
        one.request("{\"permits\":" + permits + "}").put(requests.permits("pool", one)),
        400,
        "invalid-permits");
  }

  @Test
  void requiresNumberOfPermits() {
    problem(
        given().contentType("application/json").body("{}").put(requests.semaphore("pool")),
        400,
        "missing-field");
  }
}
