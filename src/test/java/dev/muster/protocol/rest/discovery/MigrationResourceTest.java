package dev.muster.protocol.rest.discovery;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.not;
import static org.hamcrest.Matchers.nullValue;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.protocol.rest.Http;
import dev.muster.protocol.rest.LongPollTestBase;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.response.ValidatableResponse;
import io.restassured.specification.RequestSpecification;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how clients and instances of each protocol are identified, and the migration report. */
@QuarkusTest
class MigrationResourceTest extends LongPollTestBase {
  private String namespace;
  private String api;

  @BeforeEach
  void createNamespace() {
    namespace = Http.createNamespace();
    api = Http.API + "/namespaces/" + namespace;
  }

  @Test
  void recordsRegistrantWithoutChangingRepeatedRegistrations() {
    registerWithEureka("Java-EurekaClient/v2.0.4");
    registerWithConsul("Go-http-client/1.1");
    registerWithNacos("1.4.2");
    registerWithRest("muster-java/0.1.0", 80);
    assertRegisteredBy("cart", "eureka", "Java-EurekaClient/2.0.4");
    assertRegisteredBy("payment", "consul", "Go-http-client/1.1");
    assertRegisteredBy("search", "nacos", "Nacos-Client/1.4.2");
    assertRegisteredBy("web", "rest", "muster-java/0.1.0");

    String version = given().get(api + "/services").header("ETag");
    registerWithEureka("Java-EurekaClient/v2.0.6");
    registerWithConsul("Go-http-client/2.0");
    registerWithNacos("1.4.8");
    registerWithRest("muster-java/0.2.0", 80);
    assertEquals(version, given().get(api + "/services").header("ETag"));

    registerWithRest("muster-java/0.2.0", 81);
    assertRegisteredBy("web", "rest", "muster-java/0.2.0");
    as("curl/8").put(adapter("eureka/apps/CART/a/metadata?color=red")).then().statusCode(200);
    assertRegisteredBy("cart", "eureka", "Java-EurekaClient/2.0.4");
    for (String path : new String[] {"eureka/apps", "v1/health/service/cart"}) {
      given().get(adapter(path)).then().statusCode(200).body(not(containsString("EurekaClient")));
    }
  }

  @Test
  void listsReadersOfEveryProtocol() {
    long revision = Http.put(namespace, "cart/application.properties", "a=1");
    registerWithEureka("Java/17");
    Map.of(
            "spring", "spring/cart/default",
            "consul", "v1/kv/cart/application.properties",
            "apollo", "apollo/configfiles/json/cart/default/application",
            "eureka", "eureka/apps",
            "nacos", "nacos/v1/ns/instance/list?serviceName=cart&namespaceId=" + namespace)
        .forEach((protocol, path) -> {
          String name = namespace + "-" + protocol;
          as("lib/1.2 (x)").header("Muster-Client", name).get(adapter(path)).then().statusCode(200);
          client(name)
              .body("protocol", equalTo(protocol))
              .body("library", equalTo("lib/1.2"))
              .body("kind", equalTo("read"))
              .body("follows", equalTo(1))
              .body("behind", equalTo(0));
        });
    client(namespace + "-eureka").body("some.service", contains("*"));

    Http.put(namespace, "cart/application.properties", "a=2");
    client(namespace + "-spring")
        .body("behind", equalTo(1))
        .body("some.revision", contains((int) revision));
  }

  @Test
  void listsConsulBlockingQueryAsConnected() {
    long index = Http.put(namespace, "cart/a", "1");
    String name = namespace + "-watcher";
    var poll = Http.getAsync(adapter("v1/kv/cart/?recurse&index=" + index), "Muster-Client", name);
    awaitWaitingCalls(1);
    client(name).body("connected", equalTo(true)).body("some.prefix", contains("cart/"));
    Http.put(namespace, "cart/b", "2");
    assertEquals(200, poll.join().statusCode());
    client(name)
        .body("connected", equalTo(false))
        .body("follows", equalTo(1))
        .body("behind", equalTo(0));
  }

