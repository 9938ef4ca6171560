package dev.muster.protocol.rest;

import static io.restassured.RestAssured.given;
import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quarkus.smallrye.openapi.runtime.OpenApiConstants;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.path.json.JsonPath;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@QuarkusTest
class ApiDocumentTest {
  private static final Set<String> METHODS =
      Set.of("get", "head", "put", "post", "delete", "patch");

  /** Quarkus' own service would parse the document at every start, and reorder its fields. */
  @ParameterizedTest
  @ValueSource(strings = {"JSON", "YAML"})
  void theDocumentIsServedAsTheBuildWroteIt(String format) throws IOException {
    String resource = "/" + OpenApiConstants.BASE_NAME + "." + format;
    try (InputStream built = getClass().getResourceAsStream(resource)) {
      assertArrayEquals(
          built.readAllBytes(), given().get("/q/openapi?format=" + format).asByteArray());
    }
  }

  @Test
  void everyOperationIsDocumentedWithItsProblems() {
    JsonPath document = given().get("/q/openapi?format=json").jsonPath();
    Map<String, Map<String, Map<String, ?>>> paths = document.getMap("paths");
    Map<String, ?> responses = document.getMap("components.responses");
    Map<String, ?> parameters = document.getMap("components.parameters");
    int operations = 0;
    for (var path : paths.entrySet()) {
      if (!path.getKey().startsWith("/api/v1/") || path.getKey().equals("/api/v1/ping")) {
        continue;
      }
      for (var method : path.getValue().entrySet()) {
        if (!METHODS.contains(method.getKey())) {
          continue;
        }
        operations++;
        String name = method.getKey() + " " + path.getKey();
        Map<String, ?> operation = method.getValue();
        assertNotNull(operation.get("operationId"), name + " has no operationId");
        assertNotNull(operation.get("summary"), name + " has no summary");
        assertFalse(((List<?>) operation.get("tags")).isEmpty(), name + " has no tag");
        Map<?, ?> byStatus = (Map<?, ?>) operation.get("responses");
        assertTrue(byStatus.keySet().containsAll(Set.of("400", "500", "503")), name + byStatus);
        assertTrue(
            byStatus.keySet().stream().anyMatch(status -> status.toString().matches("[23].*")),
            name);
        if (path.getKey().contains("{")) {
          assertTrue(
              byStatus.containsKey("404") || method.getKey().equals("put"), name + " lacks 404");
        }
        for (Object response : byStatus.values()) {
          assertReferenceResolves(name, (Map<?, ?>) response, "#/components/responses/", responses);
        }
        Object declared = operation.get("parameters");
        List<?> all = declared == null ? List.of() : (List<?>) declared;
        for (Object parameter : all) {
          assertReferenceResolves(
              name, (Map<?, ?>) parameter, "#/components/parameters/", parameters);
        }
        long inPath = path.getKey().chars().filter(c -> c == '{').count();
        long declaredInPath =
            all.stream()
                .map(parameter -> (Map<?, ?>) parameter)
                .map(parameter ->
                    parameter.containsKey("$ref")
                        ? (Map<?, ?>)
                            parameters.get(parameter.get("$ref").toString().replaceAll(".*/", ""))
                        : parameter)
                .filter(parameter -> "path".equals(parameter.get("in")))
                .count();
        assertEquals(inPath, declaredInPath, name + " declares its path parameters");
      }
    }
    assertTrue(operations >= 8, operations + " operations");
  }

  @Test
  void documentsRequestBodies() {
    Set<String> bodiless =
        Set.of(
            "keepSession",
            "rollBackConfig",
            "rollBackWithPlan",
            "rollBackChange",
            "promoteClusterMember",
            "transferLeadership",
            "changeRollout",
            "putReport",
            "copyConfigs",
            "renameConfigs",
            "deleteFolder",
            "advanceChangeRequest",
            "drainInstance",
            "raiseBarrier",
            "syncSource",
            "pauseRestarts",
            "continueRestarts",
            "continueApplicationRestarts",
            "syncBridge",
            "testWebhook",
            "retryWebhook",
            "resendWebhookDelivery",
            "takeItem",
            "undoTimelineEntry");
    for (Map<String, ?> operation : operations("put", "post", "patch")) {
      String id = (String) operation.get("operationId");
      assertEquals(!bodiless.contains(id), operation.containsKey("requestBody"), id);
      assertEquals(!bodiless.contains(id), statuses(operation).contains("413"), id);
    }
  }

