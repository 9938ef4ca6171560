package dev.muster.protocol.apollo;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.error.MusterException;
import dev.muster.format.json.Json;
import dev.muster.protocol.http.adapter.Exchange;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Converts the long poll's JSON. A notification id is the revision of the latest change. */
final class Notifications {
  private static final int NAMESPACES_MAX = 256;

  /** Clients send the details of a notification back with their reads. */
  private static final String REVISION_DETAIL = "muster";

  private Notifications() {}

  /** Returns the client's notification id for each namespace that it watches. */
  static Map<String, Long> decode(Exchange exchange) {
    JsonNode list = parse("notifications", exchange.required("notifications"));
    if (!list.isArray() || list.isEmpty() || list.size() > NAMESPACES_MAX) {
      throw MusterException.invalidParameter(
          "notifications", "must be an array of 1 to " + NAMESPACES_MAX + " namespaces");
    }
    Map<String, Long> ids = new LinkedHashMap<>();
    for (JsonNode entry : list) {
      String name = entry.path("namespaceName").asText("");
      if (name.isEmpty()) {
        throw MusterException.invalidParameter(
            "notifications", "must have a namespaceName in each entry");
      }
      ids.merge(name, entry.path("notificationId").asLong(-1), Math::min);
    }
    return ids;
  }

  static List<Map<String, Object>> encode(Map<String, Long> ids) {
    return ids.entrySet().stream()
        .map(id ->
            Map.<String, Object>of(
                "namespaceName",
                id.getKey(),
                "notificationId",
                id.getValue(),
                "messages",
                Map.of("details", Map.of(REVISION_DETAIL, id.getValue()))))
        .toList();
  }

  /** Returns the revision that the client was last notified of, or 0. */
  static long notifiedRevision(Exchange exchange) {
    return parse("messages", exchange.parameter("messages", "{}"))
        .path("details")
        .path(REVISION_DETAIL)
        .asLong();
  }

  private static JsonNode parse(String parameter, String json) {
    try {
      return Json.decode(json.getBytes(StandardCharsets.UTF_8), JsonNode.class);
    } catch (MusterException malformed) {
      throw MusterException.invalidParameter(parameter, "must be JSON: " + malformed.detail());
    }
  }
}
