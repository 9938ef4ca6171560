package dev.muster.protocol.rest.config;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.hasSize;
import static org.hamcrest.Matchers.nullValue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.muster.config.change.SchemaWriter;
import dev.muster.config.schema.Schemas;
import dev.muster.protocol.rest.Http;
import dev.muster.store.core.Bytes;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.write.Precondition;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.RestAssured;
import io.restassured.response.ValidatableResponse;
import jakarta.inject.Inject;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@QuarkusTest
class SchemaResourceTest {
  private static final String PORT =
      "{\"type\":\"object\",\"properties\":{\"port\":{\"type\":\"integer\",\"maximum\":65535}}}";
  @Inject LocalStore store;

  private static String schemas(String namespace) {
    return Http.API + "/namespaces/" + namespace + "/schemas";
  }

  private static ValidatableResponse putSchema(String namespace, String target, String json) {
    return given()
        .config(Http.EXACT_CONTENT_TYPE)
        .contentType("application/octet-stream")
        .body(json.getBytes(StandardCharsets.UTF_8))
        .put(schemas(namespace) + "/" + target)
        .then();
  }

  private static ValidatableResponse publish(String namespace, String item, String content) {
    return publish(namespace, item, "application/octet-stream", content);
  }

  private static ValidatableResponse publish(
      String namespace, String item, String type, String content) {
    return given()
        .config(Http.EXACT_CONTENT_TYPE)
        .contentType(type)
        .body(content.getBytes(StandardCharsets.UTF_8))
        .put(Http.itemPath(namespace, item))
        .then();
  }

  @Test
  void aFormatIsEnforcedUnlessAnEarlierReleaseHasStoredItsSchema() {
    String namespace = Http.createNamespace();
    String schema = "{\"properties\":{\"ip\":{\"format\":\"ipv4\"}}}";
    putSchema(namespace, "a.yaml", schema).statusCode(201);
    publish(namespace, "a.yaml", "ip: nope").statusCode(422);

    new SchemaWriter(store)
        .copy(
            namespace,
            "a.yaml",
            Schemas.Scope.ITEM,
            Bytes.utf8(schema),
            false,
            new Precondition.None())
        .join();
    assertEquals(
        Map.of("scope", "item"),
        Objects.requireNonNull(Schemas.find(store.local(), namespace, "a.yaml"))
            .node()
            .attributes());
    putSchema(namespace, "a.yaml", schema).body("result", equalTo("unchanged"));
    publish(namespace, "a.yaml", "ip: nope").statusCode(201);
    putSchema(namespace, "a.yaml", schema + "\n").body("code", equalTo("items-violate-schema"));
  }

  /** Clients parse a plain-text item by its extension, so it is validated in that format. */
  @Test
  void plainTextTypeDoesNotBypassValidation() {
    String namespace = Http.createNamespace();
    putSchema(namespace, "app?scope=prefix", "{\"properties\":{\"a\":{\"type\":\"integer\"}}}")
        .statusCode(201);
    for (String type : new String[] {"text/plain", "text/x-yaml; charset=utf-8"}) {
      publish(namespace, "app/application.yaml", type, "a: bad")
          .statusCode(422)
          .body("code", equalTo("schema-violation"));
      publish(namespace, "app/application.yaml", type, "a: 1\na: 2")
          .statusCode(422)
          .body("code", equalTo("invalid-content"));
    }
    publish(namespace, "app/application.yaml", "text/plain", "a: 1").statusCode(201);
    given().get(Http.itemPath(namespace, "app/application.yaml")).then().contentType("text/plain");
    publish(namespace, "app/template.txt", "text/plain", "a: {{a}}\na: 2").statusCode(201);
  }

