package dev.muster.protocol.rest.config;

import static dev.muster.protocol.rest.config.BatchPollRequests.awaitResponse;
import static dev.muster.protocol.rest.config.BatchPollRequests.body;
import static dev.muster.protocol.rest.config.BatchPollRequests.poll;
import static dev.muster.protocol.rest.config.BatchPollRequests.pollAsync;
import static dev.muster.protocol.rest.config.BatchPollRequests.polledItem;
import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.hasSize;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import dev.muster.config.ProcessNodes;
import dev.muster.config.item.Configs;
import dev.muster.protocol.rest.Http;
import dev.muster.protocol.rest.LongPollTestBase;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.path.json.JsonPath;
import java.io.IOException;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what wakes a waiting batch poll, and that it releases its watches. */
@QuarkusTest
class BatchPollsTest extends LongPollTestBase {
  @Test
  void aProcessThatStartsFromItsCacheIsRecordedInEachNamespace() {
    List<String> namespaces =
        Stream.of(Http.createNamespace(), Http.createNamespace()).sorted().toList();
    String[] items =
        namespaces.stream()
            .map(each -> polledItem(each, "x", Http.put(each, "x", "1")))
            .toArray(String[]::new);
    String known = namespaces.getFirst();
    given().header("Muster-Client", "cached").get(Http.itemPath(known, "x")).then().statusCode(200);
    Await.until("it has one record", () -> ProcessNodes.isRunning(store.local(), known, "cached"));

    given()
        .header("Muster-Client", "cached")
        .contentType("application/json")
        .body(body(items))
        .post(BatchPollRequests.POLL)
        .then()
        .statusCode(200);

    Await.until(
        "it has both", () -> ProcessNodes.isRunning(store.local(), namespaces.getLast(), "cached"));
  }

  @Test
  void shortListWatchesEachItem() throws Exception {
    String namespace = Http.createNamespace();
    String other = Http.createNamespace();
    long x = Http.put(namespace, "x", "1");
    var poll =
        pollAsync(
            50,
            body(
                polledItem(namespace, "x", x),
                polledItem(other, "a/y", 0),
                polledItem("none", "z", 0)));
    awaitWaitingCalls(1);
    Await.until("three items, each with its rollout", () -> store.waitingWatches() == 6);
    Http.put(namespace, "y", "1");
    Http.put(other, "a/z", "1");
    assertEquals(x, Http.put(namespace, "x", "1"));
    assertEquals(1, watchers.count());
    assertFalse(poll.isDone());
    long y = Http.put(other, "a/y", "new");
    JsonPath result = awaitResponse(poll);
    assertEquals(List.of("a/y"), result.getList("changed.name"));
    assertEquals("new", result.getString("changed[0].content"));
    assertEquals(y, result.getLong("changed[0].revision"));
    assertEquals(y, result.getLong("revision"));
    assertEquals("wait=50", poll.get().headers().firstValue("Preference-Applied").orElseThrow());
  }

  @Test
  void longListWatchesNamespaceAndIgnoresOtherItems() throws Exception {
    String namespace = Http.createNamespace();
    List<String> items = new ArrayList<>();
    for (int i = 0; i < 3_000; i++) {
      items.add(polledItem(namespace, "folder-" + i % 10 + "/item-" + i, 0));
    }
    String body = body(items.toArray(new String[0]));
    var poll = pollAsync(50, body);
    awaitWaitingCalls(1);
    Await.until("one watch for items and one for rollouts", () -> store.waitingWatches() == 2);
    Http.put(namespace, "folder-1/other", "1");
    Http.put(namespace, "folder-1", "1");
    assertFalse(poll.isDone());
    long revision = Http.put(namespace, "folder-7/item-2997", "found");
    JsonPath result = awaitResponse(poll);
    assertEquals(List.of("folder-7/item-2997"), result.getList("changed.name"));
    assertEquals(revision, result.getLong("changed[0].revision"));
    assertEquals("found", result.getString("changed[0].content"));
  }

