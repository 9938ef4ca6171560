package dev.muster.service.config.rollout;

import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutSteps;
import dev.muster.error.MusterException;
import dev.muster.format.selector.Selector;
import dev.muster.store.core.LimitExceededException;
import java.util.function.Function;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** The rollout that starts when the request is published. */
@Schema(requiredProperties = "steps")
public record PlannedRollout(
    @Nullable String steps,
    @Nullable String where,
    @Nullable Integer failures,
    @Nullable String service) {
  public static PlannedRollout of(RolloutPlan plan) {
    String where = plan.audience().where().toString();
    return new PlannedRollout(
        plan.steps().toString(),
        where.isEmpty() ? null : where,
        plan.failuresMax(),
        plan.service().isEmpty() ? null : plan.service());
  }

  /** Returns the plan, or fails with an error that names the invalid part of the field. */
  public RolloutPlan toPlan(String field) {
    RolloutSteps parsed = parse(field + ".steps", steps == null ? "" : steps, RolloutSteps::parse);
    if (!parsed.endsWithPromotion()) {
      // The approval covers every step up to the final promotion.
      throw MusterException.invalidField(
          field + ".steps", "must end with 100, for example 5:10m,25:1h,100");
    }
    Selector selector =
        where == null ? Selector.all() : parse(field + ".where", where, Selector::parse);
    return RolloutPlan.of(parsed, selector, failures == null ? 0 : failures)
        .withHealthGate(RolloutSpec.checkService(service == null ? "" : service));
  }

  private static <T> T parse(String field, String text, Function<String, T> parser) {
    try {
      return parser.apply(text);
    } catch (LimitExceededException outOfBounds) {
      throw outOfBounds;
    } catch (IllegalArgumentException malformed) {
      throw MusterException.invalidField(field, "is invalid: " + malformed.getMessage());
    }
  }
}
