package dev.muster.protocol.nacos;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.Instance;
import dev.muster.discovery.InstanceKey;
import dev.muster.service.ServiceException;
import dev.muster.service.discovery.InstanceView;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Converts between Nacos and Muster instances. Fields that Muster lacks are kept as metadata. */
final class NacosInstances {
  private static final String DEFAULT_CLUSTER = "DEFAULT";
  private static final String CLUSTER = "nacos.cluster";
  private static final String ID = "nacos.instanceId";
  private static final String IP = "nacos.ip";
  private static final String WEIGHT = "nacos.weight";
  private static final String ENABLED = "nacos.enabled";
  private static final String HEALTHY = "nacos.healthy";
  private static final Set<String> RESERVED = Set.of(CLUSTER, ID, IP, WEIGHT, ENABLED, HEALTHY);

  private NacosInstances() {}

  /** Returns the key, whose id is {@code ip:port} or {@code ip:port@cluster}. */
  static InstanceKey key(ServiceId service, Fields fields) {
    String cluster = cluster(fields);
    String id =
        address(fields)
            + ":"
            + fields.integer("port")
            + (cluster.equals(DEFAULT_CLUSTER) ? "" : "@" + cluster);
    // An id cannot start with a colon, as ::1 does.
    return new InstanceKey(
        service.namespace(), service.key().name(), id.startsWith(":") ? "0" + id : id);
  }

  static Instance decode(Fields fields) {
    return update(Instance.of(address(fields), fields.integer("port")), fields);
  }

  /**
   * Applies the fields that are present. A disabled or unhealthy instance gets weight 0, so that
   * other protocols avoid it too.
   */
  static Instance update(Instance current, Fields fields) {
    Map<String, String> stored = current.metadata();
    double weight =
        parseWeight(
                fields.text(
                    "weight", stored.getOrDefault(WEIGHT, Integer.toString(current.weight()))))
            .orElseThrow(
                () ->
                    ServiceException.invalidParameter(
                        "weight", "must be a number from 0 to " + DiscoveryLimits.WEIGHT_MAX));
    boolean enabled =
        fields.flag("enabled", fields.flag("enable", !"false".equals(stored.get(ENABLED))));
    boolean healthy = fields.flag("healthy", !"false".equals(stored.get(HEALTHY)));
    int rounded = enabled && healthy ? round(weight) : 0;
    SortedMap<String, String> metadata =
        fields.json().has("metadata") ? fields.object("metadata").toMap() : new TreeMap<>(stored);
    metadata.keySet().removeAll(RESERVED);
    putUnlessDefault(metadata, CLUSTER, cluster(fields), DEFAULT_CLUSTER);
    putUnlessDefault(metadata, ID, fields.text("instanceId", stored.getOrDefault(ID, "")), "");
    putUnlessDefault(metadata, IP, fields.text("ip"), address(fields));
    putUnlessDefault(metadata, WEIGHT, weight, (double) rounded);
    putUnlessDefault(metadata, ENABLED, enabled, true);
    putUnlessDefault(metadata, HEALTHY, healthy, true);
    return new Instance(
        current.address(),
        current.port(),
        current.ports(),
        rounded,
        current.zone(),
        current.region(),
        current.version(),
        current.tags(),
        metadata);
  }

  /** Encodes an instance, whichever protocol registered it. A drained one is disabled. */
  static ObjectNode encode(ServiceId service, InstanceView view) {
    Instance instance = view.instance();
    Map<String, String> stored = instance.metadata();
    String cluster = stored.getOrDefault(CLUSTER, DEFAULT_CLUSTER);
    boolean enabled = !"false".equals(stored.get(ENABLED));
    boolean healthy = !"false".equals(stored.get(HEALTHY));
    // The exact weight applies unless a weight rule has replaced the rounded one.
    double weight =
        Optional.ofNullable(stored.get(WEIGHT))
            .flatMap(NacosInstances::parseWeight)
            .filter(exact -> !enabled || !healthy || round(exact) == instance.weight())
            .orElse((double) instance.weight());
    ObjectNode json =
        JsonNodeFactory.instance
            .objectNode()
            .put(
                "instanceId",
                stored.getOrDefault(
                    ID,
                    instance.address()
                        + "#"
                        + instance.port()
                        + "#"
                        + cluster
                        + "#"
                        + service.groupedName()))
            .put("ip", stored.getOrDefault(IP, instance.address()))
            .put("port", instance.port())
            .put("weight", weight)
            .put("healthy", healthy && view.acceptsTraffic())
            .put("enabled", enabled && !view.isDrained())
            .put("ephemeral", view.session() != null)
            .put("clusterName", cluster)
            .put("serviceName", service.groupedName());
    ObjectNode metadata = json.putObject("metadata");
    if (instance.ports().stream()
        .anyMatch(
            port ->
                port.number() == instance.port()
                    && (port.name().equals("https") || "https".equals(port.protocol())))) {
      metadata.put("secure", "true");
    }
    stored.forEach(metadata::put);
    metadata.remove(RESERVED);
    return json;
  }

  private static String cluster(Fields fields) {
    return fields.text("clusterName", fields.text("cluster", DEFAULT_CLUSTER));
  }

  /** Spring Cloud Alibaba registers IPv6 addresses in brackets. */
  private static String address(Fields fields) {
    String ip = fields.required("ip");
    return ip.startsWith("[") && ip.endsWith("]") ? ip.substring(1, ip.length() - 1) : ip;
  }

  private static Optional<Double> parseWeight(String text) {
    try {
      return Optional.of(Double.valueOf(text))
          .filter(weight -> weight >= 0 && weight <= DiscoveryLimits.WEIGHT_MAX);
    } catch (NumberFormatException malformed) {
      return Optional.empty();
    }
  }

  /** Rounds up, so that a small weight still gets traffic. */
  private static int round(double weight) {
    return (int) Math.ceil(weight);
  }

  private static <T> void putUnlessDefault(
      Map<String, String> metadata, String key, T value, T defaultValue) {
    if (!value.equals(defaultValue)) {
      metadata.put(key, value.toString());
    }
  }
}
