package dev.muster.protocol.rest.access;

import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.empty;
import static org.hamcrest.Matchers.endsWith;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.hasItem;
import static org.hamcrest.Matchers.hasSize;
import static org.hamcrest.Matchers.not;
import static org.hamcrest.Matchers.nullValue;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import dev.muster.config.change.RolloutWriter;
import dev.muster.config.reason.Reason;
import dev.muster.config.reason.ReasonKind;
import dev.muster.config.rollout.RolloutPlan.RolloutStatus;
import dev.muster.protocol.rest.TokensOnly;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.Precondition;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.http.ContentType;
import io.restassured.response.Response;
import io.restassured.response.ValidatableResponse;
import io.restassured.specification.RequestSpecification;
import jakarta.inject.Inject;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests who may send and read request counts, and what they do to heartbeats and polls. */
@QuarkusTest
@TestProfile(TokensOnly.class)
class RequestCountsTest extends AccessFixture {
  private static final String COUNTS = "Muster-Requests";
  private static final String IGNORED = "Muster-Requests-Ignored";
  private static final String APPLIED = "Muster-Applied";
  private static final String RECORDED = "Muster-Applied-Recorded";
  private static final String SNAPSHOT = "10000,100,20,5,20,0,0,0,0,0";

  @Inject ReplicatedStore store;

  private String namespace;
  private String base;
  private String reader;

  @BeforeEach
  void createApplication() {
    namespace = uniqueName("counts");
    base = "/api/v1/namespaces/" + namespace;
    as(admin).put(base).then().statusCode(201);
    write("/configs/till.yml", "a: 1");
    reader = tokenWithGrant("read", "/namespaces/" + namespace + "/configs");
  }

  @Test
  void aHeartbeatInAnotherNamespaceCarriesTheCounts() {
    start(admin);
    String other = "/api/v1/namespaces/" + uniqueName("registry");
    as(admin).put(other).then().statusCode(201);
    counting(admin, SNAPSHOT)
        .put(register(other, "checkout"))
        .then()
        .statusCode(200)
        .header(IGNORED, nullValue());

    traffic(reader)
        .body("points", hasSize(240))
        .body("points[0].total", nullValue())
        .body("processes.client", contains("till-1"))
        .rootPath("processes[0].figures")
        .body("perSecond", equalTo(10f))
        .body("serverErrorShare", equalTo(0.2f))
        .body("clientErrors", equalTo(5))
        .body("p90Millis", equalTo(38));
    traffic(tokenWithGrant("read", "/namespaces/" + namespace + "/configs/cart.yml"))
        .statusCode(404)
        .body("code", equalTo("unknown-application"));
  }

  @Test
  void aProcessThatReadsOneItemCountsForItsService() {
    String lease = register(base, "till");
    client(admin).get(base + "/configs/till.yml").then().statusCode(200);
    awaitRecord();
    counting(admin, SNAPSHOT).put(lease).then().statusCode(200);
    traffic(admin).body("processes.figures.requests", contains(100));
  }

  @Test
  void sourcesAreListedAndBadOnesCostNothingElse() {
    start(admin);
    String lease = register(base, "till");
    counting(admin, SNAPSHOT)
        .header("Muster-Sources", "log:<b>=1")
        .put(lease)
        .then()
        .statusCode(200)
        .header(IGNORED, containsString("name"));
    traffic(reader)
        .body("processes.figures.requests", hasItem(100))
        .body("processes[0].sources", nullValue());

    poll(
            counting(admin, "2" + SNAPSHOT.substring(1))
                .header("Muster-Sources", "log:*=0 log:a.B=69 call:stock=41/44"),
            null)
        .header(IGNORED, nullValue());
    traffic(reader)
        .rootPath("processes[0]")
        .body("sources.name", contains("a.B", "stock"))
        .body("figures.loggedErrors", equalTo(69))
        .body("sources[1].calls", equalTo(44));
  }

  @Test
  void badCountsNeverCostTheLease() {
    String lease = register(base, "till");
    for (RequestSpecification request :
        List.of(
            counting(admin, "1,2,3"),
            counting(admin, SNAPSHOT).header(COUNTS, "again"),
            as(admin).header(COUNTS, header(SNAPSHOT)),
            as(admin).header(COUNTS, header(SNAPSHOT)).header("Muster-Client", "a b"))) {
      assertNotNull(request.put(lease).then().statusCode(200).extract().header(IGNORED));
    }
  }

  @Test
  void aHeartbeatCarriesAReportThatItsCallerMaySend() {
    String revision = write("/configs/till.yml", "a: 2").header("Muster-Revision");
    String lease = register(base, "till");
    String report = namespace + " till%2Eyml " + revision;
    String team = tokenWithGrant("register", "/namespaces/" + namespace + "/services/till");
    for (RequestSpecification refused :
        List.of(
            client(team).header(APPLIED, report),
            as(admin).header(APPLIED, report),
            client(admin).header(APPLIED, report + "000"),
            client(admin).header(APPLIED, namespace + " %zz " + revision),
            client(admin).header(APPLIED, namespace))) {
      refused.put(lease).then().statusCode(200).header(RECORDED, nullValue());
    }
    as(admin).get(base + "/reports/till.yml").then().body("reports", empty());

    // A heartbeat does not wait for a slow write.
    Await.that("the report is confirmed")
        .untilAsserted(
            () -> client(admin).header(APPLIED, report).put(lease).then().header(RECORDED, "true"));
    as(admin)
        .get(base + "/reports/till.yml")
        .then()
        .body("reports.client", contains("till-1"))
        .body("reports.result", contains("applied"));
  }

