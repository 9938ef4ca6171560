package dev.muster.protocol.spring;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.equalTo;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.config.item.Content;
import dev.muster.protocol.rest.Http;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.response.Response;
import io.restassured.specification.RequestSpecification;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests Muster's additions to Config Server. {@code compatibility/spring} compares the two. */
@QuarkusTest
class SpringAdapterTest {
  private String namespace;

  @BeforeEach
  void createNamespace() {
    namespace = Http.createNamespace();
  }

  @Test
  void leavesPlaceholdersAndReadsScalarsAsSpringDoes() {
    put("cart.yml", "{port: '${PORT:80}', count: 3_000, mail: off, max: .inf, pin: 010}");
    Map<String, Object> expected =
        new HashMap<>(
            Map.of(
                "port", "${PORT:80}", "count", 3000, "mail", false, "max", "Infinity", "pin", 8));
    assertEquals(expected, get("cart/default").path("propertySources[0].source"));
    assertEquals(
        expected, get("cart-default.json?resolvePlaceholders=false").jsonPath().getMap(""));
    expected.put("port", "80");
    assertEquals(expected, get("cart-default.json").jsonPath().getMap(""));
  }

  @Test
  void namesSourcesSoThatTheClientKeepsTheirOrder() {
    put("application.yml", "a: 1\n---\nspring.config.activate.on-profile: dev\na: 2\n---\na: 3");
    put("application-prod.yml", "a: 4");
    put("db.yml", "a: 5");
    put("cart-prod.yml", "muster.include: db.yml, db.yml\nb: 6");
    assertEquals(
        Stream.of(
                "cart-prod.yml",
                "db.yml (profile-prod)",
                "application-prod.yml",
                "application.yml (document #2)",
                "application.yml")
            .map(name -> "muster:" + namespace.replace('-', '~') + "/" + name)
            .toList(),
        get("cart/prod").path("propertySources.name"));
  }

  @Test
  void renamesTheLegacyActivationKeyWhichCurrentClientsReject() {
    put("cart.yml", "spring.profiles: prod\na: 1");
    assertEquals(
        List.of(Map.of("spring.config.activate.on-profile", "prod", "a", 1)),
        get("cart/prod").path("propertySources.source"));
    assertEquals(List.of(), get("cart/dev").path("propertySources"));
  }

  @Test
  void readsPropertiesInTheirCharset() {
    var types =
        Map.of(
            "text/plain", StandardCharsets.UTF_8,
            "text/plain; charset=iso-8859-1", StandardCharsets.ISO_8859_1);
    for (var type : types.entrySet()) {
      given()
          .config(Http.EXACT_CONTENT_TYPE)
          .contentType(type.getKey())
          .body("a=Grüße".getBytes(type.getValue()))
          .put(Http.itemPath(namespace, "cart.properties"));
      assertEquals("a: Grüße", get("cart-default.properties").asString());
    }
  }

  @Test
  void appliesVariantsAndXmlProperties() {
    put("cart.yml", "a: 1");
    put(
        "cart.xml",
        """
        <!DOCTYPE properties SYSTEM "http://java.sun.com/dtd/properties.dtd">
        <properties><entry key="a">2</entry></properties>
        """);
    put("application.xml", "<other/>");
    given().body("a: 3").put(Http.itemPath(namespace, "cart+eu.yml") + "?labels=for.zone=eu");
    assertEquals("a: 2", get("cart-default.properties").asString());
    assertEquals(
        "a: 3",
        request().header("Muster-Labels", "zone=eu").get("cart-default.properties").asString());
  }

