package dev.muster.compat.nacos;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.config.transfer.archive.NacosItems;
import dev.muster.error.MusterException;
import dev.muster.format.json.Json;
import dev.muster.store.core.Limits;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The fields of a gRPC request or the parameters of an HTTP request. As in Nacos, an absent, null
 * or empty field has its default value.
 *
 * @param defaultNamespace the Muster namespace for Nacos' {@code public} namespace
 */
public record NacosFields(JsonNode json, String defaultNamespace) {
  /** Returns the namespace as the client wrote it. Each API has its own name for the field. */
  public String tenant() {
    return text("tenant", text("namespaceId", text("namespace")));
  }

  /** Returns the namespace as responses name it. */
  public String tenantOrPublic() {
    return tenant().isEmpty() ? "public" : tenant();
  }

  public String namespace() {
    return namespaceOf(tenant());
  }

  public String namespaceOf(String tenant) {
    return tenant.isEmpty() || tenant.equals("public") ? defaultNamespace : tenant;
  }

  public String group() {
    return text("group", text("groupName", NacosItems.DEFAULT_GROUP));
  }

  public String text(String name) {
    return text(name, "");
  }

  public String text(String name, String defaultValue) {
    JsonNode value = json.path(name);
    if (value.isContainerNode()) {
      throw MusterException.invalidParameter(name, "must not be an object or an array");
    }
    return value.isNull() || value.asText().isEmpty() ? defaultValue : value.asText();
  }

  public String required(String name) {
    String value = text(name);
    if (value.isEmpty()) {
      throw MusterException.invalidParameter(name, "is required");
    }
    return value;
  }

  public boolean flag(String name, boolean defaultValue) {
    return switch (text(name).toLowerCase(Locale.ROOT)) {
      case "" -> defaultValue;
      case "true" -> true;
      case "false" -> false;
      default -> throw MusterException.invalidParameter(name, "must be true or false");
    };
  }

  public int integer(String name, int defaultValue) {
    return text(name).isEmpty() ? defaultValue : integer(name);
  }

  public int integer(String name) {
    try {
      return Integer.parseInt(required(name));
    } catch (NumberFormatException malformed) {
      throw MusterException.invalidParameter(name, "must be an integer");
    }
  }

  /** Returns a nested object, which HTTP clients send as JSON text or as {@code a=1,b=2}. */
  public NacosFields object(String name) {
    if (json.path(name).isObject()) {
      return new NacosFields(json.path(name), defaultNamespace);
    }
    String text = text(name).strip();
    if (text.startsWith("{")) {
      return new NacosFields(Json.decode(text.getBytes(UTF_8), JsonNode.class), defaultNamespace);
    }
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    if (!text.isEmpty() && !text.equals("null")) {
      for (String pair : text.split(",", -1)) {
        String[] parts = pair.split("=", 2);
        if (parts.length < 2) {
          throw MusterException.invalidParameter(name, "must be a JSON object");
        }
        object.put(parts[0], parts[1]);
      }
    }
    return new NacosFields(object, defaultNamespace);
  }

  /** Returns the strings of an array, which may be absent. */
  public Set<String> strings(String name, int sizeMax) {
    return json.hasNonNull(name)
        ? list(name, sizeMax).stream().map(entry -> entry.json.asText()).collect(Collectors.toSet())
        : Set.of();
  }

  public List<NacosFields> list(String name, int sizeMax) {
    // HTTP clients send an array as JSON text.
    JsonNode array =
        json.path(name).isTextual()
            ? Json.decode(text(name).getBytes(UTF_8), JsonNode.class)
            : json.path(name);
    if (!array.isArray()) {
      throw MusterException.invalidParameter(name, "must be an array");
    }
    Limits.requireAtMost("nacos." + name, array.size(), sizeMax, "entries");
    return array.valueStream().map(entry -> new NacosFields(entry, defaultNamespace)).toList();
  }

  /** Returns a copy in which a field that is absent or empty has this value. */
  public NacosFields withDefault(String name, String value) {
    ObjectNode copy = JsonNodeFactory.instance.objectNode();
    json.forEachEntry(copy::set);
    return new NacosFields(copy.put(name, text(name, value)), defaultNamespace);
  }

  /** Returns all fields that are not null. */
  public SortedMap<String, String> toMap() {
    SortedMap<String, String> map = new TreeMap<>();
    json.forEachEntry((name, value) -> {
      if (!value.isNull()) {
        map.put(name, text(name));
      }
    });
    return map;
  }
}
