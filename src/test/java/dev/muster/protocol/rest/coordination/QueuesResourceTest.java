package dev.muster.protocol.rest.coordination;

import static dev.muster.protocol.rest.discovery.InstancesResourceTest.problem;
import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.empty;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.nullValue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.protocol.rest.Http;
import dev.muster.protocol.rest.LongPollTestBase;
import dev.muster.protocol.rest.coordination.CoordinationRequests.Client;
import dev.muster.protocol.rest.session.SessionSecrets;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.path.json.JsonPath;
import io.restassured.response.Response;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@QuarkusTest
class QueuesResourceTest extends LongPollTestBase {
  private String queues;
  private String mails;

  @BeforeEach
  void createNamespace() {
    queues = Http.API + "/namespaces/" + Http.createNamespace() + "/queues";
    mails = queues + "/mails";
  }

  private long add(String content) {
    Response added =
        given()
            .config(Http.EXACT_CONTENT_TYPE)
            .contentType("text/plain")
            .body(content.getBytes(StandardCharsets.UTF_8))
            .post(mails + "/items");
    added.then().statusCode(201);
    return added.jsonPath().getLong("id");
  }

  private String consumer(Client session) {
    return mails + "/consumers/" + session.id();
  }

  private CompletableFuture<HttpResponse<String>> takeAsync(Client session, int seconds) {
    return session.sendAsync("PUT", consumer(session), "", seconds);
  }

  @Test
  void takesAcknowledgesAndRequeues() {
    long first = add("ä");
    long second = add("b");
    assertTrue(second > first);
    Client one = Client.open();
    Client two = Client.open();
    Response taken = one.request().put(consumer(one));
    taken
        .then()
        .statusCode(200)
        .body("item.id", equalTo((int) first))
        .body("item.contentType", equalTo("text/plain"))
        .body("item.content", equalTo("ä"))
        .body("item.contentBase64", nullValue());
    one.request()
        .put(consumer(one))
        .then()
        .statusCode(200)
        .body("item.id", equalTo((int) first))
        .body("token", equalTo(taken.path("token")));
    two.request().put(consumer(two)).then().statusCode(200).body("item.content", equalTo("b"));
    given()
        .get(mails)
        .then()
        .statusCode(200)
        .body("length", equalTo(2))
        .body("held", equalTo(2))
        .body("items.holder.session", contains(one.id(), two.id()))
        .body("items[0].holder.token", equalTo(taken.path("token")));

    problem(one.request().delete(consumer(one) + "?token=1"), 412, "stale-token")
        .body("actual", equalTo(taken.path("token")));
    one.request()
        .delete(consumer(one) + "?token=" + taken.path("token") + "&requeue=true")
        .then()
        .statusCode(200)
        .body("requeued", equalTo(true));
    Response again = one.request().put(consumer(one));
    again.then().body("item.content", equalTo("ä"));
    assertNotEquals(taken.<Integer>path("token"), again.<Integer>path("token"));
    one.request()
        .delete(consumer(one) + "?token=" + again.path("token"))
        .then()
        .statusCode(200)
        .body("requeued", equalTo(false));
    problem(
        one.request().delete(consumer(one) + "?token=" + again.path("token")), 412, "stale-token");
    problem(one.request().put(consumer(one)), 404, "queue-empty");
    two.end();
    one.request().put(consumer(one)).then().statusCode(200).body("item.content", equalTo("b"));
  }

  @Test
  void returnsBinaryContentAsBase64() {
    given()
        .config(Http.EXACT_CONTENT_TYPE)
        .contentType("image/png")
        .body(new byte[] {(byte) 0xFF, 0})
        .post(mails + "/items")
        .then()
        .statusCode(201);
    Client one = Client.open();
    one.request()
        .put(consumer(one))
        .then()
        .body("item.contentBase64", equalTo("/wA="))
        .body("item.contentType", equalTo("image/png"))
        .body("item.content", nullValue());
  }

  @Test
  void waitsForAnItem() throws Exception {
    Client one = Client.open();
    CompletableFuture<HttpResponse<String>> waiting = takeAsync(one, 30);
    awaitWaitingCalls(1);
    add("a");
    assertEquals(200, waiting.get().statusCode(), waiting.get().body());
    assertEquals("a", JsonPath.from(waiting.get().body()).getString("item.content"));
    assertEquals("wait=30", waiting.get().headers().firstValue("Preference-Applied").orElse(""));
  }

