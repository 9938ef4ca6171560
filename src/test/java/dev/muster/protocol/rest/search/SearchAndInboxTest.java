package dev.muster.protocol.rest.search;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.empty;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.notNullValue;
import static org.hamcrest.Matchers.nullValue;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.cluster.Await;
import dev.muster.protocol.rest.Http;
import dev.muster.protocol.rest.TokensOnly;
import dev.muster.service.RequestLimits;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.http.ContentType;
import io.restassured.path.json.JsonPath;
import io.restassured.response.ValidatableResponse;
import io.restassured.specification.RequestSpecification;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the endpoints whose results span namespaces and depend on the caller's permissions. */
@QuarkusTest
@TestProfile(TokensOnly.class)
class SearchAndInboxTest {
  @ConfigProperty(name = "muster.data.dir")
  Path data;

  private String admin;

  @BeforeEach
  void signIn() throws IOException {
    Path file = data.resolve("admin-token");
    Await.until("the admin token exists", () -> Files.exists(file));
    admin = Files.readString(file).trim();
    Await.until("the token works", () -> as(admin).get("/access/me").statusCode() == 200);
  }

  private static RequestSpecification as(String token) {
    return given()
        .basePath(Http.API)
        .config(Http.EXACT_CONTENT_TYPE)
        .header("Authorization", "Bearer " + token);
  }

  private void put(String path, Object body) {
    var request = body instanceof String ? as(admin) : as(admin).contentType(ContentType.JSON);
    request.body(body).put(path).then().statusCode(201);
  }

  private String token(String name, String verbs, String... resources) {
    var grants =
        Arrays.stream(resources)
            .map(on -> Map.of("verbs", verbs.split(","), "on", "/namespaces/" + on))
            .toList();
    put("/access/roles/" + name, Map.of("grants", grants));
    return as(admin)
        .contentType(ContentType.JSON)
        .body(Map.of("name", name, "roles", List.of(name)))
        .post("/access/tokens")
        .path("token");
  }

  /** Reads all pages, one result at a time. */
  private static List<String> search(String token, String text) {
    List<String> found = new ArrayList<>();
    String cursor = null;
    do {
      var request = as(token).queryParams("q", text, "limit", 1);
      JsonPath page =
          (cursor == null ? request : request.queryParam("cursor", cursor))
              .get("/search")
              .jsonPath();
      found.addAll(page.getList("items.collect { it.namespace + ':' + it.item }"));
      found.addAll(page.getList("instances.collect { it.namespace + ':' + it.service + it.id }"));
      cursor = page.getString("next");
    } while (cursor != null);
    return found;
  }

  @Test
  void searchReturnsEachReadableMatchOnce() {
    for (String namespace : List.of("/namespaces/find-a", "/namespaces/find-b")) {
      put(namespace, Map.of());
      put(namespace + "/configs/db.yaml", "host: 10.9.8.7");
      put(namespace + "/configs/web/db.yaml", "host: 10.9.8.7");
      put(namespace + "/configs/web/secret.yaml?secret=true", "host: 10.9.8.7");
      for (String instance : List.of("db/instances/1", "web/instances/1", "web/instances/2")) {
        put(namespace + "/services/" + instance, Map.of("address", "10.9.8.7", "port", 80));
      }
    }
    String reader =
        token("finder", "read,reveal", "find-a/configs/web", "find-a/services/web", "find-b");
    assertEquals(
        List.of(
            "find-a:web/db.yaml",
            "find-a:web1",
            "find-a:web2",
            "find-b:db.yaml",
            "find-b:web/db.yaml",
            "find-b:db1",
            "find-b:web1",
            "find-b:web2"),
        search(reader, "10.9.8.7"));
    assertEquals(List.of(), search(token("find-writer", "publish", "find-a"), "10.9.8.7"));
    as(reader)
        .get("/search?namespace=find-a&q=.7:80")
        .then()
        .body("instances.address.before", contains("10.9.8", "10.9.8"));
  }

  @Test
  void searchStopsAtTheScanLimitAndResumes() {
    put("/namespaces/find-large", Map.of());
    String megabyte = "x".repeat(1 << 20);
    for (int i = 0; i < RequestLimits.SEARCH_BYTES_MAX / megabyte.length(); i++) {
      put("/namespaces/find-large/configs/" + i + ".txt", megabyte);
    }
    put("/namespaces/find-large/configs/last.txt", "needle");
    String query = "/search?namespace=find-large&q=needle";
    String next =
        as(admin)
            .get(query)
            .then()
            .body("items", empty(), "next", notNullValue())
            .extract()
            .path("next");
    as(admin)
        .get(query + "&cursor=" + next)
        .then()
        .body("items.item", contains("last.txt"), "next", nullValue());
    as(admin).delete("/namespaces/find-large?force=true").then().statusCode(200);
  }

  @Test
  void searchRejectsBadInput() {
    as(admin).get("/search").then().statusCode(400).body("parameter", equalTo("q"));
    as(admin).get("/search?q=" + "x".repeat(257)).then().statusCode(400);
    as(admin).get("/search?q=x&cursor=abc").then().body("code", equalTo("invalid-cursor"));
    as(admin).get("/search?q=x&namespace=find-none").then().statusCode(404);
  }

  @Test
  void inboxFollowsARequestThroughItsReview() {
    put("/namespaces/inbox", Map.of("approvals", 2));
    String ann = token("inbox-ann", "read,publish,approve", "inbox");
    String bob = token("inbox-bob", "read,publish,approve", "inbox");
    String web = token("inbox-web", "read,approve", "inbox/configs/web");
    String reader = token("inbox-reader", "read", "inbox");
    String requests = "/namespaces/inbox/change-requests";
    for (String other : List.of("web/b.txt", "db.txt")) {
      var changes =
          List.of(
              Map.of("item", "web/a.txt", "content", "a"), Map.of("item", other, "content", "b"));
      as(ann)
          .contentType(ContentType.JSON)
          .body(Map.of("changes", changes))
          .post(requests)
          .then()
          .statusCode(201);
    }
    inbox(ann).body("own.number", contains(1, 2), "toReview", empty());
    inbox(bob).body("toReview.number", contains(1, 2), "own", empty());
    inbox(web).body("toReview.number", contains(1), "toReview[0].itemCount", equalTo(2));
    inbox(reader).body("toReview", empty());

    as(bob).post(requests + "/1?action=approve&version=1").then().statusCode(200);
    inbox(bob).body("toReview.number", contains(2), "toPublish", empty());
    inbox(web).body("toReview.approvals", contains(1));

    as(web).post(requests + "/1?action=approve&version=1").then().statusCode(200);
    inbox(bob).body("toPublish.number", contains(1));
    inbox(web).body("toReview", empty(), "toPublish", empty());

    as(bob).post(requests + "/1?action=publish").then().statusCode(200);
    inbox(ann).body("own.number", contains(2));
  }

  private static ValidatableResponse inbox(String token) {
    return as(token).get("/inbox").then().statusCode(200);
  }
}