  @Test
  void marksOptionalBodies() {
    Set<String> optional = new TreeSet<>();
    for (Map<String, ?> operation : operations("put", "post", "patch")) {
      if (operation.get("requestBody") instanceof Map<?, ?> body
          && !Boolean.TRUE.equals(body.get("required"))) {
        optional.add((String) operation.get("operationId"));
      }
    }
    assertEquals(
        Set.of(
            "acquireLock",
            "acquirePermits",
            "campaign",
            "openSession",
            "putNamespace",
            "renewLease"),
        optional);
  }

  @Test
  void creatingOperationsDocument201() {
    Set<String> creating =
        Set.of(
            "openSession",
            "writeNode",
            "registerInstance",
            "putNamespace",
            "putConfig",
            "putSchema",
            "putService",
            "putCounter",
            "putSource",
            "putBridge",
            "putWebhook",
            "putRole",
            "createToken",
            "putUser",
            "addItem",
            "joinGroup",
            "raiseBarrier",
            "rollBackConfig",
            "putRollout",
            "createChangeRequest");
    for (Map<String, ?> operation : operations("get", "head", "put", "post", "patch", "delete")) {
      String id = (String) operation.get("operationId");
      assertEquals(creating.contains(id), statuses(operation).contains("201"), id);
      assertEquals(
          !Set.of("openSession", "addItem", "createToken", "signOn").contains(id),
          statuses(operation).contains("200"),
          id);
    }
  }

  private static final Set<String> RELEASE_OPERATIONS =
      Set.of("releaseLock", "releasePermits", "resign");

  private static final Set<String> FENCED_OPERATIONS =
      Set.of(
          "putConfig",
          "deleteConfig",
          "patchConfig",
          "rollBackConfig",
          "rollBackWithPlan",
          "rollBackChange",
          "renameConfigs",
          "deleteFolder",
          "putMetadata",
          "putProperty",
          "deleteProperty",
          "putSchema",
          "deleteSchema",
          "putRollout",
          "changeRollout",
          "dropRollout",
          "putService",
          "putWeights",
          "deleteService",
          "writeNode",
          "deleteNode",
          "addToCounter",
          "putCounter",
          "deleteCounter",
          "addItem",
          "raiseBarrier",
          "liftBarrier");

