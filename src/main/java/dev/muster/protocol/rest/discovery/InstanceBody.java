package dev.muster.protocol.rest.discovery;

import static dev.muster.error.MusterException.invalidField;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.health.check.CheckJson;
import dev.muster.discovery.health.check.CheckLimits;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.Port;
import dev.muster.discovery.registration.Presence;
import dev.muster.discovery.registration.Registration;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.protocol.rest.session.SessionSecrets;
import dev.muster.service.Seconds;
import dev.muster.store.core.Limits;
import io.vertx.ext.web.RoutingContext;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** A registration request. */
public record InstanceBody(
    @Schema(minLength = 1, maxLength = DiscoveryLimits.ADDRESS_LENGTH_MAX) String address,
    @Min(1) @Max(DiscoveryLimits.PORT_MAX) @Nullable Integer port,
    @Schema(maxItems = DiscoveryLimits.PORTS_MAX) @Nullable List<PortBody> ports,
    @Schema(implementation = int.class, minimum = "0", maximum = "" + DiscoveryLimits.WEIGHT_MAX)
        @Nullable Double weight,
    @Schema(maxLength = DiscoveryLimits.LOCALITY_LENGTH_MAX) @Nullable String zone,
    @Schema(maxLength = DiscoveryLimits.LOCALITY_LENGTH_MAX) @Nullable String region,
    @Schema(maxLength = DiscoveryLimits.VERSION_BYTES_MAX) @Nullable String version,
    @Schema(
            implementation = InstanceSchemas.InstanceTag[].class,
            maxItems = DiscoveryLimits.TAGS_MAX)
        @Nullable List<String> tags,
    @Schema(maxProperties = DiscoveryLimits.INSTANCE_METADATA_MAX)
        @Nullable Map<String, String> metadata,
    @Schema(implementation = InstanceSchemas.Check[].class, maxItems = CheckLimits.CHECKS_MAX)
        @Nullable JsonNode checks,
    @Min(DiscoveryLimits.TTL_MILLIS_MIN / 1_000) @Max(DiscoveryLimits.TTL_MILLIS_MAX / 1_000)
        @Nullable Long ttlSeconds,
    @Min(0) @Max(DiscoveryLimits.GRACE_MILLIS_MAX / 1_000) @Nullable Long graceSeconds,
    @Nullable Boolean ephemeral,
    @Nullable String session) {

  @Schema(requiredProperties = {"name", "port"})
  public record PortBody(
      @Schema(pattern = Port.NAME_PATTERN) @Nullable String name,
      @Min(1) @Max(DiscoveryLimits.PORT_MAX) @Nullable Integer port,
      @Schema(pattern = Port.PROTOCOL_PATTERN) @Nullable String protocol) {
    private Port toPort() {
      return new Port(required("ports.name", name), required("ports.port", port), protocol);
    }
  }

  Registration toRegistration(RoutingContext context) {
    List<Port> namedPorts = withoutNulls("ports", ports).stream().map(PortBody::toPort).toList();
    List<String> sentTags = withoutNulls("tags", tags);
    // Duplicates count towards the limit.
    Limits.requireBetween("instance.tags", sentTags.size(), 0, DiscoveryLimits.TAGS_MAX, "");
    int mainPort =
        port == null && !namedPorts.isEmpty() ? namedPorts.get(0).number() : required("port", port);
    // Only the adapters for other products allow an instance without a port.
    Limits.requireBetween(
        "instance.port", mainPort, DiscoveryLimits.PORT_MIN, DiscoveryLimits.PORT_MAX, "");
    var instance =
        new Instance(
            address,
            mainPort,
            namedPorts,
            weight == null ? DiscoveryLimits.WEIGHT_DEFAULT : wholeWeight("weight", weight),
            zone,
            region,
            version,
            new TreeSet<>(sentTags),
            sortedMetadata(metadata));
    return new Registration(instance, CheckJson.read(checks), presence(context));
  }

  private Presence presence(RoutingContext context) {
    boolean persistent = Boolean.FALSE.equals(ephemeral);
    if (session == null && !persistent) {
      return new Presence.Lease(
          ttlSeconds == null
              ? DiscoveryLimits.TTL_MILLIS_DEFAULT
              : Seconds.toMillis(
                  "instance.ttl",
                  ttlSeconds,
                  DiscoveryLimits.TTL_MILLIS_MIN,
                  DiscoveryLimits.TTL_MILLIS_MAX),
          graceSeconds == null
              ? null
              : Seconds.toMillis(
                  "instance.grace", graceSeconds, 0, DiscoveryLimits.GRACE_MILLIS_MAX));
    }
    if (session != null && persistent) {
      throw invalidField("ephemeral", "cannot be false for an instance that is bound to a session");
    }
    if (ttlSeconds != null || graceSeconds != null) {
      throw invalidField(
          ttlSeconds != null ? "ttlSeconds" : "graceSeconds",
          persistent
              ? "cannot be set on a persistent instance"
              : "cannot be combined with a session, which has its own TTL");
    }
    return persistent
        ? new Presence.Persistent()
        : new Presence.Bound(SessionSecrets.id(session), SessionSecrets.of(context));
  }

  /** Accepts {@code 1.0}, as Nacos clients write it. Rounding a fraction would shift traffic. */
  static int wholeWeight(String field, double weight) {
    int whole = (int) weight;
    if (whole != weight) {
      throw invalidField(
          field,
          "must be a whole number from 0 to "
              + DiscoveryLimits.WEIGHT_MAX
              + ". Weights are relative: use 1 and 2 instead of 0.5 and 1");
    }
    return whole;
  }

  static SortedMap<String, String> sortedMetadata(@Nullable Map<String, String> metadata) {
    SortedMap<String, String> sorted = metadata == null ? new TreeMap<>() : new TreeMap<>(metadata);
    for (var entry : sorted.entrySet()) {
      if (entry.getValue() == null) {
        throw invalidField("metadata." + entry.getKey(), "must be a string, not null");
      }
    }
    return sorted;
  }

  static <T> List<T> withoutNulls(String field, @Nullable List<T> list) {
    if (list != null && list.stream().anyMatch(Objects::isNull)) {
      throw invalidField(field, "must not contain null");
    }
    return list == null ? List.of() : list;
  }

  static <T> T required(String field, @Nullable T value) {
    if (value == null) {
      throw new MusterException(ErrorCode.MISSING_FIELD, "The field '" + field + "' is required.")
          .with("field", field);
    }
    return value;
  }
}
