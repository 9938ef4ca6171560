package dev.muster.protocol.consul.filter;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.compat.consul.GoFields;
import dev.muster.compat.consul.GoJson;
import dev.muster.format.schema.Patterns;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Predicate;

/**
 * Tests the value at a selector. A selector that passes through an array matches if any element
 * does, even when the operator is negated.
 */
record FilterMatch(List<String> selector, boolean negated, Predicate<JsonNode> operator)
    implements Predicate<JsonNode> {
  /** The zero values of the fields that responses omit while they are empty. */
  private static final JsonNode OMITTED =
      GoJson.decode(
          """
          {"Kind": "", "Namespace": "", "Partition": "", "PeerName": "", "SocketPath": "",
           "Ports": [], "TaggedAddresses": {}, "Locality": {"Region": "", "Zone": ""},
           "Native": false, "DestinationServiceName": "", "DestinationServiceID": "",
           "LocalServiceAddress": "", "LocalServicePort": 0, "LocalServiceSocketPath": "",
           "Mode": "", "Upstreams": [], "MeshGateway": {"Mode": ""},
           "Expose": {"Checks": false, "Paths": []},
           "TransparentProxy": {"OutboundListenerPort": 0, "DialedDirectly": false}}
          """
              .getBytes(StandardCharsets.UTF_8),
          JsonNode.class);

  /** The name suffixes of objects in which any key may be missing. */
  private static final List<String> MAP_SUFFIXES = List.of("Meta", "TaggedAddresses");

  static Predicate<JsonNode> equalTo(String value) {
    return json ->
        json.isBoolean()
            ? json.asBoolean() == GoFields.parseBoolean("filter", value)
            : scalar(json).equals(value);
  }

  static Predicate<JsonNode> matching(Patterns.Compiled pattern) {
    return json -> pattern.matches(scalar(json));
  }

  static Predicate<JsonNode> containing(String value) {
    return json ->
        switch (json.getNodeType()) {
          case ARRAY -> json.valueStream().anyMatch(equalTo(value));
          case OBJECT -> json.has(value);
          default -> json.asText().contains(value);
        };
  }

  static boolean isNotEmpty(JsonNode json) {
    return json.isContainerNode() ? !json.isEmpty() : !json.asText().isEmpty();
  }

  private static String scalar(JsonNode json) {
    if (json.isContainerNode()) {
      throw FilterParser.invalid("lists and maps support only 'in', 'contains' and 'is empty'");
    }
    return json.asText();
  }

  @Override
  public boolean test(JsonNode json) {
    return test(json, 0);
  }

  private boolean test(JsonNode json, int depth) {
    if (depth == selector.size()) {
      return operator.test(json) != negated;
    }
    if (json.isArray()) {
      return json.valueStream().anyMatch(element -> test(element, depth));
    }
    String name = selector.get(depth);
    if (json.has(name)) {
      return test(json.get(name), depth + 1);
    }
    if (selector.stream()
        .limit(depth)
        .anyMatch(part -> MAP_SUFFIXES.stream().anyMatch(part::endsWith))) {
      return negated;
    }
    // The catalog's flat documents put "Service" before each field of the service.
    JsonNode zero =
        OMITTED.get(name.startsWith("Service") ? name.substring("Service".length()) : name);
    if (zero != null) {
      return test(zero, depth + 1);
    }
    throw FilterParser.invalid("there is no selector '" + String.join(".", selector) + "'");
  }
}
