package dev.muster.format.schema;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.format.FormatException;
import dev.muster.format.ParseStrings;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Checks a schema's patterns and references, which the library would check only during validation.
 */
final class SchemaWalk {
  /** Keywords that map user-defined names to schemas. */
  private static final Set<String> NAMED =
      Set.of(
          "properties",
          "patternProperties",
          "$defs",
          "definitions",
          "dependentSchemas",
          "dependencies");

  /** Keywords that hold data, not schemas. */
  private static final Set<String> DATA = Set.of("const", "enum", "default", "examples");

  private final JsonNode root;
  private final Set<String> ids = new HashSet<>();

  private SchemaWalk(JsonNode root) {
    this.root = root;
  }

  static void check(JsonNode root) {
    SchemaWalk walk = new SchemaWalk(root);
    walk.visit(root, false);
    walk.visit(root, true);
  }

  /** Visits a schema. The first pass collects {@code $id}s, and the second one checks. */
  private void visit(JsonNode schema, boolean checking) {
    if (schema.isArray()) {
      schema.forEach(item -> visit(item, checking));
    }
    for (Map.Entry<String, JsonNode> member : schema.properties()) {
      String keyword = member.getKey();
      JsonNode value = member.getValue();
      if (value.isTextual()) {
        visitString(keyword, value.asText(), checking);
      } else if (NAMED.contains(keyword)) {
        value.properties().forEach(named -> visitNamed(keyword, named, checking));
      } else if (!DATA.contains(keyword)) {
        visit(value, checking);
      }
    }
  }

  private void visitNamed(String keyword, Map.Entry<String, JsonNode> named, boolean checking) {
    if (checking && keyword.equals("patternProperties")) {
      Patterns.compile(named.getKey());
    }
    visit(named.getValue(), checking);
  }

  private void visitString(String keyword, String value, boolean checking) {
    switch (keyword) {
      case "$id", "id" -> ids.add(value);
      case "pattern" -> {
        if (checking) {
          Patterns.compile(value);
        }
      }
      case "$ref", "$dynamicRef", "$recursiveRef" -> {
        if (checking) {
          checkReference(value);
        }
      }
      default -> {}
    }
  }

  private void checkReference(String reference) {
    boolean local = reference.startsWith("#");
    if (!local) {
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
