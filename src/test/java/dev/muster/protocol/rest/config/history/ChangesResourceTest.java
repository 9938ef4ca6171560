package dev.muster.protocol.rest.config.history;

import static dev.muster.protocol.rest.discovery.InstancesResourceTest.problem;
import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.empty;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.matchesPattern;
import static org.hamcrest.Matchers.notNullValue;
import static org.hamcrest.Matchers.nullValue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.protocol.rest.Http;
import dev.muster.protocol.rest.LongPollTestBase;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.path.json.JsonPath;
import io.restassured.response.ValidatableResponse;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Other tests write to the same store, so each test filters by its own author. */
@QuarkusTest
class ChangesResourceTest extends LongPollTestBase {
  private static final String CHANGES = Http.API + "/changes";

  private static void put(String namespace, String item, String author, String message) {
    given()
        .config(Http.EXACT_CONTENT_TYPE)
        .contentType("text/plain")
        .body((item + message).getBytes(java.nio.charset.StandardCharsets.UTF_8))
        .put(Http.itemPath(namespace, item) + "?author=" + author + "&message=" + message)
        .then()
        .extract();
  }

  private static ValidatableResponse get(String query) {
    return given().get(CHANGES + "?" + query).then().statusCode(200);
  }

  @Test
  void listsNewestFirstAcrossNamespaces() {
    String one = Http.createNamespace();
    String two = Http.createNamespace();
    put(one, "a/b", "fay", "first");
    put(two, "c", "fay", "second");
    given().delete(Http.itemPath(one, "a/b") + "?author=fay").then().statusCode(200);
    given()
        .post(Http.API + "/namespaces/" + one + "/history/a/b?rollback=1&author=fay")
        .then()
        .statusCode(201);
    get("author=fay")
        .header("ETag", matchesPattern("\"[0-9]+\""))
        .body("changes.namespace", contains(one, one, two, one))
        .body("changes.name", contains("a/b", "a/b", "c", "a/b"))
        .body("changes.release", contains(3, 2, 1, 1))
        .body("changes.action", contains("rolled-back", "deleted", "published", "published"))
        .body("changes.message", contains("", "", "second", "first"))
        .body("changes.contentType", contains("text/plain", "", "text/plain", "text/plain"))
        .body("changes.size", contains(8, 0, 7, 8))
        .body("changes[0].origin", equalTo(1))
        .body("changes[0].at", matchesPattern("[0-9]{4}-.*Z"))
        .body("changes[0].revision", notNullValue())
        .body("next", nullValue());
  }

  @Test
  void findsByNamespacePrefixAuthorAndText() {
    String one = Http.createNamespace();
    String two = Http.createNamespace();
    put(one, "shop/cart", "gil", "one");
    put(one, "shop/pay", "gil", "CARTs");
    put(one, "other", "gil", "x");
    put(one, "other", "hal", "y");
    put(two, "shop/cart", "gil", "z");
    get("namespace=" + one).body("changes.message", contains("y", "x", "CARTs", "one"));
    get("namespace=" + one + "&prefix=shop/").body("changes.message", contains("CARTs", "one"));
    get("namespace=" + one + "&author=hal").body("changes.message", contains("y"));
    get("author=gil&search=Cart").body("changes.message", contains("z", "CARTs", "one"));
    get("author=gil&search=nowhere").body("changes", empty()).body("next", nullValue());
  }

  @Test
  void pagesAreStableDuringConcurrentWrites() {
    String namespace = Http.createNamespace();
    List<String> expected = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      put(namespace, "i" + i % 3, "ida", "m" + i);
      expected.add(0, "m" + i);
    }
    List<String> read = new ArrayList<>();
    String cursor = "";
    do {
      JsonPath page = get("author=ida&limit=3" + cursor).extract().jsonPath();
      List<String> messages = page.getList("changes.message");
      assertTrue(messages.size() <= 3, messages.toString());
      read.addAll(messages);
      String next = page.getString("next");
      cursor = next == null ? null : "&cursor=" + next;
      put(namespace, "i" + read.size() % 3, "ida", "later" + read.size());
    } while (cursor != null);
    assertEquals(expected, read);
  }

  @Test
  void pollReturnsOnNextChange() throws Exception {
    String namespace = Http.createNamespace();
    put(namespace, "a", "jo", "before");
    String path = CHANGES + "?namespace=" + namespace;
    String etag = given().get(path).header("ETag");
    given().header("If-None-Match", etag).get(path).then().statusCode(304);
    CompletableFuture<HttpResponse<String>> poll =
        Http.getAsync(path, "If-None-Match", etag, "Prefer", "wait=30");
    awaitWaitingCalls(1);
    put(namespace, "b", "jo", "after");
    HttpResponse<String> response = poll.get();
    assertEquals(200, response.statusCode());
    assertEquals("after", JsonPath.from(response.body()).getString("changes[0].message"));
  }

  @Test
  void omitsChangesOfDeletedNamespace() {
    String namespace = Http.createNamespace();
    put(namespace, "a", "kim", "x");
    get("author=kim").body("changes.name", contains("a"));
    given().delete(Http.API + "/namespaces/" + namespace + "?force=true").then().statusCode(200);
    get("author=kim").body("changes", empty());
    problem(given().get(CHANGES + "?namespace=" + namespace), 404, "unknown-namespace");
  }

  @ParameterizedTest
  @CsvSource({
    "limit=0, invalid-parameter",
    "limit=1001, invalid-parameter",
    "namespace=-x, invalid-parameter",
    "search=, invalid-parameter",
    "cursor=AAAA, invalid-cursor",
    "before=3, unknown-parameter",
    "author=a&author=b, repeated-parameter"
  })
  void rejectsInvalidParameters(String query, String code) {
    problem(given().get(CHANGES + "?" + query), 400, code);
  }

  @Test
  void rejectsCursorOfAnotherQuery() {
    String namespace = Http.createNamespace();
    put(namespace, "a", "lea", "x");
    put(namespace, "a", "lea", "y");
    String next = get("author=lea&limit=1").extract().path("next");
    problem(given().get(CHANGES + "?limit=1&cursor=" + next), 400, "invalid-cursor");
  }
}
