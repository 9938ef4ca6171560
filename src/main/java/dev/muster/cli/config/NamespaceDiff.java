package dev.muster.cli.config;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.ApiRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Compares the contents of two namespaces' items. Items that are secret on either side are left
 * out.
 */
record NamespaceDiff(ApiClient api, String from, String to) {

  /**
   * Returns each differing item's name, the action that promoting it takes, and its changed keys.
   */
  ArrayNode differences() {
    Map<String, JsonNode> sources = items(from);
    Map<String, JsonNode> targets = items(to);
    ArrayNode differences = ApiClient.JSON.createArrayNode();
    for (String name :
        Stream.concat(sources.keySet().stream(), targets.keySet().stream())
            .distinct()
            .sorted()
            .toList()) {
      JsonNode source = sources.get(name);
      JsonNode target = targets.get(name);
      if (Stream.of(source, target)
          .anyMatch(item -> item != null && item.path("secret").asBoolean())) {
        continue;
      }
      ObjectNode difference = ApiClient.JSON.createObjectNode().put("name", name);
      if (source == null || target == null) {
        differences.add(difference.put("action", source == null ? "delete" : "create"));
      } else if (!Arrays.equals(content(source), content(target))
          || !source.path("contentType").equals(target.path("contentType"))) {
        JsonNode diff = diff(name, source);
        difference.put("action", "replace");
        diff.path("keys").forEach(difference.putArray("keys")::add);
        if (diff.hasNonNull("note")) {
          difference.set("note", diff.path("note"));
        }
        differences.add(difference);
      }
    }
    return differences;
  }

  private Map<String, JsonNode> items(String namespace) {
    Map<String, JsonNode> items = new HashMap<>();
    api.list(
            "items",
            () ->
                new ApiRequest("GET", "namespaces", namespace, "configs")
                    .param("content", true)
                    .linearizable())
        .forEach(item -> items.put(item.path("name").asText(), item));
    return items;
  }

  private JsonNode diff(String name, JsonNode source) {
    return api.json(
        new ApiRequest("POST", "namespaces", to, "diff")
            .appendPath(name.split("/", -1))
            .linearizable()
            .header("Content-Type", source.path("contentType").asText())
            .body(BodyPublishers.ofByteArray(content(source))));
  }

  private static byte[] content(JsonNode item) {
    return item.hasNonNull("contentBase64")
        ? Base64.getDecoder().decode(item.path("contentBase64").asText())
        : item.path("content").asText().getBytes(StandardCharsets.UTF_8);
  }
}
