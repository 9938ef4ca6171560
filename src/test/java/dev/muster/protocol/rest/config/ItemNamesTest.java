package dev.muster.protocol.rest.config;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.equalTo;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.transfer.Zips;
import dev.muster.protocol.rest.Http;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.response.ValidatableResponse;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the names with a stray space, which only other products' clients can create. */
@QuarkusTest
class ItemNamesTest {
  private String namespace = "";

  @BeforeEach
  void createNamespace() {
    namespace = Http.createNamespace();
  }

  private String url(String path) {
    return Http.API + "/namespaces/" + namespace + path;
  }

  /** Sends a path with its spaces, which REST Assured would trim. */
  private static HttpResponse<String> send(String method, String path, String body) {
    String encoded = path.replace(" ", "%20").replace("\u00a0", "%C2%A0");
    return Http.sendAsync(method, encoded, body, "Content-Type", "text/plain").join();
  }

  private ValidatableResponse upload(String query, byte[] zip) {
    return given().contentType("application/zip").body(zip).post(url("/import" + query)).then();
  }

  @ParameterizedTest
  @ValueSource(strings = {"sp.yaml ", " sp.yaml", "sp /a.yaml", "a/ sp.yaml", "sp.yaml\u00a0"})
  void noWayInCreatesOne(String name) {
    var refused = send("PUT", Http.itemPath(namespace, name), "a: 1");
    assertEquals(400, refused.statusCode());
    assertTrue(refused.body().contains("invalid-path"), refused.body());
    given()
        .contentType("application/json")
        .body(Map.of("changes", List.of(Map.of("item", name, "content", "a: 1"))))
        .post(url("/change-requests"))
        .then()
        .body("detail", containsString("Remove the space"));
    byte[] zip = Zips.of(name, "a: 1", "my app/my file.yaml", "a: 1");
    upload("", zip).statusCode(422).body("problems.file", contains(name));
    upload("?invalid=keep", zip).body("skipped.file", contains(name));
    given().get(url("/configs")).then().body("items.name", contains("my app/my file.yaml"));
  }

  @Test
  void oneThatExistsStaysUsable() {
    String item = Http.itemPath(namespace, "sp.yaml ");
    assertEquals(200, send("PUT", "/ns/" + namespace + "/v1/kv/sp.yaml ", "1").statusCode());

    assertEquals(200, send("PUT", item, "2").statusCode());
    upload("", Zips.of("sp.yaml ", "3")).body("replaced", equalTo(1));
    byte[] export = given().get(url("/export")).asByteArray();
    assertEquals(200, send("DELETE", item, "").statusCode());
    upload("", export).body("created", equalTo(1));
    assertEquals("3", send("GET", item, "").body());
  }
}
