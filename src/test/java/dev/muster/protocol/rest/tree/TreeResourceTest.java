package dev.muster.protocol.rest.tree;

import static dev.muster.protocol.rest.discovery.InstancesResourceTest.problem;
import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.hasItem;
import static org.hamcrest.Matchers.nullValue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.protocol.rest.RawRequest;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.replicated.LocalStore;
import io.quarkus.test.common.http.TestHTTPResource;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.path.json.JsonPath;
import io.restassured.response.Response;
import io.restassured.specification.RequestSpecification;
import jakarta.inject.Inject;
import java.io.BufferedReader;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@QuarkusTest
class TreeResourceTest {
  @Inject LocalStore store;

  @TestHTTPResource("/")
  URI server;

  private String tree;
  private String path;

  @BeforeEach
  void createABranch(TestInfo test) {
    path = "/t" + Integer.toHexString((test.getTestMethod() + test.getDisplayName()).hashCode());
    tree = "/api/v1/tree" + path;
    Change ensure = new Change.Ensure(Path.of(path), NodeLifetime.persistent());
    store.submit(new Command.Transact(List.of(), List.of(ensure))).join();
  }

  @Test
  void writesReadsAndDeletes() {
    Response created = put("/a", "one");
    created
        .then()
        .statusCode(201)
        .body("path", equalTo(path + "/a"))
        .body("stat.version", equalTo(0))
        .body("stat.kind", equalTo("persistent"));
    Response read = given().get(tree + "/a");
    read.then()
        .statusCode(200)
        .header("ETag", created.header("ETag"))
        .header("Content-Type", "application/octet-stream")
        .header("X-Content-Type-Options", "nosniff")
        .body(equalTo("one"));
    assertEquals(0, JsonPath.from(read.header("Muster-Stat")).getInt("version"));

    Response again = put("/a", "one");
    again.then().statusCode(200).header("ETag", created.header("ETag"));
    assertEquals(again.header("Muster-Revision"), created.header("Muster-Revision"));
    put("/a", "two").then().statusCode(200).body("stat.version", equalTo(1));

    problem(
        given().header("If-Match", created.header("ETag")).delete(tree + "/a"),
        412,
        "revision-conflict");
    given().delete(tree + "/a").then().statusCode(200).body("path", equalTo(path + "/a"));
    problem(given().get(tree + "/a"), 404, "unknown-node");
    problem(given().delete(tree + "/a"), 404, "unknown-node");
  }

  @Test
  void comparesAndSets() {
    String etag = withBody("x").header("If-None-Match", "*").put(tree + "/a").header("ETag");
    problem(withBody("y").header("If-None-Match", "*").put(tree + "/a"), 412, "already-exists");
    String next = withBody("y").header("If-Match", etag).put(tree + "/a").header("ETag");
    problem(withBody("z").header("If-Match", etag).put(tree + "/a"), 412, "revision-conflict")
        .body("actual", equalTo(Integer.parseInt(next.replace("\"", ""))));
    problem(withBody("y").header("If-Match", etag).put(tree + "/a"), 412, "revision-conflict");
    withBody("y")
        .header("If-Match", next)
        .put(tree + "/a")
        .then()
        .statusCode(200)
        .header("ETag", next);
    withBody("z").header("If-Match", "*").put(tree + "/a").then().statusCode(200);
    problem(withBody("z").header("If-Match", "*").put(tree + "/b"), 404, "unknown-node");
    problem(withBody("z").header("If-Match", "\"1\"").put(tree + "/b"), 404, "unknown-node");
  }

  @Test
  void createsParentsOnlyWhenAsked() {
    problem(withBody("x").put(tree + "/a/b/c"), 409, "no-parent");
    withBody("x").put(tree + "/a/b/c?parents").then().statusCode(201);
    given().get(tree + "/a/b").then().statusCode(200).body(equalTo(""));
    problem(given().delete(tree + "/a"), 409, "not-empty");
    given().delete(tree + "/a?recursive=true").then().statusCode(200);
    problem(given().get(tree + "/a/b/c"), 404, "unknown-node");
  }

  @Test
  void numbersSequentialNodes() {
    withBody("x")
        .put(tree + "/n-?sequential=true")
        .then()
        .statusCode(201)
        .body("path", equalTo(path + "/n-0000000000"));
    withBody("x")
        .put(tree + "/n-?sequential=true")
        .then()
        .statusCode(201)
        .body("path", equalTo(path + "/n-0000000001"));
    problem(
        withBody("x").header("If-None-Match", "*").put(tree + "/n-?sequential"),
        400,
        "invalid-header");
  }

