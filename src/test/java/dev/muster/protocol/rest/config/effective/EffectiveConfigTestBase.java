package dev.muster.protocol.rest.config.effective;

import static io.restassured.RestAssured.given;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.protocol.rest.Http;
import dev.muster.protocol.rest.LongPollTestBase;
import io.restassured.response.ValidatableResponse;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;

/**
 * Base class for tests of effective configuration, with a new namespace per test and request
 * helpers.
 */
public abstract class EffectiveConfigTestBase extends LongPollTestBase {
  public String namespace = "";

  @BeforeEach
  void createNamespace() {
    namespace = Http.createNamespace();
  }

  public final String path(String app, String query) {
    return Http.API + "/namespaces/" + namespace + "/effective/" + app + query;
  }

  public final ValidatableResponse get(String app, String query) {
    return given().urlEncodingEnabled(false).get(path(app, query)).then();
  }

  public final void put(String item, String content) {
    int status =
        given()
            .config(Http.EXACT_CONTENT_TYPE)
            .contentType("application/octet-stream") // The type is inferred from the name.
            .body(content.getBytes(java.nio.charset.StandardCharsets.UTF_8))
            .put(Http.itemPath(namespace, item))
            .statusCode();
    assertTrue(status == 200 || status == 201, item + ": " + status);
  }

  final void putLabelled(String item, String content, Map<String, String> labels) {
    put(
        item
            + "?labels="
            + labels.entrySet().stream()
                .map(label -> label.getKey() + "=" + label.getValue())
                .collect(Collectors.joining(",")),
        content);
  }

  final ValidatableResponse preview(String app, String query, String body) {
    return given()
        .urlEncodingEnabled(false)
        .config(Http.EXACT_CONTENT_TYPE)
        .contentType("application/json")
        .body(body)
        .post(path(app, query))
        .then();
  }
}
