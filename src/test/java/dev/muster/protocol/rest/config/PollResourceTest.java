package dev.muster.protocol.rest.config;

import static dev.muster.protocol.rest.config.BatchPollRequests.POLL;
import static dev.muster.protocol.rest.config.BatchPollRequests.awaitResponse;
import static dev.muster.protocol.rest.config.BatchPollRequests.body;
import static dev.muster.protocol.rest.config.BatchPollRequests.poll;
import static dev.muster.protocol.rest.config.BatchPollRequests.pollAsync;
import static dev.muster.protocol.rest.config.BatchPollRequests.polledItem;
import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.hasSize;
import static org.hamcrest.Matchers.nullValue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.muster.cluster.Await;
import dev.muster.config.item.Configs;
import dev.muster.protocol.rest.Http;
import dev.muster.protocol.rest.LongPollTestBase;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Reply;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.path.json.JsonPath;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests batch polls that return immediately or are rejected. */
@QuarkusTest
class PollResourceTest extends LongPollTestBase {
  @Test
  void returnsItemsThatDiffer() {
    String namespace = Http.createNamespace();
    long same = Http.put(namespace, "same", "1");
    long other = Http.put(namespace, "a/other", "ä\u0000\uD83D\uDE00");
    given()
        .contentType("application/octet-stream")
        .body(new byte[] {1, (byte) 0xFF})
        .put(Http.itemPath(namespace, "binary"))
        .then()
        .statusCode(201);
    poll(body(
            polledItem(namespace, "same", same),
            polledItem(namespace, "a/other", 1),
            polledItem(namespace, "binary", 0),
            polledItem(namespace, "a", 0), // A folder is not an item.
            polledItem(namespace, "gone", same),
            polledItem("unknown", "x", 0)))
        .statusCode(200)
        .contentType("application/json")
        .body("changed.name", equalTo(List.of("gone", "a/other", "binary")))
        .body("changed[0].deleted", equalTo(true))
        .body("changed[0].revision", equalTo(0))
        .body("changed[0].content", nullValue())
        .body("changed[1].namespace", equalTo(namespace))
        .body("changed[1].revision", equalTo((int) other))
        .body("changed[1].contentType", equalTo("text/plain"))
        .body("changed[1].content", equalTo("ä\u0000\uD83D\uDE00"))
        .body("changed[1].size", equalTo(7))
        .body("changed[1].deleted", nullValue())
        .body("changed[2].content", nullValue())
        .body("changed[2].contentBase64", equalTo("Af8="))
        .body("more", equalTo(false));
  }

  @Test
  void includesContentsOnlyOnRequest() {
    String namespace = Http.createNamespace();
    Http.put(namespace, "x", "1");
    poll("{\"items\":[" + polledItem(namespace, "x", 0) + "]}")
        .statusCode(200)
        .body("changed", hasSize(1))
        .body("changed[0].size", equalTo(1))
        .body("changed[0].content", nullValue());
  }

  @Test
  void splitsLargeResultsOverSeveralPolls() {
    String namespace = Http.createNamespace();
    Map<String, Long> known = new LinkedHashMap<>();
    Map<String, Long> written = new LinkedHashMap<>();
    String large = "x".repeat(1_000_000);
    for (int i = 0; i < 9; i++) {
      known.put("large-" + i, 0L);
      written.put("large-" + i, Http.put(namespace, "large-" + i, large + i));
    }
    int polls = 0;
    boolean more = true;
    while (more) {
      polls++;
      String body =
          body(
              known.entrySet().stream()
                  .map(item -> polledItem(namespace, item.getKey(), item.getValue()))
                  .toArray(String[]::new));
      JsonPath result = poll(body).statusCode(200).extract().jsonPath();
      List<Map<String, Object>> changed = result.getList("changed");
      assertFalse(changed.isEmpty());
      for (Map<String, Object> item : changed) {
        String name = (String) item.get("name");
        assertEquals(large + name.substring(6), item.get("content"));
        assertEquals(0L, known.put(name, ((Number) item.get("revision")).longValue()));
      }
      more = result.getBoolean("more");
    }
    assertEquals(3, polls);
    assertEquals(written, known);
  }

