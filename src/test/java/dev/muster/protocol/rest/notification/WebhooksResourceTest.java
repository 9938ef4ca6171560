package dev.muster.protocol.rest.notification;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.empty;
import static org.hamcrest.Matchers.equalTo;

import dev.muster.cluster.Await;
import dev.muster.protocol.rest.Http;
import dev.muster.protocol.rest.TokensOnly;
import dev.muster.webhook.WebhookWriter;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.http.ContentType;
import io.restassured.response.ValidatableResponse;
import io.restassured.specification.RequestSpecification;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the API only. {@code WebhookEventsIT} tests deliveries, which need a leader. */
@QuarkusTest
@TestProfile(TokensOnly.class)
class WebhooksResourceTest {
  private static final String URL = "http://127.0.0.1:1/";

  @ConfigProperty(name = "muster.data.dir")
  Path data;

  private String admin = "";
  private String name = "";
  private String namespace = "";
  private String webhook = "";

  @BeforeEach
  void createNamespace() throws IOException {
    Path file = data.resolve("admin-token");
    Await.until("the admin token exists", () -> Files.exists(file));
    admin = Files.readString(file).trim();
    Await.until("the token works", () -> admin().get(Http.API + "/access/me").statusCode() == 200);
    name = "hooks-" + Long.toString(System.nanoTime(), 36);
    namespace = Http.API + "/namespaces/" + name;
    webhook = namespace + "/webhooks/a";
    admin().put(namespace).then().statusCode(201);
  }

  @AfterEach
  void deleteNamespace() {
    admin().delete(namespace + "?force=true").then().statusCode(200);
  }

  private static RequestSpecification as(String token) {
    return given().header("Authorization", "Bearer " + token);
  }

  private RequestSpecification admin() {
    return as(admin);
  }

  private RequestSpecification json(Object body) {
    return admin().contentType(ContentType.JSON).body(body);
  }

  private ValidatableResponse put(Object body) {
    return json(body).put(webhook).then();
  }

  @Test
  void listsAQueuedTestEvent() {
    put(Map.of("url", URL, "events", List.of("rollout.halted"))).statusCode(201);
    int revision =
        admin().post(webhook + "/test").then().statusCode(200).extract().path("revision");
    admin()
        .get(webhook + "/deliveries")
        .then()
        .body("deliveries.revision", contains(revision))
        .body("deliveries.status", contains("pending"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          url    | {}
          url    | {"url": "http://127.0.0.2:1/"}
          url    | {"url": "ftp://127.0.0.1/"}
          url    | {"url": "/relative"}
          url    | {"url": "http://127.0.0.1:99999/"}
          url    | {"url": "http://127.0.0.1:1/a b"}
          url    | {"url": "http://a:b@127.0.0.1:1/"}
          events | {"url": "http://127.0.0.1:1/", "events": ["publish"]}
          events | {"url": "http://127.0.0.1:1/", "events": [null]}
          format | {"url": "http://127.0.0.1:1/", "format": "xml"}
          secret | {"url": "http://127.0.0.1:1/", "secret": "short"}
          """)
  void rejectsInvalidSettings(String field, String body) {
    put(body).statusCode(400).body("field", equalTo(field));
    admin().get(namespace + "/webhooks").then().body("webhooks", empty());
  }

  @Test
  void honorsPreconditionsAndTheLimit() {
    var body = Map.of("url", URL);
    String etag = put(body).statusCode(201).extract().header("ETag");
    put(body).statusCode(200).body("result", equalTo("unchanged"));
    admin().get(webhook).then().header("ETag", etag).body("url", equalTo(URL));
    json(body).header("If-None-Match", "*").put(webhook).then().statusCode(412);
    for (int i = 1; i < WebhookWriter.PER_NAMESPACE_MAX; i++) {
      json(body).put(webhook + i).then().statusCode(201);
    }
    json(body).put(webhook + "x").then().body("code", equalTo("limit-exceeded"));
    admin().header("If-Match", etag).delete(webhook).then().statusCode(200);
    admin().get(webhook).then().statusCode(404).body("code", equalTo("unknown-webhook"));
    admin().post(webhook + "/test").then().statusCode(404);
  }
}
