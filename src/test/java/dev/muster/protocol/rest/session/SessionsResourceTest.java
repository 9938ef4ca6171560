package dev.muster.protocol.rest.session;

import static dev.muster.protocol.rest.discovery.InstancesResourceTest.problem;
import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.greaterThan;
import static org.hamcrest.Matchers.hasItem;
import static org.hamcrest.Matchers.matchesPattern;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import dev.muster.store.leader.MemoryHeartbeats;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.UnavailableException;
import dev.muster.store.session.SessionId;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.response.Response;
import io.restassured.specification.RequestSpecification;
import jakarta.inject.Inject;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@QuarkusTest
class SessionsResourceTest {
  private static final String SESSIONS = "/api/v1/sessions";

  @Inject LocalStore store;
  @Inject MemoryHeartbeats heartbeats;

  @Test
  void opensRenewsReadsAndCloses() {
    Response opened = json("{\"ttlSeconds\":30,\"owner\":\"me\"}").post(SESSIONS);
    opened
        .then()
        .statusCode(201)
        .header("Cache-Control", "no-store")
        .header("Muster-Revision", matchesPattern("[0-9]+"))
        .body("id", matchesPattern("[0-9a-f]{1,16}"))
        .body("secret", matchesPattern("[0-9a-f]{32}"))
        .body("ttlSeconds", equalTo(30));
    String id = opened.path("id");
    String secret = opened.path("secret");
    assertEquals(SESSIONS + "/" + id, opened.header("Location"));

    withSecret(secret)
        .put(SESSIONS + "/" + id)
        .then()
        .statusCode(200)
        .body("ttlSeconds", equalTo(30));
    assertTrue(heartbeats.renewed().contains(SessionId.parse(id).getAsLong()));
    Response detail = given().get(SESSIONS + "/" + id);
    detail.then().statusCode(200).body("owner", equalTo("me")).body("nodes", equalTo(0));
    assertFalse(detail.asString().contains(secret), "the secret is shown once");
    Response list = pageContaining(id);
    list.then().statusCode(200).body("sessions.id", hasItem(id)).body("total", greaterThan(0));
    assertFalse(list.asString().contains(secret));

    withSecret(secret).delete(SESSIONS + "/" + id).then().statusCode(200);
    problem(withSecret(secret).put(SESSIONS + "/" + id), 404, "unknown-session");
    problem(withSecret(secret).delete(SESSIONS + "/" + id), 404, "unknown-session");
    problem(given().get(SESSIONS + "/" + id), 404, "unknown-session");
  }

  @Test
  void forceEndsASessionWithoutItsSecret() {
    Response opened = given().post(SESSIONS);
    String session = opened.header("Location");
    given().delete(session + "?force=false").then().body("code", equalTo("invalid-secret"));
    given().delete(session + "?force=true").then().statusCode(200);
    problem(withSecret(opened.path("secret")).put(session), 404, "unknown-session");
    problem(given().delete(session + "?force=true"), 404, "unknown-session");
  }

  /** Other tests leave more than a page of sessions. Returns the last page if none has the id. */
  private static Response pageContaining(String id) {
    Response page = given().get(SESSIONS + "?limit=1000");
    while (!page.jsonPath().getList("sessions.id").contains(id) && page.path("next") != null) {
      page = given().queryParam("cursor", page.<String>path("next")).get(SESSIONS + "?limit=1000");
    }
    return page;
  }

  @Test
  void opensWithoutABody() {
    given().post(SESSIONS).then().statusCode(201).body("ttlSeconds", equalTo(15));
    json("").post(SESSIONS).then().statusCode(201).body("ttlSeconds", equalTo(15));
  }

