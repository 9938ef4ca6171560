package dev.muster.protocol.rest.access;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.hasItem;
import static org.hamcrest.Matchers.not;
import static org.hamcrest.Matchers.nullValue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.muster.cluster.Await;
import dev.muster.protocol.rest.TokensOnly;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.namespace.StandbyNodes;
import dev.muster.store.replicated.ReplicatedStore;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.response.Response;
import io.restassured.response.ValidatableResponse;
import io.restassured.specification.RequestSpecification;
import jakarta.inject.Inject;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests lockouts and the list of problems with the manual's role for one team. */
@QuarkusTest
@TestProfile(TokensOnly.class)
class ProblemsTest extends AccessFixture {
  private static final String PROBLEMS = "/api/v1/problems";
  private static final String INCLUDE = "a: 1\nmuster.include: db.yml";
  private static final String REGISTER = "read,register services/till";

  /** Also the name of the application's role and token. */
  private String namespace;

  private String base;
  private String till;

  @Inject ReplicatedStore store;

  @BeforeEach
  void startTheApplication() {
    namespace = uniqueName("problems");
    base = "/api/v1/namespaces/" + namespace;
    as(admin).put(base).then().statusCode(201);
    put(admin, "configs/till.yml", "a: 1");
    put(admin, "configs/db.yml", "pool: 1");
    grant(REGISTER);
    createOwnToken();
    read(till).statusCode(200);
    Await.that("the process is recorded")
        .untilAsserted(() -> status().body("counts.total", equalTo(1)));
  }

