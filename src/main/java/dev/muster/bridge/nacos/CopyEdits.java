package dev.muster.bridge.nacos;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.store.hash.Sha256;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.TreeMap;

/**
 * Detects that an operator's edit of a copy applies to an instance. Nacos has no request that shows
 * an edit, so a copy is registered with two metadata entries that reveal one.
 *
 * <p>A checksum reveals in the listing that a field has changed. An edit that changes nothing keeps
 * the checksum, and a real instance that inherits it can equal the copy in every editable field.
 * However, an edit cannot set the {@code instanceId}. So a copy gets an unusual id, and the second
 * entry describes that id. An instance that has the entry but not the id has inherited the entry.
 */
final class CopyEdits {
  private static final String CHECKSUM = "muster-checksum";

  /** The end of the copy's id, or the name of the generator if that alone sets the id apart. */
  private static final String EXPECTED_ID = "muster-id";

  /** The v2 and v3 APIs take this entry out of the registered metadata, and list it as the id. */
  private static final String CUSTOM_ID = "customInstanceId";

  /** The v1 API always generates the id, and this entry chooses how. */
  private static final String ID_GENERATOR = "preserved.instance.id.generator";

  /** The generator whose ids start with a number, whereas the default starts with the address. */
  private static final String SNOWFLAKE = "snowflake";

  private static final String DEFAULT_GENERATOR = "simple";

  /** The metadata entries that this class adds to a copy. */
  static final List<String> KEYS = List.of(CHECKSUM, EXPECTED_ID, CUSTOM_ID, ID_GENERATOR);

  private CopyEdits() {}

  /** Returns the copy with only a checksum, for a server whose edits no instance inherits. */
  static ObjectNode sealWithoutId(ObjectNode copy) {
    ObjectNode sealed = copy.deepCopy();
    sealed.withObjectProperty("metadata").remove(KEYS).put(CHECKSUM, checksum(copy));
    return sealed;
  }

  /**
   * Returns the copy for a server that generates its id. It asks for the generator that its
   * original does not use.
   */
  static ObjectNode sealWithOtherGenerator(ObjectNode copy) {
    ObjectNode sealed = sealWithoutId(copy);
    ObjectNode metadata = sealed.withObjectProperty("metadata");
    if (copy.path("metadata").path(ID_GENERATOR).asText().equals(SNOWFLAKE)) {
      metadata.put(EXPECTED_ID, DEFAULT_GENERATOR);
    } else {
      metadata.put(EXPECTED_ID, SNOWFLAKE).put(ID_GENERATOR, SNOWFLAKE);
    }
    return sealed;
  }

  /** Returns the copy with an id that no other instance has. */
  static ObjectNode sealWithId(ObjectNode copy) {
    // The checksum covers the mark, which has the address and the port, so it can serve as the id.
    String id = checksum(copy);
    ObjectNode sealed = copy.deepCopy().put("instanceId", id);
    sealed.withObjectProperty("metadata").put(CHECKSUM, id).put(EXPECTED_ID, id).put(CUSTOM_ID, id);
    return sealed;
  }

  /** Returns whether a listed instance has a copy's checksum, but not that copy's fields. */
  static boolean isChanged(JsonNode host) {
    JsonNode checksum = host.path("metadata").path(CHECKSUM);
    return !checksum.isMissingNode() && !checksum.asText().equals(checksum(host));
  }

  /** Returns whether an instance that was read with its id shows another instance's entries. */
  static boolean isInherited(JsonNode host) {
    String expected = host.path("metadata").path(EXPECTED_ID).asText();
    String id = host.path("instanceId").asText();
    boolean isSnowflake = id.matches("[0-9]+#.*");
    return switch (expected) {
      case SNOWFLAKE -> !isSnowflake;
      case DEFAULT_GENERATOR -> isSnowflake;
      default -> !id.endsWith(expected);
    };
  }

  /** Returns a digest of the fields that an operator can edit. */
  private static String checksum(JsonNode host) {
    var metadata = new TreeMap<String, String>();
    host.path("metadata").forEachEntry((key, value) -> metadata.put(key, value.asText()));
    KEYS.forEach(metadata::remove);
    String fields =
        host.path("weight").asDouble() + " " + host.path("enabled").asBoolean() + metadata;
    return Sha256.hex(fields.getBytes(StandardCharsets.UTF_8)).substring(0, 12);
  }
}
