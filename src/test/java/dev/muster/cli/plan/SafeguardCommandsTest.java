package dev.muster.cli.plan;

import static io.restassured.RestAssured.given;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.cli.CliFixture;
import dev.muster.cluster.Await;
import io.quarkus.test.junit.QuarkusTest;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the preconditions, warnings and settings that keep an operator from a mistake. */
@QuarkusTest
class SafeguardCommandsTest extends CliFixture {
  private String put(String item, String text) throws IOException {
    return ok("config", "put", item, file(item, text), "--json").json().path("revision").asText();
  }

  private String startCanary(String text) throws IOException {
    ok("rollout", "start", "till.yml", file("canary", text), "--percent", "5");
    return ok("rollout", "status", "till.yml").out().replaceAll("(?s).*revision: ", "").strip();
  }

  private String dryRun(String line) {
    return ok((line + " --dry-run").split(" "))
        .err()
        .replaceAll("(?s).*(--if-revision \\d+).*", " $1");
  }

  private void assertConflict(String line) {
    assertContains("\"status\":412", exits(1, (line + " --json").split(" ")).err());
  }

  @Test
  void promotesOnlyTheCanaryThatWasSeen() throws IOException {
    put("till.yml", "a: 1");
    String mine = startCanary("a: 2");
    String theirs = startCanary("a: 3");
    assertConflict("rollout promote till.yml --if-revision " + mine);
    assertConflict("rollout publish till.yml --if-revision " + mine);
    ok("rollout", "promote", "till.yml", "--if-revision", theirs);
  }

  @ParameterizedTest
  @ValueSource(strings = {"rollback --app till --to GOOD", "config rollback till.yml 1"})
  void aRollbackLosesNoFixButIgnoresOtherTeams(String command) throws IOException {
    String line = command.replace("GOOD", put("till.yml", "a: 1"));
    put("till.yml", "a: bad");
    String seen = dryRun(line);
    put("till.yml", "a: fixed");
    assertConflict(line + seen);

    seen = dryRun(line);
    put("pay.yml", "b: 1");
    ok((line + seen).split(" "));
    assertEquals("a: 1", ok("config", "get", "till.yml").out());
  }

  @Test
  void aRollbackAbortsNoCanaryThatItsDryRunLacked() throws IOException {
    put("till.yml", "a: 1");
    String line = "config undo " + put("till.yml", "a: bad");
    String seen = dryRun(line);
    startCanary("a: fixed");
    assertConflict(line + seen);
    assertContains("Affects till", ok((line + dryRun(line)).split(" ")).out());
  }

  @Test
  void setsTheDefaultRolloutAndWarnsOfAWriteThatSkipsIt() throws IOException {
    ok("namespace", "set", namespace, "--steps", "10:5m,100", "--bake", "10m");
    ok(
        "namespace",
        "set",
        namespace,
        "--metric-url",
        "http://127.0.0.1:1",
        "--metric-query",
        "up",
        "--metric-max",
        "1");
    exits(1, "namespace", "set", namespace, "--metric-max", "high");
    var rollout =
        ok("namespace", "set", namespace, "--metric-max", "0.5", "--json").json().path("rollout");
    assertEquals(
        List.of("10:5m,100", "10m", "up", "0.5"),
        Stream.of("/steps", "/bake", "/metric/query", "/metric/max")
            .map(at -> rollout.at(at).asText())
            .toList());
    assertContains(
        namespace + " rollout start", ok("config", "put", "a.txt", file("a", "1")).err());

    assertContains("no default rollout", ok("namespace", "set", namespace, "--reset").out());
    assertEquals(usedNamespace(), ok("config", "put", "a.txt", file("a", "2")).err());
  }

  @Test
  void aProposalShowsItsConsequences() throws IOException {
    assertContains(
        "db.yml",
        ok("config", "put", "till.yml", file("a", "muster.include: db.yml"), "--review").err());
  }

  @Test
  void aCurrentApplicationNeedNotBeHealthy() throws IOException {
    put("till.yml", "a: 1");
    given().get("/spring/till/default/" + namespace).then().statusCode(200);
    String instance = api("/services/till/instances/1");
    given()
        .contentType("application/json")
        .body(Map.of("address", "127.0.0.1", "port", 1))
        .put(instance);
    Await.that("it is healthy").untilAsserted(() -> ok("app", "status", "till", "--healthy"));
    given().contentType("application/json").body(Map.of("status", "fail")).put(instance + "/lease");
    Await.that("it is critical")
        .untilAsserted(() -> exits(3, "app", "status", "till", "--healthy"));
    ok("app", "status", "till");
    assertContains("No healthy instances of " + namespace + "/till", exits(3, "doctor").out());
    given().delete(instance);
  }
}