  @Test
  void neitherAnotherTeamNorAReaderSpeaksForARegistrar() {
    start(admin);
    String team = tokenWithGrant("register", "/namespaces/" + namespace + "/services/cart");
    counting(team, SNAPSHOT)
        .put(register(base, "cart"))
        .then()
        .statusCode(200)
        .header(IGNORED, containsString("permission"));
    poll(counting(reader, SNAPSHOT), null).header(IGNORED, containsString("permission"));
    traffic(admin).body("processes", empty());
  }

  @Test
  void aReaderSpeaksOnlyForItself() {
    start(reader);
    String other = tokenWithGrant("read", "/namespaces/" + namespace + "/configs");
    poll(counting(other, SNAPSHOT), null).header(IGNORED, containsString("credential"));
    poll(counting(reader, SNAPSHOT), null).header(IGNORED, nullValue());
    traffic(admin).body("processes.figures.requests", contains(100));
  }

  @ParameterizedTest
  @CsvSource({"true, /effective/till", "false, /effective/till", "true, /configs/till.yml"})
  void readingUnderTheNameOfARunningProcessDoesNotTakeIt(boolean isRegistrar, String path) {
    String owner = isRegistrar ? admin : reader;
    register(base, "till");
    readAsTill(owner, path);
    String other = tokenWithGrant("read", "/namespaces/" + namespace + "/configs");
    readAsTill(other, path);
    readAsTill(other, "/effective/till");
    poll(counting(other, SNAPSHOT), null).header(IGNORED, containsString("credential"));
    traffic(admin).body("processes", empty());

    readAsTill(admin, path);
    readAsTill(admin, "/effective/till");
    poll(counting(owner, SNAPSHOT), null).header(IGNORED, nullValue());
    traffic(admin).body("processes.figures.requests", hasItem(100));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aReaderMayRotateItsToken(boolean isRevoked) {
    start(reader);
    Response old = as(reader).get(ACCESS + "/me");
    String next =
        isRevoked
            ? tokenWithGrant("read", "/namespaces/" + namespace + "/configs")
            : tokenWithRole(old.path("roles[0]"));
    if (isRevoked) {
      as(admin).delete(ACCESS + "/tokens/" + old.path("name")).then().statusCode(200);
    }
    readAsTill(next, "/effective/till");
    poll(counting(next, SNAPSHOT), null).header(IGNORED, nullValue());
    traffic(admin).body("processes.figures.requests", contains(100));
  }

  @ParameterizedTest
  @CsvSource({"till.yml, true", "application.yml, false"})
  void aVerdictHasNoTotalThatIncludesAnotherTeam(String item, boolean seesTotal) {
    write("/configs/cart.yml", "a: 1");
    write("/configs/application.yml", "b: 1");
    write("/rollouts/" + item + "?percent=1", "b: 2");
    Reason words = Reason.of("The verdict rests on their requests.");
    Reason verdict = words.and(ReasonKind.REQUEST_TOTAL.of(310));
    new RolloutWriter(store)
        .updatePlan(
            namespace,
            item,
            plan -> plan.withStatus(RolloutStatus.HALTED, verdict, Set.of()),
            new Precondition.None())
        .join();

    as(admin).delete(base + "/rollouts/" + item).then().statusCode(200);
    String team = tokenWithGrant("read", "/namespaces/" + namespace + "/configs/" + item);
    as(team)
        .get(base + "/changes")
        .then()
        .body("changes[0].why", endsWith((seesTotal ? verdict : words).text()));
    as(admin).get(base + "/changes").then().body("changes[0].why", endsWith(verdict.text()));
  }

  @Test
  @Timeout(50)
  void onlyThePollsOfACanaryEndEarly() {
    start(reader);
    write("/rollouts/till.yml?clients=till-1", "a: 2");
    String etag = client(reader).get(base + "/effective/till").header("ETag");
    var peer = as(reader).header("Muster-Client", "till-2").header(COUNTS, header(SNAPSHOT));
    String peerEtag = peer.get(base + "/effective/till").header("ETag");
    Await.that("both are recorded")
        .untilAsserted(() -> application().body("processes", hasSize(2)));

    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      var other = CompletableFuture.supplyAsync(() -> waitFor(peer, peerEtag), threads);
      var batch =
          CompletableFuture.supplyAsync(
              () -> poll(counting(reader, SNAPSHOT).header("Prefer", "wait=60"), etag), threads);
      waitFor(counting(reader, SNAPSHOT), etag).then().statusCode(304);
      batch.join().body("watches.status", contains(304));
      traffic(admin).body("points.any { it.withChange && it.withoutChange }", equalTo(true));

      as(admin).delete(base + "/rollouts/till.yml").then().statusCode(200);
      write("/configs/till.yml", "a: 3");
      other.join().then().statusCode(200);
    } finally {
      threads.shutdownNow();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theChartFollowsWhatAProcessUses(boolean hasStartedWithIt) {
    write("/rollouts/till.yml?clients=till-1", "a: 2");
    start(admin);
    report(!hasStartedWithIt);
    if (hasStartedWithIt) {
      as(admin).post(base + "/rollouts/till.yml?state=halted").then().statusCode(200);
      report(true);
    }
    poll(counting(admin, SNAPSHOT), null);
    traffic(admin)
        .body("points.any { it.total }", equalTo(true))
        .body("points.any { it.withChange }", equalTo(hasStartedWithIt));
  }

  /** Reads the configuration, and reports on it. */
  private void report(boolean needsRestart) {
    int revision = client(admin).get(base + "/effective/till").path("layers[0].revision");
    readAsTill(admin, "/effective/till");
    client(admin)
        .put(base + "/reports/till.yml?revision=" + revision + "&restart=" + needsRestart)
        .then()
        .statusCode(200);
  }

  @Test
  void failuresSinceAChangeAreAProblemUntilTheRollback() {
    start(admin);
    String revision = write("/configs/till.yml", "a: 2").header("Muster-Revision");
    poll(counting(admin, "90000,310,0,0,0,0,0,0,0,0 90001,354,41,0,0,0,0,0,0,0"), null);
    String own =
        "problems.findAll { it.kind == 'requests-failing' && it.namespace == '%s' }.summary"
            .formatted(namespace);
    Await.that("the problem is listed")
        .untilAsserted(() ->
            problems(reader)
                .body(
                    own,
                    contains(
                        containsString(
                            "till.yml (revision " + revision + "): till failed 41 of 44"))));
    problems(tokenWithGrant("read", "/namespaces/" + namespace + "/services/till"))
        .body(own, contains(not(containsString("till.yml"))));

    as(admin).post(base + "/rollback?revision=" + revision).then().statusCode(200);
    problems(reader).body(own, empty());
  }

  private ValidatableResponse problems(String token) {
    return as(token).get("/api/v1/problems").then();
  }

  private Response waitFor(RequestSpecification request, String etag) {
    return request
        .header("If-None-Match", etag)
        .header("Prefer", "wait=60")
        .get(base + "/effective/till");
  }

  /** Sends a batch poll, which watches the configuration if there is an ETag. */
  private ValidatableResponse poll(RequestSpecification request, @Nullable String etag) {
    String path = "namespaces/" + namespace + "/effective/till";
    Map<String, ?> body =
        etag == null
            ? Map.of(
                "items", List.of(Map.of("namespace", namespace, "name", "till.yml", "revision", 0)))
            : Map.of(
                "items",
                List.of(),
                "watches",
                List.of(Map.of("path", path, "etag", Long.valueOf(etag.replaceAll("\\D", "")))));
    return request
        .contentType(ContentType.JSON)
        .body(body)
        .post("/api/v1/poll")
        .then()
        .statusCode(200);
  }

  private void start(String token) {
    client(token).get(base + "/effective/till").then().statusCode(200);
    awaitRecord();
  }

  /** Records are written in order, so this read is recorded once that of a later client is. */
  private void readAsTill(String token, String path) {
    client(token).get(base + path).then().statusCode(200);
    String later = uniqueName("later");
    as(admin).header("Muster-Client", later).get(base + "/effective/till").then().statusCode(200);
    Await.that("the read is recorded")
        .untilAsserted(() -> application().body("processes.client", hasItem(later)));
  }

  private void awaitRecord() {
    Await.that("the process is recorded")
        .untilAsserted(() -> application().body("processes.client", contains("till-1")));
  }

  /** Registers an instance, and returns the path of its lease. */
  private String register(String namespacePath, String service) {
    String path = namespacePath + "/services/" + service + "/instances/i1";
    client(admin)
        .contentType(ContentType.JSON)
        .body(Map.of("address", "127.0.0.1", "port", 80, "ttlSeconds", 600))
        .put(path)
        .then()
        .statusCode(201);
    return path + "/lease";
  }

  private Response write(String path, String content) {
    Response response =
        as(admin)
            .contentType("application/yaml")
            .body(content.getBytes(StandardCharsets.UTF_8))
            .put(base + path);
    assertTrue(response.statusCode() < 300, response::asString);
    return response;
  }

  private ValidatableResponse application() {
    return as(admin).get(base + "/applications/till").then();
  }

  private ValidatableResponse traffic(String token) {
    return as(token).get(base + "/traffic/till").then();
  }

  private RequestSpecification client(String token) {
    return as(token).header("Muster-Client", "till-1");
  }

  private RequestSpecification counting(String token, String snapshots) {
    return client(token).header(COUNTS, header(snapshots));
  }

  private String header(String snapshots) {
    return namespace + " 1f " + snapshots;
  }
}
