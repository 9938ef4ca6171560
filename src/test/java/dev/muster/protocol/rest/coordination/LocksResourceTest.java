package dev.muster.protocol.rest.coordination;

import static dev.muster.protocol.rest.discovery.InstancesResourceTest.problem;
import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.empty;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.hasItem;
import static org.hamcrest.Matchers.hasSize;
import static org.hamcrest.Matchers.startsWith;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import dev.muster.coordination.sync.Claims;
import dev.muster.coordination.sync.ReleasedKeys;
import dev.muster.coordination.sync.SyncKey;
import dev.muster.coordination.sync.SyncKind;
import dev.muster.protocol.rest.Http;
import dev.muster.protocol.rest.coordination.CoordinationRequests.Client;
import dev.muster.protocol.rest.session.SessionSecrets;
import dev.muster.service.watch.WaitingCalls;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.write.OptimisticWriter;
import dev.muster.store.replicated.write.WriteQueues;
import dev.muster.store.session.SessionId;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.path.json.JsonPath;
import io.restassured.response.Response;
import jakarta.inject.Inject;
import java.io.IOException;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@QuarkusTest
class LocksResourceTest {
  @Inject WaitingCalls waitingCalls;
  @Inject LocalStore store;

  private CoordinationRequests requests;
  private Client one;
  private Client two;

  @BeforeEach
  void open() {
    requests = new CoordinationRequests();
    one = Client.open();
    two = Client.open();
  }

  @Test
  void acquiresShowsAndReleases() {
    given().get(requests.lock("orders")).then().statusCode(200).body("held", equalTo(false));
    Response held = one.request("{\"note\":\"nightly run\"}").put(requests.claim("orders", one));
    held.then().statusCode(200).body("held", equalTo(true));
    long token = held.jsonPath().getLong("token");

    one.request().put(requests.claim("orders", one)).then().statusCode(200);
    given()
        .get(requests.claim("orders", one))
        .then()
        .statusCode(200)
        .body("token", equalTo((int) token));
    given()
        .get(requests.lock("orders"))
        .then()
        .statusCode(200)
        .body("held", equalTo(true))
        .body("holders", hasSize(1))
        .body("holders[0].session", equalTo(one.id()))
        .body("holders[0].owner", equalTo("a test"))
        .body("holders[0].mode", equalTo("write"))
        .body("holders[0].note", equalTo("nightly run"))
        .body("holders[0].token", equalTo((int) token))
        .body("waiters", empty());
    given()
        .get(requests.base + "/locks")
        .then()
        .statusCode(200)
        .body("locks.name", contains("orders"))
        .body("total", equalTo(1));

    problem(two.request().put(requests.claim("orders", two)), 409, "not-acquired");
    problem(two.request().delete(requests.claim("orders", two)), 409, "not-held");
    problem(
        one.request().delete(requests.claim("orders", one) + "?token=" + (token - 1)),
        412,
        "stale-token");
    one.request()
        .delete(requests.claim("orders", one) + "?token=" + token)
        .then()
        .statusCode(200)
        .body("released", contains("orders"));
    problem(one.request().delete(requests.claim("orders", one)), 409, "not-held");
    assertTrue(requests.acquire("orders", two) > token, "tokens increase");
  }

  @Test
  void grantsWaiterOnRelease() throws Exception {
    requests.acquire("orders", one);
    CompletableFuture<HttpResponse<String>> waiting = claimAsync("orders", two, 50, "");
    awaitWaiters("orders", 1);
    given()
        .get(requests.lock("orders"))
        .then()
        .body("waiters[0].session", equalTo(two.id()))
        .body("waiters[0].position", equalTo(1))
        .body("waiters[0].waitsFor", contains(one.id()));

    one.request().delete(requests.claim("orders", one)).then().statusCode(200);

    HttpResponse<String> granted = waiting.get();
    assertEquals(200, granted.statusCode(), granted.body());
    assertTrue(JsonPath.from(granted.body()).getBoolean("held"));
  }

  @Test
  void dequeuesWaiterAfterTimeout() throws Exception {
    requests.acquire("orders", one);

    HttpResponse<String> response = claimAsync("orders", two, 1, "").get();

    assertEquals(409, response.statusCode());
    assertEquals("not-acquired", JsonPath.from(response.body()).getString("code"));
    assertEquals(one.id(), JsonPath.from(response.body()).getString("holders[0].session"));
    given().get(requests.lock("orders")).then().body("waitersTotal", equalTo(0));
  }

