package dev.muster.protocol.consul.kv;

import static dev.muster.protocol.consul.kv.ConsulApi.expect;
import static io.restassured.RestAssured.given;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.path.json.JsonPath;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@QuarkusTest
class ConsulKvTest {

  private ConsulApi api;

  @BeforeEach
  void createNamespace() {
    api = ConsulApi.inNewNamespace();
  }

  @Test
  void aPrefixKeepsItsIndexThroughTheRolloutsOfOtherFolders() {
    api.put("kv/config/cart/size", "1");
    api.put("kv/config/till/size", "1");
    long index = api.index("kv/config/cart/?recurse");
    String watch = "kv/config/cart/?recurse&wait=50ms&index=" + index;

    api.rest("PUT", "/rollouts/config/till/size?percent=50", "2");
    assertEquals(index, api.index(watch));
    api.rest("DELETE", "/rollouts/config/till/size", "");
    assertEquals(index, api.index(watch));

    var waiting = api.startBlockingQuery("kv/config/cart/?recurse");
    api.rest("PUT", "/rollouts/config/cart/size?percent=50", "2");
    assertTrue(ConsulApi.index(waiting.join()) > index);
    assertTrue(api.index(watch) > index);
  }

  @Test
  void roundTripsArbitraryKeyNames() {
    List<String> keys =
        List.of(
            "/a",
            "a",
            "a\n",
            "a b",
            "a%2Fb",
            "a+b",
            "a/",
            "a/../b",
            "a//b",
            "a/~",
            "a;b",
            "\uFF21",
            "\uD83D\uDE00");
    for (String key : keys) {
      api.put("kv/" + encode(key), key);
    }
    for (String key : keys) {
      assertEquals(key, api.get("kv/" + encode(key) + "?raw"));
    }
    assertEquals(keys, api.json("kv/?keys").getList(""));
    assertEquals(List.of("a/../b"), api.json("kv/a/.?keys").getList(""));
    assertEquals(
        List.of("a/", "a/../", "a//", "a/~"), api.json("kv/a/?keys&separator=/").getList(""));
    assertEquals("a//b", api.get("kv/a%2F%2Fb?raw"));
    api.delete("kv/a/?recurse");
    assertEquals(404, api.status("kv/a/?recurse"));
    assertEquals("a", api.get("kv/a?raw"));
    api.delete("kv/?recurse");
    assertEquals("[]", api.get("kv/?keys"));
    api.rest("DELETE", "?force=true", "");
  }

  private static String encode(String key) {
    return URLEncoder.encode(key, UTF_8)
        .replace("+", "%20")
        .replace("%2B", "+")
        .replace("%3B", ";")
        .replace("%2F", "/");
  }

  @Test
  void keysAreItemsWithHistory() {
    api.put("kv/cart/app.yaml?flags=18446744073709551615", "a: 1");
    assertEquals("a: 1", api.rest("GET", "/configs/cart/app.yaml", ""));
    api.rest("PUT", "/configs/cart/app.yaml", "a: 2");
    assertEquals("a: 2", api.get("kv/cart/app.yaml?raw"));
    assertTrue(api.get("kv/cart/app.yaml").contains("\"Flags\":18446744073709551615"));
    assertEquals(
        2, JsonPath.from(api.rest("GET", "/history/cart/app.yaml", "")).getList("releases").size());
  }

  @Test
  void storesMalformedValuesUnlessASchemaApplies() {
    for (String value : List.of("[broken", "", "[1]", "\0")) {
      api.put("kv/a.json", value);
      assertEquals(value, api.get("kv/a.json?raw"));
    }
    api.put("kv/a.json", "{}");
    api.rest("PUT", "/schemas/a.json", "{'type':'object'}");
    assertTrue(api.send("PUT", "kv/a.json", "[broken").body().contains("Invalid JSON"));
    assertTrue(api.send("PUT", "kv/a.json", "[1]").body().contains("violates the schema"));
    assertEquals("{}", api.get("kv/a.json?raw"));
  }

  @Test
  void concurrentWritersAllSucceedButOnlyOneWinsACas() {
    assertEquals(50, countSuccessfulConcurrentPuts("kv/k"));
    assertEquals(1, countSuccessfulConcurrentPuts("kv/k?cas=" + api.index("kv/k")));
    assertEquals(1, countSuccessfulConcurrentPuts("kv/new?cas=0"));
  }

  @Test
  void concurrentWritesOfOneValuePublishItOnce() {
    api.put("kv/k", "old");
    String path = "/ns/" + api.namespace() + "/v1/kv/k";
    var writes = IntStream.range(0, 50).mapToObj(i -> api.sendAsync("PUT", path, "new")).toList();
    writes.forEach(write -> assertEquals("true", expect(200, write.join())));
    assertEquals(2, JsonPath.from(api.rest("GET", "/history/k", "")).getList("releases").size());
  }

