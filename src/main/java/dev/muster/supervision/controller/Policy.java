package dev.muster.supervision.controller;

import dev.muster.config.reason.Reason;
import dev.muster.config.rollout.Retest;
import dev.muster.config.rollout.Retest.Cause;
import dev.muster.supervision.controller.evidence.CohortFindings;
import dev.muster.supervision.controller.evidence.EvidenceRules;
import dev.muster.supervision.run.Failure;

/**
 * What the {@link Verdict} asks of a kind of trial. Taking a change from a canary costs only a
 * delay, while taking a published one from a process may bring back a revoked password.
 */
interface Policy extends EvidenceRules {
  /** Returns whether the cohort has lasted long enough for a result. */
  boolean isDue(CohortFindings cohort);

  /** Returns whether a signal may take the change from processes of this cohort. */
  boolean mayWithdraw(CohortFindings cohort, Cause cause);

  /** Returns whether enough processes fail, if the plan sets no number. */
  boolean isWidespread(Trend trend, int failures);

  /** Returns whether a process has used the change for long enough to pass it. */
  boolean hasLasted(CohortFindings cohort);

  /** Returns whether a cohort has to use the change at all. */
  boolean waitsFor(CohortFindings cohort);

  /** Explains that a cohort is not well, or else that it has not restarted. */
  Reason describeUnused(CohortFindings cohort, boolean isUnwell);

  /** Describes the rejection of some items by the process with this name. */
  Reason describe(Failure rejection, String process, String items);

  /** Returns whether enough processes are back to risk the change again. */
  boolean hasCapacity(CohortFindings cohort, Retest retest);

  /** Returns how long the current phase of a retest may take before a person must decide. */
  long patienceMillis(CohortFindings cohort, Retest retest, Trend trend);
}
