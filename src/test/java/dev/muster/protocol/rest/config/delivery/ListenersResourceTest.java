package dev.muster.protocol.rest.config.delivery;

import static dev.muster.protocol.rest.config.BatchPollRequests.POLL;
import static dev.muster.protocol.rest.config.BatchPollRequests.body;
import static dev.muster.protocol.rest.config.BatchPollRequests.poll;
import static dev.muster.protocol.rest.config.BatchPollRequests.polledItem;
import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.containsInAnyOrder;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.greaterThan;
import static org.hamcrest.Matchers.hasSize;
import static org.hamcrest.Matchers.nullValue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.muster.cluster.Await;
import dev.muster.protocol.rest.Http;
import dev.muster.protocol.rest.LongPollTestBase;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.path.json.JsonPath;
import io.restassured.response.ValidatableResponse;
import java.io.IOException;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the listings of configuration listeners and of clients. */
@QuarkusTest
class ListenersResourceTest extends LongPollTestBase {
  private String namespace;

  @BeforeEach
  void createNamespace() {
    namespace = Http.createNamespace();
  }

  private CompletableFuture<HttpResponse<String>> startPoll(
      String client, String path, long revision) {
    return Http.getAsync(
        path,
        "If-None-Match",
        "\"" + revision + "\"",
        "Prefer",
        "wait=50",
        "Muster-Client",
        client);
  }

  private CompletableFuture<HttpResponse<String>> startBatchPoll(String client, String... items) {
    return Http.postAsync(
        POLL,
        body(items),
        "Content-Type",
        "application/json",
        "Prefer",
        "wait=50",
        "Muster-Client",
        client);
  }

  private static Socket openStream(String client, String path) throws IOException {
    Socket socket = Http.connect();
    Http.write(
        socket,
        "GET %s HTTP/1.1\r\nHost: x\r\nAccept: text/event-stream\r\n%s: %s\r\n\r\n"
            .formatted(path, "Muster-Client", client));
    return socket;
  }

  /** Sends a conditional read that does not wait. */
  private void readConditionally(String client, String item, long revision) {
    given()
        .header("If-None-Match", "\"" + revision + "\"")
        .header("Muster-Client", client)
        .get(Http.itemPath(namespace, item));
  }

  private ValidatableResponse listeners(String suffix) {
    return given().get("/api/v1/namespaces/" + namespace + "/listeners" + suffix).then();
  }

  private JsonPath listenersOf(String item) {
    return listeners("/" + item).statusCode(200).extract().jsonPath();
  }

  private static ValidatableResponse clients(String query) {
    return given().get("/api/v1/clients" + query).then();
  }

  @Test
  void countsPollsBatchesPrefixesAndStreams() throws Exception {
    long old = Http.put(namespace, "x/a", "1");
    String listing = "/api/v1/namespaces/" + namespace + "/configs";
    List<CompletableFuture<HttpResponse<String>>> polls = new ArrayList<>();
    polls.add(startPoll("item", Http.itemPath(namespace, "x/a"), old));
    polls.add(startPoll("listing", listing + "?prefix=x/", old));
    polls.add(
        startBatchPoll("many", polledItem(namespace, "x/a", old), polledItem(namespace, "y", 0)));
    try (Socket item = openStream("item-stream", Http.itemPath(namespace, "x/a"));
        Socket all = openStream("all-stream", listing)) {
      Http.readUntil(item, "event: bookmark");
      Http.readUntil(all, "event: bookmark");
      awaitWaitingCalls(5);
      Await.until("the streams are up to date", () -> listenersOf("x/a").getInt("behind") == 0);
      listeners("/x/a")
          .statusCode(200)
          .body("item", equalTo("x/a"))
          .body("revision", equalTo((int) old))
          .body("total", equalTo(5))
          .body("notKept", equalTo(0))
          .body("silentNodes", hasSize(0))
          .body(
              "subscribers.client",
              containsInAnyOrder("item", "listing", "many", "item-stream", "all-stream"))
          .body("subscribers.find { it.client == 'listing' }.prefix", equalTo("x/"))
          .body("subscribers.find { it.client == 'all-stream' }.prefix", equalTo(""))
          .body("subscribers.find { it.client == 'all-stream' }.kind", equalTo("stream"))
          .body("subscribers.find { it.client == 'many' }.prefix", nullValue())
          .body("subscribers.find { it.client == 'many' }.confirmed", equalTo((int) old))
          .body("subscribers.connected.unique()", contains(true));
      listeners("")
          .statusCode(200)
          .body("items.name", contains("", "x/", "x/a", "y"))
          .body("items.prefix", contains(true, true, null, null))
          .body("items.listeners", contains(1, 1, 3, 1))
          .body("next", nullValue());
    }
    Await.until("the streams are gone", () -> listenersOf("x/a").getInt("total") == 3);
    long written = Http.put(namespace, "x/a", "2");
    for (CompletableFuture<HttpResponse<String>> each : polls) {
      assertEquals(200, each.get(40, TimeUnit.SECONDS).statusCode());
    }
    JsonPath afterResponses = listenersOf("x/a");
    assertEquals(3, afterResponses.getInt("behind"), "a sent revision is not yet confirmed");
    assertEquals(written, afterResponses.getLong("subscribers.find { it.client == 'item' }.told"));
    assertEquals(List.of(false), afterResponses.getList("subscribers.connected.unique()"));
    readConditionally("item", "x/a", written);
    poll(
        body(
            polledItem(
                namespace, "x/a", written))); // An anonymous client counts as another listener.
    assertEquals(2, listenersOf("x/a").getInt("behind"));
    assertEquals(4, listenersOf("x/a").getInt("total"));
  }

