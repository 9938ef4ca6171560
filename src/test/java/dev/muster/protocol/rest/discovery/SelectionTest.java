package dev.muster.protocol.rest.discovery;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.hasSize;
import static org.hamcrest.Matchers.is;
import static org.hamcrest.Matchers.not;
import static org.hamcrest.Matchers.nullValue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.discovery.catalog.ServiceSettings;
import dev.muster.discovery.health.InstanceStatusWriter;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.protocol.rest.LongPollTestBase;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.namespace.NamespaceNodes;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.response.Response;
import io.restassured.response.ValidatableResponse;
import jakarta.inject.Inject;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the filtering, ordering and weighting of instance lists. */
@QuarkusTest
class SelectionTest extends LongPollTestBase {
  @Inject InstanceStatusWriter statusWriter;

  private String namespace;
  private String service;
  private String instances;

  @BeforeEach
  void createNamespace(TestInfo test) {
    namespace =
        "n" + Integer.toHexString((test.getTestMethod() + test.getDisplayName()).hashCode());
    List<Change> changes =
        List.of(
            new Change.Ensure(NamespaceNodes.path(namespace), NodeLifetime.persistent()),
            new Change.Ensure(NamespaceNodes.services(namespace), NodeLifetime.persistent()));
    store.submit(new Command.Transact(List.of(), changes)).join();
    service = "/api/v1/namespaces/" + namespace + "/services/cart";
    instances = service + "/instances";
  }

  /**
   * Registers two instances in zone a, one in zone b of the same region, and one in another region.
   */
  private void registerFour() {
    put("a-1", "\"zone\":\"a\",\"region\":\"eu\",\"version\":\"1\",\"tags\":[\"old\"]");
    put("a-2", "\"zone\":\"a\",\"region\":\"eu\",\"version\":\"2\",\"tags\":[\"new\",\"canary\"]");
    put(
        "b-1",
        "\"zone\":\"b\",\"region\":\"eu\",\"version\":\"2\",\"tags\":[\"new\"],"
            + "\"ports\":[{\"name\":\"grpc\",\"port\":9090,\"protocol\":\"grpc\"}]");
    put(
        "0-us",
        "\"zone\":\"a\",\"region\":\"us\",\"version\":\"2\",\"metadata\":{\"team\":\"x y\"},"
            + "\"tags\":[\"new\"]");
  }

  private void put(String id, String extraFields) {
    given()
        .contentType("application/json")
        .body("{\"address\":\"10.0.0.1\",\"port\":8080," + extraFields + "}")
        .put(instances + "/" + id)
        .then()
        .statusCode(201);
  }

  private void reportCheck(String id, Health health) {
    InstanceKey key = new InstanceKey(namespace, "cart", id);
    long created = store.local().tree().find(key.path()).stat().createdRevision();
    assertEquals(
        InstanceStatusWriter.UpdateOutcome.WRITTEN,
        statusWriter
            .report(
                new InstanceStatusWriter.HealthResult(
                    key, created, InstanceStatus.CHECK + "web", health, "test output"))
            .join());
  }

  private ValidatableResponse list(String query) {
    return given()
        .urlEncodingEnabled(false)
        .get(instances + (query.equals("?") ? "" : query))
        .then()
        .statusCode(200);
  }

  private List<String> ids(String query) {
    return list(query).extract().path("instances.id");
  }

  @Test
  void instancesThatAreOutAreNoCapacityForASpillOrASubset() {
    put("a-standby", "\"zone\":\"a\",\"weight\":0");
    put("a-failed", "\"zone\":\"a\"");
    reportCheck("a-failed", Health.CRITICAL);
    put("b-1", "\"zone\":\"b\"");

    assertEquals(List.of("a-standby", "b-1"), ids("?zone=a&spillBelow=1&health=passing"));
    assertEquals(List.of("a-failed", "a-standby", "b-1"), ids("?zone=a&spillBelow=1"));
    assertEquals(List.of("b-1"), ids("?zone=a&subset=1&client=c"));

    reportCheck("a-failed", Health.PASSING);
    assertEquals(List.of("a-failed", "a-standby"), ids("?zone=a&spillBelow=1"));
  }

  @Test
  void rulesThatLeaveNoInstanceServingWarn() {
    put("one", "\"version\":\"1\"");
    put("two", "\"version\":\"2\"");

    weigh("version=1", 0).body("warnings", nullValue());
    weigh("version", 0).body("warnings.size()", is(1));
  }

  private ValidatableResponse weigh(String where, int weight) {
    return given()
        .contentType("application/json")
        .body("{\"weights\":[{\"where\":\"%s\",\"weight\":%d}]}".formatted(where, weight))
        .put(service + "/weights")
        .then()
        .statusCode(200);
  }

