package dev.muster.release;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds the changes between two OpenAPI documents that break a client of the older one. Schemas are
 * compared by structure, because their names never appear on the wire.
 */
final class OpenApiChanges {
  private static final List<String> UPPER_BOUNDS =
      List.of("maximum", "maxLength", "maxItems", "maxProperties");
  private static final List<String> LOWER_BOUNDS =
      List.of("minimum", "exclusiveMinimum", "minLength", "minItems");

  private enum Direction {
    REQUEST,
    RESPONSE
  }

  private final JsonNode oldDocument;
  private final JsonNode newDocument;
  private final List<String> breaking = new ArrayList<>();
  private final Set<JsonNode> enclosingSchemas = Collections.newSetFromMap(new IdentityHashMap<>());

  private OpenApiChanges(JsonNode oldDocument, JsonNode newDocument) {
    this.oldDocument = oldDocument;
    this.newDocument = newDocument;
  }

  static List<String> breaking(JsonNode oldDocument, JsonNode newDocument) {
    OpenApiChanges changes = new OpenApiChanges(oldDocument, newDocument);
    for (var path : oldDocument.required("paths").properties()) {
      for (var method : path.getValue().properties()) {
        changes.operation(
            method.getValue(), newDocument.path("paths").path(path.getKey()).path(method.getKey()));
      }
    }
    return changes.breaking;
  }

  private void operation(JsonNode old, JsonNode current) {
    String id = old.path("operationId").asText();
    if (!checkExists(id, current)) {
      return;
    }
    checkUnchanged(id, "operationId", old, current);
    JsonNode oldParameters = parameters(oldDocument, old);
    JsonNode newParameters = parameters(newDocument, current);
    members(
        id,
        oldParameters,
        newParameters,
        (location, a, b) ->
            schema(location, a.path("schema"), b.path("schema"), Direction.REQUEST));
    newParameters
        .properties()
        .forEach(each ->
            checkStillOptional(
                id + " " + each.getKey(), oldParameters.path(each.getKey()), each.getValue()));
    checkStillOptional(id + " body", old.path("requestBody"), current.path("requestBody"));
    content(id + " body", old.path("requestBody"), current.path("requestBody"), Direction.REQUEST);
    for (var response : old.path("responses").properties()) {
      String location = id + " " + response.getKey();
      JsonNode before = resolve(oldDocument, response.getValue());
      JsonNode after = resolve(newDocument, current.path("responses").path(response.getKey()));
      // An operation may stop returning an error.
      if ((after.isMissingNode() && response.getKey().matches("[45].."))
          || !checkExists(location, after)) {
        continue;
      }
      content(location, before, after, Direction.RESPONSE);
      members(
          location,
          before.path("headers"),
          after.path("headers"),
          (header, a, b) -> schema(header, a.path("schema"), b.path("schema"), Direction.RESPONSE));
    }
  }

  private void content(String location, JsonNode old, JsonNode current, Direction direction) {
    for (var media : old.path("content").properties()) {
      JsonNode after = current.path("content").path(media.getKey());
      if (media.getKey().equals("*/*") && after.isMissingNode()) {
        // Concrete media types may replace the wildcard.
        checkExists(location + " content", current.path("content"));
      } else if (checkExists(location + " " + media.getKey(), after)) {
        schema(location, media.getValue().path("schema"), after.path("schema"), direction);
      }
    }
  }

