package dev.muster.protocol.rest.config.rollout;

import dev.muster.config.ConfigLimits;
import dev.muster.config.rollout.RolloutPlan.RolloutStatus;
import dev.muster.config.rollout.RolloutSteps;
import dev.muster.error.MusterException;
import dev.muster.format.selector.AddressRange;
import dev.muster.format.selector.Selector;
import dev.muster.service.config.rollout.RolloutSpec;
import dev.muster.service.config.rollout.plan.PlannedRollout;
import dev.muster.store.core.LimitExceededException;
import dev.muster.subscription.ClientIdentity;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;
import jakarta.ws.rs.BeanParam;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

/** The parameters that select a rollout's clients and control its progress. */
public record RolloutParams(
    @Parameter(description = "The percentage of clients to target, among those matching `where`")
        @RestQuery
        @Min(0)
        @Max(100)
        @Nullable Integer percent,
    @Parameter(description = "A label selector, for example `zone in (a, b), version != 1`")
        @RestQuery
        @Nullable String where,
    @Parameter(description = "Comma-separated client names") @RestQuery @Nullable String clients,
    @Parameter(description = "Targets this many of the named clients currently watching the item")
        @RestQuery
        @Min(1)
        @Max(100)
        @Nullable Integer count,
    @Parameter(description = "Comma-separated addresses or ranges, for example `10.1.0.0/16`")
        @RestQuery
        @Nullable String addresses,
    @Parameter(description = "Percentages with durations, such as `5:10m,25:1h,100`. 100 publishes")
        @RestQuery
        @Nullable String steps,
    @Parameter(
            description =
                "How many processes may fail. With 0 (default), one rejection or half of the canaries count as a failure")
        @RestQuery
        @Min(0)
        @Max(ConfigLimits.ROLLOUT_FAILURES_MAX)
        @Nullable Integer failures,
    @Parameter(description = "The service of the clients that do not reveal their application")
        @RestQuery
        @Nullable String service,
    @BeanParam CheckParams checks,
    @Parameter(
            description =
                "`paused` stays at the current step; `halted` returns all clients to the published content")
        @RestQuery
        @Schema(enumeration = {"running", "paused", "halted"})
        @Nullable String state) {

  RolloutSpec toSpec() {
    return new RolloutSpec(
        percent,
        parse("where", where, Selector::parse),
        parse("clients", clients, text -> new TreeSet<>(split(text, RolloutParams::clientName))),
        count,
        parse("addresses", addresses, text -> split(text, AddressRange::parse)),
        parse("steps", steps, RolloutSteps::parse),
        failures,
        parse("service", service, PlannedRollout::checkService),
        checks.toUpdate(),
        parseStatus(state));
  }

  static @Nullable RolloutStatus parseStatus(@Nullable String state) {
    return state == null ? null : RolloutStatus.valueOf(state.toUpperCase(Locale.ROOT));
  }

  /** Parses an optional parameter, and names it in the error. */
  public static <V> @Nullable V parse(
      String name, @Nullable String text, Function<String, V> parser) {
    try {
      return text == null ? null : parser.apply(text);
    } catch (LimitExceededException outOfBounds) {
      throw outOfBounds;
    } catch (IllegalArgumentException malformed) {
      throw MusterException.invalidParameter(name, "is invalid: " + malformed.getMessage());
    }
  }

  private static <V> List<V> split(String text, Function<String, V> parser) {
    return text.isEmpty() ? List.of() : Stream.of(text.split(",", -1)).map(parser).toList();
  }

  private static String clientName(String name) {
    if (!ClientIdentity.isName(name)) {
      throw new IllegalArgumentException("'" + name + "' is not a valid client name");
    }
    return name;
  }
}
