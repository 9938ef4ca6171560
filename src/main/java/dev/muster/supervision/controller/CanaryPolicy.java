package dev.muster.supervision.controller;

import dev.muster.config.reason.Reason;
import dev.muster.config.reason.ReasonKind;
import dev.muster.config.rollout.Retest;
import dev.muster.config.rollout.Retest.Cause;
import dev.muster.config.rollout.Retest.Phase;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.supervision.controller.evidence.CohortFindings;
import dev.muster.supervision.controller.evidence.Observed;
import dev.muster.supervision.controller.evidence.Trial;
import dev.muster.supervision.controller.evidence.TrialTimes;
import dev.muster.supervision.controller.signal.Measurement;
import dev.muster.supervision.run.Failure;
import java.util.function.Predicate;

/**
 * The thresholds of a rollout, where a suspicion is enough. {@link CanaryDecider} acts on its
 * verdicts.
 */
public record CanaryPolicy(Trial trial) implements Policy {
  @Override
  public boolean isDue(CohortFindings cohort) {
    return cohort.healthyMillis() >= trial.plan().stepMillis();
  }

  @Override
  public boolean mayWithdraw(CohortFindings cohort, Cause cause) {
    return true;
  }

  /** Half of the canaries are enough, and so are fewer if they keep failing. */
  @Override
  public boolean isWidespread(Trend trend, int failures) {
    return trend.trouble().millis() >= TrialTimes.LASTING_MILLIS
        || failures >= trend.latest().well(trend.comparable()).size();
  }

  @Override
  public boolean othersKeepChange() {
    return false;
  }

  /** Lost processes cannot return while starts fail without the change, which may be the cure. */
  @Override
  public boolean hasCapacity(CohortFindings cohort, Retest retest) {
    long running =
        cohort.count(each -> each.wellMillis() >= TrialTimes.RECOVERY_MILLIS)
            + cohort.busy().size();
    return cohort.turnover().unrelated().contains(Cause.NOT_STARTED)
        || (running > 0 && running + cohort.turnover().departures() >= retest.wellBefore());
  }

  /**
   * Waiting costs nothing while processes fail that never had the change, or while the failed ones
   * are well again and only have to stay so.
   */
  @Override
  public long patienceMillis(CohortFindings cohort, Retest retest, Trend trend) {
    Measurement measured = trend.latest();
    Predicate<Observed> isSuspect = each -> retest.clients().contains(each.client());
    // The processes of an outage recover one by one, and the suspects may be the last.
    boolean isOutage =
        !measured.failing(isSuspect.negate().and(Observed::isAlive)).isEmpty()
            || (!measured.well(isSuspect.negate()).isEmpty()
                && measured.wellFor(TrialTimes.CALM_MILLIS, isSuspect.negate()).isEmpty());
    boolean isRecovering =
        trend.recovery().millis() < TrialTimes.LASTING_MILLIS
            && trend.recovery().stalledMillis() < TrialTimes.CALM_MILLIS;
    return retest.phase() == Phase.REPEATED || isOutage || isRecovering
        ? Long.MAX_VALUE
        : TrialTimes.PATIENCE_MILLIS;
  }

  @Override
  public boolean needsProof() {
    return false;
  }

  @Override
  public boolean yieldsToLaterChanges() {
    return false;
  }

  @Override
  public boolean remembersLosses() {
    return false;
  }

  @Override
  public boolean needsLatestFiles() {
    return true;
  }

  /**
   * No trial promises to find a failure that takes longer than its plan. A canary that has
   * outlasted the plan only waits for other applications, and its retest must not hold them up.
   */
  @Override
  public long onsetMillisMax(long usedMillis, boolean hasPassed) {
    return hasPassed && usedMillis > trial.durationMillis() ? 0 : trial.durationMillis();
  }

  @Override
  public boolean hasLasted(CohortFindings cohort) {
    return isDue(cohort);
  }

  @Override
  public boolean waitsFor(CohortFindings cohort) {
    return !cohort.isExcused() && canBeTried(cohort);
  }

  /**
   * Returns false if the selector excludes a cohort. A rollout that selects by a hash can find a
   * missing canary only by taking its next step, so it waits only before its promotion.
   */
  boolean canBeTried(CohortFindings cohort) {
    RolloutPlan plan = trial.plan();
    boolean isSelectable =
        plan.audience().admitsAll()
            || cohort.processes().isEmpty()
            || cohort.processes().stream().anyMatch(each -> each.member().isEligible());
    return cohort.count(each -> each.hasChange() && !each.member().overridesChange()) > 0
        || (isSelectable && (plan.isCounted() || plan.promotesNext()));
  }

  @Override
  public Reason describeUnused(CohortFindings cohort, boolean isUnwell) {
    return (isUnwell ? ReasonKind.NO_WELL_CANARY : ReasonKind.RESTART_TO_TRY)
        .of(cohort.cohort().describe());
  }

  @Override
  public Reason describe(Failure rejection, String process, String items) {
    String sentence = rejection.detail() + (rejection.detail().endsWith(".") ? "" : ".");
    return ReasonKind.CLIENT_MESSAGE.of(rejection.client(), process + items, sentence);
  }
}
