package dev.muster.service.config.transfer;

import dev.muster.config.change.request.ChangePipeline.ReviewMode;
import dev.muster.config.rollout.DefaultRollout;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.service.WriteOptions;
import dev.muster.store.core.State;
import org.jspecify.annotations.Nullable;

/**
 * What happens to a plan.
 *
 * @param diff whether the result includes content diffs
 * @param canary the rollout for changed contents; null to publish to all clients at once
 * @param allowsDefault whether the namespace's default rollout applies if there is no canary
 * @param seenRevision the revision of the dry run that the caller has approved, or null
 * @param isForced whether a rollback is published despite approvals and freezes
 */
public record ChangeOptions(
    boolean dryRun,
    boolean diff,
    ReviewMode review,
    @Nullable RolloutPlan canary,
    boolean allowsDefault,
    WriteOptions write,
    @Nullable Long seenRevision,
    boolean isForced) {
  public ChangeOptions(
      boolean dryRun, boolean diff, ReviewMode review, @Nullable RolloutPlan canary) {
    this(dryRun, diff, review, canary, false, WriteOptions.NONE, null, false);
  }

  /**
   * Returns these options with the namespace's default rollout. A rollback or a restore gets none.
   */
  public ChangeOptions withDefaultRollout(State state, String namespace) {
    var plan = allowsDefault && canary == null ? DefaultRollout.of(state, namespace) : canary;
    return new ChangeOptions(
        dryRun, diff, review, plan, allowsDefault, write, seenRevision, isForced);
  }

  public ChangeOptions withSeenRevision(long revision) {
    return new ChangeOptions(
        dryRun, diff, review, canary, allowsDefault, write, revision, isForced);
  }

  public ChangeOptions forced() {
    return new ChangeOptions(
        dryRun, diff, review, canary, allowsDefault, write, seenRevision, true);
  }

  /** Returns whether only the default rollout keeps these changes from being published at once. */
  boolean startsRollout() {
    return allowsDefault && canary != null && review != ReviewMode.ALWAYS;
  }

  /** Returns whether the caller asked for neither a review nor a canary. */
  public boolean isDirect() {
    return review == ReviewMode.NEVER && canary == null;
  }
}
