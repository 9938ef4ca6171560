package dev.muster.cli.change;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cli.CliFixture;
import dev.muster.cluster.Await;
import dev.muster.cluster.MusterProcess;
import io.restassured.RestAssured;
import io.restassured.specification.RequestSpecification;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * An on-call engineer without {@code admin} finds the cause of an outage of {@code orders}, which
 * calls {@code payments}, with one command, and undoes it with another.
 */
@Tag("extended")
class IncidentIT extends CliFixture {
  private static final String HOST = "192.0.2.162";

  @TempDir private static Path home;
  private static MusterProcess node;
  private static String admin;

  private String onCall;
  private String process;

  @BeforeAll
  static void start() throws IOException {
    node = new MusterProcess("n1", home.resolve("data"), home);
    node.set("muster.access.tokens-on-loopback", "true").start().awaitReady();
    admin = Files.readString(home.resolve("data/admin-token")).strip();
    RestAssured.port = node.httpPort();
  }

  @AfterAll
  static void stop() {
    RestAssured.port = RestAssured.UNDEFINED_PORT;
    node.close();
  }

  IncidentIT() {
    environment.put("MUSTER_TOKEN", admin);
  }

  private Run runAs(String token, int exit, String line) {
    environment.put("MUSTER_TOKEN", token);
    Run run = exits(exit, line.split(" ", -1));
    environment.put("MUSTER_TOKEN", admin);
    return run;
  }

  private static RequestSpecification as(String token) {
    return RestAssured.given()
        .header("Authorization", "Bearer " + token)
        .contentType("application/json");
  }

  private String token(String name, String verbs, String on) {
    String role = name + "-" + namespace;
    ok("role", "put", role, "--grant", verbs + ":/namespaces/" + namespace + on);
    return ok("token", "create", role, "--role", role).out().strip();
  }

  @BeforeEach
  void deploy() throws IOException {
    onCall = token("oncall", "read,publish,write,register", "");
    process = token("orders", "read,register", "");
    ok("config", "put", "orders.yml", file("orders.yml", "pool: 8"));
    ok("register", "orders", "o-1", "--address", "192.0.2.1", "--port", "80");
    ok("register", "other", "x-1", "--address", "192.0.2.2", "--port", "80");
    ok("config", "put", "application.yml", file("application.yml", "innocent: true"));
  }

  private void startPayments() {
    ok("register", "payments", "p-1", "--address", HOST, "--port", "80");
    lookUpPayments();
  }

  private void lookUpPayments() {
    as(process)
        .header("Muster-Client", "orders@o-1")
        .get(api("/services/payments/instances"))
        .then()
        .statusCode(200);
  }

  /** Waits until the application's timeline begins with an entry of a kind, and returns that. */
  private JsonNode first(String kind) throws IOException {
    Await.that("the timeline begins with " + kind)
        .atMost(Duration.ofSeconds(30))
        .untilAsserted(() -> {
          lookUpPayments();
          JsonNode entries = timeline(onCall);
          assertEquals(kind, entries.at("/0/kind").asText(), entries::toString);
        });
    JsonNode entry = timeline(onCall).path(0);
    assertTrue(Instant.parse(entry.path("at").asText()).isAfter(Instant.now().minusSeconds(600)));
    return entry;
  }

  private JsonNode timeline(String token) throws IOException {
    return runAs(token, 0, "changes --app orders --json").json();
  }

  /** Waits until doctor's first line names payments and the cause, and returns its report. */
  private String doctor(String cause) {
    Await.that("doctor names the cause first")
        .atMost(Duration.ofSeconds(30))
        .untilAsserted(() -> {
          String first = runAs(onCall, 1, "doctor").out().lines().findFirst().orElse("");
          assertContains(namespace + "/payments", first);
          assertContains(cause, first);
        });
    return runAs(onCall, 1, "doctor").out();
  }

  private static String undoOf(JsonNode entry) {
    return entry.path("undo").asText().substring("muster ".length());
  }

  private String traffic() throws IOException {
    return ok("services", "payments", "--json").json().at("/0/traffic/result").asText();
  }

  @Test
  void aBadValue() throws IOException {
    startPayments();
    ok("config", "put", "orders.yml", file("orders.yml", "pool: 0"), "--author", "ann");
    JsonNode cause = first("change");
    assertContains("ann", cause.path("actor").asText());
    assertContains("+pool: 0", runAs(onCall, 0, "changes --app orders --diff --limit 1").out());

    runAs(onCall, 0, undoOf(cause));
    assertContains("0 replaced", runAs(onCall, 0, undoOf(cause)).out());
    assertEquals("pool: 8", ok("config", "get", "orders.yml").out());
  }