  @ParameterizedTest
  @CsvSource({
    "1, 0.1, 10 1 10",
    "2.5, 0.25, 250 25 100",
    "1, 2, 1 2 1",
    "5000, 0.1, 5000 1 1",
    "1, 0.00001, 1000 1 1000"
  })
  void fractionalWeightsOfNacosKeepTheirRatio(float first, float second, String whole) {
    String nacos = "/nacos/v1/ns/instance%s?serviceName=cart&namespaceId=" + namespace;
    given()
        .post(nacos.formatted("") + "&ip=10.0.0.1&port=1&weight=" + first)
        .then()
        .statusCode(200);
    given()
        .post(nacos.formatted("") + "&ip=10.0.0.1&port=2&weight=" + second)
        .then()
        .statusCode(200);
    put("native", "\"weight\":1");

    assertEquals(
        "[" + whole.replace(" ", ", ") + "]",
        list("?").extract().path("instances.weight").toString());
    assertEquals(
        List.of(first, second, 1f), given().get(nacos.formatted("/list")).path("hosts.weight"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "?tag=new | 0-us,a-2,b-1",
        "?tag=new,canary | a-2",
        "?tag=none | ''",
        "?where=version=2 | 0-us,a-2,b-1",
        "?where=version%21%3D2 | a-1",
        "?where=region=eu,version%20in%20(2) | a-2,b-1",
        "?where=!tag.canary,zone=a | 0-us,a-1",
        "?where=team=%22x%20y%22 | 0-us",
        "?where=id%20in%20(a-1,a-2)&tag=old | a-1",
        "?port=grpc | b-1",
        "?zone=a&region=eu | a-1,a-2,b-1,0-us",
        "?zone=a&region=us | 0-us,a-1,a-2,b-1",
        "?zone=a | 0-us,a-1,a-2,b-1",
        "?region=eu | a-1,a-2,b-1,0-us",
        "?zone=a&region=eu&spillBelow=2 | a-1,a-2",
        "?zone=a&region=eu&spillBelow=3 | a-1,a-2,b-1",
        "?zone=b&region=eu&spillBelow=1 | b-1",
        "?zone=c&region=eu&spillBelow=1 | a-1,a-2,b-1",
        "?zone=c&region=ap&spillBelow=1 | 0-us,a-1,a-2,b-1"
      })
  void filtersAndOrders(String query, String expected) {
    registerFour();
    assertEquals(expected, String.join(",", ids(query)), query);
  }

  @Test
  void paginatesInEveryOrder() {
    registerFour();
    for (String query : List.of("?limit=1", "?zone=a&region=eu&limit=1", "?where=zone&limit=2")) {
      List<String> all = ids(query.replaceAll("&?limit=.", ""));
      List<String> paged = new ArrayList<>();
      String cursor = "";
      do {
        Response page =
            given().urlEncodingEnabled(false).get(instances + query + cursor).thenReturn();
        paged.addAll(page.<List<String>>path("instances.id"));
        cursor = page.path("next") == null ? null : "&cursor=" + page.path("next");
      } while (cursor != null);
      assertEquals(all, paged, query);
    }
  }

  @Test
  void filtersByHealth() {
    registerFour();
    reportCheck("a-1", Health.CRITICAL);
    reportCheck("a-2", Health.WARNING);
    assertEquals(List.of("0-us", "b-1"), ids("?health=passing"));
    assertEquals(List.of("0-us", "a-2", "b-1"), ids("?health=warning"));
    list("")
        .body("instances.health", contains("passing", "critical", "warning", "passing"))
        .body("instances[1].components", nullValue());
    given()
        .get(instances + "/a-1")
        .then()
        .statusCode(200)
        .body("components.'check:web'.health", equalTo("critical"))
        .body("components.'check:web'.output", equalTo("test output"))
        .body("history", hasSize(1))
        .body("history[0].health", equalTo("critical"));
    given()
        .get("/api/v1/namespaces/" + namespace + "/services")
        .then()
        .body("services[0].instances", equalTo(4))
        .body("services[0].passing", equalTo(2));
    reportCheck("a-1", Health.PASSING);
    given()
        .get(instances + "/a-1")
        .then()
        .body("health", equalTo("passing"))
        .body("history.health", contains("critical", "passing"));
  }

  @Test
  void returnsCompactEndpoints() {
    registerFour();
    list("?form=compact&where=version=2&zone=b&port=grpc")
        .body("service", equalTo("cart"))
        .body("endpoints", hasSize(1))
        .body("endpoints[0]", contains("b-1", "10.0.0.1", 9090, 1, "b"));
    list("?form=compact").body("endpoints", hasSize(4));
    put("plain", "\"weight\":7");
    assertEquals(
        "[\"plain\",\"10.0.0.1\",8080,7,null]",
        list("?form=compact&where=!zone")
            .extract()
            .asString()
            .replaceAll(".*\\[(\\[.*\\])].*", "$1")
            .strip());
  }

  @Test
  void subsetsAreStableAndCoverAllInstances() {
    for (int i = 0; i < 10; i++) {
      put("i-" + i, "\"weight\":1");
    }
    Set<String> all = new HashSet<>();
    for (int client = 0; client < 20; client++) {
      String query = "?subset=3&client=c" + client;
      List<String> first = ids(query);
      assertEquals(3, first.size());
      all.addAll(first);
      assertEquals(first, ids(query));
    }
    assertEquals(10, all.size(), "every instance has clients: " + all);
    List<String> before = ids("?subset=3&client=c0");
    given().delete(instances + "/" + before.get(0)).then().statusCode(200);
    List<String> after = ids("?subset=3&client=c0");
    assertTrue(after.containsAll(before.subList(1, 3)), before + " became " + after);
    assertEquals(3, after.size());
  }

  @Test
  void weightsOfAVersionAreSetInOneRevision() {
    registerFour();
    Response before = given().get(service).thenReturn();
    before.then().statusCode(200).header("ETag", "\"0\"").body("weights", hasSize(0));
    Response set =
        given()
            .contentType("application/json")
            .body(
                "{\"weights\":[{\"where\":\"version=2, zone=b\",\"weight\":5},"
                    + "{\"where\":\"version=2\",\"weight\":90}]}")
            .put(service + "/weights");
    set.then().statusCode(200).body("weights[1].where", equalTo("version=2"));
    list("")
        .header("Muster-Revision", set.header("Muster-Revision"))
        .body("instances.weight", contains(90, 1, 90, 5))
        .body("instances.findAll{it.id=='0-us'}.metadata.team", contains("x y"));
    list("?form=compact&where=version=2").body("endpoints.collect{it[3]}", contains(90, 90, 5));
    given()
        .contentType("application/json")
        .header("If-Match", "\"1\"")
        .body("{\"weights\":[]}")
        .put(service + "/weights")
        .then()
        .statusCode(412);
    given()
        .contentType("application/json")
        .header("If-Match", set.header("ETag"))
        .body("{\"weights\":[]}")
        .put(service + "/weights")
        .then()
        .statusCode(200);
    list("").body("instances.weight", contains(1, 1, 1, 1));
  }

  @Test
  void filteredPollIgnoresExcludedInstances() throws Exception {
    registerFour();
    reportCheck("a-1", Health.CRITICAL);
    String etag = list("?health=passing").extract().header("ETag");
    CompletableFuture<Response> poll =
        CompletableFuture.supplyAsync(() ->
            given()
                .header("If-None-Match", etag)
                .header("Prefer", "wait=30")
                .get(instances + "?health=passing"));
    awaitWaitingCalls(1);
    given().delete(instances + "/a-1").then().statusCode(200);
    put("sick", "\"weight\":1,\"tags\":[\"never-passing\"]");
    Response response = poll.get(20, TimeUnit.SECONDS);
    response.then().statusCode(200).body("instances.id", contains("0-us", "a-2", "b-1", "sick"));
    String newer = response.header("ETag");
    reportCheck("sick", Health.CRITICAL);

    CompletableFuture<Response> secondPoll =
        CompletableFuture.supplyAsync(() ->
            given()
                .header("If-None-Match", list("?health=passing").extract().header("ETag"))
                .header("Prefer", "wait=30")
                .get(instances + "?health=passing"));
    awaitWaitingCalls(1);
    given().delete(instances + "/sick").then().statusCode(200);
    Response unchanged;
    try {
      watchers.drain(true); // Ends the wait as a timeout would.
      unchanged = secondPoll.get(20, TimeUnit.SECONDS);
    } finally {
      watchers.drain(false);
    }
    unchanged.then().statusCode(304).header("ETag", not(equalTo(newer)));
    String now = list("?health=passing").extract().header("ETag");
    assertEquals(
        now.replace("-gzip", ""),
        unchanged.header("ETag").replace("-gzip", ""),
        "the next poll waits too");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "?health=critical | health",
        "?health=well | health",
        "?tag= | tag",
        "?tag=a,,b | tag",
        "?where=a%20b | joined by",
        "?port= | port",
        "?zone= | zone",
        "?spillBelow=2 | requires 'zone'",
        "?subset=2 | together with 'subset'",
        "?client=x | together with 'subset'",
        "?subset=0&client=x | subset",
        "?form=json | compact",
        "?form=compact&limit=2 | cannot be combined"
      })
  void rejectsInvalidQuery(String query, String expectedText) {
    given()
        .urlEncodingEnabled(false)
        .get(instances + (query.equals("?") ? "" : query))
        .then()
        .statusCode(400)
        .body("code", equalTo("invalid-parameter"))
        .body("detail", containsString(expectedText));
  }

