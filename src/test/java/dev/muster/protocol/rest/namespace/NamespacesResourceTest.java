package dev.muster.protocol.rest.namespace;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.greaterThan;
import static org.hamcrest.Matchers.hasItem;
import static org.hamcrest.Matchers.hasKey;
import static org.hamcrest.Matchers.not;
import static org.hamcrest.Matchers.oneOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import dev.muster.config.transfer.Zips;
import dev.muster.protocol.rest.Http;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.path.json.JsonPath;
import io.restassured.response.Response;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

@QuarkusTest
class NamespacesResourceTest {
  private static final String ALL = "/api/v1/namespaces";

  @Test
  void theDefaultNamespaceIsCreatedOnFirstUse() {
    String namespace = ALL + "/default";
    List<Supplier<Response>> uses =
        List.of(
            () ->
                given()
                    .contentType("application/yaml")
                    .body("a: 1".getBytes(StandardCharsets.UTF_8))
                    .put(namespace + "/configs/a.yaml"),
            () ->
                given()
                    .contentType("application/json")
                    .body("{\"address\":\"10.0.0.1\",\"port\":80}")
                    .put(namespace + "/services/cart/instances/a"),
            () -> given().get(namespace + "/effective/cart"),
            () -> given().get(namespace + "/services"));
    for (Supplier<Response> use : uses) {
      given().delete(namespace + "?force=true");
      given().get(namespace).then().statusCode(404);
      use.get().then().statusCode(oneOf(200, 201));
      given().get(namespace).then().statusCode(200);
    }
  }

  @Test
  void putIsIdempotent() {
    Response created =
        given()
            .contentType("application/json")
            .body("{\"description\":\"the shop\"}")
            .put(ALL + "/shop");
    created.then().statusCode(201).body("result", equalTo("created"));
    String etag = created.header("ETag");
    String revision = created.header("Muster-Revision");
    given()
        .contentType("application/json")
        .body("{\"description\":\"the shop\"}")
        .put(ALL + "/shop")
        .then()
        .statusCode(200)
        .header("ETag", etag)
        .body("result", equalTo("unchanged"));
    given()
        .get(ALL + "/shop")
        .then()
        .statusCode(200)
        .header("ETag", etag)
        .header("Muster-Revision", revision)
        .body("description", equalTo("the shop"));
    given().put(ALL + "/shop").then().statusCode(200).body("result", equalTo("unchanged"));
    given()
        .contentType("application/json")
        .body("{}")
        .put(ALL + "/shop")
        .then()
        .statusCode(200)
        .body("result", equalTo("unchanged"));
    given()
        .contentType("application/json")
        .body("{\"description\":\"\"}")
        .put(ALL + "/shop")
        .then()
        .statusCode(200)
        .body("result", equalTo("replaced"));
    given().get(ALL + "/shop").then().body("description", equalTo(""));
  }

  @Test
  void enforcesPreconditions() {
    given().header("If-Match", "*").put(ALL + "/cond").then().statusCode(412);
    given().header("If-None-Match", "*").put(ALL + "/cond").then().statusCode(201);
    given()
        .header("If-None-Match", "*")
        .put(ALL + "/cond")
        .then()
        .statusCode(412)
        .body("code", equalTo("already-exists"));
    given()
        .header("If-Match", "\"1\"")
        .delete(ALL + "/cond")
        .then()
        .statusCode(412)
        .body("code", equalTo("revision-conflict"));
    given().delete(ALL + "/cond").then().statusCode(200);
  }

  @Test
  void deletingNonEmptyNamespaceRequiresForce() {
    String name = Http.createNamespace();
    Http.put(name, "a/b", "x");
    given()
        .delete(ALL + "/" + name)
        .then()
        .statusCode(409)
        .body("code", equalTo("namespace-not-empty"));
    given().delete(ALL + "/" + name + "?force=maybe").then().statusCode(400);
    given().delete(ALL + "/" + name + "?force=true").then().statusCode(200);
    given().get(ALL + "/" + name).then().statusCode(404).body("code", equalTo("unknown-namespace"));
    given()
        .get(Http.itemPath(name, "a/b"))
        .then()
        .statusCode(404)
        .body("code", equalTo("unknown-namespace"));
    given().delete(ALL + "/" + name).then().statusCode(404);
  }