  @Test
  void paginates() {
    for (int i = 0; i < 3; i++) {
      json("{}").post(SESSIONS).then().statusCode(201).body("ttlSeconds", equalTo(15));
    }
    int total = given().get(SESSIONS).path("total");
    int seen = 0;
    String cursor = "";
    do {
      Response page = given().get(SESSIONS + "?limit=" + Math.max(2, total / 5) + cursor);
      page.then().statusCode(200);
      seen += page.<java.util.List<?>>path("sessions").size();
      String next = page.path("next");
      cursor = next == null ? null : "&cursor=" + next;
    } while (cursor != null);
    assertEquals(total, seen);
  }

  @ParameterizedTest
  @ValueSource(longs = {-1, Long.MAX_VALUE, Long.MIN_VALUE})
  void reportsTtlLimitInSeconds(long seconds) {
    problem(json("{\"ttlSeconds\":" + seconds + "}").post(SESSIONS), 400, "limit-exceeded")
        .body("detail", equalTo("session.ttl is " + seconds + " s, but must be 2 to 86400."))
        .body("min", equalTo(2))
        .body("max", equalTo(86_400));
  }

  @Test
  void requiresSecret() {
    String id = json("{}").post(SESSIONS).path("id");
    problem(given().put(SESSIONS + "/" + id), 403, "invalid-secret");
    problem(withSecret("").put(SESSIONS + "/" + id), 403, "invalid-secret");
    problem(withSecret("0".repeat(32)).put(SESSIONS + "/" + id), 403, "invalid-secret");
    problem(given().delete(SESSIONS + "/" + id), 403, "invalid-secret");
    problem(withSecret("0".repeat(32)).delete(SESSIONS + "/" + id), 403, "invalid-secret");
    given().get(SESSIONS + "/" + id).then().statusCode(200);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "null | invalid-json",
        "[] | invalid-json",
        "{\"ttl\":5} | unknown-field",
        "{\"ttlSeconds\":\"5\"} | invalid-field",
        "{\"ttlSeconds\":2.5} | invalid-field",
        "{\"ttlSeconds\":1} | limit-exceeded",
        "{\"ttlSeconds\":-5} | limit-exceeded",
        "{\"ttlSeconds\":86401} | limit-exceeded",
        "{\"ttlSeconds\":9223372036854775807} | limit-exceeded",
        "{\"ttlSeconds\":92233720368547758070} | invalid-field",
        "{\"owner\":7} | invalid-field",
        "{\"owner\":\"a\\u0000\"} | invalid-field",
        "{\"owner\":\"\\ud800\"} | invalid-field",
      })
  void rejectsInvalidBody(String body, String code) {
    problem(json(body).post(SESSIONS), 400, code);
  }

  @Test
  void rejectsLongOwner() {
    problem(json("{\"owner\":\"" + "ü".repeat(129) + "\"}").post(SESSIONS), 400, "limit-exceeded")
        .body("limit", equalTo("session.owner"))
        .body("value", equalTo(258));
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "x", "8000000000000000", "FF", "11111111111111111", "-1"})
  void reportsMalformedIdAsUnknown(String id) {
    problem(given().get(SESSIONS + "/" + id), 404, "unknown-session");
    problem(withSecret("00").put(SESSIONS + "/" + id), 404, "unknown-session");
  }

  @ParameterizedTest
  @CsvSource({"NOT_DONE,not-done", "UNKNOWN,unknown"})
  void reportsWriteOutcomeWithoutQuorum(UnavailableException.Outcome outcome, String text) {
    store.stall();
    try {
      CompletableFuture<Response> response =
          CompletableFuture.supplyAsync(() -> json("{}").post(SESSIONS));
      Await.until(
          "the pending write fails",
          () -> {
            store.failStalled(outcome);
            return response.isDone();
          });
      problem(response.join(), 503, "unavailable")
          .header("Retry-After", "1")
          .body("outcome", equalTo(text));
    } finally {
      store.resume();
    }
  }

  private static RequestSpecification withSecret(String secret) {
    return given().header("Muster-Session-Secret", secret);
  }

  private static RequestSpecification json(String body) {
    return given().contentType("application/json").body(body);
  }
}
