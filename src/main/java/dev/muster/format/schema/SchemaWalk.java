package dev.muster.format.schema;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.format.FormatException;
import dev.muster.format.ParseStrings;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks a schema's patterns and references, which the library would check only during validation.
 */
final class SchemaWalk {
  /** Keywords that map user-defined names to schemas. */
  private static final Set<String> SCHEMA_MAP_KEYWORDS =
      Set.of(
          "properties",
          "patternProperties",
          "$defs",
          "definitions",
          "dependentSchemas",
          "dependencies");

  /** Keywords that hold data, not schemas. */
  private static final Set<String> DATA_KEYWORDS = Set.of("const", "enum", "default", "examples");

  private final JsonNode root;
  private final Set<String> ids = new HashSet<>();

  /** Deferred until every {@code $id} is known, because a reference may precede its target. */
  private final List<Runnable> checks = new ArrayList<>();

  private SchemaWalk(JsonNode root) {
    this.root = root;
  }

  static void check(JsonNode root) {
    SchemaWalk walk = new SchemaWalk(root);
    walk.visit(root);
    walk.checks.forEach(Runnable::run);
  }

  private void visit(JsonNode schema) {
    if (schema.isArray()) {
      schema.forEach(item -> visit(item));
    }
    for (Map.Entry<String, JsonNode> member : schema.properties()) {
      String keyword = member.getKey();
      JsonNode value = member.getValue();
      if (value.isTextual()) {
        visitString(keyword, value.asText());
      } else if (SCHEMA_MAP_KEYWORDS.contains(keyword)) {
        value.properties().forEach(named -> visitNamed(keyword, named));
      } else if (!DATA_KEYWORDS.contains(keyword)) {
        visit(value);
      }
    }
  }

  private void visitNamed(String keyword, Map.Entry<String, JsonNode> named) {
    if (keyword.equals("patternProperties")) {
      checks.add(() -> Patterns.compile(named.getKey()));
    }
    visit(named.getValue());
  }

  private void visitString(String keyword, String value) {
    switch (keyword) {
      case "$id", "id" -> ids.add(value);
      case "pattern" -> checks.add(() -> Patterns.compile(value));
      case "$ref", "$dynamicRef", "$recursiveRef" -> checks.add(() -> checkReference(value));
      default -> {}
    }
  }

  private void checkReference(String reference) {
    if (!reference.startsWith("#")) {
      String resource = reference.replaceFirst("#.*", "");
      boolean embedded =
          ids.stream()
              .anyMatch(
                  id -> id.equals(resource) || id.endsWith("/" + resource.replaceFirst("^/", "")));
      if (!embedded && !resource.matches("https?://json-schema\\.org/draft.*")) {
        throw new FormatException(
            "The reference '"
                + ParseStrings.shorten(reference)
                + "' points outside the schema. Embed its target under $defs.");
      }
    } else if (reference.startsWith("#/") && ids.size() <= 1) {
      // With several embedded resources, a pointer may be relative to any of them, so it is not
      // checked.
      boolean found;
      try {
        String pointer =
            URLDecoder.decode(reference.substring(1).replace("+", "%2B"), StandardCharsets.UTF_8);
        found = !root.at(JsonPointer.compile(pointer)).isMissingNode();
      } catch (IllegalArgumentException e) {
        found = false;
      }
      if (!found) {
        throw new FormatException(
            "The reference '" + ParseStrings.shorten(reference) + "' has no target in the schema.");
      }
    }
  }
}
