package dev.muster.service.config.rollout.plan;

import dev.muster.config.rollout.MetricCheck;
import dev.muster.config.rollout.RolloutChecks;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutSteps;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.error.MusterException;
import dev.muster.format.selector.Selector;
import dev.muster.store.core.LimitExceededException;
import java.util.Objects;
import java.util.function.Supplier;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** The rollout that a change starts, as requests, sources, regions and namespaces describe it. */
@Schema(requiredProperties = "steps")
public record PlannedRollout(
    @Nullable String steps,
    @Nullable String where,
    @Nullable Integer failures,
    @Nullable String service,
    @Schema(enumeration = {"wait", "publish"}) @Nullable String untried,
    @Nullable PlannedMetric metric,
    @Nullable String bake,
    @Nullable Boolean retest,
    @Schema(enumeration = {"judge", "ignore"}) @Nullable String requests) {
  /** The value of {@code steps} that asks for no canary, whatever the namespace's default is. */
  public static final String NO_STEPS = "none";

  /** A Prometheus query, and the highest result that passes. */
  @Schema(requiredProperties = {"url", "query", "max"})
  public record PlannedMetric(@Nullable String url, @Nullable String query, @Nullable Double max) {
    public static @Nullable PlannedMetric of(@Nullable MetricCheck check) {
      return check == null ? null : new PlannedMetric(check.url(), check.query(), check.max());
    }
  }

  public PlannedRollout(
      @Nullable String steps,
      @Nullable String where,
      @Nullable Integer failures,
      @Nullable String service) {
    this(steps, where, failures, service, null, null, null, null, null);
  }

  public static PlannedRollout of(RolloutPlan plan) {
    String where = plan.audience().where().toString();
    return new PlannedRollout(
        plan.hasSteps() ? plan.steps().toString() : NO_STEPS,
        where.isEmpty() ? null : where,
        plan.failuresMax(),
        plan.service().isEmpty() ? null : plan.service(),
        plan.checks().untried(),
        PlannedMetric.of(plan.checks().metric()),
        plan.checks().bake(),
        plan.checks().retest(),
        plan.checks().requests());
  }

  /**
   * Returns the plan of a change, which is {@link RolloutPlan#NONE} for no canary. Fails with an
   * error that names the invalid part of the field.
   */
  public RolloutPlan toPlan(String field) {
    if (!NO_STEPS.equals(steps)) {
      return toPlan(field, parseSteps(field));
    }
    if (!toPlan(field, RolloutSteps.NONE).equals(RolloutPlan.NONE)) {
      throw MusterException.invalidField(
          field + ".steps", "cannot be 'none' if other fields are set");
    }
    return RolloutPlan.NONE;
  }

  /** Returns a namespace's default, which needs no steps if it has a bake time. */
  public RolloutPlan toDefault(String field) {
    boolean hasSteps = steps != null && !steps.equals(NO_STEPS);
    RolloutPlan plan = toPlan(field, hasSteps ? parseSteps(field) : RolloutSteps.NONE);
    if (!hasSteps && plan.checks().bakeMillis() == 0 && !plan.equals(RolloutPlan.NONE)) {
      throw MusterException.invalidField(field, "needs 'steps' or 'bake'");
    }
    return plan;
  }

  private RolloutSteps parseSteps(String field) {
    RolloutSteps parsed =
        parse(field + ".steps", () -> RolloutSteps.parse(steps == null ? "" : steps));
    if (!parsed.endsWithPromotion()) {
      // The approval covers every step up to the final promotion.
      throw MusterException.invalidField(
          field + ".steps", "must end with 100, for example 5:10m,25:1h,100");
    }
    return parsed;
  }

  private RolloutPlan toPlan(String field, RolloutSteps parsed) {
    Selector selector =
        where == null ? Selector.all() : parse(field + ".where", () -> Selector.parse(where));
    return RolloutPlan.of(parsed, selector, failures == null ? 0 : failures)
        .withHealthGate(checkService(service == null ? "" : service))
        .withChecks(toChecks(field));
  }

  /** Returns only the checks, or fails like {@link #toPlan(String)}. */
  public RolloutChecks toChecks(String field) {
    long bakeMillis =
        bake == null ? 0 : parse(field + ".bake", () -> RolloutSteps.parseDuration(bake));
    return new RolloutChecks(
        untried != null && parse(field + ".untried", () -> RolloutChecks.parseUntried(untried)),
        metric == null
            ? null
            : parse(
                field + ".metric", () -> MetricCheck.parse(metric.url, metric.query, metric.max)),
        bakeMillis,
        bake != null && bakeMillis == 0 && steps != null && !steps.equals(NO_STEPS),
        Objects.equals(retest, false),
        requests != null
            && parse(field + ".requests", () -> RolloutChecks.parseRequests(requests)));
  }

  /** Validates the name of a plan's service, which may be empty. */
  public static String checkService(String name) {
    return name.isEmpty() ? name : InstanceKey.servicePath("any", name).name();
  }

  /** Runs the parser of a field, and names the field in the error. */
  public static <T> T parse(String field, Supplier<T> parser) {
    try {
      return parser.get();
    } catch (LimitExceededException outOfBounds) {
      throw outOfBounds;
    } catch (IllegalArgumentException malformed) {
      throw MusterException.invalidField(field, "is invalid: " + malformed.getMessage());
    }
  }
}
