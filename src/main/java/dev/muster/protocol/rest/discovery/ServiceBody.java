package dev.muster.protocol.rest.discovery;

import static dev.muster.error.MusterException.invalidField;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.catalog.ServiceSettings;
import dev.muster.discovery.catalog.ServiceSettings.WeightRule;
import dev.muster.format.selector.Selector;
import dev.muster.format.selector.SelectorException;
import dev.muster.service.Seconds;
import dev.muster.store.core.Limits;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/**
 * The settings to change in a service. Omitted fields keep their values. {@code
 * protectionThreshold} is a JSON node, because null restores the default.
 */
public record ServiceBody(
    @Schema(maxLength = DiscoveryLimits.OWNER_BYTES_MAX) @Nullable String owner,
    @Schema(maxLength = DiscoveryLimits.DESCRIPTION_BYTES_MAX) @Nullable String description,
    @Schema(maxProperties = DiscoveryLimits.METADATA_MAX) @Nullable Map<String, String> metadata,
    @Schema(
            implementation = Double.class,
            nullable = true,
            minimum = "0",
            exclusiveMinimum = true,
            maximum = "1")
        @Nullable JsonNode protectionThreshold,
    @Min(DiscoveryLimits.PROTECTION_MILLIS_MIN / 1_000)
        @Max(DiscoveryLimits.PROTECTION_MILLIS_MAX / 1_000)
        @Nullable Long protectionMaxSeconds,
    @Schema(maxItems = DiscoveryLimits.WEIGHT_RULES_MAX) @Nullable List<Weight> weights,
    @Min(0) @Max(Integer.MAX_VALUE) @Nullable Integer failoverBelow) {

  /** The weight of the instances that match a selector. */
  public record Weight(
      String where,
      @Schema(implementation = int.class, minimum = "0", maximum = "" + DiscoveryLimits.WEIGHT_MAX)
          Number weight) {
    static Weight of(WeightRule rule) {
      return new Weight(rule.where().toString(), rule.weight());
    }
  }

  /** Returns the settings with the fields of this body. Fails if one of them is invalid. */
  ServiceSettings applyTo(ServiceSettings current) {
    return new ServiceSettings(
        owner == null ? current.owner() : owner,
        description == null ? current.description() : description,
        metadata == null ? current.metadata() : InstanceBody.sortedMetadata(metadata),
        protectionThreshold == null
            ? current.protectionThreshold()
            : threshold(protectionThreshold),
        protectionMaxSeconds == null
            ? current.protectionMaxMillis()
            : Seconds.toMillis(
                "service.protection",
                protectionMaxSeconds,
                DiscoveryLimits.PROTECTION_MILLIS_MIN,
                DiscoveryLimits.PROTECTION_MILLIS_MAX),
        weights == null ? current.weights() : rules(weights),
        failoverBelow == null ? current.failoverBelow() : failoverBelow,
        protectionThreshold == null
            ? current.isThresholdExplicit()
            : !protectionThreshold.isNull());
  }

  private static double threshold(JsonNode value) {
    if (value.isNull()) {
      return DiscoveryLimits.PROTECTION_THRESHOLD_DEFAULT;
    }
    if (!value.isNumber()) {
      throw invalidField("protectionThreshold", "must be a number or null");
    }
    return value.doubleValue();
  }

  static List<WeightRule> rules(List<Weight> weights) {
    Limits.requireAtMost(
        "service.weights", weights.size(), DiscoveryLimits.WEIGHT_RULES_MAX, "rules");
    List<WeightRule> rules = new ArrayList<>();
    for (Weight rule : InstanceBody.withoutNulls("weights", weights)) {
      String field = "weights[" + rules.size() + "].";
      try {
        rules.add(
            new WeightRule(
                Selector.parse(rule.where),
                InstanceBody.wholeWeight(field + "weight", rule.weight.doubleValue())));
      } catch (SelectorException e) {
        throw invalidField(field + "where", "is not a valid selector: " + e.getMessage());
      }
    }
    return rules;
  }
}
