package dev.muster.protocol.rest;

import static dev.muster.protocol.rest.StrictApiDocument.JSON;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.quarkus.test.junit.QuarkusTest;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks the schemas of the OpenAPI document. */
@QuarkusTest
class ApiSchemasTest {
  private static final String SCHEMAS = "#/components/schemas/";
  private static final Set<String> METHODS = Set.of("get", "put", "post", "delete", "patch");
  private static final Set<String> STREAMS =
      Set.of(
          "listConfigs",
          "getConfig",
          "listServices",
          "listInstances",
          "listRegionInstances",
          "getLock",
          "getElection",
          "getSemaphore",
          "getGroup",
          "readNode",
          "streamLease",
          "streamSession");

  private JsonNode document;
  private StrictApiDocument strict;

  @BeforeEach
  void fetchDocument() throws IOException {
    document = StrictApiDocument.fetch();
    strict = StrictApiDocument.of(document);
  }

  private void eachOperation(BiConsumer<String, JsonNode> check) {
    document
        .path("paths")
        .properties()
        .forEach(path ->
            path.getValue()
                .properties()
                .forEach(method -> {
                  if (METHODS.contains(method.getKey())) {
                    check.accept(method.getKey() + " " + path.getKey(), method.getValue());
                  }
                }));
  }

  @Test
  void everySuccessResponseHasASchema() {
    Set<String> streaming = new TreeSet<>();
    eachOperation((name, operation) -> {
      for (Map.Entry<String, JsonNode> response : operation.path("responses").properties()) {
        if (!response.getKey().startsWith("2")) {
          continue;
        }
        JsonNode content = response.getValue().path("content");
        assertFalse(content.isEmpty(), name + " has no response content");
        for (Map.Entry<String, JsonNode> type : content.properties()) {
          JsonNode schema = type.getValue().path("schema");
          assertFalse(schema.isEmpty(), name + " has no schema for " + type.getKey());
          assertFalse(schema.path("$ref").asText().endsWith("/HttpResult"), name);
        }
        if (content.has("text/event-stream")) {
          streaming.add(operation.path("operationId").asText());
          JsonNode events = content.path("text/event-stream").path("schema");
          assertTrue(events.path("description").asText().startsWith("Events: `"), name);
        }
      }
    });
    assertEquals(new TreeSet<>(STREAMS), streaming);
  }

  @Test
  void publishesOnlyReferencedSchemas() {
    Set<String> published = new TreeSet<>();
    document.path("components").path("schemas").fieldNames().forEachRemaining(published::add);
    for (String internal :
        List.of(
            "HttpResult",
            "Buffer",
            "ByteBuf",
            "Bytes",
            "ConsumerRoutingContext",
            "JsonNode",
            "JsonNodeType",
            "RoutingContext",
            "Uni")) {
      assertFalse(published.contains(internal), internal + " is published");
    }
    Set<String> referenced = new TreeSet<>();
    collectReferences(document, referenced);
    assertEquals(published, referenced);
    assertEquals(
        List.of(),
        published.stream().filter(name -> name.matches(".*\\d")).toList(),
        "two records share a name");
  }

  private static void collectReferences(JsonNode node, Set<String> referenced) {
    String ref = node.path("$ref").asText();
    if (ref.startsWith(SCHEMAS)) {
      referenced.add(ref.substring(SCHEMAS.length()));
    }
    node.forEach(child -> collectReferences(child, referenced));
  }

  @Test
  void requestSchemasDeclareTheirConstraints() throws IOException {
    String instance = "{'address':'10.0.0.1','port':80,'checks':[%s]}";
    assertValid("InstanceBody", "{'address':'10.0.0.1'}");
    assertValid(
        "InstanceBody",
        instance.formatted("{'id':'web','type':'http','scheme':'https','tls':{'verify':false}}"));
    assertValid("InstanceBody", instance.formatted("{'id':'db','type':'tcp','port':5432}"));
    assertValid("InstanceBody", instance.formatted("{'id':'r','type':'grpc','port':'grpc'}"));
    assertInvalid("InstanceBody", "{'port':80}");
    assertInvalid("InstanceBody", "{'address':'10.0.0.1','port':0}");
    assertInvalid("InstanceBody", "{'address':'10.0.0.1','ttlSeconds':1}");
    assertInvalid("InstanceBody", "{'address':'10.0.0.1','weight':10001}");
    assertInvalid("InstanceBody", "{'address':'10.0.0.1','ports':[{'name':'grpc'}]}");
    assertInvalid("InstanceBody", instance.formatted("{'id':'web','type':'udp'}"));
    assertInvalid("InstanceBody", instance.formatted("{'type':'tcp'}"));
    assertInvalid("InstanceBody", instance.formatted("{'id':'db','type':'tcp','path':'/'}"));
    assertValid("Heartbeat", "{'status':'warn'}");
    assertInvalid("Heartbeat", "{'status':'ok'}");
    assertInvalid("Heartbeat", "{'output':'well'}");
    assertValid("HistoryBody", "{'days':null}");
    assertInvalid("HistoryBody", "{'days':0}");
    assertValid("BulkBody", "{'renew':[{'service':'a','id':'b','status':'fail'}]}");
    assertInvalid("BulkBody", "{'register':[{'service':'a','id':'b'}]}");
    assertInvalid("ServiceBody", "{'protectionThreshold':0}");
    assertInvalid("ServiceBody", "{'weights':[{'where':'a=b'}]}");
    assertInvalid("SettingsBody", "{}");
    assertInvalid("Maintenance", "{}");
  }

  private void assertValid(String schema, String json) throws IOException {
    JsonNode body = JSON.readTree(json.replace('\'', '"'));
    assertEquals(
        Set.of(), strict.validate(JSON.createObjectNode().put("$ref", SCHEMAS + schema), body));
  }

  private void assertInvalid(String schema, String json) throws IOException {
    JsonNode body = JSON.readTree(json.replace('\'', '"'));
    assertFalse(
        strict.validate(JSON.createObjectNode().put("$ref", SCHEMAS + schema), body).isEmpty(),
        json);
  }
}
