package dev.muster.protocol.rest.config.history;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.hasSize;
import static org.hamcrest.Matchers.nullValue;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.ConfigLimits;
import dev.muster.protocol.rest.Http;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.response.ValidatableResponse;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

@QuarkusTest
class HistoryResourceTest {
  private static String history(String namespace, String item) {
    return "/api/v1/namespaces/" + namespace + "/history/" + item;
  }

  private static ValidatableResponse publish(
      String namespace, String item, String content, String author, String message) {
    return given()
        .config(Http.EXACT_CONTENT_TYPE)
        .queryParam("author", author)
        .queryParam("message", message)
        .contentType("text/plain")
        .body(content)
        .put(Http.itemPath(namespace, item))
        .then();
  }

  @Test
  void everyChangeCreatesARelease() {
    String namespace = Http.createNamespace();
    publish(namespace, "a/b", "one", "Ann", "first: größer")
        .statusCode(201)
        .body("release", equalTo(1));
    publish(namespace, "a/b", "two", "Bob", "").statusCode(200).body("release", equalTo(2));
    publish(namespace, "a/b", "two", "Bob", "again").body("release", nullValue());
    given().delete(Http.itemPath(namespace, "a/b") + "?author=Eve").then().statusCode(200);
    given()
        .get(history(namespace, "a/b"))
        .then()
        .statusCode(200)
        .body("releases.release", contains(3, 2, 1))
        .body("releases.action", contains("deleted", "published", "published"))
        .body("releases.author", contains("Eve", "Bob", "Ann"))
        .body("releases[2].message", equalTo("first: größer"))
        .body("releases[2].size", equalTo(3))
        .body("next", nullValue());
  }

  @Test
  void purgeKeepsOnlyTheCurrentRelease() {
    String namespace = Http.createNamespace();
    for (String item : List.of("a/b", "a")) {
      publish(namespace, item, "one", "", "").statusCode(201);
      publish(namespace, item, "two", "", "").statusCode(200);
    }
    given().header("If-Match", "\"1\"").delete(history(namespace, "a")).then().statusCode(412);
    given().header("If-None-Match", "*").delete(history(namespace, "a")).then().statusCode(412);
    given().get(history(namespace, "a")).then().body("releases.release", contains(2, 1));
    for (int i = 0; i < 2; i++) {
      given().delete(history(namespace, "a")).then().statusCode(200).body("name", equalTo("a"));
    }
    given().get(history(namespace, "a")).then().body("releases.release", contains(2));
    given().get(history(namespace, "a/b")).then().body("releases.release", contains(2, 1));
    given().get(Http.itemPath(namespace, "a")).then().body(equalTo("two"));
    publish(namespace, "a", "three", "", "").body("release", equalTo(3));
  }

  @Test
  void purgeRemovesTheHistoryOfADeletedItem() {
    String namespace = Http.createNamespace();
    publish(namespace, "a", "one", "", "").statusCode(201);
    given().delete(Http.itemPath(namespace, "a")).then().statusCode(200);
    given().delete(history(namespace, "a")).then().statusCode(200);
    given().get(history(namespace, "a")).then().statusCode(404);
    given().delete(history(namespace, "a")).then().body("code", equalTo("unknown-item"));
    given().delete(history("absent", "a")).then().body("code", equalTo("unknown-namespace"));
  }

  @Test
  void rejectsControlCharactersInAuthorAndMessage() {
    String namespace = Http.createNamespace();
    publish(namespace, "x", "one", "An\n", "")
        .statusCode(400)
        .body("code", equalTo("invalid-field"));
    publish(namespace, "x", "one", "", "a\u0000").statusCode(400).body("field", equalTo("message"));
    publish(namespace, "x", "one", "Ann", "two\nlines").statusCode(201);
  }

