package dev.muster.protocol.rest.config;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.nullValue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.protocol.rest.Http;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.path.json.JsonPath;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests searches, and listings and streams that include item contents. */
@QuarkusTest
class ConfigContentsTest {
  private static String listPath(String namespace) {
    return "/api/v1/namespaces/" + namespace + "/configs";
  }

  /** Reads all pages of a list, and adds the size of each page to {@code sizes}. */
  private static List<String> names(String path, List<Integer> sizes) {
    List<String> names = new ArrayList<>();
    String next = null;
    do {
      JsonPath page =
          given()
              .get(path + (next == null ? "" : "&cursor=" + next))
              .then()
              .statusCode(200)
              .extract()
              .jsonPath();
      names.addAll(page.getList("items.name"));
      sizes.add(page.getList("items").size());
      next = page.getString("next");
    } while (next != null);
    return names;
  }

  @Test
  void listIncludesContentsOnRequest() throws Exception {
    String namespace = Http.createNamespace();
    Http.put(namespace, "a/x", "ä1");
    Http.put(namespace, "b", "no");
    given()
        .contentType("application/octet-stream")
        .body(new byte[] {1, (byte) 0xFF})
        .put(Http.itemPath(namespace, "a/y"))
        .then()
        .statusCode(201);
    given().get(listPath(namespace) + "?prefix=a/").then().body("items[0].content", nullValue());
    var first =
        given()
            .get(listPath(namespace) + "?prefix=a/&content=true")
            .then()
            .statusCode(200)
            .body("items.name", equalTo(List.of("a/x", "a/y")))
            .body("items[0].content", equalTo("ä1"))
            .body("items[0].contentBase64", nullValue())
            .body("items[1].content", nullValue())
            .body("items[1].contentBase64", equalTo("Af8="))
            .extract();
    var poll =
        Http.getAsync(
            listPath(namespace) + "?prefix=a/&content=true",
            "If-None-Match",
            first.header("ETag"),
            "Prefer",
            "wait=50");
    Http.put(namespace, "a/x", "2");
    assertEquals(
        "2", JsonPath.from(poll.get(40, TimeUnit.SECONDS).body()).getString("items[0].content"));
    given().get(listPath(namespace) + "?content=yes").then().statusCode(400);
  }

  @Test
  void pageEndsEarlyAtContentSizeLimit() {
    String namespace = Http.createNamespace();
    List<String> expected = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      Http.put(namespace, "large-" + i, "x".repeat(1 << 20));
      expected.add("large-" + i);
    }
    List<Integer> sizes = new ArrayList<>();
    assertEquals(expected, names(listPath(namespace) + "?content=true", sizes));
    assertEquals(List.of(4, 4, 2), sizes);
    sizes.clear();
    assertEquals(expected, names(listPath(namespace) + "?limit=100", sizes));
    assertEquals(List.of(10), sizes);
  }

  @Test
  void namesAreSearched() {
    String namespace = Http.createNamespace();
    for (String name : List.of("checkout/redis.yaml", "Redis", "other", "checkout/a", "x/REDIS")) {
      Http.put(namespace, name, "a: 1");
    }
    List<Integer> sizes = new ArrayList<>();
    assertEquals(
        List.of("Redis", "checkout/redis.yaml", "x/REDIS"),
        names(listPath(namespace) + "?search=redis", sizes));
    assertEquals(
        List.of("checkout/redis.yaml"),
        names(listPath(namespace) + "?search=redis&prefix=checkout/", sizes));
    sizes.clear();
    assertEquals(
        List.of("Redis", "checkout/redis.yaml", "x/REDIS"),
        names(listPath(namespace) + "?search=redis&limit=1", sizes));
    assertEquals(List.of(1, 1, 1), sizes);
  }

  @Test
  void contentsAreSearched() {
    String namespace = Http.createNamespace();
    Http.put(namespace, "a", "url: redis://ä");
    Http.put(namespace, "b", "url: Redis");
    Http.put(namespace, "redis", "none");
    given()
        .contentType("application/octet-stream")
        .body(new byte[] {'r', 'e', 'd', 'i', 's', (byte) 0xFF})
        .put(Http.itemPath(namespace, "binary"))
        .then()
        .statusCode(201);
    List<Integer> sizes = new ArrayList<>();
    assertEquals(List.of("a"), names(listPath(namespace) + "?searchContent=redis", sizes));
    assertEquals(List.of("a"), names(listPath(namespace) + "?searchContent=ä", sizes));
    assertEquals(List.of("a", "b"), names(listPath(namespace) + "?searchContent=url:", sizes));
    assertEquals(List.of("b"), names(listPath(namespace) + "?searchContent=edis&search=b", sizes));
  }

  @Test
  void searchResumesAfterScanLimit() {
    String namespace = Http.createNamespace();
    List<String> expected = new ArrayList<>();
    for (int i = 10; i < 30; i++) {
      boolean hit = i == 10 || i == 29;
      Http.put(namespace, "large-" + i, "x".repeat((1 << 20) - 4) + (hit ? "here" : ""));
      if (hit) {
        expected.add("large-" + i);
      }
    }
    List<Integer> sizes = new ArrayList<>();
    assertEquals(expected, names(listPath(namespace) + "?searchContent=here", sizes));
    assertEquals(List.of(1, 0, 1), sizes);
  }

  @ParameterizedTest
  @ValueSource(strings = {"search=", "searchContent=", "search", "Search=x"})
  void rejectsMalformedSearches(String query) {
    given().get(listPath(Http.createNamespace()) + "?" + query).then().statusCode(400);
    given()
        .get(listPath(Http.createNamespace()) + "?search=" + "x".repeat(257))
        .then()
        .statusCode(400);
  }

  @Test
  void streamsIncludeContentsInOrder() throws Exception {
    String namespace = Http.createNamespace();
    for (String path : List.of(listPath(namespace), Http.itemPath(namespace, "a/x"))) {
      try (Socket socket = Http.connect()) {
        Http.write(
            socket,
            "GET "
                + path
                + "?content=true HTTP/1.1\r\nHost: x\r\nAccept: text/event-stream\r\n\r\n");
        Http.readUntil(socket, "bookmark");
        String text = "large " + path + " ".repeat(200_000) + "end";
        // The large event is encoded on a worker, and the next one must not overtake it.
        Http.put(namespace, "a/x", text);
        Http.put(namespace, "a/x", "small " + path);
        String events = Http.readUntil(socket, "small " + path);
        assertTrue(events.contains("\"content\":\"" + text + "\""), path);
        given().delete(Http.itemPath(namespace, "a/x")).then().statusCode(200);
        Http.readUntil(socket, "event: delete");
      }
    }
  }
}