  private void schema(
      String location, JsonNode oldReference, JsonNode newReference, Direction direction) {
    JsonNode old = resolve(oldDocument, oldReference);
    JsonNode current = resolve(newDocument, newReference);
    if (old.isEmpty() || !enclosingSchemas.add(old)) {
      return;
    }
    Set<String> oldTypes = strings(old.path("type"));
    Set<String> newTypes = strings(current.path("type"));
    if (direction == Direction.REQUEST) {
      check(newTypes.isEmpty() || newTypes.containsAll(oldTypes), location, "type changed");
      check(
          strings(old.path("required")).containsAll(strings(current.path("required"))),
          location,
          "requires more fields");
      constraints(location, old, current);
    } else {
      check(
          oldTypes.isEmpty() || (!newTypes.isEmpty() && oldTypes.containsAll(newTypes)),
          location,
          "type changed");
      check(
          strings(current.path("required")).containsAll(strings(old.path("required"))),
          location,
          "guarantees fewer fields");
    }
    check(
        !current.has("enum")
            || strings(current.path("enum")).containsAll(strings(old.path("enum"))),
        location,
        "enum value removed");
    members(
        location,
        old.path("properties"),
        current.path("properties"),
        (field, a, b) -> schema(field, a, b, direction));
    for (String nested : List.of("items", "additionalProperties")) {
      schema(location + "[]", old.path(nested), current.path(nested), direction);
    }
    for (int i = 0; i < old.path("oneOf").size(); i++) {
      JsonNode alternative = old.path("oneOf").get(i);
      check(
          current
              .path("oneOf")
              .valueStream()
              .anyMatch(each -> isCompatible(alternative, each, direction)),
          location,
          "alternative " + i + " changed");
    }
    enclosingSchemas.remove(old);
  }

  private boolean isCompatible(JsonNode old, JsonNode current, Direction direction) {
    OpenApiChanges trial = new OpenApiChanges(oldDocument, newDocument);
    trial.enclosingSchemas.addAll(enclosingSchemas);
    trial.schema("", old, current, direction);
    return trial.breaking.isEmpty();
  }

  /**
   * Compares only constraints that both documents state: the server enforces undocumented ones too.
   */
  private void constraints(String location, JsonNode old, JsonNode current) {
    for (var constraint : old.properties()) {
      String name = constraint.getKey();
      if (current.has(name)) {
        double increase = current.get(name).asDouble() - constraint.getValue().asDouble();
        check(!UPPER_BOUNDS.contains(name) || increase >= 0, location, name + " lowered");
        check(!LOWER_BOUNDS.contains(name) || increase <= 0, location, name + " raised");
        if (name.equals("default") || name.equals("pattern")) {
          checkUnchanged(location, name, old, current);
        }
      }
    }
  }

  private interface Comparison {
    void compare(String location, JsonNode old, JsonNode current);
  }

  private void members(String location, JsonNode old, JsonNode current, Comparison comparison) {
    for (var member : old.properties()) {
      String name = location + " " + member.getKey();
      if (checkExists(name, current.path(member.getKey()))) {
        comparison.compare(
            name,
            resolve(oldDocument, member.getValue()),
            resolve(newDocument, current.get(member.getKey())));
      }
    }
  }

  private void checkStillOptional(String location, JsonNode old, JsonNode current) {
    check(
        old.path("required").asBoolean() || !current.path("required").asBoolean(),
        location,
        "now required");
  }

  private void checkUnchanged(String location, String name, JsonNode old, JsonNode current) {
    check(old.path(name).equals(current.path(name)), location, name + " changed");
  }

  private boolean checkExists(String location, JsonNode current) {
    check(!current.isMissingNode(), location, "removed");
    return !current.isMissingNode();
  }

  private void check(boolean compatible, String location, String problem) {
    if (!compatible) {
      breaking.add(location + ": " + problem);
    }
  }

  private static JsonNode parameters(JsonNode document, JsonNode operation) {
    ObjectNode parameters = JsonNodeFactory.instance.objectNode();
    for (JsonNode reference : operation.path("parameters")) {
      JsonNode parameter = resolve(document, reference);
      parameters.set(
          parameter.path("in").asText() + " " + parameter.path("name").asText(), parameter);
    }
    return parameters;
  }

  private static JsonNode resolve(JsonNode document, JsonNode node) {
    return node.has("$ref")
        ? resolve(document, document.requiredAt(node.get("$ref").asText().substring(1)))
        : node;
  }

  private static Set<String> strings(JsonNode node) {
    return node.isTextual()
        ? Set.of(node.asText())
        : node.valueStream().map(JsonNode::asText).collect(Collectors.toSet());
  }
}