  @Test
  void aWeightOfZeroOnADependency() throws IOException {
    startPayments();
    runAs(token("bob", "write", "/services/payments"), 0, "weights payments 0");
    ok("weights", "other", "0");
    JsonNode cause = first("weights");
    assertEquals("bob-" + namespace, cause.path("actor").asText());
    String line = runAs(onCall, 0, "changes --app orders").out().lines().toList().get(1);
    assertContains("payments", line);
    assertContains("[weights: default -> weights: 0 for all]", line);
    String report = doctor("weight 0, by bob-" + namespace);
    assertContains("Undo: " + cause.path("undo").asText(), report);
    assertEquals(1, report.lines().filter(each -> each.startsWith("Not checked")).count(), report);
    assertTrue(report.lines().count() < 15, report);

    String team = token("team", "read", "/*/orders*");
    assertEquals(List.of("orders"), timeline(team).findValuesAsText("service"));
    as(team).post(api("/timeline/" + cause.path("revision") + "/undo")).then().statusCode(404);
    assertContains("write", runAs(process, 1, undoOf(cause)).err());
    runAs(onCall, 0, undoOf(cause) + " --dry-run");
    assertEquals("out", traffic());

    runAs(onCall, 0, undoOf(cause));
    assertEquals("serving", traffic());
    assertContains("cannot be undone", runAs(onCall, 1, undoOf(cause)).err());
    assertContains("zone", ok("weights", "payments", "7:zone=a", "0").out());
    assertContains("cannot be undone", runAs(onCall, 1, undoOf(cause)).err());
    assertEquals("out", traffic());
    assertContains("no weight rules", ok("weights", "payments", "--clear").out());
    assertContains("is no weight rule", exits(1, "weights", "payments", "zone=a").err());
  }

  @Test
  void aCrashedDependency() throws IOException {
    as(process)
        .body(Map.of("address", HOST, "port", 80, "ttlSeconds", 2))
        .put(api("/services/payments/instances/p-1"))
        .then()
        .statusCode(201);

    JsonNode cause = first("outage");
    assertEquals("payments", cause.path("service").asText());
    assertFalse(cause.has("actor") || cause.has("undo"), cause::toString);
    doctor("It has been down since");
  }

  @Test
  void aHostInMaintenance() throws IOException {
    startPayments();
    ok("maintenance", "begin", HOST, "--reason", "new disk");
    JsonNode cause = first("maintenance");
    assertContains("new disk", cause.path("summary").asText());
    assertContains("admin", cause.path("actor").asText());
    assertContains("Undo: " + cause.path("undo").asText(), doctor("in maintenance (new disk), by"));

    assertContains("admin", runAs(onCall, 1, undoOf(cause)).err());
    runAs(admin, 0, undoOf(cause));
    assertEquals("serving", traffic());
    assertContains("cannot be undone", runAs(admin, 1, undoOf(cause)).err());
  }

  @Test
  void aDrain() throws IOException {
    ok("register", "payments", "p-1", "--address", HOST, "--port", "80");
    as(onCall).put(api("/services/payments/instances/p-1/drain")).then().statusCode(200);
    JsonNode cause = first("drain");

    runAs(onCall, 0, undoOf(cause));
    assertEquals("serving", traffic());
    as(onCall).put(api("/services/payments/instances/p-1/drain")).then().statusCode(200);
    assertContains("cannot be undone", runAs(onCall, 1, undoOf(cause)).err());
    assertEquals("out", traffic());
  }

  @Test
  void anAdministratorUndoesTheLatestChangeDespiteApprovals() throws IOException {
    String undo =
        "undo "
            + ok("config", "put", "orders.yml", file("orders.yml", "pool: 0"), "--json")
                .json()
                .path("revision");
    assertContains("each change: 2", ok("namespace", "set", namespace, "--approvals", "2").out());

    assertContains("--force", runAs(admin, 1, undo).err());
    assertContains("admin", runAs(onCall, 1, undo + " --force").err());
    assertContains("cannot be combined", runAs(admin, 1, undo + " --force --review").err());
    runAs(admin, 0, undo + " --force");
    runAs(admin, 0, undo + " --force");
    assertEquals("pool: 8", ok("config", "get", "orders.yml").out());
    assertContains("forced rollback", runAs(onCall, 0, "changes --limit 1").out());
    exits(1, "config", "put", "orders.yml", file("orders.yml", "pool: 1"));

    ok("namespace", "set", namespace, "--approvals", "0");
    JsonNode rules = runAs(onCall, 0, "changes --json").json().path(0);
    assertEquals(
        "Rules for reviews changed [approvals: 2 -> approvals: 0]", ChangesCommand.describe(rules));
    assertContains("admin", rules.path("actor").asText());
    runAs(onCall, 1, undoOf(rules));
    runAs(admin, 0, undoOf(rules));
    assertContains("each change: 2", ok("namespace", "show", namespace).out());
    assertContains("cannot be undone", runAs(admin, 1, undoOf(rules)).err());
  }
}
