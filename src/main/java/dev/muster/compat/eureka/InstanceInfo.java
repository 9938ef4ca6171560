package dev.muster.compat.eureka;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.error.MusterException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A registration as Eureka models it.
 *
 * @param dataCenter the metadata of an Amazon data center
 */
public record InstanceInfo(
    Map<EurekaField, String> fields, Map<String, String> metadata, Map<String, String> dataCenter) {
  /** Names a Java class in Eureka's JSON. It is never a metadata key. */
  static final String TYPE_MARKER = "@class";

  private static final Map<EurekaField, String> DEFAULTS =
      Map.of(
          EurekaField.STATUS,
          EurekaStatus.UP.name(),
          EurekaField.OVERRIDE,
          EurekaStatus.UNKNOWN.name(),
          EurekaField.PORT,
          "7001",
          EurekaField.PORT_ENABLED,
          "true",
          EurekaField.SECURE_PORT,
          "7002",
          EurekaField.SECURE_PORT_ENABLED,
          "false",
          EurekaField.COUNTRY_ID,
          "1",
          EurekaField.DATA_CENTER,
          "MyOwn",
          EurekaField.RENEWAL_SECONDS,
          "30",
          EurekaField.LEASE_SECONDS,
          "90");

  /** Returns a mutable copy of the values that Eureka assumes for missing fields. */
  static Map<EurekaField, String> defaults() {
    return new EnumMap<>(DEFAULTS);
  }

  /** Reads and validates a registration request. Unknown fields are ignored. */
  public static InstanceInfo parse(String app, JsonNode document) {
    JsonNode json = document.path("instance");
    if (!json.isObject()) {
      throw MusterException.invalidField("instance", "must be an object");
    }
    for (String required : List.of("hostName", "ipAddr", "app")) {
      if (scalar(json, required).isEmpty()) {
        throw MusterException.invalidField(required, "is required");
      }
    }
    if (!scalar(json, "app").equalsIgnoreCase(app)) {
      throw MusterException.invalidField("app", "must match the application in the URL");
    }
    Map<String, String> dataCenter =
        scalar(json, EurekaField.DATA_CENTER.path).equals("Amazon")
            ? metadata(json.path("dataCenterInfo"))
            : Map.of();
    Map<EurekaField, String> fields = defaults();
    fields.put(
        EurekaField.INSTANCE_ID, dataCenter.getOrDefault("instance-id", scalar(json, "hostName")));
    fields.put(EurekaField.DIRTY_MILLIS, "0");
    fields.put(EurekaField.OVERRIDE, scalar(json, "overriddenstatus"));
    for (EurekaField field : EurekaField.values()) {
      String value = scalar(json, field.path);
      if (value.isEmpty() || (value.equals("0") && field.path.startsWith("leaseInfo."))) {
        continue;
      }
      if (!field.syntax.accepts(value)) {
        throw MusterException.invalidField(field.path, "must be " + field.syntax.description);
      }
      fields.put(field, value);
    }
    return new InstanceInfo(fields, metadata(json), dataCenter);
  }

  /** Finds a value that may be written as an attribute ({@code @name}) or as text ({@code $}). */
  private static String scalar(JsonNode json, String path) {
    JsonNode found = json;
    for (String name : path.split("\\.", -1)) {
      found = found.path(found.has(name) ? name : "@" + name);
    }
    return (found.isObject() ? found.path("$") : found).asText("").strip();
  }

  private static Map<String, String> metadata(JsonNode parent) {
    Map<String, String> metadata = new TreeMap<>();
    for (var entry : parent.path("metadata").properties()) {
      if (entry.getValue().isContainerNode()) {
        throw MusterException.invalidField("metadata", "must have only scalar values");
      }
      if (!entry.getValue().isNull()) {
        metadata.put(entry.getKey(), entry.getValue().asText());
      }
    }
    return metadata;
  }

  public String text(EurekaField field) {
    return fields.getOrDefault(field, "");
  }

  public int number(EurekaField field) {
    return Integer.parseInt(text(field));
  }

  public boolean flag(EurekaField field) {
    return Boolean.parseBoolean(text(field));
  }

  public EurekaStatus status(EurekaField field) {
    return EurekaStatus.find(text(field)).orElse(EurekaStatus.UNKNOWN);
  }

  /** Returns whether the instance registered through the Eureka API. */
  public boolean isFromEureka() {
    return fields.containsKey(EurekaField.DIRTY_MILLIS);
  }

  /** Returns when the client last changed its registration, or 0 if it did not say. */
  public long dirtyMillis() {
    return Long.parseLong(fields.getOrDefault(EurekaField.DIRTY_MILLIS, "0"));
  }

  public boolean isOlderThan(long otherDirtyMillis) {
    return dirtyMillis() != 0 && dirtyMillis() < otherDirtyMillis;
  }

  public InstanceInfo with(EurekaField field, EurekaStatus value) {
    Map<EurekaField, String> changed = new EnumMap<>(fields);
    changed.put(field, value.name());
    return new InstanceInfo(changed, metadata, dataCenter);
  }

  public InstanceInfo plusMetadata(Map<String, String> entries) {
    Map<String, String> merged = new TreeMap<>(metadata);
    merged.putAll(entries);
    return new InstanceInfo(fields, merged, dataCenter);
  }
}
