package dev.muster.cli.app;

import static io.restassured.RestAssured.given;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.muster.cli.CliFixture;
import dev.muster.cluster.Await;
import io.quarkus.test.junit.QuarkusTest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

@QuarkusTest
class AppCommandsTest extends CliFixture {
  private long put(String item, String content) throws IOException {
    return ok("config", "put", item, file(item, content), "--json")
        .json()
        .path("revision")
        .asLong();
  }

  /** Reads as the process {@code cart@one}, which also needs {@code db.yaml}. */
  private void read() {
    given()
        .header("Muster-Client", "cart@one")
        .get(api("/effective/cart?profile=prod&items=db.yaml"))
        .then()
        .statusCode(200);
  }

  private void report(String target) {
    given()
        .header("Muster-Client", "cart@one")
        .put(api("/reports/" + target))
        .then()
        .statusCode(200);
  }

  private Run awaitStatus(String status) {
    Await.until(
        status,
        () ->
            run(new ByteArrayOutputStream(), "app", "status", "cart")
                .out()
                .contains("status: " + status));
    return exits(status.equals("current") ? 0 : 3, "app", "status", "cart");
  }

  @Test
  void showsWhatAProcessRunsAndRejects() throws IOException {
    long own = put("cart.yaml", "pool: 1");
    long shared = put("db.yaml", "host: db1");
    read();
    report("cart.yaml?revision=" + own);
    report("db.yaml?revision=" + shared);
    assertContains("files: cart.yaml,db.yaml", awaitStatus("current").out());
    assertEquals(
        "NAME  STATUS   PROCESSES  PROFILES\ncart  current  1          prod\n",
        ok("app", "list").out());
    assertEquals("host=db1\npool=1\n", ok("app", "config", "cart", "--profile", "prod").out());

    long revision = put("db.yaml", "host: ''");
    awaitStatus("behind");
    read();
    report("db.yaml?revision=" + revision + "&failed=No host");

    assertContains("cart@one rejects db.yaml: No host", awaitStatus("rejecting").out());
  }

  @Test
  void namesTheKeysThatAreNotInUse() throws IOException {
    long own = put("cart.yaml", "pool: 1");
    long shared = put("db.yaml", "host: db1");
    read();
    given()
        .header("Muster-Client", "cart@one")
        .contentType("application/json")
        .body(
            """
            {"reports": [
              {"name": "cart.yaml", "revision": %d, "restart": true, "restartKeys": ["pool", "zone"]},
              {"name": "db.yaml", "revision": %d, "overridden": true, "overriddenKeys": ["host"]}]}
            """
                .formatted(own, shared))
        .post(api("/reports"))
        .then()
        .statusCode(200);
    assertContains(
        "cart@one needs a restart for pool, zone\ncart@one overrides host",
        awaitStatus("needs-restart").out());

    report("cart.yaml?revision=" + own);
    assertContains("cart@one overrides host", awaitStatus("current").out());
  }

  @Test
  void namesUnreadKeysAndThoseThatNeedABuild() throws IOException {
    put("cart.yaml", "kind: h2");
    put("db.yaml", "host: db1");
    file("next/cart.yaml", "kind: mysql\nmaxsize: 2");
    ok("apply", directory.resolve("next").toString(), "--steps", "10:1h,100");
    ok("request", "publish", "1");
    ok("rollout", "update", "cart.yaml", "--clients", "cart@one");
    read();
    long canary =
        ok("rollout", "status", "cart.yaml", "--json").json().at("/rollout/revision").asLong();
    given()
        .header("Muster-Client", "cart@one")
        .contentType("application/json")
        .body(
            """
            {"reports": [{"name": "cart.yaml", "revision": %d, "restart": true, "restartKeys": ["kind"],
              "buildOnly": true, "buildKeys": ["kind"], "unreadKeys": [{"key": "maxsize", "similar": "max-size"}]}]}
            """
                .formatted(canary))
        .post(api("/reports"))
        .then()
        .statusCode(200);
    String unread = "maxsize (did you mean max-size?)";
    for (Run run : List.of(ok("rollout", "status", "cart.yaml"), ok("request", "show", "1"))) {
      assertContains("Only a new build can apply: kind\nNot read so far: " + unread, run.out());
    }
    assertContains(
        "Results so far:\n  cart: 1 waiting for a build or a restart",
        ok("request", "show", "1").out());
    Await.that("the process is recorded")
        .untilAsserted(() ->
            assertContains(
                "cart@one needs a new build for kind\ncart@one has so far not read " + unread,
                exits(3, "app", "status", "cart").out()));
    assertFalse(exits(3, "app", "status", "cart").out().contains("needs a restart for"));
    assertContains("In use by 0 of 1 process.", ok("rollout", "status", "cart.yaml").out());
  }