  @Test
  void paginatesNewestFirst() {
    String namespace = Http.createNamespace();
    for (int i = 1; i <= 5; i++) {
      Http.put(namespace, "x", "value " + i);
    }
    given()
        .get(history(namespace, "x") + "?limit=2")
        .then()
        .body("releases.release", contains(5, 4))
        .body("next", equalTo(4));
    given()
        .get(history(namespace, "x") + "?limit=9&before=4")
        .then()
        .body("releases.release", contains(3, 2, 1))
        .body("next", nullValue());
  }

  @Test
  void anOldReleaseIsReadByNumberAndByTime() {
    String namespace = Http.createNamespace();
    String before = Instant.now().minusSeconds(60).toString();
    Http.put(namespace, "x", "one");
    String first = given().get(history(namespace, "x")).then().extract().path("releases[0].at");
    Http.put(namespace, "x", "two");
    given()
        .get(Http.itemPath(namespace, "x") + "?release=1")
        .then()
        .statusCode(200)
        .header("Muster-Release", "1")
        .contentType("text/plain")
        .body(equalTo("one"));
    given()
        .get(Http.itemPath(namespace, "x") + "?at=2999-01-01T00:00:00Z")
        .then()
        .body(equalTo("two"));
    String then =
        given().get(Http.itemPath(namespace, "x") + "?at=" + first).then().extract().asString();
    assertTrue(then.equals("one") || then.equals("two"), then); // Both may share a millisecond.
    given()
        .get(Http.itemPath(namespace, "x") + "?at=" + before)
        .then()
        .statusCode(404)
        .body("code", equalTo("unknown-release"));
    for (String at :
        List.of("yesterday", "%2B999999999-12-31T23:59:59Z", "2999-01-01T00:00:00Z&release=1")) {
      given()
          .urlEncodingEnabled(false)
          .get(Http.itemPath(namespace, "x") + "?at=" + at)
          .then()
          .statusCode(400)
          .body("parameter", equalTo("at"));
    }
    given().get(Http.itemPath(namespace, "x") + "?release=9").then().statusCode(404);
  }

  @Test
  void returns304ForKnownRelease() {
    String namespace = Http.createNamespace();
    Http.put(namespace, "x", "one");
    Http.put(namespace, "x", "two");
    String path = Http.itemPath(namespace, "x") + "?release=1";
    String etag = given().get(path).header("ETag");
    given()
        .header("If-None-Match", etag)
        .get(path)
        .then()
        .statusCode(304)
        .header("ETag", etag)
        .header("Muster-Release", "1");
    given().header("If-None-Match", "\"1\"").get(path).then().statusCode(200);
  }

  @Test
  void rollbackCreatesReleaseAndRestoresDeletedItem() {
    String namespace = Http.createNamespace();
    Http.put(namespace, "x", "one");
    long second = Http.put(namespace, "x", "two");
    given()
        .header("If-Match", "\"" + (second - 1) + "\"")
        .post(history(namespace, "x") + "?rollback=1")
        .then()
        .statusCode(412);
    given()
        .header("If-Match", "\"" + second + "\"")
        .post(history(namespace, "x") + "?rollback=1&author=Ann&message=two+was+wrong")
        .then()
        .statusCode(200)
        .body("release", equalTo(3));
    given().get(Http.itemPath(namespace, "x")).then().body(equalTo("one"));
    given()
        .get(history(namespace, "x"))
        .then()
        .body("releases[0].action", equalTo("rolled-back"))
        .body("releases[0].origin", equalTo(1));
    given().delete(Http.itemPath(namespace, "x")).then().statusCode(200);
    given().get(Http.itemPath(namespace, "x")).then().statusCode(404);
    given().post(history(namespace, "x") + "?rollback=4").then().statusCode(404);
    given().post(history(namespace, "x") + "?rollback=2").then().statusCode(201);
    given().get(Http.itemPath(namespace, "x")).then().body(equalTo("two"));
    given().post(history(namespace, "x")).then().statusCode(400);
    given().post(history(namespace, "never") + "?rollback=1").then().statusCode(404);
  }