  @Test
  void storesSchemaVerbatim() {
    String namespace = Http.createNamespace();
    String etag =
        putSchema(namespace, "a/b?scope=prefix", PORT)
            .statusCode(201)
            .body("target", equalTo("a/b"))
            .body("scope", equalTo("prefix"))
            .body("result", equalTo("created"))
            .extract()
            .header("ETag");
    long before = store.local().revision();
    putSchema(namespace, "a/b?scope=prefix", PORT)
        .statusCode(200)
        .header("ETag", etag)
        .body("result", equalTo("unchanged"));
    assertEquals(before, store.local().revision());
    given()
        .get(schemas(namespace) + "/a/b")
        .then()
        .statusCode(200)
        .contentType("application/schema+json")
        .header("ETag", etag)
        .header("Muster-Schema-Scope", "prefix")
        .body(equalTo(PORT));
    putSchema(namespace, "x.json", "true").statusCode(201).body("scope", equalTo("item"));
    putSchema(namespace, "y", "true").statusCode(201);
    String next =
        given()
            .get(schemas(namespace) + "?limit=2")
            .then()
            .body("schemas.target", contains("a/b", "x.json"))
            .body("schemas.scope", contains("prefix", "item"))
            .extract()
            .path("next");
    given()
        .get(schemas(namespace) + "?limit=2&cursor=" + next)
        .then()
        .body("schemas.target", contains("y"))
        .body("next", nullValue());
    given().header("If-Match", "\"1\"").delete(schemas(namespace) + "/a/b").then().statusCode(412);
    given().delete(schemas(namespace) + "/a/b").then().statusCode(200);
    given().delete(schemas(namespace) + "/a/b").then().statusCode(404);
    given()
        .get(schemas(namespace) + "/a/b")
        .then()
        .statusCode(404)
        .body("code", equalTo("unknown-schema"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "app.json | {\\n\"port\": 70000} | 2",
        "app.yaml | a: 1\\nport: 70000\\n | 2",
        "app.toml | a = 1\\nport = 70000\\n | 2",
        "app.properties | a=1\\nport=70000\\n | 2",
        "app.conf | a=1\\nport=70000\\n | 2",
      })
  void rejectsViolatingContent(String item, String content, int line) {
    String namespace = Http.createNamespace();
    putSchema(namespace, "a?scope=prefix", PORT).statusCode(201);
    putSchema(namespace, item, PORT).statusCode(201);
    String text = content.replace("\\n", "\n");
    for (String name : new String[] {item, "a/" + item, "a/b/" + item}) {
      publish(namespace, name, text)
          .statusCode(422)
          .body("code", equalTo("schema-violation"))
          .body("problems", hasSize(1))
          .body("problems[0].schema", equalTo(name.equals(item) ? item : "a"))
          .body("problems[0].pointer", equalTo("/port"))
          .body("problems[0].line", equalTo(line));
      given().get(Http.itemPath(namespace, name)).then().statusCode(404);
    }
    publish(namespace, "a", text).statusCode(201); // A prefix does not cover the item of that name.
    publish(namespace, "ab/" + item, text).statusCode(201);
    publish(namespace, "a/" + item, text.replace("70000", "80")).statusCode(201);
  }

  @Test
  void appliesAllCoveringSchemas() {
    String namespace = Http.createNamespace();
    putSchema(namespace, "a?scope=prefix", "{\"required\":[\"x\"]}");
    putSchema(namespace, "a/b?scope=prefix", "{\"required\":[\"y\"]}");
    putSchema(namespace, "a/b/c.json", "{\"required\":[\"z\"]}");
    publish(namespace, "a/b/c.json", "{}")
        .statusCode(422)
        .body("problems.schema", contains("a", "a/b", "a/b/c.json"));
    publish(namespace, "a/b/c.json", "{\"x\":1,\"y\":1,\"z\":1}").statusCode(201);
    publish(namespace, "a/b/d.json", "{\"x\":1,\"y\":1}").statusCode(201);
  }

  @Test
  void everyWayToPublishIsChecked() {
    String namespace = Http.createNamespace();
    publish(namespace, "app.yaml", "port: 70000\n").statusCode(201);
    publish(namespace, "app.yaml", "port: 80\n").statusCode(200);
    putSchema(namespace, "app.yaml", PORT).statusCode(201);
    given()
        .config(Http.EXACT_CONTENT_TYPE)
        .contentType(ConfigItemResource.MERGE_PATCH)
        .body("{\"port\":\"x\"}".getBytes(StandardCharsets.UTF_8))
        .patch(Http.itemPath(namespace, "app.yaml"))
        .then()
        .statusCode(422)
        .body("code", equalTo("schema-violation"));
    given()
        .config(Http.EXACT_CONTENT_TYPE)
        .contentType("text/plain")
        .body("70000")
        .put(Http.API + "/namespaces/" + namespace + "/properties/app.yaml?key=port")
        .then()
        .statusCode(422)
        .body("code", equalTo("schema-violation"));
    given()
        .post(Http.API + "/namespaces/" + namespace + "/history/app.yaml?rollback=1")
        .then()
        .statusCode(422)
        .body("code", equalTo("schema-violation"));
    given().get(Http.itemPath(namespace, "app.yaml")).then().body(equalTo("port: 80\n"));
  }

  @Test
  void onlyPrefixSchemasSkipUnstructuredContent() {
    String namespace = Http.createNamespace();
    putSchema(namespace, "a?scope=prefix", PORT);
    publish(namespace, "a/x.xml", "<a/>").statusCode(201);
    publish(namespace, "a/x.bin", "x").statusCode(201);
    putSchema(namespace, "b.txt", PORT);
    publish(namespace, "b.txt", "x").statusCode(422).body("code", equalTo("schema-violation"));
    publish(namespace, "a/two.yaml", "a: 1\n---\nport: x\n")
        .statusCode(422)
        .body("problems[0].line", equalTo(3));
  }

  @Test
  void existingItemsMustSatisfyNewSchemaUnlessAllowed() {
    String namespace = Http.createNamespace();
    publish(namespace, "a/good.yaml", "port: 80\n");
    publish(namespace, "a/b/bad.yaml", "x: 1\nport: 70000\n");
    publish(namespace, "a/x.xml", "<a/>");
    putSchema(namespace, "a?scope=prefix", PORT)
        .statusCode(409)
        .body("code", equalTo("items-violate-schema"))
        .body("problems.item", contains("a/b/bad.yaml"))
        .body("problems[0].line", equalTo(2));
    given().get(schemas(namespace)).then().body("schemas", hasSize(0));
    putSchema(namespace, "a?scope=prefix&existing=allow", PORT).statusCode(201);
    given().get(Http.itemPath(namespace, "a/b/bad.yaml")).then().statusCode(200);
    publish(namespace, "a/b/bad.yaml", "x: 2\nport: 70000\n").statusCode(422);
    publish(namespace, "a/b/bad.yaml", "x: 1\nport: 70000\n").body("result", equalTo("unchanged"));
    publish(namespace, "a/b/bad.yaml", "x: 2\nport: 80\n").statusCode(200);
  }

  @Test
  void rejectsInvalidSchemas() {
    String namespace = Http.createNamespace();
    putSchema(namespace, "x", "{\"type\":").statusCode(422).body("code", equalTo("invalid-schema"));
    putSchema(namespace, "x", "{\"type\":17}")
        .statusCode(422)
        .body("code", equalTo("invalid-schema"));
    putSchema(namespace, "x", "{\"$ref\":\"http://127.0.0.1:" + RestAssured.port + "/s\"}")
        .statusCode(422);
    putSchema(namespace, "x?scope=all", "true").statusCode(400).body("parameter", equalTo("scope"));
    putSchema(namespace, "x?existing=maybe", "true").statusCode(400);
    putSchema(namespace, "x", "{\"description\":\"" + "x".repeat(256 << 10) + "\"}")
        .statusCode(413);
    putSchema("none-such", "x", "true").statusCode(404).body("code", equalTo("unknown-namespace"));
    given()
        .config(Http.EXACT_CONTENT_TYPE)
        .contentType("text/html")
        .body("true")
        .put(schemas(namespace) + "/x")
        .then()
        .statusCode(415);
    given().get(schemas("none-such")).then().statusCode(404);
  }

  @Test
  void deletesSchemasWithNamespace() {
    String namespace = Http.createNamespace();
    putSchema(namespace, "x.json", "false").statusCode(201);
    given().delete(Http.API + "/namespaces/" + namespace).then().statusCode(200);
    given().put(Http.API + "/namespaces/" + namespace).then().statusCode(201);
    given().get(schemas(namespace)).then().body("schemas", hasSize(0));
    publish(namespace, "x.json", "{}").statusCode(201);
  }

  /**
   * Repeatedly races a schema against content that violates it. Without the guards on schemas and
   * items, both writes could succeed.
   */
  @Test
  void racingSchemaAndViolatingItemNeverBothSucceed() {
    String namespace = Http.createNamespace();
    for (int i = 0; i < 60; i++) {
      String folder = "f" + i;
      CompletableFuture<Integer> put =
          sendAsync(() -> publish(namespace, folder + "/x.yaml", "port: 70000\n"));
      CompletableFuture<Integer> schema =
          sendAsync(() -> putSchema(namespace, folder + "?scope=prefix", PORT));
      boolean published = put.join() == 201;
      boolean schemaStored = schema.join() == 201;
      assertNotEquals(published, schemaStored, "one of them wins, in " + folder);
    }
  }

  private static CompletableFuture<Integer> sendAsync(Supplier<ValidatableResponse> request) {
    return CompletableFuture.supplyAsync(
        () -> request.get().extract().statusCode(), task -> new Thread(task).start());
  }
}
