package dev.muster.format.schema;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.muster.format.FormatException;
import dev.muster.format.ParseStrings;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;

/**
 * Rejects a schema that refers to itself without descending into the value ("infinite recursive
 * nesting", JSON Schema 9.4.1). Otherwise the cycle would be found only during validation, where it
 * would block every publish.
 */
final class SchemaCycles {
  /** Keywords whose subschemas always apply to the same value as their parent. */
  private static final List<String> IN_PLACE_KEYWORDS =
      List.of("allOf", "anyOf", "oneOf", "not", "if");

  private final JsonNode root;

  /** Maps each visited schema to true while it is on the search path, and to false afterwards. */
  private final IdentityHashMap<JsonNode, Boolean> onPath = new IdentityHashMap<>();

  private SchemaCycles(JsonNode root) {
    this.root = root;
  }

  static void check(JsonNode root) {
    SchemaCycles cycles = new SchemaCycles(root);
    Deque<JsonNode> pending = new ArrayDeque<>();
    pending.push(root);
    while (!pending.isEmpty()) {
      JsonNode node = pending.pop();
      cycles.search(node);
      node.forEach(pending::push);
    }
  }

  private record Frame(JsonNode schema, Iterator<JsonNode> next) {}

  /** Searches depth-first without recursion, because references can form long chains. */
  private void search(JsonNode start) {
    Deque<Frame> path = new ArrayDeque<>();
    enter(start, path);
    while (!path.isEmpty()) {
      Frame frame = path.peek();
      if (frame.next.hasNext()) {
        enter(frame.next.next(), path);
      } else {
        onPath.put(frame.schema, false);
        path.pop();
      }
    }
  }

  private void enter(JsonNode schema, Deque<Frame> path) {
    Boolean isOnPath = onPath.putIfAbsent(schema, true);
    if (isOnPath == null) {
      path.push(new Frame(schema, inPlaceSubschemas(schema).iterator()));
    } else if (isOnPath) {
      throw new FormatException(
          "The schema has a circular reference"
              + (schema.has("$ref")
                  ? " through '" + ParseStrings.shorten(schema.get("$ref").asText()) + "'."
                  : "."));
    }
  }

  private List<JsonNode> inPlaceSubschemas(JsonNode schema) {
    List<JsonNode> all = new ArrayList<>();
    JsonNode target = target(schema.path("$ref").asText(""));
    if (!target.isMissingNode()) {
      all.add(target);
    }
    for (String keyword : IN_PLACE_KEYWORDS) {
      JsonNode value = schema.get(keyword);
      if (value != null && value.isArray()) {
        value.forEach(all::add);
      } else if (value != null) {
        all.add(value);
      }
    }
    return all;
  }

  /**
   * Resolves a reference to the root or a plain JSON pointer. Other references are checked at first
   * use.
   */
  private JsonNode target(String reference) {
    if (reference.equals("#")) {
      return root;
    }
    return reference.startsWith("#/") && reference.indexOf('%') < 0
        ? root.at(JsonPointer.compile(reference.substring(1)))
        : MissingNode.getInstance();
  }
}
