package dev.muster.protocol.rest.discovery;

import static dev.muster.error.MusterException.invalidField;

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

/** A service's new settings. Omitted fields get their defaults. */
public record ServiceBody(
    @Schema(maxLength = DiscoveryLimits.OWNER_BYTES_MAX) @Nullable String owner,
    @Schema(maxLength = DiscoveryLimits.DESCRIPTION_BYTES_MAX) @Nullable String description,
    @Schema(maxProperties = DiscoveryLimits.METADATA_MAX) @Nullable Map<String, String> metadata,
    @Schema(minimum = "0", exclusiveMinimum = true, maximum = "1")
        @Nullable Double protectionThreshold,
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

  ServiceSettings toSettings() {
    ServiceSettings defaults = ServiceSettings.DEFAULT;
    return new ServiceSettings(
        owner == null ? defaults.owner() : owner,
        description == null ? defaults.description() : description,
        InstanceBody.sortedMetadata(metadata),
        protectionThreshold == null ? defaults.protectionThreshold() : protectionThreshold,
        protectionMaxSeconds == null
            ? defaults.protectionMaxMillis()
            : Seconds.toMillis(
                "service.protection",
                protectionMaxSeconds,
                DiscoveryLimits.PROTECTION_MILLIS_MIN,
                DiscoveryLimits.PROTECTION_MILLIS_MAX),
        weights == null ? List.of() : rules(weights),
        failoverBelow == null ? defaults.failoverBelow() : failoverBelow,
        protectionThreshold != null);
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
