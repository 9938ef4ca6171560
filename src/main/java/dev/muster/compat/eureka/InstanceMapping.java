package dev.muster.compat.eureka;

import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.ForeignNames;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.Port;
import dev.muster.service.discovery.InstanceView;
import io.netty.util.NetUtil;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Converts between Eureka's instances and Muster's. A Eureka field is stored as metadata only if it
 * cannot be derived from the rest of the instance.
 */
public final class InstanceMapping {
  private static final Pattern WEIGHT = Pattern.compile("[1-9]\\d{0,8}");
  private static final String AVAILABILITY_ZONE = "availability-zone";
  private static final String DATA_CENTER_PREFIX = "eureka.dataCenterInfo.metadata.";

  /**
   * Marks the metadata {@code secure=true} as added for other protocols, not sent by the client.
   */
  private static final String SECURE_ADDED = "eureka.secureAdded";

  /** A longer id is stored as a UUID. Another value would lose track of stored instances. */
  private static final int PLAIN_ID_LENGTH_MAX = 255;

  private InstanceMapping() {}

  public static String service(String app) {
    return ForeignNames.escape(app.toLowerCase(Locale.ROOT));
  }

  public static String app(String service) {
    return ForeignNames.unescape(service).toUpperCase(Locale.ROOT);
  }

  /** Returns the id itself or, if Muster does not allow it, a UUID derived from it. */
  public static String id(String instanceId) {
    return DiscoveryLimits.isName(instanceId) && instanceId.length() <= PLAIN_ID_LENGTH_MAX
        ? instanceId
        : UUID.nameUUIDFromBytes(instanceId.getBytes(StandardCharsets.UTF_8)).toString();
  }

  public static Instance toMuster(
      String service, String id, InstanceInfo info, @Nullable Long ttlMillis) {
    SortedMap<String, String> metadata = new TreeMap<>(info.metadata());
    metadata.keySet().removeIf(InstanceMapping::isReserved);
    if (info.flag(EurekaField.SECURE_PORT_ENABLED)
        && metadata.putIfAbsent("secure", "true") == null) {
      metadata.put(SECURE_ADDED, "true");
    }
    Map<EurekaField, String> derived =
        deriveFields(service, id, instance(info, metadata), ttlMillis);
    info.fields()
        .forEach((field, value) -> {
          if (!value.equals(derived.get(field))) {
            metadata.put(field.metadataKey, value);
          }
        });
    info.dataCenter().forEach((name, value) -> metadata.put(DATA_CENTER_PREFIX + name, value));
    return instance(info, metadata);
  }

  public static InstanceInfo toEureka(String service, InstanceView view) {
    return toEureka(service, view.id(), view.instance(), view.ttlMillis());
  }

  /** Converts an instance of any protocol. Malformed {@code eureka.*} metadata is ignored. */
  public static InstanceInfo toEureka(
      String service, String id, Instance instance, @Nullable Long ttlMillis) {
    Map<EurekaField, String> fields = deriveFields(service, id, instance, ttlMillis);
    for (EurekaField field : EurekaField.values()) {
      String value = instance.metadata().get(field.metadataKey);
      if (value != null
          && field.syntax.accepts(value)
          && (field != EurekaField.INSTANCE_ID || id(value).equals(id))) {
        fields.put(field, value);
      }
    }
    Map<String, String> metadata = new TreeMap<>();
    Map<String, String> dataCenter = new TreeMap<>();
    instance
        .metadata()
        .forEach((key, value) -> {
          if (key.startsWith(DATA_CENTER_PREFIX)) {
            dataCenter.put(key.substring(DATA_CENTER_PREFIX.length()), value);
          } else if (!isReserved(key)) {
            metadata.put(key, value);
          }
        });
    dataCenter.keySet().removeAll(Set.of("", InstanceInfo.TYPE_MARKER));
    if (instance.metadata().containsKey(SECURE_ADDED)) {
      metadata.remove("secure");
    }
    // Spring Cloud LoadBalancer reads the zone and the weight from metadata.
    if (instance.zone() != null && !instance.zone().equals(dataCenter.get(AVAILABILITY_ZONE))) {
      metadata.putIfAbsent("zone", instance.zone());
    }
    if (instance.version() != null) {
      metadata.putIfAbsent("version", instance.version());
    }
    if (instance.weight() != weight(metadata)) {
      metadata.put("weight", Integer.toString(instance.weight()));
    }
    return new InstanceInfo(fields, metadata, dataCenter);
  }

