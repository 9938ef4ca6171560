package dev.muster.config.change;

import dev.muster.config.history.Releases;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;

/** The precondition of a rollback of several items. */
public final class SeenRevision {
  private SeenRevision() {}

  /**
   * Fails if a plan would overwrite a release, or abort a canary, that is newer than the revision
   * of its dry run. Writes to other items do not matter. Call it on a worker.
   */
  public static void check(Plan plan, long seen) {
    boolean overwrites =
        plan.changedSteps().stream()
            .map(step -> Releases.latest(plan.state(), plan.namespace(), step.item()))
            .anyMatch(release -> release != null && release.revision() > seen);
    if (overwrites
        || seen > plan.state().revision()
        || plan.endedRollouts().stream().anyMatch(at -> at.first().revision() > seen)) {
      throw new MusterException(
          ErrorCode.REVISION_CONFLICT,
          "Precondition failed: the rollback is not the one of revision %d any more. Repeat the dry run."
              .formatted(seen));
    }
  }
}