  @Test
  void deletingRestorableItemsRequiresForce() {
    String name = Http.createNamespace();
    Http.put(name, "a", "x");
    given().delete(Http.itemPath(name, "a")).then().statusCode(200);
    given()
        .delete(ALL + "/" + name)
        .then()
        .statusCode(409)
        .body("code", equalTo("namespace-not-empty"));
    given().post(Http.API + "/namespaces/" + name + "/history/a?rollback=1").then().statusCode(201);
    given().delete(ALL + "/" + name + "?force=true").then().statusCode(200);
  }

  @Test
  void deletesTenThousandItemsAndFreesTheName() {
    String name = Http.createNamespace();
    String[] files = new String[20_000];
    for (int i = 0; i < files.length; i += 2) {
      files[i] = "x" + i;
      files[i + 1] = "";
    }
    given()
        .contentType("application/octet-stream")
        .body(Zips.of(files))
        .post(ALL + "/" + name + "/import")
        .then()
        .statusCode(200)
        .body("created", equalTo(10_000));
    given().delete(ALL + "/" + name + "?force=true").then().statusCode(200);
    given().get(ALL + "/" + name).then().statusCode(404);
    given()
        .get(ALL + "/" + name + "/history")
        .then()
        .statusCode(404)
        .body("code", equalTo("unknown-namespace"));
    given().put(ALL + "/" + name).then().statusCode(201);
    given().get(ALL + "/" + name + "/history").then().body("items.size()", equalTo(0));
  }

  @Test
  void paginatesTheList() {
    List<String> created = new ArrayList<>();
    for (int i = 0; i < 7; i++) {
      created.add("page-" + i);
      given().put(ALL + "/page-" + i).then().statusCode(201);
    }
    List<String> listed = new ArrayList<>();
    String next = null;
    do {
      JsonPath page =
          given()
              .queryParams(next == null ? Map.of() : Map.of("cursor", next))
              .get(ALL + "?limit=3")
              .jsonPath();
      List<String> names = page.getList("namespaces.name");
      assertTrue(names.size() <= 3);
      listed.addAll(names);
      next = page.getString("next");
    } while (next != null);
    assertEquals(listed.stream().sorted().distinct().toList(), listed);
    assertTrue(listed.containsAll(created), listed.toString());
  }

  @Test
  void listIncludesCountsOnRequest() {
    String name = "a-counted"; // It is on the first page, however many other tests have created.
    given().put(ALL + "/" + name).then().statusCode(201);
    Http.put(name, "a", "x");
    Http.put(name, "a/b/c", "x");
    Http.put(name, "gone", "x");
    given().delete(Http.itemPath(name, "gone")).then().statusCode(200);
    given()
        .contentType("application/json")
        .body("{\"address\":\"10.0.0.1\",\"port\":80}")
        .put(ALL + "/" + name + "/services/s/instances/1")
        .then()
        .statusCode(201);
    String entry = "namespaces.find { it.name == '" + name + "' }";
    Response counted = given().get(ALL + "?counts=true&limit=1000");
    counted
        .then()
        .statusCode(200)
        .body(entry + ".items", equalTo(2))
        .body(entry + ".services", equalTo(1));
    assertNull(counted.header("ETag"), "counts change without a new list revision");
    Http.put(name, "d", "x");
    given().get(ALL + "?counts=true&limit=1000").then().body(entry + ".items", equalTo(3));
    given().get(ALL + "?limit=1000").then().body(entry, not(hasKey("items")));
  }

  @Test
  void reportsAndEnforcesQuota() {
    String name = Http.createNamespace();
    given()
        .contentType("application/json")
        .body("{\"itemsMax\":1,\"bytesMax\":100000}")
        .put(ALL + "/" + name)
        .then()
        .statusCode(200);
    Http.put(name, "a", "x");
    given()
        .get(ALL + "/" + name + "?counts=true")
        .then()
        .body("itemsMax", equalTo(1))
        .body("bytesMax", equalTo(100_000))
        .body("items", equalTo(1))
        .body("bytes", greaterThan(500));
    given()
        .contentType("text/plain")
        .body("x")
        .put(Http.itemPath(name, "b"))
        .then()
        .statusCode(507)
        .body("code", equalTo("namespace-full"))
        .body("limit", equalTo("itemsMax"))
        .body("max", equalTo(1))
        .body("actual", equalTo(1));
  }