  @Test
  void aPublishedKeyThatTheBuildHasFixedNeedsABuildAndEndsAWait() throws IOException {
    long own = put("cart.yaml", "kind: mysql");
    long shared = put("db.yaml", "host: db1");
    read();
    given()
        .header("Muster-Client", "cart@one")
        .contentType("application/json")
        .body(
            """
            {"reports": [{"name": "db.yaml", "revision": %d}, {"name": "cart.yaml", "revision": %d,
              "restart": true, "restartKeys": ["kind"], "buildKeys": ["kind"], "buildOnly": true}]}
            """
                .formatted(shared, own))
        .post(api("/reports"))
        .then()
        .statusCode(200);
    awaitStatus("needs-build");
    var counts = exits(3, "app", "status", "cart", "--json").json().path("counts");
    assertEquals(1, counts.path("needsBuild").asInt());
    assertEquals(0, counts.path("needsRestart").asInt());

    file("same/cart.yaml", "kind: mysql");
    String folder = directory.resolve("same").toString();
    String wait = exits(3, "apply", folder, "--wait-applied", "--timeout", "60").err();
    assertContains("Deploy one that has the new values", wait);
    assertContains("cart@one needs a new build for kind", wait);

    report("cart.yaml?revision=" + own);
    awaitStatus("current");
  }

  @Test
  void namesAHaltedRollout() throws IOException {
    put("cart.yaml", "pool: 1");
    ok("rollout", "start", "cart.yaml", file("next.yaml", "pool: 2"), "--steps", "10:1h,100");
    given().post(api("/rollouts/cart.yaml?state=halted&message=slow")).then().statusCode(200);

    var status = exits(3, "app", "status", "cart");
    assertEquals("The rollout of cart.yaml has halted.", status.err().strip());
    assertContains("halted. slow", status.out());
  }

  @Test
  void warnsOfLikelyTypingErrors() throws IOException {
    put("cart.yaml", "pool: 1");
    put("cart-prod.yaml", "pool: 2");

    assertEquals("", ok("app", "config", "cart", "--profile", "default,prod").err());
    assertContains("'prd' is not", ok("app", "config", "cart", "--profile", "prd").err());
    assertContains("No instance of 'crat'", ok("services", "crat").err());
  }

  @Test
  void aRepeatedChangeCanBeRolledBack() throws IOException {
    put("cart.yaml", "pool: 1");
    long changed = put("cart.yaml", "pool: 2");
    ok("rollout", "start", "cart.yaml", file("same.yaml", "pool: 2"), "--steps", "10:1h,100");
    ok("rollout", "promote", "cart.yaml");

    given().post(api("/rollback?revision=" + changed)).then().statusCode(200);
    assertEquals("pool=1\n", ok("app", "config", "cart").out());
  }

  @Test
  void anUnknownApplicationIsAnError() throws IOException {
    put("application.yaml", "pool: 1");

    assertContains("'crat'", exits(1, "app", "status", "crat").err());
    assertContains("'crat'", exits(1, "app", "config", "crat").err());
  }
}
