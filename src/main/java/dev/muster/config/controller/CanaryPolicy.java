package dev.muster.config.controller;

import dev.muster.config.change.source.Overtaking;
import dev.muster.config.controller.Decision.Halt;
import dev.muster.config.controller.Decision.Pace;
import dev.muster.config.controller.Decision.Publish;
import dev.muster.config.controller.Decision.Step;
import dev.muster.config.controller.Decision.Wait;
import dev.muster.config.controller.evidence.CohortFindings;
import dev.muster.config.controller.evidence.Evidence;
import dev.muster.config.controller.evidence.Member.Use;
import dev.muster.config.controller.evidence.Observed;
import dev.muster.config.controller.evidence.ProcessWatch;
import dev.muster.config.controller.evidence.Standing;
import dev.muster.config.controller.evidence.Trial;
import dev.muster.config.controller.signal.Measurement;
import dev.muster.config.controller.signal.Objection;
import dev.muster.config.controller.signal.Wording;
import dev.muster.config.rollout.Retest;
import dev.muster.config.rollout.Retest.Cause;
import dev.muster.config.rollout.Retest.Phase;
import dev.muster.config.rollout.RolloutPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Acts on the verdicts of a rollout: it withdraws the change, halts or advances. It is pure. */
record CanaryPolicy(Trial trial) implements Policy {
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
    // Canaries that await a restart use only a part of the change, so they vouch only for their
    // like.
    boolean isPartial =
        trend.latest().suspects().stream()
            .anyMatch(each -> each.member().use() == Use.NEEDS_RESTART);
    return trend.trouble().millis() >= Verdict.LASTING_MILLIS
        || failures
            >= trend
                .latest()
                .well(each -> isPartial ? each.runsChange() : each.standing() == Standing.TRYING)
                .size();
  }

  @Override
  public boolean othersKeepChange() {
    return false;
  }

  /** Lost processes cannot return while starts fail without the change, which may be the cure. */
  @Override
  public boolean hasCapacity(CohortFindings cohort, Retest retest) {
    long running =
        cohort.count(each -> each.wellMillis() >= Verdict.RECOVERY_MILLIS) + cohort.busy().size();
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
                && measured.wellFor(Verdict.CALM_MILLIS, isSuspect.negate()).isEmpty());
    boolean isRecovering =
        trend.recovery().millis() < Verdict.LASTING_MILLIS
            && trend.recovery().stalledMillis() < Verdict.CALM_MILLIS;
    return retest.phase() == Phase.REPEATED || isOutage || isRecovering
        ? Long.MAX_VALUE
        : PATIENCE_MILLIS;
  }

  /**
   * Decides about a rollout that has not halted.
   *
   * @param obstacle what else would prevent the next step, such as a freeze; or null
   * @param overtaken see {@link Overtaking#overtaken}
   * @param failedBefore the applications in which an earlier version of the change has failed
   */
  Decision decide(
      Evidence evidence,
      Findings findings,
      @Nullable String obstacle,
      Map<String, String> overtaken,
      Set<String> failedBefore) {
    RolloutPlan plan = trial.plan();
    Halt halt = halt(evidence, findings);
    if (halt != null) {
      return halt;
    }
    for (CohortFindings cohort : findings.cohorts()) {
      Retest retest = findings.retests().get(cohort.cohort());
      if (retest != null && retest.awaitsResult()) {
        String request = request(retest, cohort);
        boolean isOverdue = cohort.phaseMillis() >= retest.onsetMillis() + PATIENCE_MILLIS;
        Pace pace = request.isEmpty() ? Pace.RUNNING : Pace.STALLED;
        return new Wait(
            request + retest.account() + (isOverdue ? override(retest, cohort) : ""),
            cohort.isQueued() ? Pace.QUEUED : pace);
      }
    }
    Integer percent = plan.nextPercent();
    // The result of a retest is stored before the next step.
    if (percent == null || !findings.retests().equals(trial.roster().retests())) {
      return new Wait("", percent == null ? Pace.STALLED : Pace.RUNNING);
    }
    boolean isDue = findings.stepMillis() >= plan.stepMillis();
    List<Wait> waits = new ArrayList<>();
    overtaken.forEach(
        (application, item) -> waits.addAll(waitToOvertake(plan, findings, application, item)));
    if (obstacle != null && isDue) {
      waits.add(new Wait(obstacle));
    }
    findings.verdicts().forEach(each -> waitFor(findings, each, isDue).ifPresent(waits::add));
    if (waits.isEmpty() && isDue) {
      evidence.applications().keySet().stream()
          .filter(failedBefore::contains)
          .filter(application -> isPassedOver(plan, findings, application))
          .map(
              "Restart one process of %s, where an earlier version of the change has failed."
                  ::formatted)
          .map(Wait::new)
          .forEach(waits::add);
    }
    if (isDue && waits.isEmpty()) {
      return plan.promotesNext() ? new Publish() : new Step(percent);
    }
    List<String> reasons =
        waits.stream().map(Wait::reason).filter(each -> !each.isEmpty()).distinct().toList();
    String more =
        reasons.size() > Wording.LISTED_MAX
            ? " And %d more.".formatted(reasons.size() - Wording.LISTED_MAX)
            : "";
    Pace pace =
        waits.stream()
            .map(Wait::pace)
            .filter(each -> each != Pace.RUNNING)
            .max(Pace::compareTo)
            .orElse(Pace.RUNNING);
    return new Wait(
        reasons.stream().limit(Wording.LISTED_MAX).collect(Collectors.joining(" ")) + more, pace);
  }

  /** Returns whether an application does not run, or has not used the change with some profile. */
  private static boolean isPassedOver(RolloutPlan plan, Findings findings, String application) {
    List<CohortFindings> own = cohortsOf(findings, application);
    return own.isEmpty()
        || own.stream()
            .anyMatch(
                each ->
                    canBeTried(plan, each)
                        && each.healthyMillis() == 0
                        && !each.turnover().hasStartedWith());
  }

  private static List<CohortFindings> cohortsOf(Findings findings, String application) {
    return findings.cohorts().stream()
        .filter(
            each -> each.cohort().application().equals(application) && !isScript(findings, each))
        .toList();
  }

  /** An application is never passed over by a change that overtakes another one. */
  private static List<Wait> waitToOvertake(
      RolloutPlan plan, Findings findings, String application, String item) {
    Wait blocked =
        new Wait(Overtaking.reason(application, item, findings.stepMillis() >= plan.stepMillis()));
    List<CohortFindings> own = cohortsOf(findings, application);
    return own.isEmpty()
        ? List.of(blocked)
        : own.stream()
            .filter(each -> each.healthyMillis() < plan.stepMillis())
            .map(
                each ->
                    each.isQueued() || each.idleMillis() < ProcessWatch.CONFIRM_MILLIS
                        ? Wait.FOR_TIME
                        : blocked)
            .toList();
  }

  /** Returns the sentence that asks for what a retest needs to go on, if anything. */
  private static String request(Retest retest, CohortFindings cohort) {
    String name = cohort.cohort().describe();
    if (retest.phase() == Phase.WITHDRAWN) {
      boolean keepsChange =
          cohort.count(
                  each ->
                      each.member().readsOnce()
                          ? each.hasChange()
                          : retest.wasInUse()
                              && retest.clients().contains(each.client())
                              && each.member().exposure().awaitsRestart())
              > 0;
      return keepsChange ? "Restart the canaries of %s without the change. ".formatted(name) : "";
    }
    boolean needsStart =
        CanarySelection.repeatsStart(retest, cohort)
            || (cohort.needsStart() && retest.wasInUse() && !cohort.has(Standing.TRYING));
    if (cohort.isQueued() || cohort.isInDoubt()) {
      return "";
    } else if (needsStart) {
      return "Restart one process of %s to try the change again. ".formatted(name);
    }
    return cohort.phaseMillis() > retest.onsetMillis() + PATIENCE_MILLIS
        ? "The retest lacks evidence. Check that the canaries of %s run and get requests. "
            .formatted(name)
        : "";
  }

  /** Returns whether clients have read once and never registered, unlike their application. */
  private static boolean isScript(Findings findings, CohortFindings cohort) {
    Predicate<Observed> isLive = each -> !each.member().readsOnce() || each.member().isRegistered();
    return !cohort.processes().isEmpty()
        && cohort.count(isLive) == 0
        && findings.cohorts().stream()
            .filter(other -> other.cohort().describe().equals(cohort.cohort().describe()))
            .anyMatch(other -> other.count(isLive) > 0);
  }

  /** Returns nothing if a cohort has passed the step, or is not waited for. */
  private Optional<Wait> waitFor(Findings findings, Verdict verdict, boolean isStepOver) {
    CohortFindings cohort = verdict.cohort();
    Objection objection = verdict.objection();
    if (cohort.isQueued() && !isDue(cohort)) {
      return Optional.of(
          new Wait(Overtaking.PROCESSES_BUSY.formatted(cohort.cohort().describe()), Pace.QUEUED));
    } else if (objection != null && !cohort.isQueued()) {
      return switch (objection.kind()) {
        case PENDING -> Optional.of(Wait.FOR_TIME);
        case UNTRIED ->
            trial.plan().checks().publishesUntried()
                ? Optional.empty()
                : Optional.of(new Wait(objection.reason()));
        default -> Optional.of(new Wait(objection.reason()));
      };
    }
    boolean isSkipped =
        cohort.isExcused() || isScript(findings, cohort) || !canBeTried(trial.plan(), cohort);
    return isDue(cohort) || isSkipped ? Optional.empty() : waitForCanary(cohort, isStepOver);
  }

  /** Explains why no canary has lasted the step, unless the plan passes over such a cohort. */
  private Optional<Wait> waitForCanary(CohortFindings cohort, boolean isStepOver) {
    RolloutPlan plan = trial.plan();
    String reason;
    if (cohort.turnover().unrelated().contains(Cause.EXITED)) {
      reason = "Processes of %s keep ending, with and without the change.";
    } else if (cohort.has(Standing.TRYING)
        || (!cohort.needsStart()
            && cohort.idleMillis() < Math.min(plan.stepMillis(), ProcessWatch.CONFIRM_MILLIS))) {
      return Optional.of(Wait.FOR_TIME);
    } else if (plan.checks().publishesUntried()) {
      return Optional.empty();
    } else if (cohort.has(Standing.UNWELL)) {
      reason = "No canary of %s is known to be healthy and to reject nothing.";
    } else if (cohort.needsStart()) {
      reason = "Restart one process of %s to try the change.";
    } else if (isStepOver && cohort.idleMillis() >= ProcessWatch.CONFIRM_MILLIS) {
      reason = "No process of %s has confirmed the change.";
    } else {
      return Optional.of(Wait.FOR_TIME);
    }
    return Optional.of(new Wait(reason.formatted(cohort.cohort().describe())));
  }

  /**
   * Returns false if the selector excludes a cohort. A rollout that selects by a hash can find a
   * missing canary only by taking its next step, so it waits only before its promotion.
   */
  private static boolean canBeTried(RolloutPlan plan, CohortFindings cohort) {
    boolean isSelectable =
        plan.audience().admitsAll()
            || cohort.processes().isEmpty()
            || cohort.processes().stream().anyMatch(each -> each.member().traits().isEligible());
    return cohort.hasCanary() || (isSelectable && (plan.isCounted() || plan.promotesNext()));
  }

  /** Returns the halt that the findings call for in any state of a rollout, or null. */
  private @Nullable Halt halt(Evidence evidence, Findings findings) {
    for (CohortFindings cohort : findings.cohorts()) {
      Retest retest = findings.retests().get(cohort.cohort());
      if (retest != null
          && (retest.phase() == Phase.CONFIRMED || retest.phase() == Phase.UNRESOLVED)) {
        return Halt.of(retest.account() + override(retest, cohort), trial, cohort);
      }
    }
    return Reports.halt(trial, evidence);
  }

  /** The command also works for a Git commit and for an approved request. */
  private String override(Retest retest, CohortFindings cohort) {
    String item = Halt.of("", trial, cohort).suspects().first();
    // People paste the command, so it contains no name that a shell would interpret.
    return retest.cause().mayBeIntended()
        ? Retest.override(item.matches("\\w[\\w./-]{0,80}") ? item : "ITEM")
        : "";
  }
}
