package dev.muster.compat.nacos;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.ForeignNames;
import dev.muster.discovery.catalog.TrafficStatus;
import dev.muster.discovery.catalog.TrafficStatus.Reason;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.NacosMetadata;
import dev.muster.discovery.instance.Safeguards;
import dev.muster.error.MusterException;
import dev.muster.service.discovery.InstanceView;
import dev.muster.service.discovery.Overridable;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Converts between Nacos and Muster instances. Fields that Muster lacks are kept as metadata. */
public final class NacosInstances {
  static final String DEFAULT_CLUSTER = "DEFAULT";
  public static final String WEIGHT = NacosMetadata.WEIGHT;
  public static final String ENABLED = NacosMetadata.ENABLED;
  private static final String CLUSTER = "nacos.cluster";
  private static final String ID = "nacos.instanceId";
  private static final String IP = "nacos.ip";
  private static final String HEALTHY = NacosMetadata.HEALTHY;

  /**
   * The key prefix under which the client's registered value is saved while an override replaces
   * it.
   */
  private static final String REGISTERED_PREFIX = "nacos.registered.";

  private static final Set<String> RESERVED = Set.of(CLUSTER, ID, IP, WEIGHT, ENABLED, HEALTHY);

  private static final Pattern IP_SYNTAX = Pattern.compile("\\p{Graph}{1,253}");

  private NacosInstances() {}

  /** Returns the key, whose id is {@code ip:port} or {@code ip:port@cluster}. */
  public static InstanceKey key(ServiceId service, NacosFields fields) {
    return service.instance(id(fields));
  }

  public static String id(NacosFields fields) {
    String cluster = cluster(fields);
    return endpoint(fields)
        + (cluster.equals(DEFAULT_CLUSTER) ? "" : "@" + ForeignNames.escape(cluster));
  }

  /** Returns {@code ip:port}, which begins the instance's id in any cluster. */
  public static String endpoint(NacosFields fields) {
    String ip = ip(fields);
    // An id cannot start with a colon, as ::1 does.
    return ForeignNames.escape(ip.startsWith(":") ? "0" + ip : ip) + ":" + fields.integer("port");
  }

  public static Overridable decode(NacosFields fields, Safeguards safeguards) {
    String address = Instance.usableAddress(ip(fields));
    SortedMap<String, String> metadata = metadata(fields);
    putUnlessDefault(metadata, CLUSTER, cluster(fields), DEFAULT_CLUSTER);
    putUnlessDefault(metadata, ID, fields.text("instanceId"), "");
    putUnlessDefault(metadata, IP, fields.text("ip"), address);
    putUnlessDefault(metadata, HEALTHY, fields.flag("healthy", true), true);
    metadata.put(WEIGHT, weight(fields));
    metadata.put(ENABLED, enabled(fields));
    Instance registered = withMetadata(Instance.of(address, fields.integer("port")), metadata);
    return new Overridable() {
      @Override
      public Instance withOverride(Map<String, String> override) {
        return replaceOverride(registered, Map.of(), override);
      }

      @Override
      public Safeguards safeguards() {
        return safeguards;
      }

      @Override
      public Map<String, String> auditDetails() {
        return Map.of(
            "enabled", enabled(fields),
            "weight", weight(fields),
            "healthy", Boolean.toString(NacosMetadata.isHealthy(registered)));
      }
    };
  }

  /** Returns the request's metadata without the keys that Muster uses. */
  public static SortedMap<String, String> metadata(NacosFields fields) {
    SortedMap<String, String> metadata = fields.object("metadata").toMap();
    metadata.keySet().removeIf(NacosInstances::isReserved);
    return metadata;
  }

  public static String weight(NacosFields fields) {
    return NacosMetadata.parseWeight(fields.text("weight", "1"))
        .orElseThrow(() ->
            MusterException.invalidParameter(
                "weight", "must be a number from 0 to " + DiscoveryLimits.WEIGHT_MAX))
        .toString();
  }

  public static String enabled(NacosFields fields) {
    return Boolean.toString(fields.flag("enabled", fields.flag("enable", true)));
  }

  public static Instance withHealthy(Instance current, boolean healthy) {
    return replaceOverride(current, Map.of(), Map.of(HEALTHY, Boolean.toString(healthy)));
  }

  /** Restores the metadata that the previous override replaced, and applies the new one. */
  public static Instance replaceOverride(
      Instance current, Map<String, String> previous, Map<String, String> override) {
    SortedMap<String, String> metadata = new TreeMap<>(current.metadata());
    for (String key : previous.keySet()) {
      if (!isReserved(key)) {
        metadata.remove(key);
        Optional.ofNullable(metadata.remove(REGISTERED_PREFIX + key))
            .ifPresent(registered -> metadata.put(key, registered));
      }
    }
    override.forEach((key, value) -> {
      String registered = metadata.put(key, value);
      if (registered != null && !isReserved(key)) {
        metadata.put(REGISTERED_PREFIX + key, registered);
      }
    });
    return withMetadata(current, metadata);
  }

