package dev.muster.protocol.rest.discovery;

import static dev.muster.protocol.rest.discovery.InstancesResourceTest.problem;
import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.empty;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.greaterThanOrEqualTo;
import static org.hamcrest.Matchers.nullValue;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.protocol.rest.Http;
import dev.muster.protocol.rest.LongPollTestBase;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.path.json.JsonPath;
import io.restassured.response.ValidatableResponse;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Other tests register services too, so each test searches for its own names. */
@QuarkusTest
class AllServicesResourceTest extends LongPollTestBase {
  private static final String ALL = Http.API + "/services";

  private static String instance(String namespace, String service, String id) {
    return Http.API + "/namespaces/" + namespace + "/services/" + service + "/instances/" + id;
  }

  private static void register(String namespace, String service, String id) {
    given()
        .contentType("application/json")
        .body("{\"address\":\"10.0.0.1\",\"port\":80}")
        .put(instance(namespace, service, id))
        .then()
        .statusCode(201);
  }

  private static ValidatableResponse get(String path) {
    return given().get(path).then().statusCode(200);
  }

  @Test
  void listsServicesOfAllNamespaces() {
    String one = Http.createNamespace();
    String two = Http.createNamespace();
    register(one, "every-b", "1");
    register(one, "every-a", "1");
    register(two, "every-a", "1");
    register(two, "every-a", "2");
    given().put(instance(two, "every-a", "2") + "/drain").then().statusCode(200);
    get(ALL + "?search=EVERY-")
        .body("services.namespace", contains(one, one, two))
        .body("services.name", contains("every-a", "every-b", "every-a"))
        .body("services.instances", contains(1, 1, 2))
        .body("services.passing", contains(1, 1, 1))
        .body("services.drained", contains(null, null, 1))
        .body("services[0].protected", nullValue())
        .body("total", greaterThanOrEqualTo(3))
        .body("next", nullValue());
  }

  @Test
  void ignoresZooKeeperClientsNodes() {
    Path application = Path.of("/services/dubbo-app");
    List<Change> changes =
        List.of(
            new Change.Ensure(application, NodeLifetime.persistent()),
            Change.Create.persistent(application.child("10.0.0.1:20880"), Bytes.utf8("{}")));
    store.submit(new Command.Transact(List.of(), changes)).join();
    get(ALL + "?search=20880").body("services", empty());
    get(Http.API + "/zones");
    get(Http.API + "/prometheus/sd");
    String namespace = Http.API + "/namespaces/dubbo-app";
    problem(given().get(namespace + "/services"), 404, "unknown-namespace");
    for (String path : List.of("/services/cart", "/services/cart/instances/1")) {
      problem(
          given()
              .contentType("application/json")
              .body(path.endsWith("1") ? "{\"address\":\"10.0.0.1\",\"port\":80}" : "{}")
              .put(namespace + path),
          404,
          "unknown-namespace");
    }
    problem(given().put(namespace), 409, "namespace-not-gone");
  }

  @Test
  void listsOwnerAndDescription() {
    String namespace = Http.createNamespace();
    String services = Http.API + "/namespaces/" + namespace + "/services";
    register(namespace, "told-not", "1");
    register(namespace, "told", "1");
    String etag = given().get(services).header("ETag");
    String settings =
        "{\"owner\":\"team-cart\",\"description\":\"what is in \\\"it\\\"\",\"metadata\":{\"a\":\"b\"}}";
    given()
        .contentType("application/json")
        .body(settings)
        .put(services + "/told")
        .then()
        .statusCode(201);
    given().header("If-None-Match", etag).get(services).then().statusCode(200);
    given()
        .contentType("application/json")
        .body("{\"description\":\"alone\"}")
        .put(services + "/told-alone")
        .then()
        .statusCode(201);
    for (String listing : List.of(services, ALL + "?search=told")) {
      get(listing)
          .body("services.name", contains("told", "told-alone", "told-not"))
          .body("services.owner", contains("team-cart", null, null))
          .body("services.description", contains("what is in \"it\"", "alone", null));
    }
  }

  @Test
  void countsDrainedInstances() {
    String namespace = Http.createNamespace();
    for (String id : List.of("1", "2", "3")) {
      register(namespace, "out-on-purpose", id);
    }
    given()
        .contentType("application/json")
        .body("{\"address\":\"10.9.9.9\",\"port\":80}")
        .put(instance(namespace, "out-on-purpose", "2"))
        .then()
        .statusCode(200);
    String maintenance = Http.API + "/hosts/10.9.9.9/maintenance";
    given()
        .contentType("application/json")
        .body("{\"reason\":\"new disk\"}")
        .put(maintenance)
        .then()
        .statusCode(200);
    try {
      // Instance 2 is both drained and in maintenance, and counts once.
      for (String id : List.of("1", "2")) {
        String drain = instance(namespace, "out-on-purpose", id) + "/drain";
        given().put(drain).then().statusCode(200);
      }
      get(ALL + "?search=out-on-purpose")
          .body("services.drained", contains(2))
          .body("services.passing", contains(1));
    } finally {
      given().delete(maintenance);
    }
  }