  private long countSuccessfulConcurrentPuts(String endpoint) {
    String path = "/ns/" + api.namespace() + "/v1/" + endpoint;
    var writes =
        IntStream.range(0, 50).mapToObj(i -> api.sendAsync("PUT", path, endpoint + i)).toList();
    return writes.stream().filter(write -> expect(200, write.join()).equals("true")).count();
  }

  @ParameterizedTest
  @ValueSource(strings = {"kv/app/k", "kv/app/?recurse", "kv/app/k?keys", "kv/ap?recurse"})
  void indexTracksOnlyItsKeysAndNeverDecreases(String query) {
    api.put("kv/other", "1");
    var created = api.startBlockingQuery(query);
    api.put("kv/app/k", "1");
    long index = ConsulApi.index(created.join());
    assertEquals(api.json("kv/app/k").getLong("[0].ModifyIndex"), index);
    api.put("kv/other", "2");
    api.put("kv/app/k", "1");
    assertEquals(index, api.index(query));
    var deleted = api.startBlockingQuery(query);
    api.rest("DELETE", "/configs/app/k", "");
    assertEquals("", expect(404, deleted.join()));
    assertTrue(ConsulApi.index(deleted.join()) > index);
    assertEquals(ConsulApi.index(deleted.join()), api.index(query));
  }

  @ParameterizedTest
  @ValueSource(strings = {"kv/min/orders,prod/?recurse", "kv/min/pay?keys", "kv/min/a/b/?recurse"})
  void aMissingPrefixWakesOnAChangeNearIt(String query) {
    api.put("kv/min/orders/data", "1");
    long before = api.index(query);
    api.put("kv/elsewhere", "1");
    assertEquals(before, api.index(query));

    var blocked = api.startBlockingQuery(query);
    api.put("kv/min/orders/data", "2");
    var response = blocked.orTimeout(30, TimeUnit.SECONDS).join();
    expect(404, response);
    assertEquals(api.index("kv/min/orders/data"), ConsulApi.index(response));
  }

  @Test
  void timeoutsAndForeignIndexesReturnTheCurrentValue() {
    api.put("kv/k", "v");
    long index = api.index("kv/k");
    assertEquals(index, api.index("kv/k?wait=10ms&index=" + index));
    assertEquals("v", api.get("kv/k?raw&index=18446744073709551615"));
  }

  @Test
  void aSharedEncodingReachesOnlyClientsThatGetTheSameValue() {
    api.put("kv/k", "stable");
    api.rest("PUT", "/rollouts/k?clients=chosen", "canary");
    for (String client : List.of("chosen", "other", "other", "chosen")) {
      String value =
          given()
              .header("Muster-Client", client)
              .get("/ns/" + api.namespace() + "/v1/kv/k")
              .path("[0].Value");
      assertEquals(client.equals("chosen") ? "Y2FuYXJ5" : "c3RhYmxl", value);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"kv/k?raw", "kv/?recurse"})
  void anAbortedCanaryMovesTheIndexForward(String query) {
    api.put("kv/k", "stable");
    var started = api.startBlockingQuery(query);
    api.rest("PUT", "/rollouts/k?clients=consul@127.0.0.1", "canary");
    long index = ConsulApi.index(started.join());
    assertEquals("canary", api.get("kv/k?raw"));
    expect(409, api.send("PUT", "kv/k", "other"));
    var aborted = api.startBlockingQuery(query);
    api.rest("DELETE", "/rollouts/k", "");
    assertTrue(ConsulApi.index(aborted.join()) > index);
    assertEquals("stable", api.get("kv/k?raw"));
  }

  @Test
  void transactionsCommitInOneRevisionOrNotAtAll() {
    api.put("kv/app/old", "1");
    api.put("kv/app/same", "1");
    long same = api.index("kv/app/same");
    List<String> operations =
        new ArrayList<>(
            List.of(
                "'Verb':'delete-tree','Key':'app/'",
                "'verb':'set','key':'app/same','value':'MQ=='",
                "'Verb':'cas','Key':'app/new','Value':'Mg==','Index':0,'Session':null",
                "'Verb':'get-tree','Key':'app/'",
                "'Verb':'get','Key':'app/old'"));
    assertEquals(
        List.of(4), JsonPath.from(expect(409, api.txn(operations))).getList("Errors.OpIndex"));
    assertEquals(List.of("app/old", "app/same"), api.json("kv/?keys").getList(""));
    operations.remove(4);
    JsonPath done = JsonPath.from(expect(200, api.txn(operations)));
    assertEquals(api.json("kv/?recurse").getList(""), done.getList("Results.KV").subList(2, 4));
    assertEquals(same, api.index("kv/app/same"));
    assertEquals(api.index("kv/app/new"), api.index("kv/app/old"));
  }

