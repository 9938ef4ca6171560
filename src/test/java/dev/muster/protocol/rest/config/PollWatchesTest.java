package dev.muster.protocol.rest.config;

import static dev.muster.protocol.rest.config.BatchPollRequests.POLL;
import static dev.muster.protocol.rest.config.BatchPollRequests.awaitResponse;
import static dev.muster.protocol.rest.config.BatchPollRequests.pollAsync;
import static dev.muster.protocol.rest.config.BatchPollRequests.polledItem;
import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.hasSize;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.muster.cluster.Await;
import dev.muster.protocol.rest.Http;
import dev.muster.protocol.rest.LongPollTestBase;
import dev.muster.service.RequestLimits;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.path.json.JsonPath;
import io.restassured.response.Response;
import io.restassured.response.ValidatableResponse;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the watches of a batch poll, against the GET that each stands for. */
@QuarkusTest
class PollWatchesTest extends LongPollTestBase {
  private static final String CLIENT = "till-1";
  private static final String EFFECTIVE = "effective/till?resolve=false";
  private static final String INSTANCES = "services/cart/instances?health=passing";

  private String namespace;

  @BeforeEach
  void fill() {
    namespace = Http.createNamespace();
    Http.put(namespace, "till.yaml", "lanes: 1");
    register("cart", "a", "1");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        EFFECTIVE,
        "effective/team/till?profile=prod,eu&as=flat",
        "effective/team%2Ftill?as=spring",
        "effective/till?asApplication=true&rollouts=false",
        INSTANCES,
        "services/cart/instances?form=compact&subset=1&client=x",
        "services/cart/instances?where=version%3D2&limit=1",
        "services/unknown/instances",
        "services?limit=5",
        "elections/scheduler",
        "groups/workers?limit=1000",
        "services/cart/instances?helth=passing",
        "services/cart/instances?limit=0",
        "services/cart/instances?port=",
        "services/cart/instances?from=1",
        "effective/till?resolve=maybe",
        "effective/till?items=missing.yaml",
      })
  void aWatchGetsWhatItsGetDoes(String path) {
    Response get =
        given()
            .urlEncodingEnabled(false)
            .header("Accept-Encoding", "identity")
            .get(Http.API + "/" + target(path));
    JsonPath poll = poll(watches(watch(path, null))).statusCode(200).extract().jsonPath();

    assertEquals(get.statusCode(), poll.getInt("watches[0].status"));
    assertEquals(get.jsonPath().getMap(""), poll.getMap("watches[0].body"));
    Object etag = poll.get("watches[0].etag");
    assertEquals(get.header("ETag"), etag == null ? null : "\"" + etag + "\"");
  }

  @Test
  void theFirstChangeEndsThePollAndTheOtherWatchesReportTheirNewestEtag() throws Exception {
    String filtered = "services/cart/instances?where=version%3D1";
    long item = Http.put(namespace, "other.txt", "1");
    long before = etag(filtered);
    String body =
        "{\"items\":[%s],\"watches\":[%s,%s]}"
            .formatted(
                polledItem(namespace, "other.txt", item),
                watch(EFFECTIVE, etag(EFFECTIVE)),
                watch(filtered, before));
    var waiting = pollAsync(30, body);
    awaitWaitingCalls(3);

    register("cart", "b", "2");
    Await.until("the unselected instance is confirmed", () -> confirmed() > before);
    assertFalse(waiting.isDone());
    Http.put(namespace, "till.yaml", "lanes: 2");

    JsonPath result = awaitResponse(waiting);
    assertEquals(List.of(), result.getList("changed"));
    assertEquals(List.of(200, 304), result.getList("watches.status"));
    assertEquals("2", result.getString("watches[0].body.properties[0].value"));
    assertEquals(etag(filtered), result.getLong("watches[1].etag"));
  }

  @Test
  void anItemEndsTheWatchesAndSoDoesTheTimeout() throws Exception {
    String body =
        "{\"items\":[%s],\"watches\":[%s]}"
            .formatted(polledItem(namespace, "new.txt", 0), watch(INSTANCES, etag(INSTANCES)));
    assertEquals(List.of(304), awaitResponse(pollAsync(1, body)).getList("watches.status"));

    var waiting = pollAsync(30, body);
    awaitWaitingCalls(2);
    Http.put(namespace, "new.txt", "1");
    JsonPath result = awaitResponse(waiting);
    assertEquals(List.of("new.txt"), result.getList("changed.name"));
    assertEquals(List.of(304), result.getList("watches.status"));
  }

  @Test
  void aDisconnectReleasesEveryWatch() throws Exception {
    String body = watches(watch(INSTANCES, etag(INSTANCES)), watch(EFFECTIVE, etag(EFFECTIVE)));
    try (Socket socket = Http.connect()) {
      Http.write(
          socket,
          "POST /api/v1/poll HTTP/1.1\r\nHost: localhost\r\nPrefer: wait=60\r\nContent-Length: %d\r\n\r\n%s"
              .formatted(body.length(), body));
      awaitWaitingCalls(3);
    }
    Await.that("the watches are released")
        .atMost(Duration.ofSeconds(30))
        .until(() -> watchers.count() == 0);
  }

  @Test
  void aWatchConfirmsADrainOnlyWithTheNewEtag() throws Exception {
    var waiting =
        pollAs(watches(watch(INSTANCES, etag(INSTANCES)), watch(EFFECTIVE, etag(EFFECTIVE))));
    awaitWaitingCalls(3);
    String drain = Http.API + "/" + target("services/cart/instances/a/drain");
    given().put(drain).then().statusCode(200);
    long drained = awaitResponse(waiting).getLong("watches[0].etag");
    given().get(drain).then().body("unconfirmed.client", equalTo(List.of(CLIENT)));

    poll(CLIENT, watches(watch(INSTANCES, drained))).body("watches[0].status", equalTo(304));
    given().get(drain).then().body("unconfirmed", hasSize(0));
  }

  @Test
  void aMinimalPollIsCompressedAndHasOnlyWhatAnApplicationNeeds() {
    given()
        .header("Prefer", "return=minimal")
        .contentType("application/json")
        .body(watches(watch(EFFECTIVE, null)))
        .post(POLL)
        .then()
        .header("Content-Encoding", "gzip")
        .body(
            "watches[0].body.properties",
            equalTo(List.of(Map.of("key", "lanes", "value", "1", "item", "till.yaml"))));

    poll(watches(watch(EFFECTIVE, null))).body("watches[0].body.properties[0].line", equalTo(1));
  }

  @Test
  void anUnchangedWatchEndsWithItsPollAndWakesTheNext() throws Exception {
    long known = etag(INSTANCES);
    JsonPath first = awaitResponse(pollMinimal(watch(INSTANCES, known), watch(EFFECTIVE, null)));
    assertEquals(304, first.getInt("watches[0].status"));
    assertEquals(known, first.getLong("watches[0].etag"));

    var next = pollMinimal(watch(INSTANCES, known), watch(EFFECTIVE, etag(EFFECTIVE)));
    awaitWaitingCalls(3);
    register("cart", "b", "1");

    JsonPath second = awaitResponse(next);
    assertEquals(List.of(200, 304), second.getList("watches.status"));
    assertEquals(List.of("a", "b"), second.getList("watches[0].body.instances.id"));
    assertEquals(0, watchers.count());
  }

  @Test
  void aChangeBetweenTwoMinimalPollsIsDeliveredOnlyByTheSecond() throws Exception {
    long known = etag(EFFECTIVE);
    awaitResponse(pollMinimal(watch(INSTANCES, null), watch(EFFECTIVE, known)));
    long revision = Http.put(namespace, "till.yaml", "lanes: 2");
    awaitWaitingCalls(0);

    // Storing a report also stores all earlier delivery records of the item.
    String reports = Http.API + "/" + target("reports/till.yaml?revision=" + revision);
    given().header("Muster-Client", "other").put(reports).then().statusCode(200);
    given().get(reports).then().body("reports.client", equalTo(List.of("other")));
    assertEquals(
        "2",
        awaitResponse(pollMinimal(watch(EFFECTIVE, known)))
            .getString("watches[0].body.properties[0].value"));
  }

  @Test
  void aCanaryReachesOnlyItsClient() {
    given()
        .body("lanes: 9")
        .put(Http.API + "/" + target("rollouts/till.yaml?clients=" + CLIENT))
        .then()
        .statusCode(201);
    String value = "watches[0].body.properties[0].value";
    poll(CLIENT, watches(watch(EFFECTIVE, null))).body(value, equalTo("9"));
    poll("till-2", watches(watch(EFFECTIVE, null))).body(value, equalTo("1"));
  }

  @Test
  void buildsOnlyTheResultsThatFit() {
    for (int i = 0; i < 3; i++) {
      Http.put(
          namespace,
          "large" + i + ".properties",
          IntStream.range(0, 800)
              .mapToObj(key -> key + "=" + "x".repeat(1_000) + "\n")
              .collect(Collectors.joining()));
    }
    String[] large =
        IntStream.range(0, 30)
            .mapToObj(i -> watch("effective/large" + i % 3 + "?as=flat&profile=p" + i, null))
            .toArray(String[]::new);
    List<Integer> statuses = poll(watches(large)).extract().path("watches.status");
    assertEquals(Set.of(200, 429), Set.copyOf(statuses));
    assertEquals(6, Collections.frequency(statuses, 200));

    // A shared result counts with its size of 0.8 MiB too.
    given().get(Http.API + "/" + target("effective/large0?as=flat")).then().statusCode(200);
    statuses =
        poll(watches(
                Collections.nCopies(30, watch("effective/large0?as=flat", null))
                    .toArray(String[]::new)))
            .extract()
            .path("watches.status");
    assertEquals(6, Collections.frequency(statuses, 200));
  }

  @ParameterizedTest
  @CsvSource({
    "configs/till.yaml, invalid-field",
    "services/cart/instances/a, invalid-field",
    "../other/services, dot-segment",
    "effective/, empty-segment",
    "effective/till?as=yaml, invalid-parameter"
  })
  void otherPathsFailOnlyTheirWatch(String path, String code) {
    poll(watches(watch(path, null), watch(INSTANCES, null)))
        .body("watches.status", equalTo(List.of(400, 200)))
        .body("watches[0].body.code", equalTo(code));
  }

  @Test
  void rejectsMalformedWatches() {
    poll(watches()).statusCode(400).body("code", equalTo("missing-field"));
    poll(watches("{}")).statusCode(400).body("field", equalTo("watches[0].path"));
    poll(watches("null")).statusCode(400).body("field", equalTo("watches[0]"));
    poll(watches(watch(INSTANCES, -1L))).statusCode(400).body("field", equalTo("watches[0].etag"));
    String[] tooMany =
        Collections.nCopies(RequestLimits.POLL_WATCHES_MAX + 1, watch(INSTANCES, 1L))
            .toArray(String[]::new);
    poll(watches(tooMany)).body("limit", equalTo("poll.watches"));
  }

  private void register(String service, String id, String version) {
    given()
        .contentType("application/json")
        .body(
            "{\"address\":\"127.0.0.1\",\"port\":80,\"ttlSeconds\":600,\"version\":\""
                + version
                + "\"}")
        .put(Http.API + "/" + target("services/" + service + "/instances/" + id))
        .then()
        .statusCode(201);
  }

  private long confirmed() {
    return given()
        .get(Http.API + "/" + target("services/cart/subscribers"))
        .jsonPath()
        .getLong("subscribers.confirmed.max()");
  }

  private long etag(String path) {
    return poll(watches(watch(path, null))).extract().jsonPath().getLong("watches[0].etag");
  }

  private String target(String path) {
    return "namespaces/" + namespace + "/" + path;
  }

  private String watch(String path, Long etag) {
    return "{\"path\":\"" + target(path) + (etag == null ? "\"}" : "\",\"etag\":" + etag + "}");
  }

  private static String watches(String... watches) {
    return "{\"watches\":[" + String.join(",", watches) + "]}";
  }

  private static ValidatableResponse poll(String body) {
    return BatchPollRequests.poll(body);
  }

  private static ValidatableResponse poll(String client, String body) {
    return given()
        .header("Muster-Client", client)
        .contentType("application/json")
        .body(body)
        .post(POLL)
        .then();
  }

  private static CompletableFuture<HttpResponse<String>> pollMinimal(String... watches) {
    return Http.postAsync(
        POLL, watches(watches), "Prefer", "wait=30, return=minimal", "Muster-Client", CLIENT);
  }

  private static CompletableFuture<HttpResponse<String>> pollAs(String body) {
    return Http.postAsync(
        POLL,
        body,
        "Content-Type",
        "application/json",
        "Prefer",
        "wait=30",
        "Muster-Client",
        CLIENT);
  }
}
