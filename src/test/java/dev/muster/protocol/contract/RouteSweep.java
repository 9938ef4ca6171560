package dev.muster.protocol.contract;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.muster.protocol.rest.Http;
import java.io.IOException;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Derives requests for every route of the OpenAPI document. A parameter takes the values that a
 * test lists for its name, or else those that its type suggests, so a new route needs no edit here.
 */
final class RouteSweep {
  /** One request. Its body is null if the route takes none. */
  record Request(
      String operation, String method, String target, String type, String body, boolean streams) {}

  private final JsonNode document;
  private final Map<String, List<String>> values;
  private final Map<String, String> bodies;

  /**
   * Reads the running server's document.
   *
   * @param values the values by parameter name, of which the first is the most interesting one.
   *     Those of "*" are for the remaining strings
   * @param bodies JSON bodies by operation, for those that do nothing with an empty one
   */
  RouteSweep(Map<String, List<String>> values, Map<String, String> bodies) throws IOException {
    this.document =
        new ObjectMapper().readTree(Http.getAsync("/q/openapi?format=json").join().body());
    this.values = values;
    this.bodies = bodies;
  }

  /** Returns the requests with one of these methods. */
  List<Request> requests(String... methods) {
    List<Request> requests = new ArrayList<>();
    for (var path : document.get("paths").properties()) {
      for (String method : methods) {
        JsonNode operation = path.getValue().get(method.toLowerCase(Locale.ROOT));
        if (operation != null) {
          for (String target : targets(path.getKey(), operation)) {
            requests.add(request(method, target, operation));
          }
        }
      }
    }
    return requests;
  }

  private Request request(String method, String target, JsonNode operation) {
    String id = operation.get("operationId").asText();
    JsonNode content = operation.at("/requestBody/content");
    String type = content.isMissingNode() ? null : content.fieldNames().next();
    String body = type == null ? null : type.endsWith("json") ? "{}" : "a: 1";
    return new Request(
        id,
        method,
        target,
        type,
        bodies.getOrDefault(id, body),
        operation.at("/responses/200/content").has("text/event-stream"));
  }

  /**
   * Combines all values of the required parameters. The first combination also gets each value of
   * each optional one. Every target comes with none and with all of the route's flags.
   */
  private Set<String> targets(String template, JsonNode operation) {
    List<String> required = List.of(template + "?");
    Map<String, List<String>> optional = new HashMap<>();
    StringBuilder flags = new StringBuilder();
    for (JsonNode parameter : operation.path("parameters")) {
      String name = parameter.path("name").asText();
      String in = parameter.path("in").asText();
      if (in.equals("path") || (in.equals("query") && parameter.path("required").asBoolean())) {
        required =
            required.stream()
                .flatMap(at -> valuesOf(parameter).stream().map(value -> with(at, name, value)))
                .toList();
      } else if (in.equals("query")) {
        optional.put(name, valuesOf(parameter));
        if (parameter.at("/schema/type").asText().equals("boolean")) {
          flags.append(name).append("=true&");
        }
      }
    }
    List<String> plain = new ArrayList<>(required);
    String first = required.get(0);
    optional.forEach((name, all) -> all.forEach(value -> plain.add(with(first, name, value))));
    Set<String> targets = new LinkedHashSet<>();
    // Flags first, so that a dry run comes before its change.
    plain.forEach(target -> targets.add(target + flags));
    targets.addAll(plain);
    return targets;
  }

  private List<String> valuesOf(JsonNode parameter) {
    JsonNode schema = parameter.path("schema");
    if (schema.has("enum")) {
      return schema.get("enum").valueStream().map(JsonNode::asText).toList();
    }
    String name = parameter.path("name").asText();
    return switch (schema.path("type").asText()) {
      case "boolean" -> List.of("true");
      case "integer" -> values.getOrDefault(name + ":integer", List.of("1", "2"));
      default -> values.getOrDefault(name, values.get("*"));
    };
  }

  private static String with(String target, String name, String value) {
    String encoded = URLEncoder.encode(value, UTF_8).replace("%2F", "/");
    String variable = "{" + name + "}";
    return target.contains(variable)
        ? target.replace(variable, encoded)
        : target + name + "=" + encoded + "&";
  }
}
