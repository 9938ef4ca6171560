package dev.muster.protocol.rest.config.transfer;

import dev.muster.config.ConfigLimits;
import dev.muster.config.change.request.ChangePipeline.ReviewMode;
import dev.muster.config.rollout.RolloutChecks;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutSteps;
import dev.muster.error.MusterException;
import dev.muster.format.selector.Selector;
import dev.muster.protocol.rest.binding.AllowParam;
import dev.muster.protocol.rest.config.rollout.CheckParams;
import dev.muster.protocol.rest.config.rollout.RolloutParams;
import dev.muster.service.WriteOptions;
import dev.muster.service.config.rollout.RolloutSpec;
import dev.muster.service.config.rollout.plan.PlannedRollout;
import dev.muster.service.config.transfer.ChangeOptions;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;
import jakarta.ws.rs.BeanParam;
import java.util.Locale;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

/** The parameters that turn a write into a dry run, a change request or a canary. */
public record ChangeParams(
    @Parameter(description = "Reports the changes and their `blockers` without applying them")
        @RestQuery
        boolean dryRun,
    @Parameter(description = "Includes a diff of each text item in `unified`") @RestQuery
        boolean diff,
    @Parameter(
            description =
                "`always` opens a change request instead of publishing; `auto` does so if the"
                    + " namespace requires approvals; `never` (default) fails in that case")
        @RestQuery
        @Schema(enumeration = {"never", "auto", "always"})
        @Nullable String review,
    @Parameter(
            description =
                "Opens a change request whose changes start as one canary, with steps such"
                    + " as `5:10m,25:1h,100`. `none` declines the namespace's default rollout,"
                    + " and aborts the rollouts of the items")
        @RestQuery
        @Nullable String steps,
    @Parameter(description = "Limits the canary to clients with these labels, such as `zone = a`")
        @RestQuery
        @Nullable String where,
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
    @BeanParam AllowParam allow) {

  public ChangeOptions options() {
    ReviewMode mode =
        review == null ? ReviewMode.NEVER : ReviewMode.valueOf(review.toUpperCase(Locale.ROOT));
    RolloutPlan canary = canary();
    boolean allowsDefault = steps == null && !"never".equals(review);
    boolean hasNoSteps = PlannedRollout.NO_STEPS.equals(steps);
    return new ChangeOptions(
        dryRun,
        diff,
        mode,
        canary,
        allowsDefault,
        new WriteOptions(checks.toUpdate().onlySkipsBake(), hasNoSteps, hasNoSteps, allow.harms()),
        null,
        false);
  }

  private @Nullable RolloutPlan canary() {
    RolloutSpec.ChecksUpdate update = checks.toUpdate();
    if ((steps == null || steps.equals(PlannedRollout.NO_STEPS))
        && where == null
        && failures == null
        && service == null
        && (update.isEmpty() || update.onlySkipsBake())) {
      return null;
    }
    RolloutSteps parsed = RolloutParams.parse("steps", steps, RolloutSteps::parse);
    if (parsed == null || !parsed.endsWithPromotion()) {
      // The approval covers every step up to the final promotion.
      throw MusterException.invalidParameter(
          "steps", "is required for a canary and must end with 100, for example 5:10m,25:1h,100");
    }
    if ("never".equals(review)) {
      throw MusterException.invalidParameter(
          "review", "cannot be 'never' with 'steps': a canary starts through a change request");
    }
    Selector clients = RolloutParams.parse("where", where, Selector::parse);
    return RolloutPlan.of(
            parsed, clients == null ? Selector.all() : clients, failures == null ? 0 : failures)
        .withHealthGate(service == null ? "" : PlannedRollout.checkService(service))
        .withChecks(update.applyTo(RolloutChecks.NONE));
  }
}
