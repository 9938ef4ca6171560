package dev.muster.protocol.rest.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.not;
import static org.hamcrest.Matchers.nullValue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.muster.cluster.Await;
import dev.muster.config.reason.Reason;
import dev.muster.config.reason.ReasonKind;
import dev.muster.config.restart.Consent;
import dev.muster.config.restart.Hold;
import dev.muster.config.restart.Progress;
import dev.muster.config.restart.RestartRecord;
import dev.muster.config.restart.Restarts;
import dev.muster.protocol.rest.Http;
import dev.muster.protocol.rest.TokensOnly;
import dev.muster.store.core.Command;
import dev.muster.store.replicated.ReplicatedStore;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.http.ContentType;
import io.restassured.response.ValidatableResponse;
import jakarta.inject.Inject;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests who may consent to restarts, see them and control them. */
@QuarkusTest
@TestProfile(TokensOnly.class)
class RestartAccessTest extends AccessFixture {
  private static final String READY = "{\"run\":\"9f\",\"ready\":true}";

  @Inject ReplicatedStore store;
  private String namespace;
  private String address;
  private String base;

  @BeforeEach
  void createNamespace() {
    namespace = uniqueName("restarts");
    address = "/namespaces/" + namespace;
    base = "/api/v1" + address;
    as(admin).put(base).then().statusCode(201);
    List.of("till.yml", "till-prod.yml", "vault.yml").forEach(this::write);
  }

  @ParameterizedTest
  @ValueSource(strings = {"till", "pause", "shop/consent"})
  void aConsentIsStoredOnceAndDeletedWithItsNamespace(String app) {
    consent(admin, app, READY).statusCode(200).body("restart", equalTo(false));
    assertNull(restarts().consent(app, client(app)));

    optIn(app);
    assertEquals(
        new Consent("9f", false, true, false, false, false, false, null),
        restarts().consent(app, client(app)).consent());
    var path = restarts().consentPath(app, client(app));
    var stored = store.local().tree().find(path);
    consent(admin, app, READY).statusCode(200);
    assertEquals(stored, store.local().tree().find(path));

    as(admin).delete(base + "?force=true").then().statusCode(200);
    consent(admin, app, READY).statusCode(200).body("restart", equalTo(false));
    assertNull(store.local().tree().find(Restarts.path(namespace)));
  }

  @Test
  void aProcessMayBeQuietOnceItsConsentIsStored() {
    consent(admin, "till", READY).body("quiet", nullValue());
    optIn("till");
    consent(admin, "till", READY).body("quiet", equalTo(true));
  }

  @Test
  void anUnreadyProcessNamesItsChecks() {
    optIn("till");
    as(admin)
        .header("Muster-Client", client("till"))
        .header("Muster-Check-Output", "DOWN: db")
        .contentType(ContentType.JSON)
        .body("{\"run\":\"9f\"}")
        .put(base + "/restarts/till/consent")
        .then()
        .statusCode(200);
    assertEquals("DOWN: db", restarts().consent("till", client("till")).consent().checkOutput());
  }

  @Test
  void aConsentNeedsARunAndTheRightToRegister() {
    String till = tokenWithGrant("register", address + "/services/till");
    consent(till, "till", READY).statusCode(200);
    consent(till, "vault", READY).statusCode(403);
    consent(till, "till", "{}").body("code", equalTo("missing-field"));
    consent(till, "till", "{\"run\":\"x\"}").statusCode(400).body("field", equalTo("run"));
  }

  @Test
  void aTeamSeesOnlyItsOwnRestarts() {
    Reason why = ReasonKind.FAILS_ELSEWHERE.of("vault");
    for (String app : List.of("till", "vault")) {
      var stopped =
          new Progress(
              RestartRecord.Stage.STOPPED,
              Hold.FAILED_ELSEWHERE,
              false,
              why.text(),
              why.evidence(),
              1,
              0,
              0,
              new TreeSet<>(),
              0);
      var record = new RestartRecord(app, "", stopped, null, null, 0, 0, 0);
      store.submit(new Command.Transact(List.of(), restarts().store(record))).join();
    }
    as(admin).get(base + "/restarts").then().body("applications.name", contains("till", "vault"));
    as(tokenWithGrant("read", address + "/configs/till*"))
        .get(base + "/restarts")
        .then()
        .body("applications.name", contains("till"))
        .body("filtered", equalTo(true))
        .body(not(containsString("vault")));
  }

  @Test
  void aTeamContinuesOnlyItsOwnApplication() {
    String team = tokenWithGrant("read,publish", address + "/configs/till*");
    post(team, "till/continue").statusCode(200);
    post(team, "pause").statusCode(403);
    post(team, "continue").statusCode(403);
    String denial = post(team, "vault/continue").statusCode(403).extract().path("detail");
    post(team, "typo/continue").statusCode(403).body("detail", equalTo(denial));
    post(admin, "typo/continue").body("code", equalTo("unknown-application"));
    post(tokenWithGrant("publish", address + "/configs/till.yml"), "till/continue").statusCode(403);
  }

  @Test
  void commandsAreAuditedAndConsentsAreNot() {
    consent(admin, "till", READY).statusCode(200);
    post(admin, "pause?message=Sale").statusCode(200);
    post(admin, "till/continue").statusCode(200);
    as(admin)
        .get("/api/v1/audit?subject=namespaces/" + namespace + "/restarts")
        .then()
        .body("records.action", contains("restart.continue", "restart.pause"))
        .body("records[0].subject", containsString("till"))
        .body("records[1].message", equalTo("Sale"));
  }

  @Test
  void hiddenProcessesCountForTheAdoptionButAreNotNamed() {
    long revision = write("application.yml");
    optIn("vault");
    as(tokenWithGrant("read", address + "/configs/application.yml"))
        .get(base + "/adoption?revision=" + revision)
        .then()
        .body("state", equalTo("pending"))
        .body("processes", equalTo(0))
        .body(not(containsString("vault")));
    as(admin)
        .get(base + "/adoption?revision=" + revision)
        .then()
        .body("pending.client", contains(client("vault")));
    as(tokenWithGrant("read", address + "/configs/till*"))
        .get(base + "/adoption?revision=" + revision)
        .then()
        .statusCode(404);
  }

  private Restarts restarts() {
    return new Restarts(store.local(), namespace);
  }

  private static String client(String app) {
    return app.replace('/', '-') + "-1";
  }

  private void optIn(String app) {
    as(admin)
        .header("Muster-Client", client(app))
        .get(base + "/effective/" + app)
        .then()
        .statusCode(200);
    Await.until(
        "the consent is stored",
        () -> {
          consent(admin, app, READY).statusCode(200);
          return restarts().consent(app, client(app)) != null;
        });
  }

  private ValidatableResponse consent(String token, String app, String body) {
    return as(token)
        .header("Muster-Client", client(app))
        .contentType(ContentType.JSON)
        .body(body)
        .put(base + "/restarts/" + app + "/consent")
        .then();
  }

  private ValidatableResponse post(String token, String path) {
    return as(token).post(base + "/restarts/" + path).then();
  }

  private long write(String item) {
    return as(admin)
        .config(Http.EXACT_CONTENT_TYPE)
        .contentType("application/yaml")
        .body("pool: 1".getBytes(UTF_8))
        .put(base + "/configs/" + item)
        .jsonPath()
        .getLong("revision");
  }
}
