package dev.muster.format.schema;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.format.FormatException;
import dev.muster.format.Strings;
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
    walk.schema(root, false);
    walk.schema(root, true);
  }

  /** Visits a schema. The first pass collects {@code $id}s, and the second one checks. */
  private void schema(JsonNode schema, boolean checking) {
    if (schema.isArray()) {
      schema.forEach(item -> schema(item, checking));
    }
    for (Map.Entry<String, JsonNode> member : schema.properties()) {
      String keyword = member.getKey();
      JsonNode value = member.getValue();
      if (value.isTextual()) {
        text(keyword, value.asText(), checking);
      } else if (NAMED.contains(keyword)) {
        value.properties().forEach(named -> named(keyword, named, checking));
      } else if (!DATA.contains(keyword)) {
        schema(value, checking);
      }
    }
  }

  private void named(String keyword, Map.Entry<String, JsonNode> named, boolean checking) {
    if (checking && keyword.equals("patternProperties")) {
      Patterns.compile(named.getKey());
    }
    schema(named.getValue(), checking);
  }

  private void text(String keyword, String value, boolean checking) {
    switch (keyword) {
      case "$id", "id" -> ids.add(value);
      case "pattern" -> {
        if (checking) {
          Patterns.compile(value);
        }
      }
      case "$ref", "$dynamicRef", "$recursiveRef" -> {
        if (checking) {
          reference(value);
        }
      }
      default -> {}
    }
  }

  private void reference(String reference) {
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
                + Strings.shorten(reference)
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
            "The reference '" + Strings.shorten(reference) + "' has no target in the schema.");
      }
    }
  }
}
