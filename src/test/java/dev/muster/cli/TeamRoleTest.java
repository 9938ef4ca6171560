package dev.muster.cli;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.muster.cli.output.Terminal;
import dev.muster.cluster.Await;
import dev.muster.protocol.rest.TokensOnly;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.RestAssured;
import io.restassured.specification.RequestSpecification;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Works with the team's role that docs/operations/access.md shows, beside other teams' items. */
@QuarkusTest
@TestProfile(TokensOnly.class)
class TeamRoleTest extends CliFixture {
  private static final Pattern GRANT = Pattern.compile("--grant '([^']+)'");
  private static final List<String> FOREIGN = List.of("storefront-admin.yml", "storefronts.yml");

  @ConfigProperty(name = "muster.data.dir")
  Path data;

  private String admin;
  private String team;
  private String files;

  @Override
  protected Run run(ByteArrayOutputStream out, String... arguments) {
    if (admin == null) {
      Path file = data.resolve("admin-token");
      Await.until("the first token exists", () -> Files.exists(file));
      admin = assertDoesNotThrow(() -> Files.readString(file)).strip();
      environment.put("MUSTER_TOKEN", admin);
    }
    return super.run(out, arguments);
  }

  @BeforeEach
  void signInAsTheTeam() throws IOException {
    for (String item : FOREIGN) {
      ok("config", "put", item, file("foreign", "hidden: hunter2\n"));
    }
    ok("config", "put", "application.yml", file("shared", "region: east\n"));
    ok("config", "put", "application-prod.yml", file("shared", "tier: prod\n"));
    Stream<String> grants =
        GRANT
            .matcher(Files.readString(Path.of("docs/operations/access.md")))
            .results()
            .map(grant -> "--grant=" + grant.group(1).replace("/shop/", "/" + namespace + "/"));
    ok(Stream.concat(Stream.of("role", "put", namespace), grants).toArray(String[]::new));
    team = ok("token", "create", namespace, "--role", namespace).out().strip();
    environment.put("MUSTER_TOKEN", team);
    file("in/storefront.yml", "pool: 8\n");
    files = directory.resolve("in").toString();
  }

  @Test
  void theApplicationReadsItsLayersAndRegisters() throws IOException {
    file("in/storefront-prod.yml", "pool: 16\n");
    ok("apply", files);

    for (String path :
        List.of(
            "/ns/" + namespace + "/spring/storefront/prod",
            api("/effective/storefront?profile=prod"))) {
      String body = as(team).get(path).then().statusCode(200).extract().asString();
      assertContains("storefront-prod.yml", body);
      assertContains("east", body);
    }
    as(team)
        .body(Map.of("address", "127.0.0.1", "port", 1))
        .put(api("/services/storefront/instances/a"))
        .then()
        .statusCode(201);
    for (String item : FOREIGN) {
      as(team).get(api("/configs/" + item)).then().statusCode(403);
    }
  }

  @Test
  void theTeamListsWhatItMayRead() {
    ok("apply", files);

    Run list = ok("config", "list");
    assertContains("storefront.yml", list.out());
    assertFalse(list.out().contains("storefronts.yml"), list::out);
    assertContains(Terminal.FILTERED, list.err());
    assertEquals("pool: 8\n", ok("config", "get", "storefront.yml").out());
    for (String line :
        List.of("services", "app list", "rollout list", "request list", "namespace list")) {
      ok(line.split(" "));
    }
  }

  @Test
  void applyWritesNothingUnlessEveryFileIsTheTeams() throws IOException {
    assertDenied("apply", files, "--prune");
    // An unchanged file would confirm a guess of the content.
    for (String item : List.of("storefronts.yml", "application.yml", "absent.yml")) {
      Path other = Path.of(file("in/" + item, "hidden: hunter2\n"));
      assertDenied("apply", files, "--dry-run");
      assertDenied("apply", files);
      Files.delete(other);
    }
    as(team).get(api("/configs/storefront.yml")).then().statusCode(404);
  }

  @Test
  void pruningAFolderNeedsOnlyThatFolder() throws IOException {
    environment.put("MUSTER_TOKEN", admin);
    ok("config", "put", "cart/old.yml", file("old", "a: 1\n"));
    ok("config", "put", "cart/storefront.yml", file("old", "a: 1\n"));
    ok("config", "put", "carts/other.yml", file("old", "a: 1\n"));
    ok(
        "role",
        "put",
        namespace,
        "--grant",
        "read,publish:/namespaces/" + namespace + "/configs/cart");
    environment.put("MUSTER_TOKEN", team);

    assertDenied("apply", files, "--prune", "--under", "carts");
    assertEquals(
        1,
        ok("apply", files, "--prune", "--under", "cart", "--json").json().path("deleted").asInt());
  }