  @Test
  void filtersFailingServices() {
    String namespace = Http.createNamespace();
    String services = Http.API + "/namespaces/" + namespace + "/services";
    for (String service : List.of("ill-drained", "ill-guarded", "ill-kept", "ill-not")) {
      register(namespace, service, "1");
      register(namespace, service, "2");
    }
    get(services + "?failing=true").body("services", empty()).body("total", equalTo(4));
    given().put(instance(namespace, "ill-drained", "1") + "/drain").then().statusCode(200);
    get(services + "?failing=true").body("services", empty());
    given().put(instance(namespace, "ill-drained", "2") + "/drain").then().statusCode(200);
    Path path = Path.of("/services/" + namespace);
    Bytes protection =
        Bytes.utf8("{\"sinceMillis\":1,\"lost\":2,\"of\":3,\"threshold\":0.5,\"untilMillis\":9}");
    Map<String, String> protectedAttributes = Map.of("health", "critical", "kept", "zone");
    store
        .submit(
            new Command.Transact(
                List.of(),
                List.of(
                    new Change.Put(
                        path.resolve("ill-guarded/.guard"),
                        protection,
                        Change.attributes(Map.of())),
                    new Change.SetAttributes(
                        path.resolve("ill-kept/1"), Change.attributes(protectedAttributes)))))
        .join();
    for (String listing : List.of(services + "?failing=true", ALL + "?search=ill-&failing")) {
      get(listing)
          .body("services.name", contains("ill-drained", "ill-guarded", "ill-kept"))
          .body("services.passing", contains(0, 2, 2))
          .body("services.drained", contains(2, null, null))
          .body("services.kept", contains(null, null, 1))
          .body("services[1].protected.lost", equalTo(2));
    }
    given().delete(instance(namespace, "ill-drained", "1") + "/drain").then().statusCode(200);
    get(services + "?failing=true").body("services.name", contains("ill-guarded", "ill-kept"));
    get(services + "?failing=true&search=KEPT").body("services.name", contains("ill-kept"));
    get(services + "?failing=false&search=ill-n").body("services.name", contains("ill-not"));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 5, 6})
  void paginatesDuringConcurrentRegistrations(int limit) {
    List<String> namespaces =
        Stream.of(Http.createNamespace(), Http.createNamespace()).sorted().toList();
    String prefix = "paged-" + limit + "-";
    List<String> expected = new ArrayList<>();
    for (String namespace : namespaces) {
      for (int i = 0; i < 3; i++) {
        register(namespace, prefix + i, "1");
        expected.add(namespace + prefix + i);
      }
    }
    List<String> read = new ArrayList<>();
    String cursor = "";
    do {
      JsonPath page =
          get(ALL + "?search=" + prefix + "&limit=" + limit + cursor).extract().jsonPath();
      List<Map<String, ?>> services = page.getList("services");
      services.forEach(service -> read.add("" + service.get("namespace") + service.get("name")));
      String next = page.getString("next");
      cursor = next == null ? null : "&cursor=" + next;
      register(
          namespaces.get(0), "0" + prefix + read.size(), "1"); // Sorts before all listed services.
    } while (cursor != null);
    assertEquals(expected, read);
  }

  @Test
  void registrationWakesLongPoll() throws Exception {
    String namespace = Http.createNamespace();
    register(namespace, "polled", "1");
    String path = ALL + "?search=polled";
    String etag = given().get(path).header("ETag");
    given().header("If-None-Match", etag).get(path).then().statusCode(304);
    CompletableFuture<HttpResponse<String>> poll =
        Http.getAsync(path, "If-None-Match", etag, "Prefer", "wait=30");
    awaitWaitingCalls(1);
    register(namespace, "polled", "2");
    assertEquals(2, JsonPath.from(poll.get().body()).getInt("services[0].instances"));
  }

  @ParameterizedTest
  @CsvSource({
    "limit=0, invalid-parameter",
    "failing=perhaps, invalid-parameter",
    "search=, invalid-parameter",
    "cursor=AAAA, invalid-cursor",
    "namespace=shop, unknown-parameter"
  })
  void rejectsInvalidParameters(String query, String code) {
    problem(given().get(ALL + "?" + query), 400, code);
    String namespace = Http.API + "/namespaces/" + Http.createNamespace();
    problem(given().get(namespace + "/services?" + query), 400, code);
  }
}