  @Test
  void doesNotCountPlainReads() {
    long revision = Http.put(namespace, "a", "1");
    given().header("Muster-Client", "reader").get(Http.itemPath(namespace, "a"));
    given().get("/api/v1/namespaces/" + namespace + "/configs?content=true");
    poll(body(polledItem(namespace, "a", 0)));
    listeners("/a").body("total", equalTo(0));
    listeners("").body("items", hasSize(0));
    readConditionally("reader", "a", revision);
    listeners("/a").body("subscribers.client", contains("reader"));
  }

  @Test
  void pagesWatchedItems() {
    for (String item : List.of("a", "b/c", "b/d", "e")) {
      readConditionally("reader", item, 0);
    }
    JsonPath first = listeners("?limit=3").statusCode(200).extract().jsonPath();
    assertEquals(List.of("a", "b/c", "b/d"), first.getList("items.name"));
    String next = first.getString("next");
    listeners("?limit=3&cursor=" + next)
        .body("items.name", contains("e"))
        .body("next", nullValue());
    listeners("?prefix=b/").body("items.name", contains("b/c", "b/d"));
    listeners("?prefix=b/&cursor=" + next).statusCode(400).body("code", equalTo("invalid-cursor"));
  }

  @Test
  void listsClientsWithOutdatedItems() {
    long old = Http.put(namespace, "a", "1");
    long current = Http.put(namespace, "a", "2");
    String name = namespace + "-late";
    readConditionally(name, "a", old);
    readConditionally(name, "b", 0);
    readConditionally(namespace + "-up-to-date", "a", current);
    clients("?search=" + namespace.toUpperCase(Locale.ROOT))
        .statusCode(200)
        .body("clients.client", contains(name, namespace + "-up-to-date"))
        .body("total", equalTo(2))
        .body("silentNodes", hasSize(0));
    JsonPath late =
        clients("?behind=true&search=" + namespace)
            .body("total", equalTo(1))
            .body("clients[0].some[0].sinceMillis", greaterThan(0L))
            .extract()
            .jsonPath();
    assertEquals(2, late.getInt("clients[0].follows"));
    assertEquals(1, late.getInt("clients[0].behind"));
    assertEquals("poll", late.getString("clients[0].kind"));
    assertEquals(namespace, late.getString("clients[0].some[0].namespace"));
    assertEquals("a", late.getString("clients[0].some[0].item"));
    assertEquals(old, late.getLong("clients[0].some[0].revision"));
    assertEquals(current, late.getLong("clients[0].some[0].current"));
    assertEquals(false, late.getBoolean("clients[0].some[1].behind"));
    assertNull(late.get("clients[0].some[1].sinceMillis"));
  }

  @Test
  void listsServiceSubscribersAsClients() throws Exception {
    String instances = "/api/v1/namespaces/" + namespace + "/services/cart/instances";
    var caller = startPoll(namespace + "-caller", instances, 0);
    awaitWaitingCalls(1);
    clients("?search=" + namespace)
        .body("clients[0].some[0].service", equalTo("cart"))
        .body("clients[0].some[0].behind", equalTo(false));
    given()
        .contentType("application/json")
        .body("{\"address\":\"10.0.0.1\",\"port\":80}")
        .put(instances + "/1")
        .then()
        .statusCode(201);
    assertEquals(200, caller.get(40, TimeUnit.SECONDS).statusCode());
  }

  @Test
  void rejectsInvalidRequests() {
    given()
        .get("/api/v1/namespaces/unknown/listeners/a")
        .then()
        .statusCode(404)
        .body("code", equalTo("unknown-namespace"));
    given().get("/api/v1/namespaces/unknown/listeners").then().statusCode(404);
    listeners("/a?prefix=b").statusCode(400).body("code", equalTo("unknown-parameter"));
    clients("?search=").statusCode(400).body("code", equalTo("invalid-parameter"));
    clients("?limit=1001").statusCode(400);
    given()
        .header("If-None-Match", "\"0\"")
        .header("Muster-Client", "no name")
        .get(Http.itemPath(namespace, "a"))
        .then()
        .statusCode(400)
        .body("code", equalTo("invalid-header"));
  }
}