  @Test
  void listOfManyNamespacesWatchesTheRoot() throws Exception {
    String namespace = Http.createNamespace();
    List<String> items = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      items.add(polledItem("other-" + i, "x", 0));
    }
    items.add(polledItem(namespace, "x", 0));
    var poll = pollAsync(50, body(items.toArray(new String[0])));
    awaitWaitingCalls(1);
    Await.until("one watch for items and one for rollouts", () -> store.waitingWatches() == 2);
    Http.put(namespace, "y", "1");
    Http.put(namespace, "x", "1");
    assertEquals(List.of("x"), awaitResponse(poll).getList("changed.name"));
  }

  @Test
  void deletionAndCreationAreChanges() throws Exception {
    String namespace = Http.createNamespace();
    long revision = Http.put(namespace, "a/x", "1");
    var poll = pollAsync(50, body(polledItem(namespace, "a/x", revision)));
    awaitWaitingCalls(1);
    given().delete(Http.itemPath(namespace, "a/x")).then().statusCode(200);
    assertEquals(true, awaitResponse(poll).getBoolean("changed[0].deleted"));
    var again = pollAsync(50, body(polledItem(namespace, "a/x", 0)));
    awaitWaitingCalls(1);
    long created = Http.put(namespace, "a/x", "1");
    assertEquals(created, awaitResponse(again).getLong("changed[0].revision"));
    // A recreated item has a new revision, although its content is the same.
    poll(body(polledItem(namespace, "a/x", revision)))
        .body("changed[0].revision", equalTo((int) created));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 17})
  void reportsItemsOfDeletedNamespaceAsDeleted(int items) throws Exception {
    String namespace = Http.createNamespace();
    List<String> known = new ArrayList<>();
    for (int i = 0; i < items; i++) {
      known.add(polledItem(namespace, "a/" + i, Http.put(namespace, "a/" + i, "1")));
    }
    var poll = pollAsync(50, body(known.toArray(new String[0])));
    awaitWaitingCalls(1);
    given().delete("/api/v1/namespaces/" + namespace + "?force=true").then().statusCode(200);
    JsonPath result = awaitResponse(poll);
    assertEquals(items, result.getList("changed.deleted").size());
    assertEquals(Set.of(0), new HashSet<>(result.getList("changed.revision")));
  }

  @Test
  void returnsNoChangesOnTimeout() throws Exception {
    String namespace = Http.createNamespace();
    long revision = Http.put(namespace, "x", "1");
    JsonPath result = awaitResponse(pollAsync(1, body(polledItem(namespace, "x", revision))));
    assertEquals(List.of(), result.getList("changed"));
    assertEquals(false, result.getBoolean("more"));
    assertTrue(result.getLong("revision") >= revision);
    poll(body(polledItem(namespace, "x", revision))).statusCode(200).body("changed", hasSize(0));
  }

  @Test
  void comparesAllItemsAfterSnapshotRestore() throws Exception {
    String namespace = Http.createNamespace();
    String[] items = new String[20];
    for (int i = 0; i < items.length; i++) {
      items[i] = polledItem(namespace, "x-" + i, 0);
    }
    var many = pollAsync(50, body(items));
    var one = pollAsync(50, body(items[3]));
    awaitWaitingCalls(2);
    store.holdBack();
    store.submitFromOtherNode(
        new Command.Transact(
            List.of(),
            List.of(
                new Change.Put(
                    Configs.path(namespace, "x-3"),
                    Bytes.utf8("new"),
                    Change.attributes(Map.of("content-type", "text/plain"))))));
    store.restoreFromSnapshot();
    assertEquals(List.of("x-3"), awaitResponse(many).getList("changed.name"));
    assertEquals(List.of("x-3"), awaitResponse(one).getList("changed.name"));
  }

  @Test
  void drainingCompletesWaitingPolls() throws Exception {
    String namespace = Http.createNamespace();
    var poll = pollAsync(50, body(polledItem(namespace, "x", 0)));
    awaitWaitingCalls(1);
    try {
      watchers.drain(true);
      assertEquals(List.of(), awaitResponse(poll).getList("changed"));
    } finally {
      watchers.drain(false);
    }
  }

  @Test
  void releasesPollWhenClientDisconnects() throws IOException {
    String body = body(polledItem(Http.createNamespace(), "x", 0));
    try (Socket socket = Http.connect()) {
      Http.write(
          socket,
          "POST /api/v1/poll HTTP/1.1\r\nHost: x\r\nPrefer: wait=60\r\n"
              + "Content-Type: application/json\r\nContent-Length: "
              + body.length()
              + "\r\n\r\n"
              + body);
      awaitWaitingCalls(1);
    }
    awaitWaitingCalls(0);
  }

  /** A poll that watches many paths counts as several waiting requests. */
  @Test
  void pollOfSixteenItemsCountsAsEightWaitingCalls() throws Exception {
    String namespace = Http.createNamespace();
    String[] items = new String[16];
    for (int i = 0; i < items.length; i++) {
      items[i] = polledItem(namespace, "x-" + i, 0);
    }
    var poll = pollAsync(50, body(items));
    awaitWaitingCalls(8);
    Await.until("a watch for each item and its rollout", () -> store.waitingWatches() == 32);
    Http.put(namespace, "x-15", "1");
    awaitResponse(poll);
  }

  /** After random changes, every client has the current revisions and never saw an older one. */
  @Test
  void everyClientReachesTheLatestRevision() throws Exception {
    String namespace = Http.createNamespace();
    Random random = new Random(7);
    List<Client> clients = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      Client client = new Client(namespace, i % 2 == 0 ? 10 : 40);
      clients.add(client);
      client.poll();
    }
    Map<String, Long> last = new LinkedHashMap<>();
    for (int i = 0; i < 150; i++) {
      String name = "x-" + random.nextInt(40);
      if (random.nextInt(4) == 0 && last.getOrDefault(name, 0L) > 0) {
        given().delete(Http.itemPath(namespace, name)).then().statusCode(200);
        last.put(name, 0L);
      } else {
        last.put(name, Http.put(namespace, name, "" + i));
      }
    }
    for (Client client : clients) {
      Await.until(
          client.items + "-item client has the revisions " + last, () -> client.hasRevisions(last));
      client.stopping = true;
    }
    for (int i = 0; i < 40; i++) {
      Http.put(namespace, "x-" + i, "the end");
    }
    for (Client client : clients) {
      Await.until(client.items + "-item client has stopped", () -> client.ended);
      assertEquals(List.of(), client.violations);
    }
  }

  private static final class Client {
    final Map<String, Long> known = new LinkedHashMap<>();
    final List<String> violations = new ArrayList<>();
    final String namespace;
    final int items;
    long revision;
    volatile boolean stopping;
    volatile boolean ended;

    Client(String namespace, int items) {
      this.namespace = namespace;
      this.items = items;
      for (int i = 0; i < items; i++) {
        known.put("x-" + i, 0L);
      }
    }

    synchronized void poll() {
      String all =
          String.join(
              ",",
              known.entrySet().stream()
                  .map(item -> polledItem(namespace, item.getKey(), item.getValue()))
                  .toList());
      pollAsync(50, "{\"revision\":" + revision + ",\"items\":[" + all + "]}")
          .thenAccept(this::onResponse);
    }

    private synchronized void onResponse(HttpResponse<String> response) {
      JsonPath result = JsonPath.from(response.body());
      if (result.getLong("revision") < revision) {
        violations.add("back to " + response.body());
      }
      revision = result.getLong("revision");
      List<Map<String, Object>> changed = result.getList("changed");
      for (Map<String, Object> item : changed) {
        long now = ((Number) item.get("revision")).longValue();
        long before = known.put((String) item.get("name"), now);
        if (now != 0 && now <= before) {
          violations.add("after " + before + " " + item);
        }
      }
      if (stopping) {
        ended = true;
      } else {
        poll();
      }
    }

    synchronized boolean hasRevisions(Map<String, Long> last) {
      return known.entrySet().stream()
          .allMatch(item -> last.getOrDefault(item.getKey(), 0L).equals(item.getValue()));
    }
  }
}