  @Test
  void keepsPositionWithStay() throws Exception {
    Client three = Client.open();
    requests.acquire("orders", one);
    two.request()
        .put(requests.claim("orders", two) + "?stay=true")
        .then()
        .statusCode(202)
        .body("held", equalTo(false))
        .body("position", equalTo(1));
    HttpResponse<String> still = claimAsync("orders", two, 1, "?stay=true").get();
    assertEquals(202, still.statusCode());
    three
        .request()
        .put(requests.claim("orders", three) + "?stay=true")
        .then()
        .statusCode(202)
        .body("position", equalTo(2));

    one.request().delete(requests.claim("orders", one)).then().statusCode(200);
    two.request()
        .put(requests.claim("orders", two))
        .then()
        .statusCode(200)
        .body("held", equalTo(true));
    given()
        .get(requests.claim("orders", three))
        .then()
        .statusCode(202)
        .body("position", equalTo(1));
  }

  @Test
  void dequeuesWaiterOnDisconnect() throws IOException {
    requests.acquire("orders", one);
    claimOnSocket("orders", two).close();
    awaitWaiters("orders", 0);
  }

  @Test
  void releasesGrantThatRacesWithDisconnect() throws IOException {
    requests.acquire("orders", one);
    CompletableFuture<ReleasedKeys> released;
    Socket leaving = claimOnSocket("orders", two);
    try (leaving) {
      store.holdBack(); // The grant commits before this node applies it.
      released =
          new Claims(new OptimisticWriter(store, new WriteQueues()))
              .release(
                  List.of(new SyncKey(requests.namespace, SyncKind.LOCK, "orders")),
                  SessionId.parse(one.id()).orElseThrow(),
                  null);
    }
    Await.until("no request is waiting", () -> waitingCalls.count() == 0);
    store.catchUp();
    assertEquals(1, released.join().keys().size());
    Await.until(
        "the lock is free",
        () -> !given().get(requests.lock("orders")).jsonPath().getBoolean("held"));
  }

  @Test
  void retryKeepsPositionWhenFirstRequestEnds() throws Exception {
    requests.acquire("orders", one);
    CompletableFuture<HttpResponse<String>> again;
    Socket leaving = claimOnSocket("orders", two);
    try (leaving) {
      again = claimAsync("orders", two, 50, "");
      Await.until("both requests are waiting", () -> waitingCalls.count() == 2);
    }
    Await.until("one request is waiting", () -> waitingCalls.count() == 1);
    one.request().delete(requests.claim("orders", one)).then().statusCode(200);
    assertEquals(200, again.get().statusCode(), again.get().body());
  }

  @Test
  void keepsPositionWhenNodeShutsDown() throws Exception {
    requests.acquire("orders", one);
    CompletableFuture<HttpResponse<String>> waiting = claimAsync("orders", two, 50, "");
    awaitWaiters("orders", 1);
    try {
      waitingCalls.drain(true);

      assertEquals(503, waiting.get().statusCode(), waiting.get().body());
      assertEquals("unknown", JsonPath.from(waiting.get().body()).getString("outcome"));
    } finally {
      waitingCalls.drain(false);
    }
    given().get(requests.claim("orders", two)).then().statusCode(202).body("position", equalTo(1));
  }

  @Test
  void failsWaitWhenSessionEnds() throws Exception {
    requests.acquire("orders", one);
    CompletableFuture<HttpResponse<String>> waiting = claimAsync("orders", two, 50, "");
    awaitWaiters("orders", 1);

    two.end();

    assertEquals(404, waiting.get().statusCode());
    assertEquals("unknown-session", JsonPath.from(waiting.get().body()).getString("code"));
    given().get(requests.lock("orders")).then().body("waitersTotal", equalTo(0));
  }

  @Test
  void readersShareLock() {
    String read = "{\"mode\":\"read\"}";
    one.request(read).put(requests.claim("orders", one)).then().statusCode(200);
    two.request(read).put(requests.claim("orders", two)).then().statusCode(200);
    given().get(requests.lock("orders")).then().body("holders.mode", contains("read", "read"));
    problem(
            one.request("{\"mode\":\"write\"}").put(requests.claim("orders", one)),
            409,
            "claim-differs")
        .body(
            "detail",
            startsWith(
                "The session holds lock 'orders' in read mode, but now requests lock 'orders' in"));
    Client writer = Client.open();
    problem(writer.request().put(requests.claim("orders", writer)), 409, "not-acquired");
  }

