package dev.muster.compat.consul.agent;

import static dev.muster.compat.consul.GoFields.or;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonProperty;
import dev.muster.compat.consul.GoFields;
import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.instance.AgentOptions;
import dev.muster.discovery.instance.Instance;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A service in a request body. The agent endpoints name it with {@code Name}, the catalog with
 * {@code Service}.
 */
public record ServiceDefinition(
    @Nullable String id,
    @Nullable String name,
    @Nullable String service,
    @Nullable String kind,
    @Nullable String address,
    int port,
    @Nullable List<ServicePort> ports,
    @JsonAlias("socket_path") @Nullable String socketPath,
    @Nullable Locality locality,
    @Nullable String namespace,
    @Nullable String partition,
    @Nullable List<String> tags,
    @Nullable Map<String, String> meta,
    @Nullable Weights weights,
    @JsonAlias("tagged_addresses") @Nullable Map<String, TaggedAddress> taggedAddresses,
    @JsonAlias("enable_tag_override") boolean enableTagOverride,
    @Nullable Connect connect,
    @Nullable CheckDefinition check,
    @Nullable List<CheckDefinition> checks) {
  record Weights(int passing, int warning) {}

  record TaggedAddress(@Nullable String address, int port) {}

  public record Locality(@Nullable String region, @Nullable String zone) {}

  record Connect(
      @JsonProperty("Native") boolean isNative,
      @JsonAlias("sidecar_service") @Nullable Map<String, Object> sidecarService) {}

  public String serviceName() {
    return GoFields.required("Name", or(name, or(service, "")));
  }

  public String serviceId() {
    return or(id, serviceName());
  }

  public Instance toInstance(String node, String nodeAddress) {
    if (!or(kind, "typical").equals("typical")
        || (connect != null && connect.sidecarService != null)) {
      throw new MusterException(
          ErrorCode.BAD_REQUEST, "Service mesh proxies and gateways are not supported.");
    }
    if (serviceName().equals(AgentOptions.NODES_SERVICE)) {
      throw MusterException.invalidField("Name", "is reserved");
    }
    SortedMap<String, String> userMeta = GoFields.map(meta);
    if (userMeta.keySet().stream().anyMatch(key -> key.startsWith(Extras.PREFIX))) {
      throw MusterException.invalidField(
          "Meta", "must not have keys that start with '" + Extras.PREFIX + "'");
    }
    // The Go client sends zero weights to the catalog when none are set.
    Weights effective =
        weights == null || weights.equals(new Weights(0, 0)) ? new Weights(1, 1) : weights;
    if (effective.passing < 1 || effective.warning < 0) {
      throw MusterException.invalidField(
          "Weights", "needs Passing of at least 1 and Warning of at least 0");
    }
    SortedSet<String> plainTags =
        GoFields.list(tags).stream()
            .filter(
                tag -> isNonEmptyWithin(tag, DiscoveryLimits.TAG_BYTES_MAX) && !tag.contains(","))
            .limit(DiscoveryLimits.TAGS_MAX)
            .collect(Collectors.toCollection(TreeSet::new));

    int mainPort = ServicePort.main(GoFields.list(ports), port);
    Extras extras = new Extras(userMeta);
    extras.put(Extras.Key.NODE, node);
    extras.put(
        Extras.Key.ID, InstanceIds.escape(serviceId()).equals(serviceId()) ? "" : serviceId());
    extras.putJson(Extras.Key.NO_ADDRESS, !GoFields.isSet(address), false);
    extras.putJson(Extras.Key.NO_PORT, mainPort == 0, false);
    extras.putJson(Extras.Key.TAGS, GoFields.list(tags), List.copyOf(plainTags));
    extras.putJson(Extras.Key.TAG_OVERRIDE, enableTagOverride, false);
    extras.putJson(Extras.Key.TAGGED_ADDRESSES, taggedAddresses, Map.of());
    extras.putJson(Extras.Key.WARNING_WEIGHT, effective.warning, 1);
    extras.putJson(Extras.Key.FIELDS, returnedFields(), Map.of());
    String version = userMeta.getOrDefault("version", "");
    return new Instance(
        or(address, nodeAddress),
        mainPort,
        ServicePort.named(GoFields.list(ports)),
        effective.passing,
        validLocality(userMeta.getOrDefault("zone", locality == null ? null : locality.zone)),
        validLocality(userMeta.getOrDefault("region", locality == null ? null : locality.region)),
        isNonEmptyWithin(version, DiscoveryLimits.VERSION_BYTES_MAX) ? version : null,
        plainTags,
        extras.metadata());
  }

  /** Returns the optional fields that are set, and that clients get back as they were sent. */
  private Map<String, Object> returnedFields() {
    Map<String, Object> fields = new TreeMap<>();
    if (!GoFields.list(ports).isEmpty()) {
      fields.put("Ports", GoFields.list(ports));
    }
    if (GoFields.isSet(socketPath)) {
      fields.put("SocketPath", socketPath);
    }
    if (locality != null) {
      fields.put("Locality", locality);
    }
    if (connect != null && connect.isNative) {
      fields.put("Connect", Map.of("Native", true));
    }
    return fields;
  }

  private static boolean isNonEmptyWithin(String text, int bytesMax) {
    return !text.isEmpty() && text.getBytes(StandardCharsets.UTF_8).length <= bytesMax;
  }

  private static @Nullable String validLocality(@Nullable String name) {
    return name != null && Instance.isLocality(name) ? name : null;
  }
}