  @Test
  void omittedSettingsKeepTheirValuesAndEmptyOnesAreCleared() {
    putSettings(
        "{'owner':'team-cart','description':'carts','metadata':{'tier':'1'},"
            + "'protectionThreshold':0.3,'protectionMaxSeconds':60,"
            + "'weights':[{'where':'zone=a','weight':7}]}");
    putSettings("{'failoverBelow':3}")
        .body("owner", equalTo("team-cart"))
        .body("description", equalTo("carts"))
        .body("metadata.tier", equalTo("1"))
        .body("protectionThreshold", equalTo(0.3f))
        .body("protectionMaxSeconds", equalTo(60))
        .body("weights[0].weight", equalTo(7));
    putSettings(
            "{'owner':'','description':'','metadata':{},'weights':[],'protectionThreshold':null}")
        .body("owner", equalTo(""))
        .body("description", equalTo(""))
        .body("metadata.size()", equalTo(0))
        .body("weights", hasSize(0))
        .body("protectionThreshold", equalTo(0.5f))
        .body("failoverBelow", equalTo(3));
  }

  @Test
  void chosenThresholdStaysChosenUntilItIsNull() {
    putSettings("{'protectionThreshold':0.5}");
    putSettings("{'owner':'team-cart'}");
    assertTrue(storedSettings().isThresholdExplicit());
    putSettings("{'protectionThreshold':null}");
    assertFalse(storedSettings().isThresholdExplicit());
  }

