package dev.muster.protocol.rest.openapi;

import static io.restassured.RestAssured.given;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.JsonSchemaFactory;
import com.networknt.schema.SpecVersion.VersionFlag;
import com.networknt.schema.ValidationMessage;
import io.quarkus.test.junit.QuarkusTest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks the files in {@code src/main/resources/openapi} against the served document. */
@QuarkusTest
class ApiDescriptionsTest {
  private static final ObjectMapper JSON = new ObjectMapper();

  private JsonNode document;
  private JsonNode schemas;

  @BeforeEach
  void readDocument() throws IOException {
    document = JSON.readTree(given().get("/q/openapi?format=json").asByteArray());
    schemas = document.at("/components/schemas");
    assertFalse(schemas.isEmpty());
  }

  @Test
  void everyFieldHasADescription() {
    List<String> missing = new ArrayList<>();
    for (var schema : schemas.properties()) {
      for (var field : schema.getValue().path("properties").properties()) {
        if (field.getValue().path("description").asText().isBlank()) {
          missing.add(schema.getKey() + "." + field.getKey());
        }
      }
    }
    assertEquals(List.of(), missing, "Describe these fields in src/main/resources/openapi");
  }

  @Test
  void everyDescriptionAppearsOnItsField() {
    List<String> unused = new ArrayList<>();
    for (var entry : ApiDescriptions.descriptions().entrySet()) {
      String name = entry.getKey();
      List<JsonNode> candidates =
          name.equals(ApiDescriptions.ANY_SCHEMA)
              ? schemas.valueStream().toList()
              : List.of(schemas.path(name));
      for (var field : entry.getValue().entrySet()) {
        if (candidates.stream()
            .map(schema -> schema.path("properties").path(field.getKey()).path("description"))
            .noneMatch(description -> description.asText().equals(field.getValue()))) {
          unused.add(name + "." + field.getKey());
        }
      }
    }
    assertEquals(List.of(), unused, "These descriptions match no field");
  }

  @Test
  void everyExampleAppearsAndMatchesItsSchema() {
    for (var operation : ApiDescriptions.examples().entrySet()) {
      for (var body : operation.getValue().entrySet()) {
        for (var example : body.getValue().entrySet()) {
          String name = operation.getKey() + " " + body.getKey() + " " + example.getKey();
          JsonNode media = content(operation.getKey(), body.getKey()).path(example.getKey());
          assertEquals(JSON.valueToTree(example.getValue()), media.get("example"), name);
          assertEquals(Set.of(), validate(media, media.get("example")), name);
        }
      }
    }
  }

  @Test
  void validationRejectsWrongExamples() throws IOException {
    JsonNode media = content("openSession", ApiDescriptions.REQUEST).path("application/json");
    assertFalse(validate(media, JSON.readTree("{\"ttlSeconds\": \"long\"}")).isEmpty());
    assertFalse(validate(media, JSON.readTree("{\"ttl\": 30}")).isEmpty());
  }

  /** Returns the media types of an operation's request or response, or of a shared response. */
  private JsonNode content(String id, String body) {
    for (JsonNode path : document.path("paths")) {
      for (JsonNode operation : path) {
        if (operation.path("operationId").asText().equals(id)) {
          return body.equals(ApiDescriptions.REQUEST)
              ? operation.at("/requestBody/content")
              : operation.path("responses").path(body).path("content");
        }
      }
    }
    return document.at("/components/responses").path(id).path("content");
  }

  /** Also rejects unknown fields, except in a problem, whose extra fields depend on its code. */
  private Set<ValidationMessage> validate(JsonNode media, JsonNode example) {
    ObjectNode strict = schemas.deepCopy();
    for (var schema : strict.properties()) {
      if (schema.getValue().has("properties") && !schema.getKey().equals("Problem")) {
        ((ObjectNode) schema.getValue()).put("additionalProperties", false);
      }
    }
    ObjectNode root = media.get("schema").deepCopy();
    root.putObject("components").set("schemas", strict);
    return JsonSchemaFactory.getInstance(VersionFlag.V202012).getSchema(root).validate(example);
  }
}
