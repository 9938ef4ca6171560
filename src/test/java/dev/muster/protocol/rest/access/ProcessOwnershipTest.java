package dev.muster.protocol.rest.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.hamcrest.MatcherAssert.assertThat;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.hasItem;
import static org.hamcrest.Matchers.not;
import static org.hamcrest.Matchers.nullValue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import dev.muster.config.application.process.ProcessRecord;
import dev.muster.config.delivery.Deliveries;
import dev.muster.config.restart.Restarts;
import dev.muster.protocol.rest.TokensOnly;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Path;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.subscription.ClientIdentity;
import dev.muster.subscription.SubscriptionRegistry;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.http.ContentType;
import io.restassured.response.Response;
import io.restassured.response.ValidatableResponse;
import io.restassured.specification.RequestSpecification;
import jakarta.inject.Inject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pcollections.TreePMap;

/**
 * Tests that a request counts for a process only if its caller speaks for that process. The process
 * belongs to the team of till, and the team of cart uses its name.
 */
@QuarkusTest
@TestProfile(TokensOnly.class)
class ProcessOwnershipTest extends AccessFixture {
  private static final String NAME = "host-1";
  private static final String SHARED = "application.yml";

  @Inject ReplicatedStore store;
  @Inject SubscriptionRegistry registry;

  private String namespace;
  private String base;
  private long revision;
  private String till;
  private String cart;

