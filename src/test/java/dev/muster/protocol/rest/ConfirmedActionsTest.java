package dev.muster.protocol.rest;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.hasSize;

import io.quarkus.test.junit.QuarkusTest;
import io.restassured.response.Response;
import io.restassured.specification.RequestSpecification;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An action that carries the state that its caller saw is refused once that state has changed. */
@QuarkusTest
class ConfirmedActionsTest {
  private String namespace;
  private String url;

  @BeforeEach
  void createNamespace() {
    namespace = Http.createNamespace();
    url = Http.API + "/namespaces/" + namespace;
  }

  private static RequestSpecification json(Object body) {
    return given().contentType("application/json").body(body);
  }

  private static RequestSpecification ifMatch(int revision) {
    return given().header("If-Match", "\"" + revision + "\"");
  }

  /** Lets a new session hold the lock or wait for it, and returns the address of its claim. */
  private String claim() {
    Response session = json(Map.of("ttlSeconds", 600)).post(Http.API + "/sessions");
    String claim = url + "/locks/orders/claims/" + session.path("id");
    json(Map.of())
        .header("Muster-Session-Secret", session.<String>path("secret"))
        .put(claim + "?stay=true");
    return claim;
  }

  @Test
  void aWaiterThatHasGotTheLockKeepsIt() {
    String holder = claim();
    String next = claim();
    String last = claim();
    given().delete(holder + "?force=true").then().statusCode(200);

    given().delete(next + "?force=true&token=0").then().statusCode(412);
    given().delete(last + "?force=true&token=0").then().statusCode(200);

    given().get(next).then().body("held", equalTo(true));
    given().get(url + "/locks/orders").then().body("waiters", hasSize(0));
  }

  @Test
  void aBarrierThatWasRaisedAgainStays() {
    String barrier = url + "/barriers/start";
    int first = given().put(barrier).path("revision");
    given().delete(barrier).then().statusCode(200);
    int second = given().put(barrier).path("revision");

    ifMatch(first).delete(barrier).then().statusCode(412);
    ifMatch(second).delete(barrier).then().statusCode(200);
  }

  @Test
  void aTokenThatWasReplacedStays() {
    String tokens = Http.API + "/access/tokens";
    Map<String, Object> body = Map.of("name", namespace, "roles", List.of("reader"));
    int first = json(body).post(tokens).then().statusCode(201).extract().path("revision");
    given().delete(tokens + "/" + namespace).then().statusCode(200);
    json(body).post(tokens).then().statusCode(201);
    int listed = given().get(tokens).path("tokens.find { it.name == '%s' }.revision", namespace);

    ifMatch(first).delete(tokens + "/" + namespace).then().statusCode(412);
    ifMatch(listed).delete(tokens + "/" + namespace).then().statusCode(200);
  }

  @Test
  void aSubtreeThatHasGrownStays() {
    String node = Http.API + "/tree/" + namespace;
    String seen = given().body("a").put(node).header("Muster-Revision");
    String latest = given().body("b").put(node + "/child").header("Muster-Revision");

    given().delete(node + "?recursive=true&unchangedSince=" + seen).then().statusCode(412);
    given().delete(node + "?recursive=true&unchangedSince=" + latest).then().statusCode(200);
  }

  @Test
  void aNamespaceThatHasGrownStays() {
    Http.put(namespace, "a.txt", "a");

    given().delete(url + "?force=true&items=0&services=0").then().statusCode(412);
    given().delete(url + "?force=true&items=1&services=1").then().statusCode(412);
    given().delete(url + "?force=true&items=1&services=0").then().statusCode(200);
  }

  @Test
  void aMaintenanceStopsNoServiceThatItsPreviewDidNotName() {
    String host = Http.API + "/hosts/10.77.0.1/maintenance";
    json(Map.of("address", "10.77.0.1", "port", 80, "ttlSeconds", 600))
        .put(url + "/services/cart/instances/cart-1");

    json(Map.of("reason", "disk", "expectedWarnings", List.of())).put(host).then().statusCode(412);
    given().get(url + "/services").then().body("services[0].serving", equalTo(1));

    List<String> warnings = given().get(host + "/preview").path("warnings");
    json(Map.of("reason", "disk", "expectedWarnings", warnings)).put(host).then().statusCode(200);
    given().delete(host).then().statusCode(200);
  }
}