  @Test
  void rejectsInvalidParameters() {
    for (String limit : List.of("0", "-1", "1001", "99999999999999999999", "x", "", "1.5")) {
      given()
          .get(ALL + "?limit=" + limit)
          .then()
          .statusCode(400)
          .body("code", equalTo("invalid-parameter"))
          .body("parameter", equalTo("limit"));
    }
    given()
        .get(ALL + "?limt=3")
        .then()
        .statusCode(400)
        .body("code", equalTo("unknown-parameter"))
        .body("parameter", equalTo("limt"));
    given().get(ALL + "?limit=3&limit=4").then().body("code", equalTo("repeated-parameter"));
    given().get(ALL + "?cursor=%21").then().body("code", equalTo("invalid-cursor"));
    given().get(ALL + "?consistency=strong").then().body("code", equalTo("invalid-parameter"));
    given().get(ALL + "?consistency=linearizable").then().statusCode(200);
  }

  @Test
  void validatesNames() {
    given()
        .put(ALL + "/" + "x".repeat(129))
        .then()
        .statusCode(400)
        .body("code", equalTo("invalid-name"));
    given().put(ALL + "/-x").then().statusCode(400);
    given().put(ALL + "/A.b_c-1").then().statusCode(201);
    given().get(ALL + "?limit=1000").then().body("namespaces.name", hasItem("A.b_c-1"));
  }

  @Test
  void rejectsUnsupportedMethodAndIgnoresAccept() {
    given()
        .post(ALL + "/x")
        .then()
        .statusCode(405)
        .contentType("application/problem+json")
        .body("code", equalTo("method-not-allowed"));
    given()
        .accept("application/xml")
        .get(ALL)
        .then()
        .statusCode(200) // Accept only chooses between JSON and a stream.
        .contentType("application/json");
    given().get("/api/v1/ping").then().statusCode(200).body("pong", equalTo(true));
  }

  @Test
  void invalidPathsAndMethodsDoNotAddMetricLabels() {
    given()
        .urlEncodingEnabled(false)
        .get("/api/v1/namespaces/only-here%2f9")
        .then()
        .statusCode(400);
    given().request("INVENTED", "/api/v1/ping").then().statusCode(405);
    // Requests are counted after the response is sent.
    Await.until("the first is counted", () -> metrics().contains("uri=\"/refused\""));
    Await.until("the second is counted", () -> metrics().contains("method=\"OTHER\""));
    String metrics = metrics();
    assertFalse(metrics.contains("only-here"), metrics);
    assertFalse(metrics.contains("INVENTED"), metrics);
  }

  private static String metrics() {
    return given().get("/q/metrics").then().statusCode(200).extract().asString();
  }

  @Test
  void partialUpdatesPreserveRetention() {
    String namespace = ALL + "/" + Http.createNamespace();
    given()
        .get(namespace)
        .then()
        .body("history.releasesMax", equalTo(100))
        .body("history.deletedDays", equalTo(30))
        .body("history", org.hamcrest.Matchers.hasEntry("days", null));
    put(namespace, "{\"history\":{\"releasesMax\":5,\"days\":90}}").statusCode(200);
    put(namespace, "{\"description\":\"d\",\"history\":{\"deletedDays\":7}}").statusCode(200);
    put(namespace, "{\"description\":\"d\",\"history\":{\"deletedDays\":7}}")
        .body("result", equalTo("unchanged"));
    given()
        .get(namespace)
        .then()
        .body("history.releasesMax", equalTo(5))
        .body("history.days", equalTo(90))
        .body("history.deletedDays", equalTo(7));
    put(namespace, "{\"description\":\"d\",\"history\":{\"days\":null}}").statusCode(200);
    given()
        .get(namespace)
        .then()
        .body("history.releasesMax", equalTo(5))
        .body("history", org.hamcrest.Matchers.hasEntry("days", null));
  }

  @Test
  void rejectsInvalidRetention() {
    String namespace = ALL + "/" + Http.createNamespace();
    for (String limit : List.of("releasesMax", "days", "deletedDays")) {
      for (String value : List.of("0", "99999", "-1")) {
        put(namespace, "{\"history\":{\"" + limit + "\":" + value + "}}")
            .statusCode(400)
            .body("code", equalTo("limit-exceeded"))
            .body("limit", equalTo("history." + limit));
      }
    }
    for (String value : List.of("\"7\"", "1.5", "true", "[]")) {
      put(namespace, "{\"history\":{\"days\":" + value + "}}")
          .statusCode(400)
          .body("code", equalTo("invalid-field"))
          .body("field", equalTo("history.days"));
    }
    put(namespace, "{\"history\":{\"months\":1}}")
        .statusCode(400)
        .body("code", equalTo("unknown-field"));
  }

  private static io.restassured.response.ValidatableResponse put(String namespace, String json) {
    return given().contentType("application/json").body(json).put(namespace).then();
  }
}
