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

  private void operation(JsonNode old, JsonNode now) {
    String id = old.path("operationId").asText();
    if (!exists(id, now)) {
      return;
    }
    unchanged(id, "operationId", old, now);
    JsonNode oldParameters = parameters(oldDocument, old);
    JsonNode newParameters = parameters(newDocument, now);
    members(
        id,
        oldParameters,
        newParameters,
        (at, a, b) -> schema(at, a.path("schema"), b.path("schema"), Direction.REQUEST));
    newParameters
        .properties()
        .forEach(
            each ->
                stillOptional(
                    id + " " + each.getKey(), oldParameters.path(each.getKey()), each.getValue()));
    stillOptional(id + " body", old.path("requestBody"), now.path("requestBody"));
    content(id + " body", old.path("requestBody"), now.path("requestBody"), Direction.REQUEST);
    for (var response : old.path("responses").properties()) {
      String at = id + " " + response.getKey();
      JsonNode before = resolve(oldDocument, response.getValue());
      JsonNode after = resolve(newDocument, now.path("responses").path(response.getKey()));
      // An operation may stop returning an error.
      if ((after.isMissingNode() && response.getKey().matches("[45]..")) || !exists(at, after)) {
        continue;
      }
      content(at, before, after, Direction.RESPONSE);
      members(
          at,
          before.path("headers"),
          after.path("headers"),
          (header, a, b) -> schema(header, a.path("schema"), b.path("schema"), Direction.RESPONSE));
    }
  }

  private void content(String at, JsonNode old, JsonNode now, Direction direction) {
    for (var media : old.path("content").properties()) {
      JsonNode after = now.path("content").path(media.getKey());
      if (media.getKey().equals("*/*") && after.isMissingNode()) {
        // Concrete media types may replace the wildcard.
        exists(at + " content", now.path("content"));
      } else if (exists(at + " " + media.getKey(), after)) {
        schema(at, media.getValue().path("schema"), after.path("schema"), direction);
      }
    }
  }

  private void schema(
      String at, JsonNode oldReference, JsonNode newReference, Direction direction) {
    JsonNode old = resolve(oldDocument, oldReference);
    JsonNode now = resolve(newDocument, newReference);
    if (old.isEmpty() || !enclosingSchemas.add(old)) {
      return;
    }
    Set<String> oldTypes = strings(old.path("type"));
    Set<String> newTypes = strings(now.path("type"));
    if (direction == Direction.REQUEST) {
      check(newTypes.isEmpty() || newTypes.containsAll(oldTypes), at, "type changed");
      check(
          strings(old.path("required")).containsAll(strings(now.path("required"))),
          at,
          "requires more fields");
      constraints(at, old, now);
    } else {
      check(
          oldTypes.isEmpty() || (!newTypes.isEmpty() && oldTypes.containsAll(newTypes)),
          at,
          "type changed");
      check(
          strings(now.path("required")).containsAll(strings(old.path("required"))),
          at,
          "guarantees fewer fields");
    }
    check(
        !now.has("enum") || strings(now.path("enum")).containsAll(strings(old.path("enum"))),
        at,
        "enum value removed");
    members(
        at,
        old.path("properties"),
        now.path("properties"),
        (field, a, b) -> schema(field, a, b, direction));
    for (String nested : List.of("items", "additionalProperties")) {
      schema(at + "[]", old.path(nested), now.path(nested), direction);
    }
    for (int i = 0; i < old.path("oneOf").size(); i++) {
      JsonNode alternative = old.path("oneOf").get(i);
      check(
          now.path("oneOf")
              .valueStream()
              .anyMatch(each -> isCompatible(alternative, each, direction)),
          at,
          "alternative " + i + " changed");
    }
    enclosingSchemas.remove(old);
  }

  private boolean isCompatible(JsonNode old, JsonNode now, Direction direction) {
    OpenApiChanges trial = new OpenApiChanges(oldDocument, newDocument);
    trial.enclosingSchemas.addAll(enclosingSchemas);
    trial.schema("", old, now, direction);
    return trial.breaking.isEmpty();
  }

  /**
   * Compares only constraints that both documents state: the server enforces undocumented ones too.
   */
  private void constraints(String at, JsonNode old, JsonNode now) {
    for (var constraint : old.properties()) {
      String name = constraint.getKey();
      if (now.has(name)) {
        double increase = now.get(name).asDouble() - constraint.getValue().asDouble();
        check(!UPPER_BOUNDS.contains(name) || increase >= 0, at, name + " lowered");
        check(!LOWER_BOUNDS.contains(name) || increase <= 0, at, name + " raised");
        if (name.equals("default") || name.equals("pattern")) {
          unchanged(at, name, old, now);
        }
      }
    }
  }

  private interface Comparison {
    void compare(String at, JsonNode old, JsonNode now);
  }

  private void members(String at, JsonNode old, JsonNode now, Comparison comparison) {
    for (var member : old.properties()) {
      String name = at + " " + member.getKey();
      if (exists(name, now.path(member.getKey()))) {
        comparison.compare(
            name,
            resolve(oldDocument, member.getValue()),
            resolve(newDocument, now.get(member.getKey())));
      }
    }
  }

  private void stillOptional(String at, JsonNode old, JsonNode now) {
    check(
        old.path("required").asBoolean() || !now.path("required").asBoolean(), at, "now required");
  }

  private void unchanged(String at, String name, JsonNode old, JsonNode now) {
    check(old.path(name).equals(now.path(name)), at, name + " changed");
  }

  private boolean exists(String at, JsonNode now) {
    check(!now.isMissingNode(), at, "removed");
    return !now.isMissingNode();
  }

  private void check(boolean compatible, String at, String problem) {
    if (!compatible) {
      breaking.add(at + ": " + problem);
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
