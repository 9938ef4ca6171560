package dev.muster.door.zookeeper;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.core.Bytes;
import dev.muster.core.Limits;
import dev.muster.core.Node;
import dev.muster.core.Path;
import dev.muster.core.Stat;
import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.Health;
import dev.muster.discovery.Instance;
import dev.muster.discovery.InstanceKey;
import dev.muster.discovery.InstanceStatus;
import dev.muster.discovery.InvalidInstanceException;
import dev.muster.discovery.Port;
import dev.muster.discovery.Presence;
import dev.muster.discovery.Registration;
import dev.muster.discovery.StoredInstance;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The instances of services as Curator's discovery writes and reads them: the JSON of its {@code
 * ServiceInstance}. What it has more than ours is kept beside it, for those who look for it.
 */
final class CuratorInstances {
  private static final ObjectMapper JSON = new ObjectMapper();

  private static final String ADDRESS = "address";
  private static final String PORT = "port";
  private static final String SSL_PORT = "sslPort";
  private static final String PAYLOAD = "payload";
  private static final String ENABLED = "enabled";

  /** The name that {@code sslPort} has among our ports. */
  private static final String HTTPS = "https";

  private CuratorInstances() {}

  // ---- what clients write

  /**
   * An instance that a client has written.
   *
   * @param stored the form that the catalog keeps
   */
  record Written(Instance instance, Bytes stored) {}

  /**
   * Reads an instance.
   *
   * @throws InvalidInstanceException saying why it is none
   * @throws dev.muster.core.LimitExceededException naming the limit
   */
  static Written read(byte @Nullable [] data) {
    Limits.atMost(
        "instance.json",
        data == null ? 0 : data.length,
        ZooKeeperLimits.INSTANCE_BYTES_MAX,
        "bytes");
    String text = data == null ? "" : new String(data, StandardCharsets.UTF_8);
    Instance instance = instance(parse(text));
    return new Written(
        instance,
        StoredInstance.encode(new Registration(instance, new Presence.Persistent()), text));
  }

  private static ObjectNode parse(String text) {
    try {
      if (JSON.readTree(text) instanceof ObjectNode json) {
        return json;
      }
      throw new InvalidInstanceException("data", "must be a JSON object in Curator's format");
    } catch (JsonProcessingException malformed) {
      throw new InvalidInstanceException("data", malformed.getOriginalMessage());
    }
  }

  private static Instance instance(JsonNode json) {
    Integer secure = port(json, SSL_PORT);
    Integer port = port(json, PORT);
    if (port == null) {
      port = secure;
    }
    if (port == null) {
      throw new InvalidInstanceException(PORT, "is required unless sslPort is set");
    }
    return new Instance(
        json.path(ADDRESS).asText(),
        port,
        secure == null ? List.of() : List.of(new Port(HTTPS, secure, null)),
        json.path(ENABLED).asBoolean(true) ? DiscoveryLimits.WEIGHT_DEFAULT : 0,
        null,
        null,
        null,
        Collections.emptySortedSet(),
        metadata(json.path(PAYLOAD)));
  }

  private static @Nullable Integer port(JsonNode json, String field) {
    return json.path(field).isNumber() ? json.path(field).asInt() : null;
  }

  /** The plain values of the payload, or of what it calls its metadata, as Spring's does. */
  private static SortedMap<String, String> metadata(JsonNode payload) {
    JsonNode values = payload.path("metadata").isObject() ? payload.path("metadata") : payload;
    SortedMap<String, String> metadata = new TreeMap<>();
    values
        .properties()
        .forEach(
            value -> {
              if (value.getValue().isValueNode()
                  && !value.getValue().isNull()
                  && !value.getKey().equals("@class")) {
                metadata.put(value.getKey(), value.getValue().asText());
              }
            });
    return Collections.unmodifiableSortedMap(metadata);
  }

  // ---- what clients read

  /**
   * The node as clients see it. An instance that gets no traffic is one that is not enabled, so
   * what is known of its health is part of its data here, and of the version of that.
   */
  static Node shown(Path path, Node node) {
    if (!InstanceKey.isInstance(path)) {
      return node;
    }
    Stat stat = node.stat();
    return Node.assemble(
        Bytes.utf8(write(path, node)),
        node.attributes(),
        new Stat(
            stat.createdRevision(),
            stat.createdMillis(),
            stat.modifiedRevision(),
            stat.modifiedMillis(),
            stat.childrenRevision(),
            stat.childrenMillis(),
            stat.subtreeRevision(),
            stat.version() + stat.attributesVersion(),
            stat.attributesVersion(),
            stat.childrenCreated(),
            stat.life()),
        node.children());
  }

  private static String write(Path path, Node node) {
    Instance instance = StoredInstance.decode(node.data());
    boolean isEnabled = instance.weight() > 0 && InstanceStatus.isServed(node, Health.WARNING);
    String original = StoredInstance.original(node.data());
    if (original == null) {
      return translate(path, node, instance).put(ENABLED, isEnabled).toString();
    }
    ObjectNode json = parse(original);
    return isEnabled == json.path(ENABLED).asBoolean(true)
        ? original
        : json.put(ENABLED, isEnabled).toString();
  }

  private static ObjectNode translate(Path path, Node node, Instance instance) {
    return JSON.createObjectNode()
        .put("name", path.parent().name())
        .put("id", path.name())
        .put(ADDRESS, instance.address())
        .put(PORT, instance.port())
        .put(SSL_PORT, instance.port(HTTPS))
        .putNull(PAYLOAD) // it would have to be of the class that the reader expects
        .put("registrationTimeUTC", node.stat().createdMillis())
        .put("serviceType", node.stat().life().isEphemeral() ? "DYNAMIC" : "PERMANENT")
        .putNull("uriSpec");
  }
}
