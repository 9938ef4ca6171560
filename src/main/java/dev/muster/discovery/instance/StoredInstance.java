package dev.muster.discovery.instance;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.discovery.DiscoveryLimits;
import dev.muster.store.core.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * Encodes an instance as the JSON object in its tree node. Lists embed these bytes without parsing
 * them, and scans over many instances read single fields, so the order of the fields is fixed.
 */
public final class StoredInstance {
  public static final String CHECKS = "checks";

  private static final StoredJson<InstanceDocument> JSON = new StoredJson<>(InstanceDocument.class);
  private static final StoredJson<ObjectNode> TREE = new StoredJson<>(ObjectNode.class);

  private static final String ADDRESS_START = "\"address\":\"";
  private static final String ORIGINAL_START = ",\"original\":\"";
  private static final byte[] CHECKS_START = Bytes.utf8("\"checks\":[{").array();

  /** The start of an instance that was stored before health moved to the node's attributes. */
  private static final byte[] LEGACY_START = Bytes.utf8("{\"health\":\"passing\",").array();

  /**
   * The stored fields. Checks and the original payload come last, so that lists can cut them off.
   * Optional strings are typed {@code Object}, so that a non-string value can count as missing.
   */
  record InstanceDocument(
      String address,
      int port,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) List<PortDocument> ports,
      @Nullable Integer weight,
      @Nullable Object zone,
      @Nullable Object region,
      @Nullable Object version,
      SortedSet<String> tags,
      SortedMap<String, String> metadata,
      @Nullable Long graceSeconds,
      @Nullable Object checks,
      @Nullable Object original) {}

  record PortDocument(String name, int port, @Nullable Object protocol) {}

  private StoredInstance() {}

  /**
   * Encodes an instance.
   *
   * @param checks the check definitions, in a form that Jackson can write
   * @param original the payload that another protocol's client registered and expects to read back
   */
  public static Bytes encode(
      Instance instance, @Nullable Long graceMillis, List<?> checks, @Nullable String original) {
    return JSON.toBytes(
        new InstanceDocument(
            instance.address(),
            instance.port(),
            instance.ports().stream()
                .map(port -> new PortDocument(port.name(), port.number(), port.protocol()))
                .toList(),
            instance.weight(),
            instance.zone(),
            instance.region(),
            instance.version(),
            instance.tags(),
            instance.metadata(),
            graceMillis == null ? null : graceMillis / 1_000,
            checks.isEmpty() ? null : checks,
            original));
  }

  /** Decodes an instance that this release or an older one stored. */
  public static Instance decode(Bytes stored) {
    InstanceDocument json = JSON.read(stored);
    return new Instance(
        json.address,
        json.port,
        json.ports.stream()
            .map(port -> new Port(port.name, port.port, textOrNull(port.protocol)))
            .toList(),
        Objects.requireNonNullElse(json.weight, DiscoveryLimits.WEIGHT_DEFAULT),
        textOrNull(json.zone),
        textOrNull(json.region),
        textOrNull(json.version),
        json.tags,
        json.metadata);
  }

  /** Returns the address without parsing. An address never contains an escaped character. */
  public static String address(Bytes stored) {
    byte[] array = stored.array();
    int start = fieldsOffset(stored) + ADDRESS_START.length();
    int end = start;
    while (array[end] != '"') {
      end++;
    }
    return new String(array, start, end - start, StandardCharsets.US_ASCII);
  }

  /** Returns the zone, if any, without decoding the rest. */
  public static @Nullable String zone(Bytes stored) {
    return StoredJson.findField(stored, "zone", "tags");
  }

  /** Returns the time from lease expiry to removal, if one is set, without decoding the rest. */
  public static OptionalLong graceMillis(Bytes stored) {
    String seconds = StoredJson.findField(stored, "graceSeconds", CHECKS);
    return seconds == null
        ? OptionalLong.empty()
        : OptionalLong.of(Long.parseLong(seconds) * 1_000);
  }

  /** Returns the payload that another protocol's client registered, if any. */
  public static @Nullable String originalPayload(Bytes stored) {
    return payloadOffset(stored) < 0 ? null : textOrNull(JSON.read(stored).original);
  }

  /** Tests for checks without parsing. Every node sees every registration, and most have none. */
  public static boolean mayHaveChecks(Bytes stored) {
    return checksOffset(stored) >= 0;
  }

  /** Returns the array of check definitions, or null if there is none. */
  public static @Nullable JsonNode checks(Bytes stored) {
    return mayHaveChecks(stored) ? TREE.read(stored).get(CHECKS) : null;
  }

  /** Replaces the weight and keeps all other fields, including unknown ones. */
  public static Bytes withWeight(Bytes stored, int weight) {
    return TREE.toBytes(TREE.read(stored).put("weight", weight));
  }

  /**
   * Returns the instance as lists show it. That excludes the original payload and the checks, which
   * are long and may have credentials in their headers.
   */
  public static Bytes withoutChecksAndPayload(Bytes stored) {
    int checks = checksOffset(stored);
    int comma = checks < 0 ? payloadOffset(stored) : checks - 1;
    if (comma < 0) {
      return stored;
    }
    byte[] listed = Arrays.copyOf(stored.array(), comma + 1);
    listed[comma] = '}';
    return Bytes.wrap(listed);
  }

  /** Returns the offset of the first field, for appending the fields to another object. */
  public static int fieldsOffset(Bytes stored) {
    return matchesAt(stored.array(), 0, LEGACY_START) ? LEGACY_START.length : 1;
  }

  private static int checksOffset(Bytes stored) {
    byte[] array = stored.array();
    for (int offset = 0; offset < array.length; offset++) {
      if (array[offset] == '"' && matchesAt(array, offset, CHECKS_START)) {
        return offset;
      }
    }
    return -1;
  }

  /** Returns the offset of the comma before the payload, or -1. No other last field is a string. */
  private static int payloadOffset(Bytes stored) {
    byte[] array = stored.array();
    return array.length > 2 && array[array.length - 2] == '"'
        ? new String(array, StandardCharsets.ISO_8859_1).lastIndexOf(ORIGINAL_START)
        : -1;
  }

  private static boolean matchesAt(byte[] array, int offset, byte[] part) {
    int end = offset + part.length;
    return end <= array.length && Arrays.equals(array, offset, end, part, 0, part.length);
  }

  private static @Nullable String textOrNull(@Nullable Object value) {
    return value instanceof String text ? text : null;
  }
}
