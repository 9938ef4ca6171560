package dev.muster.config.controller;

import dev.muster.config.rollout.Cohort;
import java.util.List;
import java.util.Set;

/**
 * What the leader has observed of a trial. Only the time during which it watched counts. Immutable.
 *
 * @param stepMillis how long it has watched the current step
 */
record Findings(long stepMillis, List<Failure> failures, List<CohortFindings> cohorts) {

  /** A running process's part in the trial. */
  enum Standing {
    FAILED,
    /** It has just turned critical. */
    SETTLING,
    /** It started with the change, and has not come up yet. */
    STARTING,
    /** It uses the change, and is no less healthy than before. */
    TRYING,
    NEEDS_RESTART,
    /** It was selected a moment ago, and has not confirmed the change. */
    AWAITED,
    /** It has not confirmed the change in time. */
    SILENT,
    /** It is being shut down. */
    LEAVING,
    /** It is not served the change. */
    OTHER;

    /** Returns whether the process runs the change, or is about to. */
    boolean isActive() {
      return this == SETTLING || this == STARTING || this == TRYING;
    }
  }

  /**
   * A running process.
   *
   * @param tryingMillis how long it has used the change, or the part that needs no restart
   * @param isNew whether it started during the trial
   * @param isUnreachable whether it was selected once, and did not fetch the change
   */
  record Observed(
      Member member, Standing standing, long tryingMillis, boolean isNew, boolean isUnreachable) {}

  /**
   * A cohort that runs, or is about to start again.
   *
   * @param healthyMillis how long canaries have used the change in this step, with none in doubt
   * @param idleMillis how long none has used it
   * @param needsStart whether only a process that starts can try the change
   * @param isExcused whether it was not running when the step's time was over
   * @param isLosingCanaries whether its canaries have exited, and nothing shows a deployment yet
   */
  record CohortFindings(
      Cohort cohort,
      Set<String> items,
      List<Observed> processes,
      long healthyMillis,
      long idleMillis,
      boolean needsStart,
      boolean isExcused,
      boolean isLosingCanaries) {

    boolean has(Standing standing) {
      return processes.stream().anyMatch(each -> each.standing == standing);
    }

    boolean hasCanary() {
      return processes.stream().anyMatch(each -> each.member.isCanary());
    }
  }
}
