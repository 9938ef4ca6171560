package dev.muster.protocol.rest;

import static io.restassured.RestAssured.given;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.JsonSchema;
import com.networknt.schema.JsonSchemaFactory;
import com.networknt.schema.SpecVersion.VersionFlag;
import com.networknt.schema.ValidationMessage;
import java.io.IOException;
import java.util.Set;

/** The served OpenAPI document, in which an undocumented property is a schema violation. */
record StrictApiDocument(JsonNode root) {
  static final ObjectMapper JSON = new ObjectMapper();

  static JsonNode fetch() throws IOException {
    return JSON.readTree(given().get("/q/openapi?format=json").asByteArray());
  }

  static StrictApiDocument of(JsonNode document) {
    JsonNode strict = document.deepCopy();
    strict.path("components").path("schemas").forEach(StrictApiDocument::forbidUnknownProperties);
    return new StrictApiDocument(strict);
  }

  private static void forbidUnknownProperties(JsonNode schema) {
    if (schema instanceof ObjectNode object
        && schema.path("properties").isObject()
        && !schema.has("additionalProperties")) {
      object.put("additionalProperties", false);
    }
    schema.forEach(StrictApiDocument::forbidUnknownProperties);
  }

  Set<ValidationMessage> validate(ObjectNode schema, JsonNode json) {
    ObjectNode whole = schema.deepCopy();
    whole.set("components", root.path("components"));
    JsonSchema compiled = JsonSchemaFactory.getInstance(VersionFlag.V202012).getSchema(whole);
    return compiled.validate(json);
  }
}
