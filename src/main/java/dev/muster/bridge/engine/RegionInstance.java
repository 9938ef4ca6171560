package dev.muster.bridge.engine;

import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.util.RawValue;
import dev.muster.compat.zookeeper.model.CuratorInstances;
import dev.muster.discovery.InvalidInstanceException;
import dev.muster.discovery.catalog.ServiceSettings;
import dev.muster.discovery.catalog.StoredInstance;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.StoredJson;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Node;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/**
 * An instance as regions send it to each other. Health checks stay in the instance's own region.
 *
 * @param instance the fields of an {@link Instance}, with the effective weight, and any Curator
 *     payload, as {@link StoredInstance} encodes them. They stay JSON, so that an instance that the
 *     receiver cannot read does not affect the others.
 */
public record RegionInstance(
    String service,
    String id,
    Kind kind,
    Health health,
    boolean drained,
    @Schema(implementation = Object.class) JsonNode instance) {
  /** Where an instance comes from. */
  @Schema(name = "RegionInstanceKind")
  public enum Kind {
    ORIGINAL(Entry.Role.ORIGINAL),
    DEAD(Entry.Role.DEAD_ORIGINAL),
    COPY(Entry.Role.OTHER_COPY),
    REMOTE(Entry.Role.REGION_COPY),
    UNREACHABLE(Entry.Role.UNREACHABLE_COPY);

    private final Entry.Role role;

    Kind(Entry.Role role) {
      this.role = role;
    }

    Entry.Role role() {
      return role;
    }

    @JsonValue
    public String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private static final StoredJson<JsonNode> TREE = new StoredJson<>(JsonNode.class);

  /** Describes an instance of this cluster. */
  public static RegionInstance of(String service, ServiceSettings settings, String id, Node node) {
    return of(service, Entry.forRegion(settings, id, node));
  }

  static RegionInstance of(String service, Entry entry) {
    Kind kind =
        Stream.of(Kind.values()).filter(each -> each.role == entry.role()).findAny().orElseThrow();
    Bytes encoded = StoredInstance.encode(entry.instance(), null, List.of(), entry.payload());
    JsonNode fields = JsonNodeFactory.instance.rawValueNode(new RawValue(encoded.utf8()));
    return new RegionInstance(service, entry.id(), kind, entry.health(), entry.drained(), fields);
  }

  /** Decodes the instance. Fails like {@link Instance} if it is invalid. */
  public RemoteInstance toRemote() {
    try {
      StoredInstance stored = StoredInstance.of(TREE.toBytes(instance));
      Instance decoded = stored.instance();
      String payload = stored.originalPayload();
      // ZooKeeper clients call the payload's address, but the address policy checks the instance's.
      if (payload != null
          && !CuratorInstances.read(Bytes.utf8(payload).array())
              .instance()
              .address()
              .equals(decoded.address())) {
        throw new InvalidInstanceException("address", "differs from that of its Curator payload");
      }
      // A kind that a later release has added is null. Such an instance is left alone.
      return new RemoteInstance(
          service,
          id,
          decoded,
          health,
          "",
          drained,
          Objects.requireNonNullElse(kind, Kind.COPY),
          payload);
    } catch (UncheckedIOException malformed) {
      throw new InvalidInstanceException("instance", "must have the fields of an instance");
    }
  }
}