  @Test
  void documentsAcceptedHeaders() {
    Map<String, Set<String>> operationsByHeader =
        Map.of(
            "SESSION_SECRET",
                Set.of(
                    "keepSession",
                    "streamSession",
                    "acquireLock",
                    "acquirePermits",
                    "campaign",
                    "proclaim",
                    "takeItem",
                    "acknowledgeItem",
                    "joinGroup",
                    "leaveGroup",
                    "enterDoubleBarrier",
                    "leaveDoubleBarrier"),
            "SESSION_SECRET_UNLESS_FORCED",
                Set.of("releaseLock", "releasePermits", "resign", "closeSession"),
            "FENCE", FENCED_OPERATIONS,
            "SESSION_SECRET_IF_BOUND", Set.of("registerInstance", "bulkInstances", "writeNode"),
            "LAST_EVENT_ID",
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
                    "readNode"),
            "IF_ABSENT",
                Set.of(
                    "putNamespace",
                    "putRollout",
                    "putWebhook",
                    "putRole",
                    "putUser",
                    "setClusterSettings",
                    "putConfig",
                    "putSchema",
                    "putService",
                    "putCounter",
                    "rollBackConfig",
                    "rollBackWithPlan",
                    "purgeHistory",
                    "writeNode"),
            "IF_MATCH",
                Set.of(
                    "putNamespace",
                    "putRole",
                    "putUser",
                    "setClusterSettings",
                    "deleteNamespace",
                    "deleteRole",
                    "putWebhook",
                    "deleteWebhook",
                    "deleteUser",
                    "putConfig",
                    "deleteConfig",
                    "patchConfig",
                    "putMetadata",
                    "putProperty",
                    "deleteProperty",
                    "putSchema",
                    "deleteSchema",
                    "putRollout",
                    "changeRollout",
                    "rollBackChange",
                    "dropRollout",
                    "rollBackConfig",
                    "rollBackWithPlan",
                    "purgeHistory",
                    "importConfigs",
                    "restoreNamespace",
                    "copyConfigs",
                    "promoteConfigs",
                    "renameConfigs",
                    "deleteFolder",
                    "deregisterInstance",
                    "renewLease",
                    "drainInstance",
                    "undrainInstance",
                    "putService",
                    "putWeights",
                    "deleteService",
                    "putCounter",
                    "deleteCounter",
                    "writeNode",
                    "deleteNode",
                    "deleteToken",
                    "deleteSource",
                    "deleteBridge",
                    "liftBarrier"));
    for (Map<String, ?> operation : operations("get", "head", "put", "post", "patch", "delete")) {
      String id = (String) operation.get("operationId");
      Set<String> refs = refs(operation);
      operationsByHeader.forEach(
          (name, ids) -> assertEquals(ids.contains(id), refs.contains(name), id + name));
      Set<String> statuses = statuses(operation);
      boolean conditional =
          refs.contains("IF_MATCH")
              || refs.contains("FENCE")
              || RELEASE_OPERATIONS.contains(id)
              || Set.of("acknowledgeItem", "proclaim", "undoTimelineEntry").contains(id);
      assertEquals(conditional, statuses.contains("412"), id);
      assertEquals(refs.contains("LAST_EVENT_ID"), statuses.contains("410"), id);
      assertEquals(refs.contains("IF_NONE_MATCH"), statuses.contains("304"), id);
      boolean waits =
          refs.contains("IF_NONE_MATCH")
              || Set.of(
                      "pollConfigs",
                      "drainInstance",
                      "takeItem",
                      "acquireLock",
                      "acquirePermits",
                      "campaign",
                      "enterDoubleBarrier",
                      "leaveDoubleBarrier")
                  .contains(id);
      assertEquals(waits, refs.contains("PREFER"), id);
      assertTrue(statuses.containsAll(Set.of("401", "403", "429")), id);
      if (id.startsWith("cluster")) {
        assertFalse(refs.contains("IF_NONE_MATCH"), id);
      }
    }
  }

  @Test
  void itemsAndNodesHaveHead() {
    Set<Object> ids =
        operations("head").stream().map(head -> head.get("operationId")).collect(toSet());
    assertEquals(Set.of("getConfigHead", "readNodeHead"), ids);
  }

  @Test
  void openSessionDocuments429() {
    Map<String, ?> open =
        operations("post").stream()
            .filter(operation -> operation.get("operationId").equals("openSession"))
            .findFirst()
            .orElseThrow();
    assertTrue(statuses(open).contains("429"));
  }

  /** Returns the API's operations that have one of the HTTP methods. */
  private static List<Map<String, ?>> operations(String... methods) {
    Map<String, Map<String, Map<String, ?>>> paths =
        given().get("/q/openapi?format=json").jsonPath().getMap("paths");
    List<Map<String, ?>> operations = new ArrayList<>();
    paths.forEach((path, item) -> {
      for (String method : methods) {
        Map<String, ?> operation = item.get(method);
        if (operation != null && path.startsWith("/api/v1/") && !path.endsWith("/ping")) {
          operations.add(operation);
        }
      }
    });
    return operations;
  }

  private static Set<String> statuses(Map<String, ?> operation) {
    return ((Map<?, ?>) operation.get("responses"))
        .keySet().stream().map(Object::toString).collect(toSet());
  }

  private static Set<String> refs(Map<String, ?> operation) {
    List<?> parameters = (List<?>) operation.get("parameters");
    return parameters == null
        ? Set.of()
        : parameters.stream()
            .map(parameter -> String.valueOf(((Map<?, ?>) parameter).get("$ref")))
            .map(ref -> ref.replaceAll(".*/", ""))
            .collect(toSet());
  }

  private static void assertReferenceResolves(
      String name, Map<?, ?> part, String prefix, Map<String, ?> components) {
    Object ref = part.get("$ref");
    if (ref != null) {
      assertTrue(ref.toString().startsWith(prefix), name + " has " + ref);
      assertNotNull(components.get(ref.toString().substring(prefix.length())), name + ": " + ref);
    }
  }
}
