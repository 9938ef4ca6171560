package dev.muster.cli.source;

import static io.restassured.RestAssured.given;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.muster.cli.CliFixture;
import dev.muster.cli.CliFixture.Run;
import dev.muster.cluster.Await;
import dev.muster.cluster.MusterProcess;
import dev.muster.gitsource.git.GitDaemon;
import dev.muster.gitsource.git.TestRepository;
import io.restassured.RestAssured;
import io.restassured.specification.RequestSpecification;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A team that may publish only its own file, in a repository with a shared file and another team.
 */
@Tag("extended")
class SharedRepositoryIT extends CliFixture {
  @TempDir private static Path home;
  private static MusterProcess node;
  private static GitDaemon daemon;
  private static String admin;

  private TestRepository repository;
  private String team;

  SharedRepositoryIT() {
    environment.put("MUSTER_TOKEN", admin);
  }

  @BeforeAll
  static void start() throws IOException {
    daemon = new GitDaemon(home);
    node = new MusterProcess("n1", home.resolve("data"), home);
    node.set("muster.outbound.allow", "127.0.0.1/32")
        .set("muster.access.tokens-on-loopback", "true")
        .start()
        .awaitReady();
    RestAssured.port = node.httpPort();
    admin = Files.readString(node.data().resolve("admin-token")).strip();
  }

  @AfterAll
  static void stop() {
    RestAssured.port = RestAssured.UNDEFINED_PORT;
    node.close();
    daemon.close();
  }

  private static RequestSpecification as(String token) {
    return given().header("Authorization", "Bearer " + token).contentType("application/json");
  }

  @BeforeEach
  void follow() {
    repository = new TestRepository(home, namespace);
    repository.commit("First", "application.yml", "a: 1", "till.yml", "b: 1", "gate.yml", "c: 1");
    as(admin).body(Map.of("url", daemon.url(namespace))).put(api("/source")).then().statusCode(201);
    ok("source", "sync", "--wait", "--commit", "newest");
    team = token("team", "read:application.yml", "read,publish:till.yml");
    environment.put("MUSTER_TOKEN", team);
  }

  private String token(String role, String... grants) {
    environment.put("MUSTER_TOKEN", admin);
    String name = namespace + role;
    Stream<String> options =
        Stream.of(grants)
            .map(grant ->
                "--grant=" + grant.replace(":", ":/namespaces/" + namespace + "/configs/"));
    ok(Stream.concat(Stream.of("role", "put", name), options).toArray(String[]::new));
    return ok("token", "create", name, "--role", name).out().strip();
  }

  /** The bake time outlasts a pause, because it gets no verdict if the leader never sees it run. */
  private void setRollout(String steps) {
    as(admin)
        .body(Map.of("rollout", Map.of("steps", steps, "bake", "8s")))
        .put(api(""))
        .then()
        .statusCode(200);
  }

  private Run push(int exit, String option, String... files) {
    return exits(exit, "source", "sync", option, "--commit", repository.commit("Change", files));
  }

  private String content(String item) {
    return as(admin).get(api("/configs/" + item)).asString();
  }

  private String newestRevision() {
    return as(admin).get(api("/changes")).jsonPath().getString("changes[0].revision");
  }

  private static void assertHidesGate(Object output) {
    assertFalse(output.toString().contains("gate"), output::toString);
  }

  @Test
  void aPipelineWaitsForItsCommitAndSeesOnlyItsOwnErrors() {
    setRollout("50:2s,100");
    push(0, "--wait", "till.yml", "b: 2", "gate.yml", "c: 2");
    assertEquals("b: 2", content("till.yml"));
    assertHidesGate(push(1, "--wait", "gate.yml", "c: ["));
    assertContains("till.yml", push(1, "--wait", "till.yml", "b: [").err());
    assertContains(
        "No process was seen to use the change", push(3, "--wait-bake", "till.yml", "b: 3").err());
    assertHidesGate(exits(3, "source", "status", "--json"));
    as(team).post(api("/source/sync?reapply=true")).then().statusCode(403);
    as(token("app", "read:till.yml")).get(api("/source")).then().statusCode(403);
  }

  @Test
  void aTeamAllowsOnlyTheHarmsOfFilesThatItMayPublish() {
    repository.commit("Empty", "gate.yml", "");
    assertHidesGate(as(team).post(api("/source/sync")).then().statusCode(409).extract().asString());
    assertHidesGate(
        as(team).post(api("/source/sync?allow=empty")).then().statusCode(403).extract().asString());

    repository.commit("Empty", "till.yml", "");
    as(team).post(api("/source/sync")).then().statusCode(409);
    assertHidesGate(as(team).post(api("/source/sync?allow=empty")).asString());
    assertEquals("", content("till.yml"));
    assertEquals("c: 1", content("gate.yml"));
  }

  @Test
  void aTeamSeesWhatItWaitsForButNoOtherApplication() {
    setRollout("50:1h,100");
    push(3, "--json", "gate.yml", "c: 2");
    push(3, "--json", "application.yml", "a: 2");
    push(3, "--json", "till.yml", "b: 2");
    Await.that("the rollouts wait")
        .untilAsserted(() ->
            assertContains(
                "overtake the pending change to 'application.yml'", ok("source", "status").out()));
    for (String path :
        List.of(
            "/source",
            "/rollouts",
            "/rollouts/application.yml",
            "/changes",
            "/change-requests/2/progress")) {
      assertContains("gate", as(admin).get(api(path)).asString());
      assertHidesGate(as(team).get(api(path)).then().statusCode(200).extract().asString());
    }
    as(team).get(api("/changes?app=gate")).then().statusCode(404);
    as(team).post(api("/rollback?app=gate&to=" + newestRevision())).then().statusCode(404);
  }

  @Test
  void aTeamRollsBackAndAbortsWithRightsOnItsOwnFile() {
    String point = newestRevision();
    push(0, "--wait", "application.yml", "a: 2");
    push(0, "--wait", "till.yml", "b: 2");
    setRollout("50:1h,100");
    push(3, "--json", "till.yml", "b: 3", "gate.yml", "c: 3");
    assertContains("--no-shared", exits(1, "rollback", "--app", "till", "--to", point).err());
    assertHidesGate(ok("rollback", "--app", "till", "--to", point, "--no-shared"));
    assertEquals("a: 2 b: 1", content("application.yml") + " " + content("till.yml"));

    push(3, "--json", "till.yml", "b: 4");
    as(team).post(api("/rollouts/till.yml?promote=true")).then().statusCode(403);
    as(team).delete(api("/rollouts/gate.yml")).then().statusCode(403);
    ok("rollout", "abort", "till.yml");
    as(admin).get(api("/rollouts/gate.yml")).then().statusCode(404);
  }

  @Test
  void thePlanOfASharedFilesRollbackOnlyCountsHiddenApplications() {
    push(0, "--wait", "application.yml", "a: 2");
    String revision = newestRevision();
    push(0, "--wait", "gate.yml", "c: 2");
    String platform = token("platform", "read,publish:application.yml", "read:till.yml");
    String plan = as(platform).post(api("/rollback?dryRun=true&revision=" + revision)).asString();
    assertContains("gives 1 application(s) a mix", plan);
    assertHidesGate(plan);
  }
}