  @BeforeEach
  void createTeams() {
    namespace = uniqueName("owners");
    base = "/api/v1/namespaces/" + namespace;
    as(admin).put(base).then().statusCode(201);
    write("/configs/till.yml", "a: 1");
    revision = write("/configs/" + SHARED, "b: 1");
    till = token(List.of("configs"), "services/till");
    cart = token(List.of("configs/" + SHARED, "services"), "services/cart");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "&restart=true", "&failed=no"})
  void anotherTeamCannotReport(String result) {
    start(till);
    report(till, "&restart=" + result.isEmpty()).statusCode(200);
    List<String> before = deliveries();

    report(cart, result).statusCode(403).body("code", equalTo("not-allowed"));
    json(cart, Map.of("reports", List.of(Map.of("name", SHARED, "revision", revision))))
        .post(base + "/reports")
        .then()
        .body("recorded", equalTo(0))
        .body("rejected.code", contains("not-allowed"));
    register(as(cart), "cart", "i1", Map.of());
    named(cart)
        .header("Muster-Applied", namespace + " " + SHARED + " " + revision)
        .put(base + "/services/cart/instances/i1/lease")
        .then()
        .statusCode(200)
        .header("Muster-Applied-Recorded", nullValue());

    assertEquals(before, deliveries());
  }

  @Test
  void anotherTeamCannotReportAfterTheProcessHasEnded() {
    start(till);
    // The leader would first wait for 30 seconds of silence.
    Path record = ProcessRecord.path(namespace, records().get(0).identity());
    var end = new Change.SetAttributes(record, TreePMap.singleton("ended", "true"));
    store.submit(new Command.Transact(List.of(), List.of(end))).join();

    named(cart).get(base + "/effective/cart").then().statusCode(200);
    awaitEarlierReads();

    report(cart, "&failed=no").statusCode(403);
    report(till, "&failed=no").statusCode(200);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/api/v1/namespaces/%s/configs/application.yml",
        "/api/v1/namespaces/%s/effective/cart",
        "/ns/%s/spring/cart/default",
        "/nacos/v1/cs/configs?tenant=%s&group=DEFAULT_GROUP&dataId=application.yml"
      })
  void anotherTeamsReadIsServedButNotRecorded(String path) {
    start(till);
    List<ProcessRecord> records = records();
    List<String> deliveries = deliveries();
    write("/configs/" + SHARED, "b: 2");

    named(cart)
        .header("Muster-Labels", "a=b")
        .get(path.formatted(namespace))
        .then()
        .statusCode(200);
    awaitEarlierReads();

    assertEquals(records, records());
    assertEquals(deliveries, deliveries());
    report(cart, "&restart=true").statusCode(403);
  }

  @Test
  void whatANodeRemembersOfAPollingProcessDoesNotServeAnotherTeam() {
    String path = base + "/effective/till";
    start(till);
    String etag = named(till).get(path).header("ETag");
    named(till).header("If-None-Match", etag).get(path).then().statusCode(304);
    assertNotNull(registry.client(new ClientIdentity(NAME, "", "", "rest")).attachment());
    List<ProcessRecord> records = records();
    List<String> deliveries = deliveries();
    write("/configs/" + SHARED, "b: 2");

    named(cart).get(base + "/configs/" + SHARED).then().statusCode(200);
    named(cart).get(base + "/effective/cart").then().statusCode(200);

    awaitEarlierReads();
    assertEquals(records, records());
    assertEquals(deliveries, deliveries());
  }

  @Test
  void aPollingProcessThatIsMarkedAsEndedIsRecordedAgain() {
    String path = base + "/effective/till";
    start(till);
    String etag = named(till).get(path).header("ETag");
    named(till).header("If-None-Match", etag).get(path).then().statusCode(304);
    Path record = ProcessRecord.path(namespace, records().get(0).identity());
    var end = new Change.SetAttributes(record, TreePMap.singleton("ended", "true"));
    store.submit(new Command.Transact(List.of(), List.of(end))).join();

    named(till).header("If-None-Match", etag).get(path).then().statusCode(304);

    awaitEarlierReads();
    assertFalse(ProcessRecord.isEnded(store.local().tree().find(record)));
  }

  @Test
  void anotherTeamsPollIsNotRecorded() {
    start(till);
    List<String> deliveries = deliveries();
    write("/configs/" + SHARED, "b: 2");
    var item = Map.of("namespace", namespace, "name", SHARED, "revision", revision);

    json(cart, Map.of("items", List.of(item))).post("/api/v1/poll").then().statusCode(200);
    awaitEarlierReads();

    assertEquals(deliveries, deliveries());
    as(admin)
        .get(base + "/listeners/" + SHARED)
        .then()
        .body("subscribers.client", not(hasItem(NAME)));
  }

  @Test
  void anotherTeamsWatchDoesNotShowThatTheProcessRuns() {
    start(till);
    String consul = "/v1/kv/" + SHARED + "?ns=" + namespace;
    String index = as(cart).get(consul).then().statusCode(200).extract().header("X-Consul-Index");

    RequestSpecification watch = named(cart).header("User-Agent", namespace);
    var waits = CompletableFuture.runAsync(() -> watch.get(consul + "&wait=30s&index=" + index));
    Await.until(
        "the watch waits",
        () -> registry.clients().stream().anyMatch(each -> each.agent().equals(namespace)));

    List<String> waiting = new ArrayList<>();
    registry.forEachWaiting((where, client) -> waiting.add(where + "/" + client));
    write("/configs/" + SHARED, "b: 2");
    waits.join();
    assertThat(waiting, not(hasItem(namespace + "/" + NAME)));
  }

  @Test
  void aReadThatFailsForAnotherTeamDoesNotHaltTheCanary() {
    start(till);
    write("/rollouts/" + SHARED + "?clients=" + NAME, "muster.include: till.yml");

    named(cart).get(base + "/effective/cart").then().statusCode(403);
    awaitEarlierReads();

    as(admin).get(base + "/reports/" + SHARED).then().body("failed", equalTo(0));
    as(admin).get(base + "/rollouts/" + SHARED).then().body("rollout.state", equalTo("running"));
  }

  @Test
  void anotherTeamCannotConsentToARestart() {
    start(till);
    named(cart).get(base + "/effective/cart").then().statusCode(200);
    awaitEarlierReads();
    Map<String, Object> consent = Map.of("run", "1f", "ready", true);

    json(cart, consent).put(base + "/restarts/till/consent").then().statusCode(403);
    json(cart, consent).put(base + "/restarts/cart/consent").then().statusCode(200);
    json(till, consent).put(base + "/restarts/till/consent").then().statusCode(200);

    var restarts = new Restarts(store.local(), namespace);
    assertNull(restarts.consent("cart", NAME));
    assertNotNull(restarts.consent("till", NAME));
  }

  @Test
  void anotherTeamCannotEndAProcess() {
    start(till);
    as(cart).delete(base + "/processes/" + NAME).then().statusCode(403);
    as(till).delete(base + "/processes/" + NAME).then().statusCode(200);
  }

  @Test
  void anotherTeamCannotEndOrConfirmASubscription() {
    start(till);
    String subscriber = base + "/services/till/subscribers/" + NAME;

    json(cart, Map.of("revision", revision)).put(subscriber).then().statusCode(403);
    as(cart).delete(subscriber).then().statusCode(403);
    as(till).delete(subscriber).then().statusCode(200);
  }

  @ParameterizedTest
  @ValueSource(strings = {"header", "metadata", "id"})
  void anInstanceOfAnotherServiceIsJoinedOnlyIfTheProcessMayRegisterThat(String link) {
    start(token(List.of("configs"), "services/checkout"));
    String id = link.equals("id") ? NAME : "i1";
    Map<String, String> metadata =
        link.equals("metadata") ? Map.of("muster.client", NAME) : Map.of();

    register(link.equals("header") ? named(cart) : as(cart), "cart", id, metadata);
    application().body("processes.instance", contains(nullValue()));

    register(link.equals("header") ? named(admin) : as(admin), "checkout", id, metadata);
    application().body("processes.instance", contains(id));
  }

  /** Otherwise a reader would be judged like the process, and could cause a rollback. */
  @Test
  void aReaderCannotTakeAnInstanceThatNamesItsProcess() {
    register(named(till), "till", "i1", Map.of());
    start(till);

    as(reader()).header("Muster-Client", "till@i1").get(base + "/effective/till");
    awaitEarlierReads();

    application().body("processes.findAll { it.instance == 'i1' }.client", contains(NAME));
  }

  @Test
  void aNameThatContainsItsApplicationReturnsToThatTeam() {
    String name = "till@host-2";
    String report = base + "/reports/" + SHARED + "?restart=true&revision=" + revision;
    for (var read : List.of(Map.entry(cart, "cart"), Map.entry(till, "till"))) {
      as(read.getKey()).header("Muster-Client", name).get(base + "/effective/" + read.getValue());
      awaitEarlierReads();
    }

    as(cart).header("Muster-Client", name).put(report).then().statusCode(403);
    as(till).header("Muster-Client", name).put(report).then().statusCode(200);
  }

  @Test
  void aReaderReportsItsFailedStartAndStaysTheOwner() {
    String reader = reader();
    named(reader).get(base + "/effective/till").then().statusCode(200);
    report(reader, "&failed=The application failed to start").statusCode(200);
    awaitEarlierReads();

    named(admin).get(base + "/effective/other").then().statusCode(200);
    awaitEarlierReads();

    report(reader(), "").statusCode(403);
    report(till, "").statusCode(200);
    report(reader, "").statusCode(200);
  }

  @ParameterizedTest
  @ValueSource(strings = {"/api/v1/namespaces/%s/effective/till", "/ns/%s/spring/till/default"})
  void aProblemExplainsAReaderThatHasRestartedWithAnotherTeamsToken(String path) {
    String shared = reader();
    String own = reader();
    String problem =
        "problems.find { it.kind == 'client-name-taken' && it.namespace == '" + namespace + "' }";
    named(shared).get(path.formatted(namespace)).then().statusCode(200);
    awaitEarlierReads();
    write("/configs/till.yml", "a: 2");

    named(own).get(path.formatted(namespace)).then().statusCode(200);
    awaitEarlierReads();
    as(admin)
        .get("/api/v1/problems")
        .then()
        .body(problem + ".summary", containsString("'" + me(own).path("name") + "' has used it"));
    report(own, "").statusCode(403);

    revoke(shared);
    named(own).get(path.formatted(namespace)).then().statusCode(200);
    awaitEarlierReads();
    as(admin).get("/api/v1/problems").then().body(problem, nullValue());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aReaderReportsWithItsRotatedToken(boolean isRevoked) {
    String reader = reader();
    start(reader);
    String next = isRevoked ? reader() : tokenWithRole(me(reader).path("roles[0]"));
    if (isRevoked) {
      revoke(reader);
    }

    report(next, "&restart=true").statusCode(200);
  }

  @ParameterizedTest
  @CsvSource({"true, configs", "false, configs/application.yml"})
  void aRevokedTokenIsReplacedOnlyByOneThatCanRunTheProcess(boolean registers, String readable) {
    String owner = registers ? till : reader();
    start(owner);
    revoke(owner);

    report(token(List.of(readable), "services/cart"), "&restart=true").statusCode(403);
  }

  /** Two Nacos or Consul clients on one host have the same name, unless they choose one. */
  @Test
  void otherProductsClientsOnOneHostShareTheirName() {
    String read = "/nacos/v1/cs/configs?group=DEFAULT_GROUP&tenant=" + namespace + "&dataId=";
    for (var each : List.of(Map.entry(till, "till.yml"), Map.entry(cart, SHARED))) {
      as(each.getKey()).header("Client-Version", "1").get(read + each.getValue());
      awaitEarlierReads();
    }

    as(admin).get(base + "/reports/" + SHARED).then().body("reports.client", hasItem("127.0.0.1"));
  }

  private void start(String token) {
    named(token).get(base + "/effective/till").then().statusCode(200);
    awaitEarlierReads();
  }

  /** Records are written in order, so all earlier reads are recorded once a further one is. */
  private void awaitEarlierReads() {
    String later = uniqueName("later");
    as(admin).header("Muster-Client", later).get(base + "/effective/last").then().statusCode(200);
    Await.until(
        "the read is recorded",
        () ->
            ProcessRecord.nodesOf(store.local(), namespace, later).findAny().isPresent()
                && Deliveries.recipients(store.local(), namespace, SHARED).stream()
                    .anyMatch(each -> each.client().equals(later)));
  }

  private List<ProcessRecord> records() {
    return ProcessRecord.nodesOf(store.local(), namespace, NAME).map(ProcessRecord::of).toList();
  }

  private List<String> deliveries() {
    return Deliveries.recipients(store.local(), namespace, SHARED).stream()
        .filter(each -> each.client().equals(NAME))
        .flatMap(each -> each.records().stream())
        .map(each -> each.revision() + " " + each.result())
        .toList();
  }

  private ValidatableResponse report(String token, String result) {
    return named(token).put(base + "/reports/" + SHARED + "?revision=" + revision + result).then();
  }

  private void register(
      RequestSpecification request, String service, String id, Map<String, String> metadata) {
    request
        .contentType(ContentType.JSON)
        .body(Map.of("address", "192.0.2.1", "port", 80, "ttlSeconds", 600, "metadata", metadata))
        .put(base + "/services/" + service + "/instances/" + id)
        .then()
        .statusCode(201);
  }

  private ValidatableResponse application() {
    return as(admin).get(base + "/applications/till").then();
  }

  private String reader() {
    return tokenWithGrant("read", "/namespaces/" + namespace + "/configs");
  }

  /** Creates a token that may read some parts of the namespace, and register one service. */
  private String token(List<String> readable, String service) {
    String on = "/namespaces/" + namespace + "/";
    StringBuilder grants = new StringBuilder();
    readable.forEach(each -> grants.append("{\"verbs\":[\"read\"],\"on\":\"" + on + each + "\"},"));
    grants.append("{\"verbs\":[\"read\",\"register\"],\"on\":\"" + on + service + "\"}");
    String role = uniqueName("team");
    putRole(role, "{\"grants\":[" + grants + "]}").then().statusCode(201);
    return tokenWithRole(role);
  }

  private static Response me(String token) {
    return as(token).get(ACCESS + "/me");
  }

  private void revoke(String token) {
    as(admin).delete(ACCESS + "/tokens/" + me(token).path("name")).then().statusCode(200);
  }

  private long write(String path, String content) {
    Response response =
        as(admin).contentType("application/yaml").body(content.getBytes(UTF_8)).put(base + path);
    assertTrue(response.statusCode() < 300, response::asString);
    return Long.parseLong(response.header("Muster-Revision"));
  }

  private static RequestSpecification named(String token) {
    return as(token).header("Muster-Client", NAME);
  }

  private static RequestSpecification json(String token, Map<String, ?> body) {
    return named(token).contentType(ContentType.JSON).body(body);
  }
}