  @Test
  void withoutAKeyLeavesCipherValuesToTheClientAndWarns() {
    given()
        .body("a: '{cipher}00'")
        .put(Http.itemPath(namespace, "cart.yml"))
        .then()
        .body("warnings[0]", containsString("muster.spring.encrypt"));
    assertEquals("a: {cipher}00", get("cart-default.properties").asString());
    request()
        .body("a")
        .post("encrypt")
        .then()
        .statusCode(404)
        .body("message", containsString("key"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          spring.config.import: db.json | An import must end in
          muster.include: db.yml        | does not exist
          muster.include: cart.yml      | Circular
          a: &a [*a]                    | nested deeper
          a: &a {<<: *a}                | nested deeper
          a: @version@                  | line 1
          """)
  void aLayerThatCannotBeLoadedIsAnError(String content, String cause) {
    given()
        .config(Http.EXACT_CONTENT_TYPE)
        .contentType(Content.TYPE_OPAQUE)
        .body(content.getBytes(StandardCharsets.UTF_8))
        .put(Http.itemPath(namespace, "cart.yml"));
    get("cart/default").then().statusCode(422).body("message", containsString(cause));
  }

  @Test
  void labelsSelectNamespaces() {
    String branch = namespace + "-feature-x";
    given().put(Http.API + "/namespaces/" + branch).then().statusCode(201);
    Http.put(branch, "cart.yml", "a: branch");
    put("cart.yml", "a: main");
    assertEquals("a: main", get("master/cart-default.properties").asString());
    get("cart/default/feature(_)x")
        .then()
        .body("label", equalTo("feature/x"))
        .body("propertySources[0].source.a", equalTo("branch"));
  }

  @Test
  void cachedResponsesReflectChangesAndTheMediaType() {
    for (int value = 1; value <= 2; value++) {
      long revision = put("cart.yml", "a: " + value);
      get("cart/default")
          .then()
          .body("version", equalTo(Long.toString(revision)))
          .body("propertySources[0].source.a", equalTo(value));
      request()
          .accept("application/vnd.spring-cloud.config-server.v2+json")
          .get("cart/default")
          .then()
          .body("propertySources[0].source.a", equalTo(Map.of("value", value, "origin", "1:4")));
    }
  }

  @Test
  void canariesReachClientsWithoutMusterHeaders() {
    put("application.yml", "a: stable");
    String rollout = Http.API + "/namespaces/" + namespace + "/rollouts/application.yml";
    given().body("a: canary").put(rollout + "?clients=cart@127.0.0.1").then().statusCode(201);
    assertEquals("canary", get("cart/default").path("propertySources[0].source.a"));
    assertEquals("stable", get("catalog/default").path("propertySources[0].source.a"));
    assertEquals(
        "stable",
        request()
            .header("Muster-Client", "cart-2")
            .get("cart/default")
            .path("propertySources[0].source.a"));
    given().delete(rollout).then().statusCode(200);
    assertEquals("stable", get("cart/default").path("propertySources[0].source.a"));
  }

  @Test
  void servesBinaryFilesUnchanged() {
    byte[] bytes = {(byte) 0xFF, 0, '$', '{', 'a', ':', '}'};
    given()
        .config(Http.EXACT_CONTENT_TYPE)
        .contentType("application/octet-stream")
        .body(bytes)
        .put(Http.itemPath(namespace, "trust.jks"))
        .then()
        .statusCode(201);
    assertArrayEquals(bytes, get("cart/default/main/trust.jks").asByteArray());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          cart/default/absent                    | 404 | does not exist
          cart/default/a%20b                     | 404 | label
          cart/default/a,b                       | 400 | send-all-labels
          cart/default/main/absent.txt           | 404 | absent.txt
          cart.yml                               | 404 | profile
          cart/,                                 | 400 | profile
          cart/a%20b                             | 400 | profile
          a,b,c,d,e,f,g,h,i/default              | 400 | application
          cart-default.yml?resolvePlaceholders=x | 400 | resolvePlaceholders
          cart-default.yml                       | 422 | loop
          cart/default/main/cart.yml             | 422 | loop
          """)
  void reportsTheCause(String path, int status, String cause) {
    put("cart.yml", "loop: ${loop}");
    get(path)
        .then()
        .statusCode(status)
        .body("status", equalTo(status))
        .body("message", containsString(cause));
  }

  private long put(String item, String content) {
    return Http.put(namespace, item, content);
  }

  private Response get(String path) {
    return request().get(path);
  }

  private RequestSpecification request() {
    return given().urlEncodingEnabled(false).basePath("/ns/" + namespace + "/spring");
  }
}
