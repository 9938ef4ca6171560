package dev.muster.protocol.rest.discovery.bridge;

import static java.util.Objects.requireNonNullElse;

import dev.muster.bridge.engine.BridgeSettings;
import dev.muster.bridge.engine.BridgeSettings.Direction;
import dev.muster.bridge.engine.ConfigSettings;
import dev.muster.bridge.engine.KubernetesSettings;
import dev.muster.bridge.service.BridgeRules;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.config.rollout.plan.PlannedRollout;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/**
 * The request body that stores or previews a bridge. An omitted setting gets its default, but an
 * omitted credential keeps the stored one.
 */
@Schema(requiredProperties = "type")
public record BridgeBody(
    @Schema(enumeration = {"consul", "eureka", "nacos", "muster", "kubernetes"})
        @Nullable String type,
    @Nullable String url,
    @Schema(enumeration = {"both", "import", "export"}) @Nullable String direction,
    @Nullable List<@Nullable String> services,
    @Nullable String credential,
    @Schema(
            minimum = "" + BridgeSettings.RETAIN_UNLIMITED,
            maximum = "" + BridgeRules.RETAIN_SECONDS_MAX)
        @Nullable Integer retainSeconds,
    @Nullable String datacenter,
    @Nullable String remoteNamespace,
    @Nullable String group,
    @Nullable BridgeConfigBody config,
    @Nullable String caCertificate,
    @Nullable String labelSelector,
    @Nullable Boolean configMaps,
    @Nullable Boolean secrets,
    @Nullable List<@Nullable String> applications) {

  public record BridgeConfigBody(
      @Nullable List<@Nullable String> prefixes,
      @Schema(minimum = "1", maximum = "" + ConfigSettings.INTERVAL_SECONDS_MAX)
          @Nullable Integer intervalSeconds,
      @Nullable PlannedRollout rollout,
      @Nullable Boolean labels,
      @Nullable Boolean access,
      @Nullable Boolean overtaking) {}

  /**
   * Applies the defaults. Fails if a required field is missing or a choice is unknown. {@link
   * BridgeRules} checks the other values.
   */
  BridgeSettings toSettings() {
    BridgeSettings.Type chosen =
        choice(
            "type",
            required("type", type),
            BridgeSettings.Type.values(),
            BridgeSettings.Type::text);
    boolean isKubernetes = chosen == BridgeSettings.Type.KUBERNETES;
    return new BridgeSettings(
        chosen,
        isKubernetes ? requireNonNullElse(url, "") : required("url", url),
        direction == null
            ? (isKubernetes ? Direction.IMPORT : Direction.BOTH)
            : choice("direction", direction, Direction.values(), Direction::text),
        services == null ? List.of("*") : requireNoNulls("services", services),
        requireNonNullElse(retainSeconds, chosen.defaultRetainSeconds()),
        requireNonNullElse(datacenter, ""),
        isKubernetes
            ? required("remoteNamespace", remoteNamespace)
            : requireNonNullElse(remoteNamespace, ""),
        requireNonNullElse(group, ""),
        config == null
            ? null
            : new ConfigSettings(
                config.prefixes == null
                    ? List.of()
                    : requireNoNulls("config.prefixes", config.prefixes),
                requireNonNullElse(config.intervalSeconds, ConfigSettings.INTERVAL_SECONDS_DEFAULT),
                config.rollout,
                config.labels,
                config.access,
                config.overtaking),
        requireNonNullElse(caCertificate, ""),
        new KubernetesSettings(
            requireNonNullElse(labelSelector, ""),
            Boolean.TRUE.equals(configMaps),
            Boolean.TRUE.equals(secrets),
            applications == null
                ? KubernetesSettings.ALL_APPLICATIONS
                : requireNoNulls("applications", applications)));
  }

  private static String required(String field, @Nullable String value) {
    if (value == null) {
      throw new MusterException(ErrorCode.MISSING_FIELD, "A bridge requires '" + field + "'.")
          .with("field", field);
    }
    return value;
  }

  private static List<String> requireNoNulls(String field, List<@Nullable String> values) {
    return values.stream()
        .map(value -> {
          if (value == null) {
            throw MusterException.invalidField(field, "must not contain null");
          }
          return value;
        })
        .toList();
  }

  private static <T> T choice(String field, String text, T[] values, Function<T, String> name) {
    return Stream.of(values)
        .filter(value -> name.apply(value).equals(text))
        .findFirst()
        .orElseThrow(() ->
            MusterException.invalidField(
                field, "must be one of " + Stream.of(values).map(name).toList()));
  }

  @Override
  public String toString() {
    return "BridgeBody"; // Omits the credential.
  }
}