  @Test
  void aPlanShowsNothingOfOtherItems() throws IOException {
    ok("apply", files);
    environment.put("MUSTER_TOKEN", admin);
    ok(
        "config",
        "put",
        "storefronts.yml",
        file("foreign", "muster.include: storefront.yml\nhidden: hunter2-${pool}\n"));
    file("in/storefront.yml", "pool: 9\n");
    assertContains("hunter2-9", ok("apply", files, "--dry-run", "--json").out());
    environment.put("MUSTER_TOKEN", team);

    // The last content would break the other team's application, and is refused.
    for (String content :
        List.of(
            "pool: 9\n", "other: 1\n", "muster.include: storefront-admin.yml\npool: ${hidden}\n")) {
      file("in/storefront.yml", content);
      Run run = exits(content.contains("hidden") ? 3 : 0, "apply", files, "--dry-run", "--json");
      String plan = run.out() + run.err();
      assertFalse(plan.contains("hunter2") || plan.contains("storefronts"), plan);
    }
  }

  @Test
  void applyStartsTheDefaultRolloutAndWaitsForIt() throws IOException {
    ok("apply", files);
    as(admin)
        .body(Map.of("rollout", Map.of("steps", "10:5m,100")))
        .put(api(""))
        .then()
        .statusCode(200);
    file("in/storefront.yml", "pool: 9\n");

    var waiting =
        background(new ByteArrayOutputStream(), "apply", files, "--wait", "--timeout", "60");
    Await.until(
        "the rollout runs",
        () ->
            waiting.isDone() || as(team).get(api("/rollouts/storefront.yml")).statusCode() == 200);
    assertFalse(waiting.isDone(), () -> waiting.join().toString());
    ok("rollout", "promote", "storefront.yml");

    assertEquals(0, waiting.join().exit(), () -> waiting.join().toString());
    assertEquals("pool: 9\n", ok("config", "get", "storefront.yml").out());
  }

  @Test
  void comparingAndPromotingNeedOnlyTheItemsThatTheyConcern() throws IOException {
    ok("apply", files);
    environment.put("MUSTER_TOKEN", admin);
    String staging = namespace + "-staging";
    ok("namespace", "create", staging);
    List<String> readable = List.of("storefront.yml", "storefronts.yml", "application.yml");
    for (String item : readable) {
      ok("config", "put", item, file("staged", "pool: 9\n"), "-n", staging);
      String grant = "read:/namespaces/" + staging + "/configs/" + item;
      ok("role", "put", staging + "-" + item, "--grant", grant);
    }
    ok("config", "put", "storefront-prod.yml", file("staged", "pool: 9\n"), "-n", staging);
    Stream<String> roles = readable.stream().map(item -> "--role=" + staging + "-" + item);
    String[] create =
        Stream.concat(Stream.of("token", "create", staging, "--role", namespace), roles)
            .toArray(String[]::new);
    environment.put("MUSTER_TOKEN", ok(create).out().strip());

    // An item that is hidden on one side is not said to be missing there.
    Run diff = exits(3, "diff", namespace, staging, "--json");
    assertEquals(
        List.of("application.yml", "storefront.yml"), diff.json().findValuesAsText("name"));
    assertContains("Only the items that you may read", diff.err());

    for (String item : List.of("storefronts.yml", "application.yml", "storefront-prod.yml")) {
      assertDenied("promote", "--from", staging, "storefront.yml", item, "--dry-run");
      assertDenied("promote", "--from", staging, "storefront.yml", "--key", item, "pool");
    }
    assertEquals("pool: 8\n", ok("config", "get", "storefront.yml").out());
    ok("promote", "--from", staging, "--key", "storefront.yml", "pool");
    assertEquals("pool: 9\n", ok("config", "get", "storefront.yml").out());
  }

  private void assertDenied(String... arguments) {
    assertContains("Permission denied", exits(1, arguments).err());
  }

  private static RequestSpecification as(String token) {
    return RestAssured.given()
        .contentType("application/json")
        .header("Authorization", "Bearer " + token);
  }
}
