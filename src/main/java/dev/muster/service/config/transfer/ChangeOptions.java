package dev.muster.service.config.transfer;

import dev.muster.config.change.request.ChangePipeline.ReviewMode;
import dev.muster.config.rollout.RolloutPlan;
import org.jspecify.annotations.Nullable;

/**
 * What happens to a plan.
 *
 * @param diff whether the result includes content diffs
 * @param canary the rollout for changed contents; null to publish to all clients at once
 */
public record ChangeOptions(
    boolean dryRun, boolean diff, ReviewMode review, @Nullable RolloutPlan canary) {
  /** Publishes directly. */
  public static final ChangeOptions DEFAULT =
      new ChangeOptions(false, false, ReviewMode.NEVER, null);

  /** Returns whether the caller asked for neither a review nor a canary. */
  public boolean isDirect() {
    return review == ReviewMode.NEVER && canary == null;
  }
}
