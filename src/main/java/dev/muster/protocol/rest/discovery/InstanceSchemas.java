package dev.muster.protocol.rest.discovery;

import static dev.muster.discovery.DiscoveryLimits.PORT_MAX;
import static dev.muster.discovery.DiscoveryLimits.TAG_BYTES_MAX;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.muster.discovery.Registrant;
import dev.muster.discovery.catalog.TrafficStatus;
import dev.muster.discovery.health.check.CheckJson;
import dev.muster.discovery.health.check.CheckLimits;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.discovery.protection.Protection;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;
import java.util.List;
import java.util.Map;
import org.eclipse.microprofile.openapi.annotations.enums.SchemaType;
import org.eclipse.microprofile.openapi.annotations.media.DiscriminatorMapping;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** OpenAPI schemas for the JSON that {@link InstanceJson} and {@link CheckJson} handle by hand. */
final class InstanceSchemas {
  private InstanceSchemas() {}

  /** Repeats the fields of both forms, so that a generated client reads them without narrowing. */
  @Schema(oneOf = {InstancePage.class, CompactInstances.class})
  record InstanceList(
      String service,
      @JsonProperty("protected") @Nullable Protection protection,
      @Nullable List<ServiceInstance> instances,
      @Nullable String next,
      @Schema(implementation = CompactInstance[].class)
          @Nullable List<List<@Nullable Object>> endpoints) {}

  record InstancePage(
      String service,
      @JsonProperty("protected") @Nullable Protection protection,
      List<ServiceInstance> instances,
      @Nullable String next) {}

  record CompactInstances(
      String service,
      @Schema(implementation = CompactInstance[].class) List<List<@Nullable Object>> endpoints) {}

  @Schema(
      description = "id, address, port, weight, zone",
      type = SchemaType.ARRAY,
      minItems = 5,
      maxItems = 5,
      prefixItems = {String.class, String.class, long.class, long.class, OptionalZone.class})
  interface CompactInstance {}

  @Schema(type = SchemaType.STRING, nullable = true)
  interface OptionalZone {}

  @Schema(type = SchemaType.STRING, maxLength = TAG_BYTES_MAX, pattern = "^[^,]*$")
  interface InstanceTag {}

  record ServiceInstance(
      String id,
      long revision,
      long createdRevision,
      @Nullable String session,
      @Nullable Number ttlSeconds,
      Health health,
      @Nullable String reason,
      @Nullable String unchecked,
      InstanceTraffic traffic,
      @Nullable Boolean kept,
      @Schema(enumeration = {"service", "zone"}) @Nullable String keptBy,
      @Nullable Boolean draining,
      @Nullable Long drainingSinceMillis,
      @Nullable String maintenance,
      @Nullable Boolean remote,
      @Nullable Boolean unreachable,
      @Nullable Registrant registeredBy,
      String address,
      long port,
      @Nullable List<InstanceBody.PortBody> ports,
      long weight,
      @Nullable String zone,
      @Nullable String region,
      @Nullable String version,
      List<String> tags,
      Map<String, String> metadata,
      @Nullable Long graceSeconds) {}

  @Schema(
      requiredProperties = {
        "id",
        "revision",
        "createdRevision",
        "health",
        "traffic",
        "components",
        "history",
        "address",
        "port",
        "weight",
        "tags",
        "metadata"
      })
  record InstanceDetail(
      @JsonUnwrapped ServiceInstance instance,
      @Nullable Boolean flapping,
      Map<String, ComponentHealth> components,
      List<InstanceStatus.HealthChange> history,
      @Nullable List<Check> checks) {}

  record InstanceTraffic(TrafficStatus.Result result, TrafficStatus.@Nullable Reason reason) {}

  record ComponentHealth(Health health, long sinceMillis, String output) {}

  @Schema(
      description = "See docs/guides/service-discovery.md",
      oneOf = {HttpCheck.class, TcpCheck.class, GrpcCheck.class},
      discriminatorProperty = "type",
      discriminatorMapping = {
        @DiscriminatorMapping(value = "http", schema = HttpCheck.class),
        @DiscriminatorMapping(value = "tcp", schema = TcpCheck.class),
        @DiscriminatorMapping(value = "grpc", schema = GrpcCheck.class)
      })
  interface Check {}

  @Schema(type = SchemaType.INTEGER, format = "int32", minimum = "1", maximum = "" + PORT_MAX)
  interface PortNumber {}

  record CheckOptions(
      @Schema(minLength = 1, maxLength = CheckLimits.ID_LENGTH_MAX) String id,
      @Nullable String address,
      @Schema(oneOf = {PortNumber.class, String.class}) @Nullable Object port,
      @Min(1) @Max(CheckLimits.INTERVAL_MILLIS_MAX / 1_000) @Nullable Integer intervalSeconds,
      @Min(CheckLimits.TIMEOUT_MILLIS_MIN) @Max(CheckLimits.TIMEOUT_MILLIS_MAX)
          @Nullable Integer timeoutMillis,
      @Min(1) @Max(CheckLimits.THRESHOLD_MAX) @Nullable Integer healthyThreshold,
      @Min(1) @Max(CheckLimits.THRESHOLD_MAX) @Nullable Integer unhealthyThreshold,
      @Nullable Health initial,
      @Nullable Boolean secondOpinion) {}

  @Schema(requiredProperties = {"id", "type"})
  record HttpCheck(
      @Schema(enumeration = "http") String type,
      @JsonUnwrapped CheckOptions options,
      @Schema(enumeration = {"http", "https"}) @Nullable String scheme,
      @Schema(maxLength = CheckLimits.PATH_BYTES_MAX) @Nullable String path,
      @Schema(enumeration = {"GET", "HEAD", "OPTIONS", "POST", "PUT", "PATCH", "DELETE"})
          @Nullable String method,
      @Schema(maxLength = CheckLimits.REQUEST_BODY_BYTES_MAX) @Nullable String body,
      @Schema(description = "Follows redirects that keep the scheme, host and port")
          @Nullable Boolean followRedirects,
      @Schema(maxProperties = CheckLimits.HEADERS_MAX) @Nullable Map<String, String> headers,
      @Nullable String expectedStatus,
      @Schema(maxLength = CheckLimits.BODY_CONTAINS_BYTES_MAX) @Nullable String bodyContains,
      @Nullable CheckTls tls) {}

  @Schema(requiredProperties = {"id", "type"})
  record TcpCheck(@Schema(enumeration = "tcp") String type, @JsonUnwrapped CheckOptions options) {}

  @Schema(requiredProperties = {"id", "type"})
  record GrpcCheck(
      @Schema(enumeration = "grpc") String type,
      @JsonUnwrapped CheckOptions options,
      @Schema(maxLength = CheckLimits.GRPC_SERVICE_BYTES_MAX) @Nullable String service,
      @Nullable CheckTls tls) {}

  @Schema(description = "TLS settings. An HTTP check accepts them only with the https scheme")
  record CheckTls(
      @Nullable Boolean verify,
      @Schema(maxLength = CheckLimits.SERVER_NAME_LENGTH_MAX) @Nullable String serverName,
      @Schema(maxLength = CheckLimits.CA_BYTES_MAX) @Nullable String ca) {}
}