  private ValidatableResponse putSettings(String json) {
    return given()
        .contentType("application/json")
        .body(json.replace('\'', '"'))
        .put(service)
        .then()
        .body("name", equalTo("cart"));
  }

  private ServiceSettings storedSettings() {
    return ServiceSettings.of(
        store.local().tree().find(InstanceKey.servicePath(namespace, "cart")));
  }

  @Test
  void serviceExistsWhileItHasSettings() {
    given().get(service).then().statusCode(404).body("code", equalTo("unknown-service"));
    Response set =
        given()
            .contentType("application/json")
            .body(
                "{\"owner\":\"team-cart\",\"description\":\"carts\",\"metadata\":{\"tier\":\"1\"},"
                    + "\"protectionThreshold\":0.3,\"protectionMaxSeconds\":60}")
            .put(service);
    set.then().statusCode(201).body("name", equalTo("cart"));
    given()
        .get(service)
        .then()
        .statusCode(200)
        .header("ETag", set.header("ETag"))
        .body("owner", equalTo("team-cart"))
        .body("metadata.tier", equalTo("1"))
        .body("protectionThreshold", equalTo(0.3f))
        .body("protectionMaxSeconds", equalTo(60));
    given()
        .get("/api/v1/namespaces/" + namespace + "/services")
        .then()
        .body("services[0].name", equalTo("cart"))
        .body("services[0].instances", equalTo(0));
    list("").body("instances", hasSize(0));
    assertFalse(set.header("ETag").equals("\"0\""));
    given().header("If-Match", "\"1\"").delete(service).then().statusCode(412);
    given().header("If-Match", set.header("ETag")).delete(service).then().statusCode(200);
    given().delete(service).then().statusCode(404);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{\"protectionThreshold\":0} | protectionThreshold",
        "{\"protectionThreshold\":1.1} | protectionThreshold",
        "{\"protectionThreshold\":\"half\"} | protectionThreshold",
        "{\"protectionMaxSeconds\":1} | service.protection",
        "{\"weights\":[{\"where\":\"a b\",\"weight\":1}]} | weights[0].where",
        "{\"weights\":[{\"where\":\"a\"}]} | weights[0].weight",
        "{\"weights\":[{\"where\":\"a\",\"weight\":10001}]} | service.weight",
        "{\"weights\":[null]} | weights",
        "{\"owner\":\"a\\u0000\"} | owner",
        "{\"ownr\":\"a\"} | ownr"
      })
  void rejectsInvalidSettings(String body, String expectedText) {
    given()
        .contentType("application/json")
        .body(body)
        .put(service)
        .then()
        .statusCode(400)
        .body(containsString(expectedText));
  }
}
