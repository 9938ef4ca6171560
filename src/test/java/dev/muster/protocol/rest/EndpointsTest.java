package dev.muster.protocol.rest;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.equalTo;

import io.quarkus.test.junit.QuarkusTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@QuarkusTest
class EndpointsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "DELETE   | /api/v1/namespaces                            | GET, HEAD, OPTIONS",
        "POST     | /api/v1/namespaces/x                          | DELETE, GET, HEAD, OPTIONS, PUT",
        "POST     | /api/v1/namespaces/x/configs/a                | DELETE, GET, HEAD, OPTIONS, PATCH, PUT",
        "INVENTED | /api/v1/namespaces/x/configs/a/b.yaml         | DELETE, GET, HEAD, OPTIONS, PATCH, PUT",
        "PUT      | /api/v1/namespaces/x/history/a/b              | DELETE, GET, HEAD, OPTIONS, POST",
        "PUT      | /api/v1/namespaces/x/import                   | OPTIONS, POST",
        "PATCH    | /api/v1/tree/a/b                              | DELETE, GET, HEAD, OPTIONS, PUT",
        "PATCH    | /api/v1/tree                                  | DELETE, GET, HEAD, OPTIONS, PUT",
        "PUT      | /api/v1/namespaces/x/services/y/instances/i/lease | GET, HEAD, OPTIONS, PUT",
      })
  void wrongMethodListsAllowedMethods(String method, String path, String allowed) {
    if (!allowed.contains(method)) {
      given()
          .request(method, path)
          .then()
          .statusCode(405)
          .header("Allow", allowed)
          .body("code", equalTo("method-not-allowed"))
          .body("allowed", contains(allowed.split(", ")));
    }
    given().options(path).then().statusCode(204).header("Allow", allowed);
  }

  @Test
  void unknownPathReturns404() {
    for (String path : new String[] {"/api/v1/nothing", "/api/v1/namespaces/x/nothing", "/api"}) {
      given().get(path).then().statusCode(404).body("code", equalTo("not-found"));
      given().options(path).then().statusCode(404).body("code", equalTo("not-found"));
    }
  }
}
