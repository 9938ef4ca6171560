package dev.muster.protocol.rest.config;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.greaterThan;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.protocol.rest.Http;
import dev.muster.store.replicated.LocalStore;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.response.ValidatableResponse;
import jakarta.inject.Inject;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Test;

@QuarkusTest
class ConfigPatchResourceTest {
  private static final String YAML = "# who\nname: cart # the cart\nport: 80\n";
  @Inject LocalStore store;

  private static void put(String namespace, String item, String content) {
    given()
        .config(Http.EXACT_CONTENT_TYPE)
        .contentType("application/octet-stream")
        .body(content.getBytes(StandardCharsets.UTF_8))
        .put(Http.itemPath(namespace, item))
        .then()
        .statusCode(201);
  }

  private static ValidatableResponse patch(String namespace, String item, String patch) {
    return given()
        .config(Http.EXACT_CONTENT_TYPE)
        .contentType(ConfigItemResource.MERGE_PATCH)
        .body(patch.getBytes(StandardCharsets.UTF_8))
        .patch(Http.itemPath(namespace, item))
        .then();
  }

  @Test
  void preservesUnpatchedText() {
    String namespace = Http.createNamespace();
    put(namespace, "a/app.yaml", YAML);
    patch(namespace, "a/app.yaml", "{\"port\": 8080}")
        .statusCode(200)
        .body("result", equalTo("replaced"))
        .body("release", equalTo(2))
        .body("inPlace", equalTo(true));
    given()
        .get(Http.itemPath(namespace, "a/app.yaml"))
        .then()
        .contentType("application/yaml")
        .body(equalTo(YAML.replace("80", "8080")));
    long before = store.local().revision();
    patch(namespace, "a/app.yaml", "{\"port\": 8080}").body("result", equalTo("unchanged"));
    assertEquals(before, store.local().revision());
    patch(namespace, "a/app.yaml", "[1]").statusCode(200).body("inPlace", equalTo(false));
  }

  @Test
  void jsonIsPatchedToo() {
    String namespace = Http.createNamespace();
    put(namespace, "app.json", "{\n  \"a\": {\"b\": 1, \"c\": 2}\n}\n");
    patch(namespace, "app.json", "{\"a\": {\"b\": null, \"d\": 3}}").statusCode(200);
    given()
        .get(Http.itemPath(namespace, "app.json"))
        .then()
        .body("a.c", equalTo(2))
        .body("a.d", equalTo(3))
        .body(org.hamcrest.Matchers.not(containsString("\"b\"")));
  }

  @Test
  void rejectsInapplicablePatches() {
    String namespace = Http.createNamespace();
    put(namespace, "app.yaml", YAML);
    put(namespace, "app.toml", "a = 1\n");
    put(namespace, "two.yaml", "a: 1\n---\nb: 2\n");
    given()
        .contentType("application/json")
        .body("{}")
        .patch(Http.itemPath(namespace, "app.yaml"))
        .then()
        .statusCode(415)
        .header("Accept-Patch", ConfigItemResource.MERGE_PATCH);
    patch(namespace, "app.yaml", "{\"a\":").statusCode(400).body("code", equalTo("invalid-json"));
    patch(namespace, "none", "{}").statusCode(404).body("code", equalTo("unknown-item"));
    patch(namespace, "app.toml", "{}")
        .statusCode(422)
        .body("code", equalTo("unsupported-format"))
        .body("format", equalTo("application/toml"));
    patch(namespace, "two.yaml", "{\"a\":2}")
        .statusCode(422)
        .body("code", equalTo("inapplicable-change"))
        .body("problems[0].line", greaterThan(1));
    given()
        .config(Http.EXACT_CONTENT_TYPE)
        .header("If-Match", "\"1\"")
        .contentType(ConfigItemResource.MERGE_PATCH)
        .body("{\"port\":1}".getBytes(StandardCharsets.UTF_8))
        .patch(Http.itemPath(namespace, "app.yaml"))
        .then()
        .statusCode(412);
    given()
        .config(Http.EXACT_CONTENT_TYPE)
        .contentType(ConfigItemResource.MERGE_PATCH)
        .body("{}")
        .patch(Http.itemPath(namespace, "app.yaml") + "?x=1")
        .then()
        .statusCode(400);
  }

  @Test
  void patchesLargeItem() {
    String namespace = Http.createNamespace();
    StringBuilder yaml = new StringBuilder();
    for (int i = 0; i < 4_000; i++) {
      yaml.append("key").append(i).append(": ").append(i).append(" # a comment\n");
    }
    put(namespace, "big.yaml", yaml.toString());
    patch(namespace, "big.yaml", "{\"key17\": 18}").statusCode(200).body("inPlace", equalTo(true));
    given()
        .get(Http.itemPath(namespace, "big.yaml"))
        .then()
        .body(equalTo(yaml.toString().replace("key17: 17 ", "key17: 18 ")));
  }

  /** Without a guard on the content that was read, one writer would overwrite the other's keys. */
  @Test
  void appliesAllConcurrentPatches() {
    String namespace = Http.createNamespace();
    put(namespace, "app.yaml", "a0: 0\n");
    int writes = 200;
    runConcurrently(writer -> {
      for (int i = 0; i < writes; i++) {
        String key = (writer == 0 ? "a" : "b") + i;
        patch(namespace, "app.yaml", "{\"" + key + "\": " + i + "}").statusCode(200);
      }
    });
    String content = given().get(Http.itemPath(namespace, "app.yaml")).then().extract().asString();
    for (int i = 0; i < writes; i++) {
      assertTrue(content.contains("a" + i + ": " + i + "\n"), "a" + i);
      assertTrue(content.contains("b" + i + ": " + i + "\n"), "b" + i);
    }
  }

  @Test
  void concurrentContentAndMetadataWritesBothSurvive() {
    String namespace = Http.createNamespace();
    put(namespace, "x", "0");
    int writes = 50;
    runConcurrently(writer -> {
      for (int i = 1; i <= writes; i++) {
        if (writer == 0) {
          Http.put(namespace, "x", "" + i);
        } else {
          given()
              .contentType("application/json")
              .body("{\"labels\":{\"n\":\"" + i + "\"}}")
              .put(Http.API + "/namespaces/" + namespace + "/metadata/x")
              .then()
              .statusCode(200);
          given()
              .get(Http.API + "/namespaces/" + namespace + "/metadata/x")
              .then()
              .body("labels.n", equalTo("" + i));
        }
      }
    });
    given().get(Http.itemPath(namespace, "x")).then().body(equalTo("" + writes));
    given()
        .get(Http.API + "/namespaces/" + namespace + "/metadata/x")
        .then()
        .body("labels.n", equalTo("" + writes));
  }

  private static void runConcurrently(IntConsumer writer) {
    List<CompletableFuture<Void>> writers = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      int number = i;
      writers.add(
          CompletableFuture.runAsync(
              () -> writer.accept(number), task -> new Thread(task).start()));
    }
    writers.forEach(CompletableFuture::join);
  }
}