  @AfterEach
  void deleteNamespace() {
    as(admin).delete(base + "?force=true").then().statusCode(200);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "till.yml | muster.include: db.yml | read | db.yml",
        "till.yml | spring.config.import: db.yml | read | db.yml",
        "till.yml?secret=true | a: 1 | reveal | till.yml",
        "till-prod.yml | a: 2 | read | till-prod.yml"
      })
  void aLockoutIsRefusedAndOnceAllowedIsListed(
      String target, String text, String verb, String item) {
    put(admin, "configs/till.yml?allow=empty", ""); // The write under test then loses no key.
    String grant = "'%s' lacks %s:/namespaces/%1$s/configs/%s".formatted(namespace, verb, item);
    var change =
        Map.of(
            "item",
            target.replaceAll("\\?.*", ""),
            "content",
            text,
            "secret",
            target.contains("?"));
    json(admin, Map.of("changes", List.of(change)))
        .post(base + "/change-requests?dryRun=true")
        .then()
        .statusCode(409)
        .body("detail", containsString(grant));
    refused(admin, "configs/" + target, text).body("detail", containsString(grant));
    read(till).statusCode(200);
    assertEquals(List.of(), kinds(admin));

    put(admin, "configs/" + target + (target.contains("?") ? "&" : "?") + "allow=break", text);
    read(till).statusCode(403);
    as(till).get(PROBLEMS).then().body("problems.summary", contains(containsString(grant)));
    status().body("status", equalTo("denied"));

    grant(REGISTER, verb + " configs/" + item);
    read(till).statusCode(200);
    assertEquals(List.of(), kinds(admin));
    put(admin, "configs/" + target, text + "\nb: 1").body("warnings", nullValue());
  }

  @Test
  void anAllowedBreakIsListedUntilItIsRepaired() {
    grant(REGISTER, "read configs/db.yml");
    put(admin, "configs/till.yml", INCLUDE);
    as(admin).delete(base + "/configs/db.yml?allow=break").then().statusCode(200);
    read(till).statusCode(422);
    assertEquals(List.of("config-broken"), kinds(till));
    String other = tokenWithGrant("read", "/namespaces/" + namespace + "/configs/db.yml");
    assertEquals(List.of(), kinds(other));

    put(admin, "configs/db.yml", "pool: 2");
    read(till).statusCode(200);
    assertEquals(List.of(), kinds(admin));
  }

  @Test
  void aCanaryAndAChangeRequestAreRefusedToo() {
    var named = containsString("configs/db.yml");
    refused(till, "rollouts/till.yml?percent=1", INCLUDE).body("detail", named);
    json(till, Map.of("changes", List.of(Map.of("item", "till.yml", "content", INCLUDE))))
        .post(base + "/change-requests")
        .then()
        .statusCode(409)
        .body("detail", named);
  }

  @Test
  void anotherTeamLearnsNoName() {
    String other =
        tokenWithGrant("read,publish", "/namespaces/" + namespace + "/configs/application.yml");
    refused(other, "configs/application.yml", "b: 1")
        .body("detail", containsString("an application"))
        .body(not(containsString("till")));
    put(other, "configs/application.yml?allow=break", "b: 1").body(not(containsString("till")));
    assertEquals(List.of("application-denied"), kinds(admin));
    as(other)
        .get(PROBLEMS)
        .then()
        .body("total", equalTo(0))
        .body("checks.complete", not(hasItem(true)));
  }

  @Test
  void aConsumerOfTheServiceLearnsNoCredentialAndNoItem() {
    String consumer = tokenWithGrant("read", "/namespaces/" + namespace + "/services/till");
    String expiring = uniqueName("expiring");
    read(createToken(
                "{\"name\":\"%s\",\"roles\":[\"%s\"],\"expiresInSeconds\":3600}"
                    .formatted(expiring, namespace))
            .path("token"))
        .statusCode(200);
    Await.until("the token is recorded", () -> kinds(till).contains("token-expiring"));
    put(admin, "configs/till.yml?allow=break", INCLUDE);

    assertEquals(List.of("application-denied"), kinds(consumer));
    as(consumer)
        .get(PROBLEMS)
        .then()
        .body(not(containsString(expiring)))
        .body(not(containsString("db.yml")));
    as(admin).delete(ACCESS + "/tokens/" + expiring).then().statusCode(200);
  }

  @Test
  void aPublisherThatMayNotReadLearnsNoLostKey() {
    String publisher = tokenWithGrant("publish", "/namespaces/" + namespace + "/configs/till.yml");
    put(publisher, "configs/till.yml", "b: 1")
        .body("warnings", contains(containsString("not named here")));
    put(till, "configs/till.yml", "c: 1")
        .body("warnings", contains(containsString("lose the key b")));
  }

  @Test
  void theReasonOfASharedRolloutNamesNoOtherTeam() {
    put(admin, "rollouts/db.yml?percent=1&state=halted&message=till", "pool: 2");
    as(admin).get(PROBLEMS).then().body(own() + ".summary", contains(containsString("till")));
    String other = tokenWithGrant("read", "/namespaces/" + namespace + "/configs/db.yml");
    as(other).get(PROBLEMS).then().body("total", equalTo(1)).body(not(containsString("till")));
  }

  @Test
  void aRevokedTokenCountsUntilTheProcessHasTheNewOne() {
    as(admin).delete(ACCESS + "/tokens/" + namespace).then().statusCode(200);
    read(till).statusCode(401);
    createOwnToken();
    assertEquals(List.of("application-denied"), kinds(admin));
    read(till).statusCode(200);
    Await.until("the new token is recorded", () -> kinds(admin).isEmpty());
  }

  @Test
  void aMissingRegisterGrantCountsOnceItIsNeeded() {
    grant();
    assertEquals(List.of(), kinds(admin));
    register(till).statusCode(403);
    Await.until("the refusal is recorded", () -> kinds(admin).contains("application-denied"));
    register(till).statusCode(403); // A client tries again every few seconds.
    grant(REGISTER);
    awaitUnregistered("not-allowed");
    register(till).statusCode(201);
    assertEquals(List.of(), kinds(admin));
  }

  @Test
  void aRefusedRegistrationCountsUntilOneSucceeds() {
    String instance = base + "/services/till/instances/1";
    var invalid = Map.of("address", "10.0.0.1", "port", 70_000);
    String other = tokenWithGrant("read", "/namespaces/" + namespace + "/configs/db.yml");
    register(other).statusCode(403);
    json(till, invalid).header("Muster-Client", "till@1").put(instance).then().statusCode(400);
    awaitUnregistered("limit-exceeded"); // The stranger's earlier refusal has left no mark.

    register(till).statusCode(201);
    as(till).delete(instance).then().statusCode(200);
    assertFalse(kinds(admin).contains("process-unregistered"));
    status().body("status", not(equalTo("denied")));
  }

  private void awaitUnregistered(String code) {
    Await.until("it is listed", () -> kinds(admin).equals(List.of("process-unregistered")));
    as(admin).get(PROBLEMS).then().body(own() + ".summary", contains(containsString(code)));
    status().body("status", equalTo("denied"));
  }

  @Test
  void strangersAddNothingButAProcessThatCannotStartDoes() {
    String other = tokenWithGrant("read", "/namespaces/" + namespace + "/configs/db.yml");
    given().get(PROBLEMS).then().statusCode(401);
    read("muster_" + namespace + "_" + "0".repeat(40)).statusCode(401);
    read(other).statusCode(403);
    register(other).statusCode(403);

    put(admin, "configs/pay.yml", "a: 1");
    grant(REGISTER, "register services/pay");
    as(till).header("Muster-Client", "pay@1").get(base + "/effective/pay").then().statusCode(403);
    // Records are written in order, so the earlier requests would show by now.
    Await.until("the start is recorded", () -> !kinds(admin).isEmpty());
    as(admin).get(PROBLEMS).then().body(own() + ".subject", contains("pay"));
  }

  @Test
  void servicesChangesAndQuotasAreListedUntilTheirRemedy() {
    register(till).statusCode(201);
    String lease = base + "/services/till/instances/1/lease";
    json(till, Map.of("status", "fail")).put(lease);
    put(till, "rollouts/till.yml?percent=1&state=halted", "a: 2");
    put(admin, "rollouts/db.yml?percent=1&state=paused", "pool: 2");
    json(admin, Map.of("itemsMax", 2)).put(base).then().statusCode(200);
    Await.that("all are listed")
        .untilAsserted(() ->
            assertEquals(
                List.of(
                    "no-healthy-instance", "quota-near-limit", "rollout-halted", "rollout-paused"),
                kinds(admin)));
    assertEquals(List.of("no-healthy-instance", "rollout-halted"), kinds(till));

    as(admin).delete(base + "/services/till/instances/1");
    as(till).delete(base + "/rollouts/till.yml");
    as(admin).post(base + "/rollouts/db.yml?state=running");
    json(admin, Map.of("itemsMax", 10)).put(base);
    assertEquals(List.of(), kinds(admin));
  }

  @Test
  void aStandbyWarnsOfAnItemsEditAndRefusesARoles() {
    // Without a bridge that follows, the leader deletes the standby's nodes at its next tick.
    var config = Map.of("access", true);
    var bridge = Map.of("type", "muster", "url", "http://127.0.0.1:1", "config", config);
    var created = json(admin, bridge).put(base + "/bridges/east");
    assertEquals(201, created.statusCode(), created::asString);

    var standby = StandbyNodes.path(namespace);
    var marks = Bytes.utf8("{\"roles\":{\"" + namespace + "\":\"\"}}");
    submit(
        new Change.Ensure(standby.child(StandbyNodes.REPORT), NodeLifetime.persistent()),
        new Change.Put(standby.child(StandbyNodes.ACCESS), marks, Change.attributes(Map.of())));
    try {
      put(till, "configs/till.yml", "a: 2").body("warnings", contains(containsString("standby")));
      grant(REGISTER).statusCode(200);
      grant(REGISTER, "read configs/db.yml")
          .statusCode(403)
          .body("detail", containsString("primary"));
    } finally {
      submit(
          new Change.DeleteSubtree(standby),
          new Change.DeleteSubtree(NamespaceNodes.bridges(namespace)));
    }
  }

  /** A cut-over removes the bridge's {@code config}, and another product has no rollouts. */
  @ParameterizedTest
  @CsvSource({"muster, true, false", "muster, false, true", "consul, true, true"})
  void onlyAStandbyNeedsNoDefaultRollout(String type, boolean follows, boolean isAdvised) {
    Map<String, Object> bridge = new HashMap<>(Map.of("type", type, "url", "http://127.0.0.1:1"));
    if (follows) {
      bridge.put("config", Map.of("prefixes", List.of("")));
    }
    var created = json(admin, bridge).put(base + "/bridges/east");
    assertEquals(201, created.statusCode(), created::asString);
    // An administrator's list is cut off among the namespaces of other tests.
    var own = Map.of("verbs", List.of("read"), "on", "/namespaces/" + namespace);
    json(admin, Map.of("grants", List.of(own)))
        .put(ACCESS + "/roles/" + namespace)
        .then()
        .statusCode(200);
    String list = as(till).get(PROBLEMS).then().statusCode(200).extract().asString();
    submit(new Change.DeleteSubtree(NamespaceNodes.bridges(namespace)));
    assertEquals(isAdvised, list.contains(namespace + " has no default rollout"));
  }

  private void submit(Change... changes) {
    store.submit(new Command.Transact(List.of(), List.of(changes))).join();
  }

  private String own() {
    return "problems.findAll { it.namespace == '" + namespace + "' && it.severity != 'advice' }";
  }

  private List<String> kinds(String token) {
    return as(token).get(PROBLEMS).then().statusCode(200).extract().path(own() + ".kind");
  }

  private void createOwnToken() {
    till = createToken("{\"name\":\"%s\",\"roles\":[\"%1$s\"]}".formatted(namespace)).path("token");
  }

  private ValidatableResponse grant(String... more) {
    var grants =
        Stream.concat(Stream.of("read,publish configs/till.yml"), Stream.of(more))
            .map(line -> line.split(" ", 2))
            .map(at ->
                Map.of("verbs", at[0].split(","), "on", "/namespaces/" + namespace + "/" + at[1]));
    return json(admin, Map.of("grants", grants.toList()))
        .put(ACCESS + "/roles/" + namespace)
        .then();
  }

  private ValidatableResponse read(String token) {
    return as(token)
        .header("Muster-Client", "till@1")
        .get(base + "/effective/till?as=spring&profile=prod")
        .then();
  }

  private ValidatableResponse register(String token) {
    return json(token, Map.of("address", "127.0.0.1", "port", 1))
        .header("Muster-Client", "till@1")
        .put(base + "/services/till/instances/1")
        .then();
  }

  private ValidatableResponse status() {
    return as(admin).get(base + "/applications/till").then();
  }

  private static RequestSpecification json(String token, Object body) {
    return as(token).contentType("application/json").body(body);
  }

  private ValidatableResponse put(String token, String target, String text) {
    var response = send(token, target, text);
    assertEquals(2, response.statusCode() / 100, response::asString);
    return response.then();
  }

  private ValidatableResponse refused(String token, String target, String text) {
    return send(token, target, text).then().statusCode(409).body("allow", equalTo("break"));
  }

  private Response send(String token, String target, String text) {
    return as(token).contentType("text/plain; charset=utf-8").body(text).put(base + "/" + target);
  }
}