  /**
   * The first size exceeds the limit on guards, and the second the limit on a transaction's keys.
   */
  @ParameterizedTest
  @ValueSource(ints = {384, 4_096})
  void deletesLargeTrees(int keys) {
    for (int batch = 0; batch < keys / 128; batch++) {
      String folder = "big/" + batch + "/";
      expect(
          200,
          api.txn(
              IntStream.range(0, 128)
                  .mapToObj(i -> "'Verb':'set','Key':'" + folder + i + "'")
                  .toList()));
    }
    assertEquals(keys, api.json("kv/big?keys").getList("").size());
    api.delete("kv/big?recurse");
    assertEquals("[]", api.get("kv/?keys"));
    api.rest("DELETE", "?force=true", ""); // Other tests search the history of all namespaces.
  }

  @Test
  void aRecursiveDeleteOutlastsConstantWrites() {
    api.put("kv/busy/old", "1");
    var deleted = new CompletableFuture<HttpResponse<String>>();
    var writers =
        IntStream.range(0, 4)
            .mapToObj(writer ->
                CompletableFuture.runAsync(
                    () -> {
                      for (int i = 0; i < 2_000 && !deleted.isDone(); i++) {
                        api.put("kv/busy/" + writer, "v" + i);
                      }
                    },
                    task -> new Thread(task).start()))
            .toList();
    Await.until("the writers have started", () -> api.status("kv/busy/3") == 200);
    deleted.complete(api.send("DELETE", "kv/busy/?recurse", ""));
    writers.forEach(CompletableFuture::join);
    expect(200, deleted.join());
    assertEquals(404, api.status("kv/busy/old"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          GET | kv/ | "" | Missing key name
          GET | kv/k?stale&consistent | "" | consistent
          GET | kv/%FF | "" | UTF-8
          PUT | kv/k?cas=1&acquire=x | "" | Conflicting flags
          PUT | kv/k?flags=-1 | "" | flags
          DELETE | kv/k?cas=x | "" | cas
          PUT | txn | [{'Node':{}}] | KV
          PUT | txn | [null] | KV
          PUT | txn | [{'KV':{'Verb':'x'}}] | Verb
          PUT | txn | [{'KV':{'Verb':'set'}}] | Key
          PUT | txn | [{'KV':{'Verb':'set','Key':'k','Value':'?'}}] | Base64
          PUT | txn | {} | decode failed
          PUT | txn | "" | decode failed
          PUT | session/create | {'TTL':'25h'} | kv.session.ttl
          PUT | session/create | {'LockDelay':true} | LockDelay
          PUT | session/create | {'Behavior':'x'} | Behavior
          PUT | session/create | {'Checks':['x']} | Missing check
          PUT | event/fire/ | "" | Missing name
          PUT | event/fire/e?node=( | "" | node
          PUT | event/fire/e?tag=a | "" | service
          """)
  void namesTheCauseOfABadRequest(String method, String endpoint, String body, String cause) {
    String error = expect(400, api.send(method, endpoint, body));
    assertTrue(error.contains(cause), error);
  }

  @Test
  void enforcesLimits() {
    String tooMany = expect(400, api.txn(Collections.nCopies(129, "'Verb':'get','Key':'k'")));
    assertTrue(tooMany.contains("kv.operations"), tooMany);
    assertTrue(expect(400, api.send("PUT", "kv/" + "a/".repeat(31), "")).contains("path.depth"));
    api.put("kv/large", "x".repeat(1 << 20));
    String tooLarge = expect(400, api.txn(Collections.nCopies(17, "'Verb':'get','Key':'large'")));
    assertTrue(tooLarge.contains("kv.response"), tooLarge);
  }

  @Test
  void reportsItselfAsTheLeader() {
    assertTrue(api.get("status/leader").matches("\"127\\.0\\.0\\.1:\\d+\""));
    assertEquals("[" + api.get("status/leader") + "]", api.get("status/peers"));
  }

  @Test
  void listsItsServersAsNodes() {
    assertEquals(List.of("127.0.0.1"), api.json("catalog/nodes").getList("Address"));
    String name = api.json("catalog/nodes").getString("[0].Node");
    assertEquals(name, api.json("catalog/node/" + name).getString("Node.Node"));
    assertEquals("[]", api.get("catalog/nodes?node-meta=rack:r1").strip());
  }
}
