package dev.muster.protocol.rest;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.matchesPattern;

import io.quarkus.test.junit.QuarkusTest;
import io.restassured.response.ValidatableResponse;
import io.restassured.specification.RequestSpecification;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what a proxy or a cache between a client and the REST API sends and relies on. */
@QuarkusTest
class CachesTest {
  private String base = "";
  private String item = "";
  private String etag = "";

  @BeforeEach
  void publish() {
    String namespace = Http.createNamespace();
    base = Http.API + "/namespaces/" + namespace;
    item = Http.itemPath(namespace, "cart.yaml");
    etag = "\"" + Http.put(namespace, "cart.yaml", "pool: 1") + "\"";
  }

  private static RequestSpecification having(String tags) {
    return given().header("If-None-Match", tags);
  }

  @Test
  void responsesAreDatedAndMustBeRevalidated() {
    for (ValidatableResponse response :
        List.of(
            given().get(item).then().statusCode(200),
            having(etag).get(item).then().statusCode(304),
            given().get(base + "/configs/missing").then().statusCode(404),
            given().get(base + "/services").then().statusCode(200))) {
      response
          .header("Date", matchesPattern("\\w{3}, \\d\\d \\w{3} \\d{4} \\d\\d:\\d\\d:\\d\\d GMT"))
          .header("Cache-Control", "private, no-cache");
    }
    given()
        .header("Prefer", "return=minimal")
        .get(base + "/effective/cart")
        .then()
        .header("Cache-Control", "no-store");
  }

  @ParameterizedTest
  @ValueSource(strings = {"\"abc\"", "W/\"1-abc\"", "\"a,b\"", "\"\"", "\"99999999999999999999\""})
  void aForeignTagMatchesNothingButFailsALongPoll(String tag) {
    having(tag).get(item).then().statusCode(200).header("ETag", etag);
    having(tag + ", " + etag).get(item).then().statusCode(304);
    having(tag).header("Prefer", "wait=1").get(item).then().body("code", equalTo("invalid-etag"));
  }

  @Test
  void aWildcardMatchesWhatExistsAndDeliversNothing() {
    having("*")
        .header("Muster-Client", "cart-1")
        .get(item)
        .then()
        .statusCode(304)
        .header("ETag", etag);
    having("*").get(base + "/effective/cart").then().statusCode(304);
    having("*").get(base + "/configs/missing").then().statusCode(404);
    having("*").header("Prefer", "wait=1").get(item).then().body("code", equalTo("invalid-etag"));

    // A report is written together with the deliveries before it.
    given()
        .header("Muster-Client", "cart-2")
        .put(base + "/reports/cart.yaml?revision=" + etag.replace("\"", ""))
        .then()
        .statusCode(200);
    given().get(base + "/reports/cart.yaml").then().body("reports.client", contains("cart-2"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"1", "\"a", "\"1\", 2", "\"1\",", "\"1\", *"})
  void aMalformedListStaysAnError(String tags) {
    having(tags).get(item).then().statusCode(400).body("code", equalTo("invalid-etag"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"\"%s\"", "W/\"%s\"", "\"%s-gzip\"", "W/\"%s-gzip\"", "\"%s-br\""})
  void aTagWorksAsItWasReceived(String form) {
    String revision = etag.replace("\"", "");
    String tag = form.replace("%s", revision);
    having(tag).header("Prefer", "wait=0").get(item).then().statusCode(304);
    for (String sent : List.of(tag, tag.replace("\"", ""))) {
      given()
          .header("Muster-Client", "cart-1")
          .queryParam("revision", sent)
          .put(base + "/reports/cart.yaml")
          .then()
          .statusCode(200)
          .body("revision", equalTo(Integer.valueOf(revision)));
    }
    given()
        .header("Muster-Client", "cart-1")
        .contentType("application/json")
        .body(Map.of("reports", List.of(Map.of("name", "cart.yaml", "revision", tag))))
        .post(base + "/reports")
        .then()
        .statusCode(200);
    given().header("If-Match", tag).body("pool: 2").put(item).then().statusCode(200);
    given().header("If-Match", tag).body("pool: 3").put(item).then().statusCode(412);
  }

  @Test
  void aBatchPollTakesATagAsItWasReceived() {
    String path = base.substring(Http.API.length() + 1) + "/services";
    String tag = "W/" + given().get(base + "/services").header("ETag");
    given()
        .contentType("application/json")
        .body(Map.of("watches", List.of(Map.of("path", path, "etag", tag))))
        .post(Http.API + "/poll")
        .then()
        .body("watches[0].status", equalTo(304));
    given()
        .contentType("application/json")
        .body(Map.of("watches", List.of(Map.of("path", path, "etag", "abc"))))
        .post(Http.API + "/poll")
        .then()
        .statusCode(400)
        .body("field", equalTo("watches[0].etag"));
  }
}