  @Test
  void createsNodesOfEveryKind() {
    withBody("")
        .put(tree + "/c?container=true")
        .then()
        .statusCode(201)
        .body("stat.kind", equalTo("container"));
    withBody("")
        .put(tree + "/t?ttlSeconds=60")
        .then()
        .statusCode(201)
        .body("stat.kind", equalTo("ttl"))
        .body("stat.ttlSeconds", equalTo(60));
    withBody("").put(tree + "/t?ttlSeconds=60").then().statusCode(200);
    problem(withBody("").put(tree + "/t?container=true"), 412, "already-exists");
    withBody("data").put(tree + "/t").then().statusCode(200).body("stat.kind", equalTo("ttl"));
    problem(withBody("").put(tree + "/x?ttlSeconds=0"), 400, "limit-exceeded");
    problem(withBody("").put(tree + "/x?ttlSeconds=9223372036854775807"), 400, "limit-exceeded");
    problem(withBody("").put(tree + "/x?ttlSeconds=-1"), 400, "invalid-parameter");
    problem(withBody("").put(tree + "/x?ttlSeconds=5&container"), 400, "invalid-parameter");
    problem(
        withBody("").header("If-Match", "*").put(tree + "/t?ttlSeconds=60"),
        400,
        "invalid-parameter");
  }

  @Test
  void ephemeralNodesNeedTheirSessionsSecret() {
    Response session = given().contentType("application/json").body("{}").post("/api/v1/sessions");
    String id = session.path("id");
    String secret = session.path("secret");
    problem(withBody("").put(tree + "/e?session=" + id), 403, "invalid-secret");
    problem(withSecret("00").put(tree + "/e?session=" + id), 403, "invalid-secret");
    problem(withSecret(secret).put(tree + "/e?session=1"), 404, "unknown-session");
    problem(withSecret(secret).put(tree + "/e?session=nonsense"), 404, "unknown-session");
    withSecret(secret)
        .put(tree + "/e?session=" + id)
        .then()
        .statusCode(201)
        .body("stat.kind", equalTo("ephemeral"))
        .body("stat.session", equalTo(id));
    problem(withBody("").put(tree + "/e/child"), 409, "ephemeral-parent");
    given().get("/api/v1/sessions/" + id).then().body("paths", hasItem(path + "/e"));
    withSecret(secret).delete("/api/v1/sessions/" + id).then().statusCode(200);
    problem(given().get(tree + "/e"), 404, "unknown-node");
  }

  @Test
  void showsStatAndChildren() {
    for (String name : List.of("c", "a", "b")) {
      put("/" + name, name);
    }
    given()
        .get(tree + "?stat=true")
        .then()
        .statusCode(200)
        .body("children", equalTo(3))
        .body("path", equalTo(path))
        .body("kind", equalTo("persistent"));
    Response first = given().get(tree + "?children=true&limit=2");
    first.then().statusCode(200).body("total", equalTo(3)).body("children[0].bytes", equalTo(1));
    assertEquals(List.of("a", "b"), first.path("children.name"));
    Response second = given().get(tree + "?children=true&cursor=" + first.path("next"));
    assertEquals(List.of("c"), second.path("children.name"));
    second.then().body("next", nullValue());
    given()
        .get("/api/v1/tree?children=true&limit=1000")
        .then()
        .statusCode(200)
        .body("path", equalTo("/"))
        .body("children.name", hasItem(path.substring(1)));
    given().get("/api/v1/tree").then().statusCode(200).header("ETag", "\"0\"");
  }

  @Test
  void longPollWaitsForCreation() throws Exception {
    given().header("If-None-Match", "\"0\"").get(tree + "/later").then().statusCode(304);
    HttpRequest request =
        HttpRequest.newBuilder(server.resolve(tree + "/later"))
            .header("If-None-Match", "\"0\"")
            .header("Prefer", "wait=30")
            .build();
    CompletableFuture<HttpResponse<String>> poll =
        HttpClient.newHttpClient().sendAsync(request, HttpResponse.BodyHandlers.ofString());
    put("/unrelated", "x");
    put("/later", "here");
    assertEquals("here", poll.get(20, TimeUnit.SECONDS).body());
  }

  @Test
  void watchesNodeChildrenOrSubtree() throws Exception {
    long from = store.local().revision();
    put("/a", "1");
    withBody("2").put(tree + "/a/b?parents");
    withBody("3").put(tree + "/a/b/c?parents");
    given().delete(tree + "/a/b/c");
    put("/a", "4");

    assertEquals(List.of("created /a", "changed /a"), watch(tree + "/a?from=" + from, 2));
    assertEquals(
        List.of("created /a", "created /a/b", "changed /a"),
        watch(tree + "/a?children=true&from=" + from, 3));
    assertEquals(
        List.of("created /a", "created /a/b", "created /a/b/c", "deleted /a/b/c", "changed /a"),
        watch(tree + "?recursive=true&from=" + from, 5));
  }