  @Test
  void returnsAtLeastOneItem() {
    String namespace = Http.createNamespace();
    // JSON escapes each of these bytes as six characters.
    String content = "\u0001".repeat(1 << 20);
    Http.put(namespace, "x", content);
    Http.put(namespace, "y", content);
    poll(body(polledItem(namespace, "x", 0), polledItem(namespace, "y", 0)))
        .body("changed", hasSize(1))
        .body("changed[0].content", equalTo(content))
        .body("more", equalTo(true));
  }

  @Test
  void laggingNodeCatchesUpBeforeResponding() throws Exception {
    retryIfPaused(this::pollWhileNodeIsBehind);
  }

  private void pollWhileNodeIsBehind() throws Exception {
    String namespace = Http.createNamespace();
    long old = Http.put(namespace, "x", "old");
    store.holdBack();
    Reply.Done done =
        (Reply.Done)
            store.submitFromOtherNode(
                new Command.Transact(
                    List.of(),
                    List.of(
                        new Change.Put(
                            Configs.path(namespace, "x"),
                            Bytes.utf8("new"),
                            Change.attributes(Map.of("content-type", "text/plain"))))));
    // One client sends the item's revision. The other sends the store's, as after a deletion.
    var byItem = pollAsync(2, body(polledItem(namespace, "x", done.revision())));
    var byState =
        pollAsync(
            50,
            "{\"revision\":%d,\"items\":[%s],\"content\":true}"
                .formatted(done.revision(), polledItem(namespace, "x", 0)));
    // A client without a newer revision is served from the local state.
    poll(body(polledItem(namespace, "x", 0))).body("changed[0].content", equalTo("old"));
    poll(body(polledItem(namespace, "x", old))).body("changed", hasSize(0));
    Await.until("both wait", () -> watchers.count() == 2 || byItem.isDone() || byState.isDone());
    assertFalse(byState.isDone());
    store.catchUp();
    assertEquals("new", awaitResponse(byState).getString("changed[0].content"));
    assertEquals(List.of(), awaitResponse(byItem).getList("changed"));
  }

  @Test
  void returns503ForUnreachedRevision() {
    poll(body(polledItem("n", "x", Long.MAX_VALUE)))
        .statusCode(503)
        .body("code", equalTo("revision-not-reached"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {}                                                           | missing-field
          {"items":[]}                                                 | missing-field
          {"items":[{"name":"x"}]}                                     | missing-field
          {"items":[{"namespace":"n"}]}                                | missing-field
          {"items":[null]}                                             | invalid-field
          {"items":[{"namespace":"n","name":"x","revision":-1}]}       | invalid-field
          {"items":[{"namespace":"n","name":"x","revision":"x"}]}      | invalid-field
          {"items":[{"namespace":"n","name":"x"}],"revision":-1}       | invalid-field
          {"items":[{"namespace":"n","name":"x"}],"content":"yes"}     | invalid-field
          {"items":[{"namespace":"n","name":"x"},{"namespace":"n","name":"x"}]} | invalid-field
          {"items":[{"namespace":".n","name":"x"}]}                    | invalid-name
          {"items":[{"namespace":"n","name":"a//x"}]}                  | invalid-path
          {"items":[{"namespace":"n","name":"../x"}]}                  | invalid-path
          {"items":[{"namespace":"n","name":""}]}                      | invalid-path
          {"items":[{"namespace":"n","name":"x","etag":"1"}]}          | unknown-field
          {"items":{}}                                                 | invalid-field
          """)
  void rejectsInvalidBodies(String body, String code) {
    poll(body).statusCode(400).body("code", equalTo(code));
  }

  @Test
  void enforcesLimits() {
    List<String> items = new ArrayList<>();
    for (int i = 0; i <= 3_000; i++) {
      items.add(polledItem("n", "x-" + i, 0));
    }
    poll(body(items.toArray(new String[0])))
        .statusCode(400)
        .body("code", equalTo("limit-exceeded"))
        .body("limit", equalTo("poll.items"))
        .body("max", equalTo(3_000));
    poll(body(polledItem("n", "x".repeat(1 << 20), 0)))
        .statusCode(413)
        .body("code", equalTo("body-too-large"));
    poll(body(polledItem("n", "x".repeat(4_100), 0)))
        .statusCode(400)
        .body("detail", containsString("4096"));
    given().contentType("text/plain").body("{}").post(POLL).then().statusCode(415);
    given()
        .contentType("application/json")
        .body("{}")
        .post(POLL + "?limit=1")
        .then()
        .statusCode(400);
  }
}