  @Test
  void acquiresSeveralLocksAtomically() {
    requests.acquire("b", one);
    problem(two.request().put(requests.claim("a,b", two)), 409, "not-acquired");
    given().get(requests.lock("a")).then().body("held", equalTo(false));
    two.request().put(requests.claim("a,b", two) + "?stay=true").then().statusCode(202);
    given().get(requests.lock("a")).then().body("waiters[0].together", contains("a", "b"));
    one.request().delete(requests.claim("b", one)).then().statusCode(200);
    Response held = given().get(requests.claim("a,b", two));
    held.then().statusCode(200).body("held", equalTo(true));
    assertEquals(
        (Integer) held.path("tokens.a"), held.<Integer>path("tokens.b"), "in one revision");
    two.request().delete(requests.claim("a,b", two)).then().statusCode(200);
    given().get(requests.lock("b")).then().body("held", equalTo(false));

    two.request("{\"mode\":\"read\",\"modes\":{\"b\":\"write\"}}")
        .put(requests.claim("a,b", two))
        .then()
        .statusCode(200);
    given().get(requests.lock("a")).then().body("holders[0].mode", equalTo("read"));
    given().get(requests.lock("b")).then().body("holders[0].mode", equalTo("write"));
  }

  @Test
  void releasesRemainingLocksOfClaim() {
    int token = one.request().put(requests.claim("a,b,c", one)).path("tokens.a");
    given().delete(requests.claim("b", one) + "?force=true").then().statusCode(200);

    one.request()
        .delete(requests.claim("a,b,c", one) + "?token=" + token)
        .then()
        .statusCode(200)
        .body("released", contains("a", "c"))
        .body("notHeld", contains("b"));
    problem(
        one.request().delete(requests.claim("a,b,c", one) + "?token=" + token), 412, "stale-token");
  }

  @Test
  void auditsForcedRelease() {
    requests.acquire("orders", one);
    problem(two.request().delete(requests.claim("orders", one)), 403, "invalid-secret");
    problem(given().delete(requests.claim("orders", one)), 403, "invalid-secret");
    given()
        .queryParam("message", "it hangs")
        .delete(requests.claim("orders", one) + "?force=true&author=anna")
        .then()
        .statusCode(200);
    given().get(requests.lock("orders")).then().body("held", equalTo(false));

    given()
        .get(Http.API + "/audit/acts?limit=1")
        .then()
        .statusCode(200)
        .body("records[0].action", equalTo("lock.force-release"))
        .body("records[0].subject", equalTo("namespaces/" + requests.namespace + "/locks/orders"))
        .body("records[0].author", equalTo("anna"))
        .body("records[0].message", equalTo("it hangs"))
        .body("records[0].from", startsWith("127."))
        .body("records[0].facts.session", equalTo(one.id()));
    problem(
        one.request().delete(requests.claim("orders", one) + "?author=anna"),
        400,
        "invalid-parameter");
    problem(
        given()
            .queryParam("author", "a\u0007")
            .delete(requests.claim("orders", one) + "?force=true"),
        400,
        "invalid-parameter");
  }

  @Test
  void auditRecordsArePagedFromTheNewest() {
    for (int i = 0; i < 3; i++) {
      requests.acquire("paged-" + i, one);
      given().delete(requests.claim("paged-" + i, one) + "?force=true").then().statusCode(200);
    }
    Response first = given().get(Http.API + "/audit/acts?limit=2");
    first.then().body("records", hasSize(2));
    assertTrue(first.<String>path("records[0].subject").endsWith("paged-2"));
    given()
        .get(Http.API + "/audit/acts?limit=2&cursor=" + first.path("next"))
        .then()
        .body("records.subject", hasItem("namespaces/" + requests.namespace + "/locks/paged-0"));
  }

  @Test
  void streamsLockEvents() throws IOException {
    try (Socket socket = Http.connect()) {
      Http.write(
          socket,
          "GET "
              + requests.lock("orders")
              + " HTTP/1.1\r\nHost: localhost\r\nAccept: text/event-stream\r\n\r\n");
      Http.readUntil(socket, "\r\n\r\n");
      long token = requests.acquire("orders", one);
      String granted = Http.readUntil(socket, "\"token\":" + token);
      assertTrue(granted.contains("event: granted"), granted);
      two.request().put(requests.claim("orders", two) + "?stay=true").then().statusCode(202);
      Http.readUntil(socket, "event: queued");
      one.request().delete(requests.claim("orders", one)).then().statusCode(200);
      String handedOver = Http.readUntil(socket, "event: granted");
      assertTrue(handedOver.contains("event: gone"), handedOver);
      assertTrue(handedOver.contains("event: left"), handedOver);
    }
  }

  @Test
  void pollsForChanges() throws Exception {
    requests.acquire("orders", one);
    String etag = given().get(requests.lock("orders")).header("ETag");
    CompletableFuture<HttpResponse<String>> poll =
        Http.getAsync(requests.lock("orders"), "If-None-Match", etag, "Prefer", "wait=50");
    one.request().delete(requests.claim("orders", one)).then().statusCode(200);
    assertEquals(200, poll.get().statusCode());
    assertFalse(JsonPath.from(poll.get().body()).getBoolean("held"));
  }

