package dev.muster.compat.zookeeper.model;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.InvalidInstanceException;
import dev.muster.discovery.catalog.Failover;
import dev.muster.discovery.catalog.ServiceSettings;
import dev.muster.discovery.catalog.StoredInstance;
import dev.muster.discovery.catalog.TrafficStatus;
import dev.muster.discovery.instance.Copies;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.Port;
import dev.muster.discovery.registration.Presence;
import dev.muster.discovery.registration.Registration;
import dev.muster.service.discovery.InstanceParts;
import dev.muster.service.discovery.ServiceView;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.Session;
import dev.muster.store.core.Stat;
import dev.muster.store.core.State;
import dev.muster.store.watch.Scope;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;

/**
 * Converts instances to and from the JSON of Curator's {@code ServiceInstance}. The original JSON
 * is stored too, so that Curator clients get their own fields back. Health checks are never
 * included.
 */
public final class CuratorInstances {
  private static final ObjectMapper JSON = new ObjectMapper();

  private static final String ADDRESS = "address";
  private static final String PORT = "port";
  private static final String SSL_PORT = "sslPort";
  private static final String PAYLOAD = "payload";
  private static final String ENABLED = "enabled";

  /** Spring Cloud Zookeeper ignores {@code enabled}, and reads this metadata of its own payload. */
  private static final String SPRING_STATUS = "instance_status";

  private static final String SPRING_PAYLOAD =
      "org.springframework.cloud.zookeeper.discovery.ZookeeperInstance";

  /** The named port that corresponds to {@code sslPort}. */
  private static final String HTTPS = "https";

  /**
   * Added to the version while a weight rule or the {@link Failover} changes {@code enabled}.
   * Curator's caches ignore new data with the same version, and neither writes to the instance's
   * node.
   */
  private static final int OVERRIDDEN_VERSION_OFFSET = 1 << 30;

  /** Added to the version of a service's children for each step of a {@link Failover}. */
  private static final int FAILOVER_VERSION_OFFSET = 1 << 24;

  private static final int CACHED_SERVICES_MAX = 10_000;

  /** Keyed by node identity, because every watcher lists a service's children after each change. */
  private static final Cache<Node, Optional<Node>> SERVICES =
      Caffeine.newBuilder()
          .executor(Runnable::run)
          .weakKeys()
          .maximumSize(CACHED_SERVICES_MAX)
          .build();

  private CuratorInstances() {}

  public record Parsed(Instance instance, Bytes stored) {}

  /** Parses an instance, or throws {@link InvalidInstanceException}. */
  public static Parsed read(byte @Nullable [] data) {
    Limits.requireAtMost(
        "instance.json", data == null ? 0 : data.length, ZnodeLimits.INSTANCE_BYTES_MAX, "bytes");
    String text = data == null ? "" : new String(data, StandardCharsets.UTF_8);
    Instance instance = instance(parse(text));
    return new Parsed(instance, new Registration(instance, new Presence.Persistent()).encode(text));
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
    Integer port = json.path(PORT).isNumber() ? port(json, PORT) : secure;
    if (port == null) {
      throw new InvalidInstanceException(PORT, "is required unless sslPort is set");
    }
    return new Instance(
        json.path(ADDRESS).asText(),
        port,
        secure == null ? List.of() : List.of(new Port(HTTPS, secure, null)),
        json.path(ENABLED).asBoolean(true) && isUpForSpring(json)
            ? DiscoveryLimits.WEIGHT_DEFAULT
            : 0,
        null,
        null,
        null,
        Collections.emptySortedSet(),
        metadata(json.path(PAYLOAD)));
  }

  private static boolean isUpForSpring(JsonNode json) {
    String status = json.path(PAYLOAD).path("metadata").path(SPRING_STATUS).asText("");
    return status.isBlank() || status.equalsIgnoreCase("UP");
  }

  private static @Nullable Integer port(JsonNode json, String field) {
    return json.path(field).isNumber() ? json.path(field).asInt() : null;
  }

  /**
   * Returns the scalar fields of the payload, or of its {@code metadata} object in Spring's format.
   */
  private static SortedMap<String, String> metadata(JsonNode payload) {
    JsonNode values = payload.path("metadata").isObject() ? payload.path("metadata") : payload;
    SortedMap<String, String> metadata = new TreeMap<>();
    values.forEachEntry((name, value) -> {
      if (value.isValueNode() && !value.isNull() && !name.equals("@class")) {
        metadata.put(name, value.asText());
      }
    });
    return Collections.unmodifiableSortedMap(metadata);
  }

  /**
   * Renders an instance or a service in Curator's format, and returns other nodes unchanged. Health
   * and weight rules determine {@code enabled}, so they count toward the version too.
   */
  public static Node render(State state, Path path, Node node) {
    return render(state, path, node, () -> false);
  }