  @Test
  void givesEachWaiterDistinctItem() throws Exception {
    List<CompletableFuture<HttpResponse<String>>> waiting = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      waiting.add(takeAsync(Client.open(), 50));
    }
    awaitWaitingCalls(40);
    TreeSet<Long> added = new TreeSet<>();
    for (int i = 0; i < 40; i++) {
      added.add(add("item " + i));
    }
    TreeSet<Long> taken = new TreeSet<>();
    TreeSet<Long> tokens = new TreeSet<>();
    for (CompletableFuture<HttpResponse<String>> each : waiting) {
      assertEquals(200, each.get().statusCode(), each.get().body());
      taken.add(JsonPath.from(each.get().body()).getLong("item.id"));
      tokens.add(JsonPath.from(each.get().body()).getLong("token"));
    }
    assertEquals(added, taken);
    assertEquals(40, tokens.size());
  }

  @Test
  void givesWaiterItemOfEndedSession() throws Exception {
    add("a");
    Client expired = Client.open();
    expired.request().put(consumer(expired)).then().statusCode(200);
    Client one = Client.open();
    CompletableFuture<HttpResponse<String>> waiting = takeAsync(one, 30);
    awaitWaitingCalls(1);
    expired.end();
    assertEquals(200, waiting.get().statusCode(), waiting.get().body());
    problem(expired.request().put(consumer(expired)), 404, "unknown-session");
  }

  @Test
  void failsWaitWhenSessionEnds() throws Exception {
    Client one = Client.open();
    CompletableFuture<HttpResponse<String>> waiting = takeAsync(one, 60);
    awaitWaitingCalls(1);

    one.end();

    HttpResponse<String> response = waiting.get(20, TimeUnit.SECONDS);
    assertEquals(404, response.statusCode());
    assertEquals("unknown-session", JsonPath.from(response.body()).getString("code"));
  }

  @Test
  void claimsNothingAfterTimeoutOrSessionEnd() throws Exception {
    Client one = Client.open();
    HttpResponse<String> response = takeAsync(one, 1).get();
    assertEquals(404, response.statusCode());
    assertTrue(response.body().contains("\"queue-empty\""), response.body());

    Client two = Client.open();
    CompletableFuture<HttpResponse<String>> waiting = takeAsync(two, 30);
    awaitWaitingCalls(1);
    two.end();
    add("for nobody");
    assertEquals(404, waiting.get().statusCode());
    assertTrue(waiting.get().body().contains("\"unknown-session\""), waiting.get().body());
    given().get(mails).then().body("length", equalTo(1)).body("held", equalTo(0));
  }

  @Test
  void cancelsWaitOnDisconnect() throws Exception {
    Client one = Client.open();
    try (Socket socket = Http.connect()) {
      Http.write(
          socket,
          "PUT "
              + consumer(one)
              + " HTTP/1.1\r\nHost: a\r\nPrefer: wait=60\r\nContent-Length: 0\r\n"
              + SessionSecrets.HEADER
              + ": "
              + one.secret()
              + "\r\n\r\n");
      awaitWaitingCalls(1);
    }
    awaitWaitingCalls(0);
    add("a");
    given().get(mails).then().body("length", equalTo(1)).body("held", equalTo(0));
  }

  @Test
  void showsPagesAndLists() {
    List<Integer> ids = new ArrayList<>();
    for (String content : new String[] {"a", "bb", "ccc"}) {
      ids.add((int) add(content));
    }
    Response page = given().get(mails + "?limit=2");
    page.then().body("items.id", equalTo(ids.subList(0, 2))).body("items.size", contains(1, 2));
    given()
        .get(mails + "?limit=2&cursor=" + page.path("next"))
        .then()
        .body("items.id", equalTo(ids.subList(2, 3)))
        .body("items.size", contains(3))
        .body("next", nullValue());
    given().get(queues + "/none").then().statusCode(200).body("items", empty());
    given()
        .get(queues)
        .then()
        .statusCode(200)
        .body("queues.name", contains("mails"))
        .body("queues.length", contains(3));
  }

  @Test
  void rejectsInvalidRequests() {
    Client one = Client.open();
    Client two = Client.open();
    problem(given().put(consumer(one)), 403, "invalid-secret");
    problem(two.request().put(consumer(one)), 403, "invalid-secret");
    problem(one.request().put(mails + "/consumers/xyz"), 404, "unknown-session");
    problem(one.request().put(mails + "/consumers/1"), 404, "unknown-session");
    problem(one.request().put(queues + "/.x/consumers/" + one.id()), 400, "invalid-name");
    problem(one.request().delete(consumer(one)), 400, "invalid-parameter");
    problem(one.request().delete(consumer(one) + "?token=x"), 400, "invalid-parameter");
    problem(one.request().delete(consumer(one) + "?token=7"), 412, "stale-token");
    problem(one.request().header("Prefer", "wait=100").put(consumer(one)), 400, "wait-too-long");
    problem(given().body(new byte[64 * 1024 + 1]).post(mails + "/items"), 413, "body-too-large");
    problem(
        given().body("a").post(Http.API + "/namespaces/nowhere/queues/a/items"),
        404,
        "unknown-namespace");
  }
}
