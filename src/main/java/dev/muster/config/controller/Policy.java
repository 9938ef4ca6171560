package dev.muster.config.controller;

import dev.muster.config.controller.evidence.CohortFindings;
import dev.muster.config.rollout.Retest;
import dev.muster.config.rollout.Retest.Cause;

/**
 * What the {@link Verdict} asks of a kind of trial. Taking a change from a canary costs only a
 * delay, while taking a published one from a process may bring back a revoked password.
 */
interface Policy {
  /** How long a retest waits for a recovery. */
  long PATIENCE_MILLIS = 600_000;

  /** Returns whether the cohort has lasted long enough for a result. */
  boolean isDue(CohortFindings cohort);

  /** Returns whether a signal may take the change from processes of this cohort. */
  boolean mayWithdraw(CohortFindings cohort, Cause cause);

  /** Returns whether enough processes fail, if the plan sets no number. */
  boolean isWidespread(Trend trend, int failures);

  /** Returns whether a retest leaves the change with all processes but one. */
  boolean othersKeepChange();

  /** Returns whether enough processes are back to risk the change again. */
  boolean hasCapacity(CohortFindings cohort, Retest retest);

  /** Returns how long the current phase of a retest may take before a person must decide. */
  long patienceMillis(CohortFindings cohort, Retest retest, Trend trend);
}
