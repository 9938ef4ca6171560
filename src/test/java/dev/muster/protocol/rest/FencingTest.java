package dev.muster.protocol.rest;

import static dev.muster.protocol.rest.discovery.InstancesResourceTest.problem;
import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.equalTo;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.protocol.rest.coordination.CoordinationRequests;
import dev.muster.protocol.rest.coordination.CoordinationRequests.Client;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.response.Response;
import io.restassured.specification.RequestSpecification;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@QuarkusTest
class FencingTest {
  private CoordinationRequests requests;
  private Client one;
  private Client two;

  @BeforeEach
  void open() {
    requests = new CoordinationRequests();
    one = Client.open();
    two = Client.open();
  }

  /** A write that can be fenced. */
  interface Write {
    Response send(RequestSpecification request, String namespace);
  }

  private static Arguments write(String name, Write write) {
    return Arguments.of(name, write);
  }

  private static String namespacePath(String namespace, String rest) {
    return Http.API + "/namespaces/" + namespace + rest;
  }

  static Stream<Arguments> writes() {
    return Stream.of(
        write("put", (r, n) -> r.body("a=3").put(namespacePath(n, "/configs/app.properties"))),
        write("delete", (r, n) -> r.delete(namespacePath(n, "/configs/app.properties"))),
        write(
            "patch",
            (r, n) ->
                r.contentType("application/merge-patch+json")
                    .body("{\"a\":3}")
                    .patch(namespacePath(n, "/configs/app.json"))),
        write(
            "property",
            (r, n) -> r.body("3").put(namespacePath(n, "/properties/app.properties?key=a"))),
        write(
            "remove property",
            (r, n) -> r.delete(namespacePath(n, "/properties/app.properties?key=a"))),
        write(
            "metadata",
            (r, n) ->
                r.contentType("application/json")
                    .body("{\"owner\":\"me\"}")
                    .put(namespacePath(n, "/metadata/app.properties"))),
        write("rollback", (r, n) -> r.post(namespacePath(n, "/history/app.properties?rollback=1"))),
        write(
            "schema",
            (r, n) ->
                r.contentType("application/json")
                    .body("{\"type\":\"object\"}")
                    .put(namespacePath(n, "/schemas/app.json"))),
        write(
            "service",
            (r, n) ->
                r.contentType("application/json")
                    .body("{\"owner\":\"me\"}")
                    .put(namespacePath(n, "/services/cart"))),
        write(
            "weights",
            (r, n) ->
                r.contentType("application/json")
                    .body("{\"weights\":[{\"where\":\"zone=a\",\"weight\":5}]}")
                    .put(namespacePath(n, "/services/cart/weights"))),
        write(
            "add to a counter",
            (r, n) ->
                r.contentType("application/json")
                    .body("{\"add\":1}")
                    .post(namespacePath(n, "/counters/c"))),
        write(
            "set a counter",
            (r, n) ->
                r.contentType("application/json")
                    .body("{\"value\":7}")
                    .put(namespacePath(n, "/counters/c"))),
        write("enqueue", (r, n) -> r.body("x").post(namespacePath(n, "/queues/q/items"))),
        write("raise a barrier", (r, n) -> r.put(namespacePath(n, "/barriers/b"))));
  }

  private void prepare() {
    Http.put(requests.namespace, "app.properties", "a=1");
    Http.put(requests.namespace, "app.properties", "a=2\nb=1");
    given()
        .config(Http.EXACT_CONTENT_TYPE)
        .contentType("application/json")
        .body("{\"a\":2}")
        .put(Http.itemPath(requests.namespace, "app.json"))
        .then()
        .statusCode(201);
  }

  private long revision() {
    return Long.parseLong(
        given().get(Http.API + "/cluster?consistency=linearizable").header("Muster-Revision"));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("writes")
  void rejectsWriteWithStaleToken(String name, Write write) {
    prepare();
    long stale = requests.acquire("orders", one);
    one.request().delete(requests.claim("orders", one)).then().statusCode(200);
    long token = requests.acquire("orders", two);
    long before = revision();

    problem(write.send(fenced("orders=" + stale), requests.namespace), 412, "stale-token");
    assertEquals(before, revision());
    Response done = write.send(fenced("orders=" + token), requests.namespace);
    assertEquals(2, done.statusCode() / 100, done.asString());
  }

  private static RequestSpecification fenced(String fence) {
    return given()
        .config(Http.EXACT_CONTENT_TYPE)
        .contentType("text/plain")
        .header("Muster-Fence", fence);
  }

  @Test
  void rejectsNoOpWriteWithStaleToken() {
    prepare();
    long stale = requests.acquire("orders", one);
    one.request().delete(requests.claim("orders", one)).then().statusCode(200);
    problem(
        fenced("orders=" + stale)
            .body("a=2")
            .put(Http.itemPath(requests.namespace, "app.properties")),
        412,
        "stale-token");
  }

  @Test
  void treeWritesRequireQualifiedLockName() {
    String path = Http.API + "/tree/fenced-" + requests.namespace;
    long token = requests.acquire("orders", one);
    String fence = requests.namespace + "/locks/orders=" + token;
    fenced(fence).body("x").put(path).then().statusCode(201);
    problem(fenced("orders=" + token).body("y").put(path), 400, "invalid-fence");
    one.request().delete(requests.claim("orders", one)).then().statusCode(200);
    problem(fenced(fence).body("y").put(path), 412, "stale-token");
    problem(fenced(fence).delete(path), 412, "stale-token");
    given().delete(path).then().statusCode(200);
  }

  @Test
  void checksEveryFenceIncludingElectionTerms() {
    long token = requests.acquire("orders", one);
    long term =
        one.request().put(requests.candidate("e", one)).then().extract().jsonPath().getLong("term");
    String item = Http.itemPath(requests.namespace, "app");
    String both = "orders=" + token + ", elections/e=" + term;
    fenced(both).body("1").put(item).then().statusCode(201);
    one.request().delete(requests.candidate("e", one)).then().statusCode(200);
    fenced(both)
        .body("2")
        .put(item)
        .then()
        .statusCode(412)
        .body("code", equalTo("stale-token"))
        .body("election", equalTo("e"))
        .body("token", equalTo((int) term));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "orders",
        "orders=",
        "orders=x",
        "orders=-1",
        "=1",
        "a b=1",
        "counters/c=1",
        "a/b/c/d=1",
        "",
        "orders=1,",
        "-/locks/orders=1",
        "orders=99999999999999999999"
      })
  void rejectsMalformedFence(String fence) {
    problem(
        fenced(fence).body("1").put(Http.itemPath(requests.namespace, "app")),
        400,
        "invalid-fence");
  }

  @Test
  void rejectsFenceOnUnsupportedEndpoint() {
    RequestSpecification read = fenced("orders=1");
    problem(read.get(Http.itemPath(requests.namespace, "app")), 400, "fence-not-supported");
    problem(fenced("orders=1").delete(requests.base), 400, "fence-not-supported");
    problem(fenced("orders=1").get(Http.API + "/namespaces"), 400, "fence-not-supported");
  }

  @Test
  void tokenOfUnknownLockIsStale() {
    problem(
        fenced("nothing=1").body("1").put(Http.itemPath(requests.namespace, "app")),
        412,
        "stale-token");
  }
}