  @Test
  void deletesNamespaceWithHeldLockOnlyByForce() {
    requests.acquire("orders", one);
    problem(given().delete(requests.base), 409, "namespace-not-empty");
    one.request().delete(requests.claim("orders", one)).then().statusCode(200);
    given().delete(requests.base).then().statusCode(200);
    problem(one.request().put(requests.claim("orders", one)), 404, "unknown-namespace");

    given().put(requests.base).then().statusCode(201);
    given().get(requests.lock("orders")).then().body("held", equalTo(false));
    requests.acquire("orders", one);
    given().delete(requests.base + "?force=true").then().statusCode(200);
    given()
        .get(Http.API + "/sessions/" + one.id())
        .then()
        .statusCode(200)
        .body("nodes", equalTo(0));
  }

  @Test
  void storesAndDeletesSettings() {
    given()
        .contentType("application/json")
        .body("{\"lockDelaySeconds\":15}")
        .put(requests.lock("orders"))
        .then()
        .statusCode(200)
        .body("lockDelaySeconds", equalTo(15));
    given().get(requests.lock("orders")).then().body("lockDelaySeconds", equalTo(15));
    requests.acquire("orders", one);
    problem(given().delete(requests.lock("orders")), 409, "in-use");
    one.request().delete(requests.claim("orders", one)).then().statusCode(200);
    given().delete(requests.lock("orders")).then().statusCode(200);
    given().get(requests.lock("orders")).then().body("lockDelaySeconds", equalTo(0));
    problem(
        given()
            .contentType("application/json")
            .body("{\"lockDelaySeconds\":601}")
            .put(requests.lock("orders")),
        400,
        "limit-exceeded");
  }

  @ParameterizedTest
  @CsvSource({
    "a%2Fb, 400, encoded-slash",
    "a%07b, 400, invalid-character",
    "a%20b, 400, invalid-name",
    "'a,a', 400, invalid-name",
    "'a,', 400, invalid-name",
  })
  void namesAreChecked(String name, int status, String code) {
    problem(one.request().urlEncodingEnabled(false).put(requests.claim(name, one)), status, code);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"mode\":\"both\"}",
        "{\"modes\":{\"other\":\"read\"}}",
        "{\"note\":\"a\\u0007\"}"
      })
  void bodiesAreChecked(String body) {
    problem(one.request(body).put(requests.claim("orders", one)), 400, "invalid-field");
  }

  @Test
  void requestsAreChecked() {
    problem(
        one.request().header("Prefer", "wait=61").put(requests.claim("orders", one)),
        400,
        "wait-too-long");
    problem(given().put(requests.claim("orders", one)), 403, "invalid-secret");
    problem(
        one.request().put(requests.lock("orders") + "/claims/fffffffffffffff"),
        404,
        "unknown-session");
    problem(one.request().put(requests.lock("orders") + "/claims/nobody"), 404, "unknown-session");
    problem(one.request().put(requests.claim("orders", one) + "?wait=1"), 400, "unknown-parameter");
    Client ended = Client.open();
    ended.end();
    problem(ended.request().put(requests.claim("orders", ended)), 404, "unknown-session");
    StringBuilder many = new StringBuilder("l0");
    for (int i = 1; i <= 16; i++) {
      many.append(",l").append(i);
    }
    problem(one.request().put(requests.claim(many.toString(), one)), 400, "limit-exceeded");
  }

  /** Sends a waiting claim on its own socket, so that the test can disconnect. */
  private Socket claimOnSocket(String lock, Client client) throws IOException {
    Socket socket = Http.connect();
    Http.write(
        socket,
        "PUT "
            + requests.claim(lock, client)
            + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: 0\r\nPrefer: wait=50\r\n"
            + SessionSecrets.HEADER
            + ": "
            + client.secret()
            + "\r\n\r\n");
    awaitWaiters(lock, 1);
    return socket;
  }

  private void awaitWaiters(String lock, int waiters) {
    Await.until(
        waiters + " waiters",
        () -> given().get(requests.lock(lock)).jsonPath().getInt("waitersTotal") == waiters);
  }

  private CompletableFuture<HttpResponse<String>> claimAsync(
      String lock, Client client, int seconds, String query) {
    return Http.putAsync(
        requests.claim(lock, client) + query,
        "Prefer",
        "wait=" + seconds,
        SessionSecrets.HEADER,
        client.secret());
  }
}