  /**
   * Derives the weight, zone and version from metadata. A disabled or unhealthy instance gets
   * weight 0, so that other protocols avoid it too.
   */
  private static Instance withMetadata(Instance current, Map<String, String> entries) {
    SortedMap<String, String> metadata = new TreeMap<>(entries);
    metadata.remove(ENABLED, "true");
    metadata.remove(HEALTHY, "true");
    double weight =
        Optional.ofNullable(metadata.remove(WEIGHT))
            .flatMap(NacosMetadata::parseWeight)
            .orElse((double) current.weight());
    int rounded =
        metadata.containsKey(ENABLED) || metadata.containsKey(HEALTHY)
            ? 0
            : NacosMetadata.roundUp(weight);
    putUnlessDefault(metadata, WEIGHT, weight, (double) rounded);
    return new Instance(
        current.address(),
        current.port(),
        current.ports(),
        rounded,
        derive("zone", Instance::isLocality, current.zone(), current, metadata),
        current.region(),
        derive("version", Instance::isVersion, current.version(), current, metadata),
        current.tags(),
        metadata);
  }

  /** Returns the metadata's value if valid, else the field if another protocol set it directly. */
  private static @Nullable String derive(
      String key,
      Predicate<String> isValid,
      @Nullable String field,
      Instance current,
      Map<String, String> metadata) {
    return Optional.ofNullable(metadata.get(key))
        .filter(isValid)
        .orElse(current.metadata().containsKey(key) ? null : field);
  }

  private static boolean isReserved(String key) {
    return RESERVED.contains(key) || key.startsWith(REGISTERED_PREFIX);
  }

  /** Encodes an instance, whichever protocol registered it. A drained one is disabled. */
  public static ObjectNode encode(ServiceId service, InstanceView view) {
    TrafficStatus traffic = view.traffic();
    // Nacos has fields of their own for these two reasons.
    boolean healthy = !traffic.ignoring(Reason.WEIGHT).ignoring(Reason.OFFLINE).isOut();
    return encode(service, view.instance())
        .put("weight", view.exactWeight())
        .put("healthy", healthy)
        .put("enabled", !traffic.isWithdrawn())
        .put("ephemeral", view.session() != null);
  }

  /** Encodes an ephemeral instance with the weight and the flags that it has registered. */
  public static ObjectNode encode(ServiceId service, Instance instance) {
    Map<String, String> stored = instance.metadata();
    String ip = stored.getOrDefault(IP, instance.address());
    String cluster = cluster(instance);
    ObjectNode json =
        JsonNodeFactory.instance
            .objectNode()
            .put(
                "instanceId",
                stored.getOrDefault(
                    ID, ip + "#" + instance.port() + "#" + cluster + "#" + service.groupedName()))
            .put("ip", ip)
            .put("port", instance.port())
            .put("weight", NacosMetadata.exactWeight(instance))
            .put("healthy", NacosMetadata.isHealthy(instance))
            .put("enabled", NacosMetadata.isEnabled(instance))
            .put("ephemeral", true)
            .put("clusterName", cluster)
            .put("serviceName", service.groupedName());
    ObjectNode metadata = json.putObject("metadata");
    if (instance.ports().stream()
        .anyMatch(port ->
            port.number() == instance.port()
                && (port.name().equals("https") || "https".equals(port.protocol())))) {
      metadata.put("secure", "true");
    }
    Optional.ofNullable(instance.zone()).ifPresent(zone -> metadata.put("zone", zone));
    Optional.ofNullable(instance.version()).ifPresent(version -> metadata.put("version", version));
    stored.forEach((key, value) -> {
      if (!isReserved(key)) {
        metadata.put(key, value);
      }
    });
    return json;
  }

  public static String cluster(Instance instance) {
    return instance.metadata().getOrDefault(CLUSTER, DEFAULT_CLUSTER);
  }

  private static String cluster(NacosFields fields) {
    return fields.text("clusterName", fields.text("cluster", DEFAULT_CLUSTER));
  }

  /** Returns the IP without the brackets that Spring Cloud Alibaba puts around IPv6. */
  private static String ip(NacosFields fields) {
    String ip = fields.required("ip");
    if (!IP_SYNTAX.matcher(ip).matches()) {
      throw MusterException.invalidParameter(
          "ip", "must be at most 253 ASCII characters without spaces");
    }
    return ip.startsWith("[") && ip.endsWith("]") ? ip.substring(1, ip.length() - 1) : ip;
  }

  private static <T> void putUnlessDefault(
      Map<String, String> metadata, String key, T value, T defaultValue) {
    if (!value.equals(defaultValue)) {
      metadata.put(key, value.toString());
    }
  }
}