  @Test
  void reportsProvidersAndConsumers() {
    registerWithEureka("Java/17");
    // One consumer starts before its provider.
    as("lib/1").header("Muster-Client", "cart@a").get(adapter("v1/health/service/payment"));
    registerWithConsul("Go-http-client/1.1");
    as("lib/1").header("Muster-Client", "cart@b").get(adapter("v1/health/service/payment"));
    as("Mozilla/5.0").get(adapter("v1/health/service/payment"));
    as("Java-EurekaClient/v2.0.6")
        .header("DiscoveryIdentity-Name", "DefaultClient")
        .header("DiscoveryIdentity-Id", "10.0.0.9")
        .get(adapter("eureka/apps/delta"));

    migration("")
        .statusCode(200)
        .body(
            "totals",
            equalTo(
                Map.of(
                    "services",
                    2,
                    "servicesMoved",
                    2,
                    "onMuster",
                    2,
                    "onlyRemote",
                    0,
                    "consumers",
                    3)))
        .body("services.name", contains("cart", "payment"))
        .body("services.consumersTotal", contains(0, 2))
        .body("services[1].providers.protocol", contains("consul"))
        .body("services[1].consumers.service", contains("cart"))
        .body("services[1].consumers.clients", contains(2))
        .body("registryConsumers.client", contains("DefaultClient@10.0.0.9"))
        .body("registryConsumers[0].service", nullValue());
    String next = migration("?limit=1").extract().path("next");
    migration("?limit=1&cursor=" + next).body("services.name", contains("payment"));
    migration("?search=CAR").body("services.name", contains("cart"));
    migration("?search=" + "x".repeat(2_000)).statusCode(400);
    given().get(Http.API + "/namespaces/missing/migration").then().statusCode(404);
  }

  @Test
  void countsAProgramsPlainLookupButNotAnOperators() {
    registerWithConsul("Go-http-client/1.1");
    String instances = api + "/services/payment/instances";

    as("muster-cli").get(instances).then().statusCode(200);
    migration("").body("services.consumersTotal", contains(0));

    as("curl/8").get(instances).then().statusCode(200);
    migration("").body("services.consumersTotal", contains(1));
  }

  private ValidatableResponse migration(String query) {
    return given().get(api + "/migration" + query).then();
  }

  private static ValidatableResponse client(String name) {
    return given()
        .get(Http.API + "/clients?search=" + name)
        .then()
        .body("total", equalTo(1))
        .rootPath("clients[0]");
  }

  private void assertRegisteredBy(String service, String protocol, String library) {
    given()
        .get(api + "/services/" + service + "/instances")
        .then()
        .body(
            "instances.registeredBy",
            contains(Map.of("protocol", protocol, "address", "127.0.0.1", "library", library)));
  }

  private void registerWithEureka(String agent) {
    String instance =
        """
        {"instance": {"instanceId": "a", "app": "CART", "hostName": "cart-1", "ipAddr": "10.0.0.1",
         "port": 8080, "lastDirtyTimestamp": 1, "dataCenterInfo": {"name": "MyOwn"}}}\
        """;
    as(agent)
        .contentType("application/json")
        .body(instance)
        .post(adapter("eureka/apps/CART"))
        .then()
        .statusCode(204);
  }

  private void registerWithConsul(String agent) {
    as(agent)
        .body("{\"Name\": \"payment\", \"Port\": 80}")
        .put(adapter("v1/agent/service/register"))
        .then()
        .statusCode(200);
  }

  private void registerWithNacos(String version) {
    as("Java/17")
        .header("Client-Version", version)
        .post(
            adapter(
                "nacos/v1/ns/instance?serviceName=search&ip=10.0.0.3&port=80&namespaceId="
                    + namespace))
        .then()
        .statusCode(200);
  }

  private void registerWithRest(String agent, int port) {
    as(agent)
        .contentType("application/json")
        .body(Map.of("address", "10.0.0.4", "port", port))
        .put(api + "/services/web/instances/a");
  }

  private String adapter(String path) {
    return "/ns/" + namespace + "/" + path;
  }

  private static RequestSpecification as(String userAgent) {
    return given().header("User-Agent", userAgent);
  }
}
