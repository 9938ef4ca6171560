package dev.muster.compat.consul.agent;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The fields of a Consul registration that have no counterpart in an instance. They are stored as
 * {@code consul.*} metadata, and a long value continues under {@code consul.NAME.2} and so on.
 * Mutable.
 */
public final class Extras {
  public static final String PREFIX = "consul.";

  /** Part of the stored form: another size would make a repeated registration differ. */
  private static final int PART_BYTES_MAX = 1_024;

  private static final JsonMapper JSON =
      JsonMapper.builder()
          .propertyNamingStrategy(PropertyNamingStrategies.UPPER_CAMEL_CASE)
          .build();

  /** The fields. All but {@link #NODE} are stored only if the instance does not imply them. */
  public enum Key {
    NODE,
    /** Set for a node that was registered through the catalog, and so has no agent. */
    NODE_ADDRESS,
    NODE_META,
    NODE_ID,
    /** The node's fields that are only stored and returned, as an object of Consul's JSON. */
    NODE_FIELDS,
    /** For a standalone check of a service, its instance as {@code service/id}. */
    OWNER,
    ID,
    NO_ADDRESS,
    /** Takes precedence over the instance's port, which is 1 in some stored instances. */
    NO_PORT,
    TAGS,
    TAG_OVERRIDE,
    TAGGED_ADDRESSES,
    WARNING_WEIGHT,
    /** Like {@link #NODE_FIELDS}, for the service. */
    FIELDS,
    CHECKS,
    /** The reason for service maintenance. */
    MAINTENANCE;

    private final String metadataKey = PREFIX + name().toLowerCase(Locale.ROOT).replace('_', '-');

    private final String partPrefix = metadataKey + ".";

    private String part(int number) {
      return number == 1 ? metadataKey : partPrefix + number;
    }
  }

  private final NavigableMap<String, String> metadata;

  public Extras(Map<String, String> metadata) {
    this.metadata = new TreeMap<>(metadata);
  }

  public boolean has(Key key) {
    return metadata.containsKey(key.metadataKey);
  }

  public String text(Key key, String defaultValue) {
    StringBuilder value = new StringBuilder();
    for (int part = 1; metadata.containsKey(key.part(part)); part++) {
      value.append(metadata.get(key.part(part)));
    }
    return value.isEmpty() ? defaultValue : value.toString();
  }

  /**
   * Parses a value. A malformed one counts as missing, because other protocols can write any
   * metadata.
   */
  public JsonNode json(Key key) {
    try {
      return has(key) ? JSON.readTree(text(key, "")) : MissingNode.getInstance();
    } catch (JsonProcessingException malformed) {
      return MissingNode.getInstance();
    }
  }

  /** Copies the named fields of a stored object to a response, if they are set. */
  public void copyFields(Key key, ObjectNode response, String... names) {
    JsonNode stored = json(key);
    for (String name : names) {
      if (stored.has(name)) {
        response.set(name, stored.get(name));
      }
    }
  }

  /** Sets a value. An empty one removes the key. */
  public void put(Key key, String value) {
    metadata.remove(key.metadataKey);
    String next;
    while ((next = metadata.ceilingKey(key.partPrefix)) != null
        && next.startsWith(key.partPrefix)) {
      metadata.remove(next);
    }
    byte[] utf8 = value.getBytes(StandardCharsets.UTF_8);
    for (int start = 0, part = 1; start < utf8.length; part++) {
      int end = Math.min(utf8.length, start + PART_BYTES_MAX);
      while (end < utf8.length && (utf8[end] & 0xC0) == 0x80) {
        end--; // Do not split a character.
      }
      metadata.put(key.part(part), new String(utf8, start, end - start, StandardCharsets.UTF_8));
      start = end;
    }
  }

  /** Stores a value as JSON, unless it is null or equals the default. */
  public <T> void putJson(Key key, @Nullable T value, T defaultValue) {
    if (value == null || value.equals(defaultValue)) {
      put(key, "");
    } else {
      put(key, value instanceof Boolean ? value.toString() : JSON.valueToTree(value).toString());
    }
  }

  /** Returns the user's metadata together with the extras. */
  public SortedMap<String, String> metadata() {
    return Collections.unmodifiableSortedMap(metadata);
  }
}