  private static boolean isReserved(String key) {
    return key.equals(InstanceInfo.TYPE_MARKER)
        || key.equals(SECURE_ADDED)
        || key.startsWith(DATA_CENTER_PREFIX)
        || Arrays.stream(EurekaField.values()).anyMatch(field -> field.metadataKey.equals(key));
  }

  private static Map<EurekaField, String> deriveFields(
      String service, String id, Instance instance, @Nullable Long ttlMillis) {
    Map<EurekaField, String> fields = InstanceInfo.defaults();
    fields.put(EurekaField.INSTANCE_ID, id);
    fields.put(EurekaField.HOST_NAME, instance.address());
    fields.put(EurekaField.IP_ADDRESS, instance.address());
    fields.put(EurekaField.VIP, service);
    fields.put(EurekaField.SECURE_VIP, service);
    Integer secure = instance.port("https");
    if (secure == null && Boolean.parseBoolean(instance.metadata().get("secure"))) {
      secure = instance.port();
    }
    int plain = Objects.requireNonNullElse(instance.port("http"), instance.port());
    fields.put(EurekaField.PORT, Integer.toString(plain));
    fields.put(EurekaField.PORT_ENABLED, Boolean.toString(secure == null || secure != plain));
    fields.put(EurekaField.SECURE_PORT, secure == null ? "443" : secure.toString());
    fields.put(EurekaField.SECURE_PORT_ENABLED, Boolean.toString(secure != null));
    if (ttlMillis != null) {
      fields.put(EurekaField.LEASE_SECONDS, Long.toString(ttlMillis / 1_000));
    }
    return fields;
  }

  private static Instance instance(InstanceInfo info, SortedMap<String, String> metadata) {
    int port = port(info, EurekaField.PORT);
    List<Port> ports = new ArrayList<>();
    int secure = port(info, EurekaField.SECURE_PORT);
    if (info.flag(EurekaField.SECURE_PORT_ENABLED) && secure != 0) {
      ports.add(new Port("https", secure, "https"));
      if (info.flag(EurekaField.PORT_ENABLED) && port != secure && port != 0) {
        ports.add(new Port("http", port, "http"));
      }
      port = secure;
    }
    String zone =
        metadata.getOrDefault("zone", info.dataCenter().getOrDefault(AVAILABILITY_ZONE, ""));
    String version = metadata.getOrDefault("version", "");
    return new Instance(
        address(info),
        port,
        ports,
        weight(metadata),
        Instance.isLocality(zone) ? zone : null,
        null,
        Instance.isVersion(version) ? version : null,
        Collections.emptySortedSet(),
        metadata);
  }

  /**
   * Returns the address for other protocols. Eureka's callers connect to {@code hostName}, so an IP
   * address there wins: a container announces its host's in this way. A name is only the last
   * resort, because by default it is the machine's own, which often resolves nowhere else.
   */
  private static String address(InstanceInfo info) {
    String hostName = info.text(EurekaField.HOST_NAME).replaceFirst("^\\[(.*)]$", "$1");
    String ipAddress = info.text(EurekaField.IP_ADDRESS);
    return NetUtil.isValidIpV4Address(hostName) || NetUtil.isValidIpV6Address(hostName)
        ? Instance.usableAddress(hostName, ipAddress)
        : Instance.usableAddress(ipAddress, hostName);
  }

  /** Returns 0 for a number that is not a port, such as the -1 of a Spring app without a server. */
  private static int port(InstanceInfo info, EurekaField field) {
    int port = info.number(field);
    return port < 0 || port > DiscoveryLimits.PORT_MAX ? 0 : port;
  }

  private static int weight(Map<String, String> metadata) {
    String weight = metadata.getOrDefault("weight", "");
    return WEIGHT.matcher(weight).matches()
        ? Math.min(Integer.parseInt(weight), DiscoveryLimits.WEIGHT_MAX)
        : DiscoveryLimits.WEIGHT_DEFAULT;
  }
}