  /** Like {@link #render(State, Path, Node)}, with the payload that a session's client can read. */
  public static Node render(State state, Path path, Node node, long sessionId) {
    return render(state, path, node, () -> isSpring(state, sessionId));
  }

  private static Node render(State state, Path path, Node node, BooleanSupplier isForSpring) {
    if (!InstanceKey.isInstance(path)) {
      return ZnodeVisibility.isService(path) ? renderedService(node).orElse(node) : node;
    }
    Node service = state.tree().find(path.parent());
    Node settings = ServiceSettings.node(service);
    Instance instance = StoredInstance.of(node).instance();
    var traffic = TrafficStatus.of(ServiceSettings.of(service), path.name(), node);
    boolean isEligible =
        !traffic.has(TrafficStatus.Reason.WEIGHT) && Failover.of(service).includes(node);
    boolean isOverridden = isEligible != (instance.weight() > 0);
    boolean isEnabled = isEligible && !traffic.isOut();
    Stat stat = node.stat();
    Stat newest =
        settings != null && settings.stat().modifiedRevision() > stat.modifiedRevision()
            ? settings.stat()
            : stat;
    return Node.assemble(
        data(state, path, node, isEnabled, isForSpring),
        node.attributes(),
        new Stat(
            stat.createdRevision(),
            stat.createdMillis(),
            newest.modifiedRevision(),
            newest.modifiedMillis(),
            stat.childrenRevision(),
            stat.childrenMillis(),
            stat.subtreeRevision(),
            stat.version()
                + stat.attributesVersion()
                + (isOverridden ? OVERRIDDEN_VERSION_OFFSET : 0),
            stat.attributesVersion(),
            stat.childrenCreated(),
            stat.lifetime()),
        node.children());
  }

  /**
   * Returns whether a session has registered instances, all with Spring's payload. Curator casts a
   * payload to the reader's class, so only such a client is known to accept Spring's.
   */
  private static boolean isSpring(State state, long sessionId) {
    Session session = state.sessions().get(sessionId);
    if (session == null) {
      return false;
    }
    boolean hasRegistered = false;
    for (Path path : session.ephemerals()) {
      Node node = InstanceKey.isInstance(path) ? state.tree().find(path) : null;
      if (node != null) {
        String original = StoredInstance.of(node).originalPayload();
        if (original == null || !hasSpringPayload(parse(original))) {
          return false;
        }
        hasRegistered = true;
      }
    }
    return hasRegistered;
  }

  private static boolean hasSpringPayload(JsonNode json) {
    return json.path(PAYLOAD).path("@class").asText().equals(SPRING_PAYLOAD);
  }

  /**
   * Leaves out of a service's children the instances of other protocols that get no traffic. Spring
   * would call them, and a payload with its status would be unreadable for other Curator clients.
   * Returns nothing if the service has no instances of other protocols.
   */
  private static Optional<Node> renderService(Node service) {
    if (InstanceKey.instances(service).values().stream().noneMatch(CuratorInstances::isForeign)) {
      return Optional.empty();
    }
    ServiceSettings settings = ServiceSettings.of(service);
    PSortedMap<String, Node> listed = service.children();
    // Curator's caches list the children again only if their version differs.
    Failover regions = Failover.of(service);
    int statusChanges =
        switch (regions) {
          case OWN -> 0;
          case REACHABLE -> FAILOVER_VERSION_OFFSET;
          case ALL -> 2 * FAILOVER_VERSION_OFFSET;
        };
    for (Map.Entry<String, Node> child : InstanceKey.instances(service).entrySet()) {
      Node node = child.getValue();
      if (isForeign(node)) {
        statusChanges += node.stat().attributesVersion();
        if (!regions.includes(node) || TrafficStatus.of(settings, child.getKey(), node).isOut()) {
          listed = listed.minus(child.getKey());
        }
      }
    }
    Stat stat = service.stat();
    return Optional.of(
        Node.assemble(
            service.data(),
            service.attributes(),
            new Stat(
                stat.createdRevision(),
                stat.createdMillis(),
                stat.modifiedRevision(),
                stat.modifiedMillis(),
                stat.childrenRevision(),
                stat.childrenMillis(),
                stat.subtreeRevision(),
                stat.version(),
                stat.attributesVersion(),
                stat.childrenCreated() + statusChanges,
                stat.lifetime()),
            listed));
  }

  /**
   * Returns whether another protocol or another region registered the instance, so that its status
   * decides whether it is listed.
   */
  public static boolean isForeign(Node instance) {
    return Copies.isRemote(instance) || StoredInstance.of(instance).originalPayload() == null;
  }

  /** Returns whether this is a service whose list of children any change below it may alter. */
  public static boolean hasForeignInstances(@Nullable Path path, Node node) {
    return path != null && ZnodeVisibility.isService(path) && renderedService(node).isPresent();
  }

  private static Optional<Node> renderedService(Node service) {
    return SERVICES.get(service, CuratorInstances::renderService);
  }