  private List<String> watch(String target, int count) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(server.resolve(target))
            .header("Accept", "text/event-stream")
            .build();
    HttpResponse<InputStream> stream =
        HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofInputStream());
    assertEquals(200, stream.statusCode());
    List<String> events = new ArrayList<>();
    try (BufferedReader lines =
        new BufferedReader(new InputStreamReader(stream.body(), StandardCharsets.UTF_8))) {
      String name = "";
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.startsWith("event: ")) {
          name = line.substring(7);
        } else if (line.startsWith("data: ") && !name.equals("bookmark")) {
          String changed = JsonPath.from(line.substring(6)).getString("path");
          assertTrue(changed.startsWith(path), changed);
          events.add(name + " " + changed.substring(path.length()));
          if (events.size() == count) {
            break;
          }
        }
      }
    }
    return events;
  }

  // Invalid input

  @ParameterizedTest
  @ValueSource(strings = {"config", "history", "services", "muster"})
  void reservedBranchesAreReadOnly(String branch) {
    String target = "/api/v1/tree/" + branch;
    for (String below : List.of("", "/x", "/x/y")) {
      problem(withBody("x").put(target + below + "?parents"), 403, "reserved-branch")
          .body("branch", equalTo("/" + branch));
      problem(withBody("x").put(target + below), 403, "reserved-branch");
      problem(given().delete(target + below + "?recursive"), 403, "reserved-branch");
    }
    Change ensure = new Change.Ensure(Path.of("/" + branch), NodeLifetime.persistent());
    store.submit(new Command.Transact(List.of(), List.of(ensure))).join();
    given().get(target).then().statusCode(200);
    put("/" + branch, "x").then().statusCode(201);
    withBody("x").put("/api/v1/tree/" + branch + "x").then().statusCode(201);
    given().delete("/api/v1/tree/" + branch + "x").then().statusCode(200);
  }

  @ParameterizedTest
  @CsvSource({
    "/a/../b, dot-segment",
    "/%2e%2E/b, dot-segment",
    "/., dot-segment",
    "//b, empty-segment",
    "/b/, empty-segment",
    "/a%2F..%2Fb, dot-segment",
    "/a%2F%2Fb, empty-segment",
    "/a;b, path-parameters",
    "/%FF, invalid-utf8",
    "/%C0%AE, invalid-utf8",
    "/a%0Ab, invalid-character",
    "/a%7Fb, invalid-character",
    "/%EF%BF%BF, invalid-path"
  })
  void rejectsMalformedPaths(String tail, String code) throws Exception {
    for (String method : List.of("GET ", "PUT ", "DELETE ")) {
      String response = RawRequest.send(server, method + tree + tail);
      assertTrue(response.startsWith("HTTP/1.1 400 "), response);
      assertTrue(response.contains("\"code\":\"" + code + "\""), response);
    }
  }

  @Test
  void acceptsUnusualValidNames() {
    withBody("x")
        .put(tree + "/%C3%BC%20%3B%25")
        .then()
        .statusCode(201)
        .body("path", equalTo(path + "/ü ;%"));
    given()
        .urlEncodingEnabled(false)
        .get(tree + "/%C3%BC%20%3B%25")
        .then()
        .statusCode(200)
        .body(equalTo("x"));
  }

  @Test
  void decodesThePathExactlyOnce() {
    withBody("x")
        .put(tree + "/a%2Fb+c%252F?parents=true")
        .then()
        .statusCode(201)
        .body("path", equalTo(path + "/a/b+c%2F"));
  }

  @Test
  void enforcesTreeLimits() {
    problem(withBody("x").put(tree + "/" + "x".repeat(4_100)), 400, "limit-exceeded")
        .body("limit", equalTo("path.bytes"));
    problem(withBody("x").put(tree + "/x".repeat(32)), 400, "limit-exceeded")
        .body("limit", equalTo("path.depth"));
    problem(
        given()
            .contentType("application/octet-stream")
            .body(new byte[(1 << 20) + 1])
            .put(tree + "/x"),
        413,
        "body-too-large");
    byte[] largest = new byte[1 << 20];
    given()
        .contentType("application/octet-stream")
        .body(largest)
        .put(tree + "/x")
        .then()
        .statusCode(201);
    assertEquals(largest.length, given().get(tree + "/x").asByteArray().length);
    given().delete(tree + "/x").then().statusCode(200);
  }

  @Test
  void rejectsRootDeletionAndInvalidParameters() {
    problem(given().delete("/api/v1/tree?recursive"), 403, "protected-path");
    problem(given().delete(tree + "?recursiv"), 400, "unknown-parameter");
    problem(given().delete(tree + "?recursive=maybe"), 400, "invalid-parameter");
    problem(given().get(tree + "?limit=5&stat=true&depth=3"), 400, "unknown-parameter");
    problem(given().get(tree + "?children&limit=1001"), 400, "invalid-parameter");
    problem(given().header("If-None-Match", "*").delete(tree), 400, "invalid-header");
    problem(withBody("x").header("If-Match", "1").put(tree + "/x"), 400, "invalid-etag");
  }

  private Response put(String name, String data) {
    return withBody(data).put(tree + name);
  }

  private static RequestSpecification withSecret(String secret) {
    return withBody("").header("Muster-Session-Secret", secret);
  }

  private static RequestSpecification withBody(String data) {
    return given()
        .urlEncodingEnabled(false)
        .contentType("application/octet-stream")
        .body(data.getBytes(StandardCharsets.UTF_8));
  }
}