  @Test
  void encodedNamesHaveSeparateHistories() {
    String namespace = Http.createNamespace();
    Http.put(namespace, "a/b", "slash");
    Http.put(namespace, "a%252Fb", "percent");
    given().get(Http.itemPath(namespace, "a/b") + "?release=1").then().body(equalTo("slash"));
    given()
        .get(history(namespace, "a"))
        .then()
        .statusCode(404)
        .body("code", equalTo("unknown-item"));
  }

  @Test
  void prunesOldReleases() {
    String namespace = Http.createNamespace();
    for (int i = 1; i <= ConfigLimits.RETAINED_RELEASES_DEFAULT + 30; i++) {
      Http.put(namespace, "x", "value " + i);
    }
    int retained =
        given()
            .get(history(namespace, "x") + "?limit=1000")
            .then()
            .body("releases[0].release", equalTo(ConfigLimits.RETAINED_RELEASES_DEFAULT + 30))
            .extract()
            .<java.util.List<Integer>>path("releases.release")
            .size();
    assertTrue(
        retained >= ConfigLimits.RETAINED_RELEASES_DEFAULT
            && retained <= ConfigLimits.RETAINED_RELEASES_DEFAULT + 17,
        "retained " + retained);
    given().get(Http.itemPath(namespace, "x") + "?release=1").then().statusCode(404);
    given().delete("/api/v1/namespaces/" + namespace + "?force=true").then().statusCode(200);
    given().get(history(namespace, "x")).then().statusCode(404);
    given().put("/api/v1/namespaces/" + namespace).then().statusCode(201);
    given().get(history(namespace, "x")).then().statusCode(404);
    Http.put(namespace, "x", "new");
    given().get(history(namespace, "x")).then().body("releases", hasSize(1));
  }

  @Test
  void listsDeletedItemsUntilRestored() {
    String namespace = Http.createNamespace();
    for (String item : new String[] {"a/b", "c", "d", "stays"}) {
      Http.put(namespace, item, "1");
    }
    for (String item : new String[] {"a/b", "c", "d"}) {
      given().delete(Http.itemPath(namespace, item) + "?author=Eve").then().statusCode(200);
    }
    String all = Http.API + "/namespaces/" + namespace + "/history";
    String next =
        given()
            .get(all + "?deleted=true&limit=2")
            .then()
            .statusCode(200)
            .body("items.name", contains("a/b", "c"))
            .body("items[0].author", equalTo("Eve"))
            .body("items[0].release", equalTo(2))
            .body("items[0].restorable", equalTo(1))
            .extract()
            .path("next");
    given()
        .get(all + "?deleted=true&limit=2&cursor=" + next)
        .then()
        .body("items.name", contains("d"))
        .body("next", nullValue());
    given().post(history(namespace, "a/b") + "?rollback=1").then().statusCode(201);
    given().get(all + "?deleted=true").then().body("items.name", contains("c", "d"));
    given()
        .get(all)
        .then()
        .body("items.name", contains("a/b", "c", "d", "stays"))
        .body("items.deleted", contains(false, true, true, false));
    given().get(all + "?deleted=maybe").then().statusCode(400);
    given().get(Http.API + "/namespaces/none-such/history").then().statusCode(404);
  }

  @Test
  void appliesRetentionOfNamespace() {
    String namespace = Http.createNamespace();
    given()
        .contentType("application/json")
        .body("{\"history\":{\"releasesMax\":2}}")
        .put(Http.API + "/namespaces/" + namespace)
        .then()
        .statusCode(200);
    for (int i = 1; i <= 40; i++) {
      Http.put(namespace, "x", "value " + i);
    }
    int retained =
        given()
            .get(history(namespace, "x"))
            .then()
            .extract()
            .<java.util.List<Integer>>path("releases.release")
            .size();
    assertTrue(retained >= 2 && retained <= 2 + 17, "retained " + retained);
  }
}