  /** Returns whether the path holds a service's settings, which include its weight rules. */
  public static boolean isSettings(Path path) {
    return path.depth() == InstanceKey.SERVICE_DEPTH + 1
        && path.isAtOrUnder(InstanceKey.SERVICES)
        && path.name().equals(ServiceSettings.NODE);
  }

  /** Returns whether this is an instance whose weight rules may postdate the revision. */
  public static boolean mayHaveNewRules(State state, @Nullable Path path, long revision) {
    // Deleted settings leave no trace of their own, so any later change of children counts.
    return path != null
        && InstanceKey.isInstance(path)
        && Scope.NODE.lastChangeUpperBound(state, path.parent().child(ServiceSettings.NODE))
            > revision;
  }

  /** Returns whether this is another region's instance whose service changed after the revision. */
  public static boolean mayHaveFailedOver(
      State state, @Nullable Path path, Node node, long revision) {
    return path != null
        && Copies.isRemote(node)
        && Scope.SUBTREE.lastChangeUpperBound(state, path.parent()) > revision;
  }

  /** Encodes an instance. The result is cached if the node is the one in the state. */
  private static Bytes data(
      State state, Path path, Node node, boolean isEnabled, BooleanSupplier isForSpring) {
    boolean addsPayload =
        StoredInstance.of(node).originalPayload() == null && isForSpring.getAsBoolean();
    Supplier<Bytes> encode = () -> Bytes.utf8(write(path, node, isEnabled, addsPayload));
    String format = (addsPayload ? "spring curator" : "curator") + (isEnabled ? "" : " disabled");
    return ServiceView.at(state, path.parent().parent().name(), path.parent().name())
        .instance(path.name())
        .filter(view -> view.stat().equals(node.stat()))
        .map(view -> InstanceParts.get(view, format, encode, Bytes::length))
        .orElseGet(encode);
  }

  private static String write(Path path, Node node, boolean isEnabled, boolean addsPayload) {
    String original = StoredInstance.of(node).originalPayload();
    if (original == null) {
      Instance instance = StoredInstance.of(node).instance();
      ObjectNode json = translate(path, node, instance).put(ENABLED, isEnabled);
      if (addsPayload) {
        json.set(PAYLOAD, springPayload(path, instance, isEnabled));
      }
      return json.toString();
    }
    ObjectNode json = parse(original);
    // An instance that disabled itself stays disabled, whatever the rules say.
    if (isEnabled && isUpForSpring(json)) {
      return original;
    }
    if (isUpForSpring(json)
        && hasSpringPayload(json)
        && json.get(PAYLOAD) instanceof ObjectNode payload) {
      ObjectNode metadata =
          payload.get("metadata") instanceof ObjectNode existing
              ? existing
              : payload.putObject("metadata");
      metadata.put(SPRING_STATUS, "OUT_OF_SERVICE");
    } else if (!json.path(ENABLED).asBoolean(true)) {
      return original;
    }
    return json.put(ENABLED, false).toString();
  }

  private static ObjectNode translate(Path path, Node node, Instance instance) {
    return JSON.createObjectNode()
        .put("name", path.parent().name())
        .put("id", path.name())
        .put(ADDRESS, instance.address())
        .put(PORT, instance.port())
        .put(SSL_PORT, instance.port(HTTPS))
        .putNull(PAYLOAD) // The reader's payload class is unknown.
        .put("registrationTimeUTC", node.stat().createdMillis())
        .put("serviceType", node.stat().lifetime().isEphemeral() ? "DYNAMIC" : "PERMANENT")
        .set("uriSpec", uriSpec(instance));
  }

  /** Spring's load balancers read the zone and the version from the metadata. */
  private static ObjectNode springPayload(Path path, Instance instance, boolean isEnabled) {
    ObjectNode payload =
        JSON.createObjectNode()
            .put("@class", SPRING_PAYLOAD)
            .put("id", path.name())
            .put("name", path.parent().name());
    ObjectNode metadata = payload.putObject("metadata");
    if (instance.zone() != null) {
      metadata.put("zone", instance.zone());
    }
    if (instance.version() != null) {
      metadata.put("version", instance.version());
    }
    instance.metadata().forEach(metadata::put);
    metadata.put(SPRING_STATUS, isEnabled ? "UP" : "OUT_OF_SERVICE");
    return payload;
  }

  /** Returns the URI as a specification without variables. Like Spring, it prefers the TLS port. */
  private static ObjectNode uriSpec(Instance instance) {
    Integer secure = instance.port(HTTPS);
    String host =
        instance.address().contains(":") ? "[" + instance.address() + "]" : instance.address();
    String uri =
        secure == null
            ? "http://" + host + ":" + instance.port()
            : "https://" + host + ":" + secure;
    ObjectNode spec = JSON.createObjectNode();
    spec.putArray("parts").addObject().put("value", uri).put("variable", false);
    return spec;
  }
}
