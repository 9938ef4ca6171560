package dev.muster.discovery.instance;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.InvalidInstanceException;
import dev.muster.discovery.instance.StoredJson.OptionalText;
import dev.muster.store.core.LimitExceededException;
import dev.muster.store.core.Limits;
import dev.muster.store.core.PlainText;
import java.io.IOException;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The data that an instance registers. The constructor throws {@link InvalidInstanceException} or
 * {@link LimitExceededException} if it is invalid.
 *
 * <p>The components are also the fields that {@link StoredJson} stores and that the REST API lists,
 * in this order. A new component must be optional, because older data lacks it.
 *
 * @param address an IPv4 or IPv6 address, or a host name
 * @param port the main port, or 0 if the instance listens on none
 * @param ports named ports in registration order, which may include the main port
 * @param weight the relative amount of traffic; 0 receives none
 * @param tags sorted, so that a different order is not a change
 */
public record Instance(
    String address,
    int port,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Port> ports,
    @JsonDeserialize(using = StoredWeight.class) int weight,
    @JsonDeserialize(using = OptionalText.class) @Nullable String zone,
    @JsonDeserialize(using = OptionalText.class) @Nullable String region,
    @JsonDeserialize(using = OptionalText.class) @Nullable String version,
    SortedSet<String> tags,
    SortedMap<String, String> metadata) {
  /** Spring Cloud's Eureka and Nacos clients register their management port in this entry. */
  public static final String MANAGEMENT_PORT_KEY = "management.port";

  // Zones can be queried through DNS, so they have the syntax of a DNS label.
  private static final Pattern LOCALITY =
      Pattern.compile("[A-Za-z0-9]([A-Za-z0-9_-]{0,61}[A-Za-z0-9])?");

  public Instance {
    InstanceAddresses.check(address);
    Limits.requireBetween("instance.port", port, 0, DiscoveryLimits.PORT_MAX, "");
    Limits.requireBetween("instance.weight", weight, 0, DiscoveryLimits.WEIGHT_MAX, "");
    ports = checkPorts(ports);
    if (zone != null) {
      checkLocality("zone", zone);
    }
    if (region != null) {
      checkLocality("region", region);
    }
    if (version != null) {
      TextRules.checkPrintable("version", version);
      Limits.requireBetween(
          "instance.version",
          TextRules.utf8Length(version),
          1,
          DiscoveryLimits.VERSION_BYTES_MAX,
          "bytes");
    }
    tags = TextRules.checkTags(tags);
    metadata = TextRules.checkInstanceMetadata(metadata);
  }

  /** Returns the port in {@link #MANAGEMENT_PORT_KEY}, unless it is missing or invalid. */
  public Optional<Integer> managementPortInMetadata() {
    return Optional.ofNullable(metadata.get(MANAGEMENT_PORT_KEY))
        .filter(text -> text.matches("[1-9]\\d{0,4}"))
        .map(Integer::valueOf)
        .filter(number -> number <= DiscoveryLimits.PORT_MAX);
  }

  /** Reads a stored weight. A missing value, or one that is not a number, is the default. */
  static final class StoredWeight extends JsonDeserializer<Integer> {
    @Override
    public Integer deserialize(JsonParser parser, DeserializationContext context)
        throws IOException {
      int weight = parser.getValueAsInt(DiscoveryLimits.WEIGHT_DEFAULT);
      parser.skipChildren();
      return weight;
    }

    @Override
    public Integer getNullValue(DeserializationContext context) {
      return DiscoveryLimits.WEIGHT_DEFAULT;
    }
  }

  public static boolean isLocality(String text) {
    return LOCALITY.matcher(text).matches();
  }

  /**
   * Returns the first valid address among those that another product's client sent, ignoring an
   * IPv6 zone or a final dot. If there is none, returns a host name that never resolves.
   */
  public static String usableAddress(String... candidates) {
    for (String candidate : candidates) {
      try {
        return InstanceAddresses.check(candidate.replaceFirst("%.*|\\.$", ""));
      } catch (InvalidInstanceException unusable) {
        // Try the next one.
      }
    }
    return "unknown.invalid";
  }

  public static boolean isVersion(String text) {
    return !text.isEmpty()
        && TextRules.utf8Length(text) <= DiscoveryLimits.VERSION_BYTES_MAX
        && PlainText.firstInvalidIndex(text).isEmpty();
  }

  /** Returns an instance with the default weight and no labels. */
  public static Instance of(String address, int port) {
    return new Instance(
        address,
        port,
        List.of(),
        DiscoveryLimits.WEIGHT_DEFAULT,
        null,
        null,
        null,
        Collections.emptySortedSet(),
        Collections.emptySortedMap());
  }

  public Instance withWeight(int newWeight) {
    return new Instance(address, port, ports, newWeight, zone, region, version, tags, metadata);
  }

  /** Returns the instance with one metadata entry added or replaced. */
  public Instance withMetadata(String key, String value) {
    SortedMap<String, String> entries = new TreeMap<>(metadata);
    entries.put(key, value);
    return withMetadata(entries);
  }

  /** Returns the instance with these entries as its whole metadata. */
  public Instance withMetadata(SortedMap<String, String> entries) {
    return new Instance(address, port, ports, weight, zone, region, version, tags, entries);
  }

  /** Returns the number of the named port, or null if there is none. */
  public @Nullable Integer port(String name) {
    for (Port named : ports) {
      if (named.name().equals(name)) {
        return named.number();
      }
    }
    return null;
  }

  private static List<Port> checkPorts(List<Port> ports) {
    Limits.requireBetween("instance.ports", ports.size(), 0, DiscoveryLimits.PORTS_MAX, "ports");
    Set<String> names = new HashSet<>();
    for (Port port : ports) {
      if (!names.add(port.name())) {
        throw new InvalidInstanceException("ports", "'" + port.name() + "' appears twice");
      }
    }
    return List.copyOf(ports);
  }

  /** Returns a zone or region name, or throws {@link InvalidInstanceException} if it is invalid. */
  public static String checkLocality(String field, String name) {
    if (!LOCALITY.matcher(name).matches()) {
      throw new InvalidInstanceException(
          field,
          "a "
              + field
              + " must be 1 to 63 characters from A-Z a-z 0-9 _ - and start and end with a "
              + "letter or digit");
    }
    return name;
  }
}
