package dev.muster.cli.app;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.empty;
import static org.hamcrest.Matchers.equalTo;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.muster.cli.CliFixture;
import dev.muster.cluster.Await;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.specification.RequestSpecification;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The process {@code cart-1}, whose client is named as the Spring Boot starter names it. */
@QuarkusTest
class ProcessNameTest extends CliFixture {
  private static final String CLIENT = "cart@cart-1";

  private static RequestSpecification as(String client) {
    return given().header("Muster-Client", client);
  }

  private void start(String app, String id) throws IOException {
    ok("config", "put", app + ".yaml", file(app, "pool: 1"));
    as(app + "@" + id)
        .contentType("application/json")
        .body(Map.of("address", "10.0.0.1", "port", 80, "ttlSeconds", 600))
        .put(api("/services/" + app + "/instances/" + id));
    as(app + "@" + id).get(api("/effective/" + app)).then().statusCode(200);
    Await.until(
        "the process is recorded",
        () -> given().get(api("/applications/" + app)).path("processes[0].client") != null);
  }

  @BeforeEach
  void startCart() throws IOException {
    start("cart", "cart-1");
  }

  private String pool(String app, String client) {
    return as(client).get(api("/effective/" + app)).path("properties[0].value");
  }

  @ParameterizedTest
  @ValueSource(strings = {"cart-1", CLIENT})
  void eitherNameSelectsTheProcess(String name) throws IOException {
    ok("rollout", "start", "cart.yaml", file("2", "pool: 2"), "--clients", name);

    assertEquals("2", pool("cart", CLIENT));
    assertContains("clients: cart-1\n", ok("rollout", "status", "cart.yaml").out());
    given()
        .param("client", name)
        .get(api("/rollouts/cart.yaml"))
        .then()
        .body("given", equalTo(true));
  }

  @Test
  void anIdOfTwoServicesSelectsTheReader() throws IOException {
    start("pay", "cart-1");
    ok("rollout", "start", "pay.yaml", file("2", "pool: 2"), "--clients", "cart-1");

    given().get(api("/rollouts/pay.yaml")).then().body("rollout.clients", contains("pay@cart-1"));
  }

  @Test
  void aNameThatMatchesNothingIsRefused() throws IOException {
    String next = file("2", "pool: 2");
    Run refused = exits(1, "rollout", "start", "cart.yaml", next, "--clients", "cart-1,crat-2");

    assertContains("'crat-2'", refused.err());
    given().get(api("/rollouts/cart.yaml")).then().statusCode(404);
    ok("rollout", "start", "cart.yaml", next, "--clients", "cart-1");
    exits(1, "rollout", "update", "cart.yaml", "--clients", "crat-2");
  }

  @Test
  void aCanaryThatRejectsIsNeitherHealthyNorDelivered() throws IOException {
    file("next/cart.yaml", "pool: many");
    ok("apply", directory.resolve("next").toString(), "--steps", "10:1h,100");
    ok("request", "publish", "1");
    ok("rollout", "update", "cart.yaml", "--clients", "cart-1");
    assertEquals("many", pool("cart", CLIENT));
    as(CLIENT).header("If-None-Match", "\"1\"").get(api("/configs/cart.yaml"));
    as(CLIENT).get(api("/services/cart/instances"));
    String rejected =
        "clients.findAll { it.client == '"
            + CLIENT
            + "' }.rejected.flatten().findAll { it.startsWith('"
            + namespace
            + "/') }";
    given().get("/api/v1/clients?search=cart-1").then().body(rejected, empty());

    int canary = given().get(api("/rollouts/cart.yaml")).path("rollout.revision");
    as(CLIENT).put(api("/reports/cart.yaml?failed=No&revision=" + canary)).then().statusCode(200);
    Await.until(
        "the halt",
        () -> "halted".equals(given().get(api("/rollouts/cart.yaml")).path("rollout.state")));
    assertEquals("1", pool("cart", CLIENT));

    given()
        .get(api("/change-requests/1/progress"))
        .then()
        .body("applications[0].healthyCanaries", equalTo(0))
        .body("applications[0].verdict", equalTo("failing"))
        .body("failures.instance", contains("cart-1"));
    given()
        .get("/api/v1/clients?search=cart-1")
        .then()
        .body(rejected, contains(namespace + "/cart.yaml"));
    given().get(api("/reports/cart.yaml")).then().body("reports.instance", contains("cart-1"));
    given()
        .get(api("/services/cart/subscribers"))
        .then()
        .body("subscribers.instance", contains("cart-1"));
    for (Run run :
        List.of(
            exits(3, "rollout", "status", "cart.yaml"),
            exits(3, "app", "status", "cart"),
            ok("request", "show", "1"))) {
      assertContains("cart-1", run.out());
      assertFalse(run.out().contains(CLIENT), run.out());
    }
  }
}
