package dev.muster.protocol.rest.config.review;

import static io.restassured.RestAssured.given;

import dev.muster.cluster.Await;
import dev.muster.protocol.rest.Http;
import io.restassured.http.ContentType;
import io.restassured.response.ValidatableResponse;
import io.restassured.specification.RequestSpecification;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.junit.jupiter.api.BeforeEach;

/**
 * Sets up a namespace that requires reviews. The node requires tokens, because approvals need the
 * reviewer's identity.
 */
abstract class ReviewFixture {
  static final String CHANGES =
      """
      {"changes": [
        {"item": "web/limits.yaml", "content": "max: 2"},
        {"item": "web/old", "delete": true}]}
      """;

  @ConfigProperty(name = "muster.data.dir")
  Path data;

  String admin = "";
  String namespace = "";
  String requests = "";
  String ann = "";
  String bob = "";

  @BeforeEach
  void requireReview() throws IOException {
    Path file = data.resolve("admin-token");
    Await.until("the admin token exists", () -> Files.exists(file));
    admin = Files.readString(file).trim();
    Await.until(
        "the token works", () -> as(admin).get(Http.API + "/access/me").statusCode() == 200);
    String namespaceName = "reviewed-" + Long.toString(System.nanoTime(), 36);
    namespace = Http.API + "/namespaces/" + namespaceName;
    requests = namespace + "/change-requests";
    as(admin).put(namespace).then().statusCode(201);
    as(admin).body("max: 1").put(namespace + "/configs/web/limits.yaml").then().statusCode(201);
    as(admin).body("x").put(namespace + "/configs/web/old").then().statusCode(201);
    ann = token("ann-" + namespaceName, "publish", "/namespaces/" + namespaceName + "/configs/web");
    bob = token("bob-" + namespaceName, "approve", "/namespaces/" + namespaceName);
    setReviewPolicy("{\"approvals\": 1}").statusCode(200);
  }

  static RequestSpecification as(String token) {
    return given().header("Authorization", "Bearer " + token);
  }

  String token(String name, String verb, String on) {
    as(admin)
        .contentType(ContentType.JSON)
        .body("{\"grants\":[{\"verbs\":[\"read\",\"%s\"],\"on\":\"%s\"}]}".formatted(verb, on))
        .put(Http.API + "/access/roles/" + name)
        .then()
        .statusCode(201);
    return as(admin)
        .contentType(ContentType.JSON)
        .body(Map.of("name", name, "roles", new String[] {name}))
        .post(Http.API + "/access/tokens")
        .then()
        .statusCode(201)
        .extract()
        .path("token");
  }

  ValidatableResponse setReviewPolicy(String json) {
    return as(admin).contentType(ContentType.JSON).body(json).put(namespace).then();
  }

  String createRequest(String token, String changes) {
    int number =
        as(token)
            .contentType(ContentType.JSON)
            .body(changes)
            .post(requests + "?message=more")
            .then()
            .statusCode(201)
            .extract()
            .path("number");
    return requests + "/" + number;
  }

  ValidatableResponse postAction(String token, String request, String query) {
    return as(token).post(request + "?action=" + query).then();
  }

  String read(String item) {
    return as(admin).get(namespace + "/configs/" + item).asString();
  }
}
