package dev.muster.supervision.controller;

import dev.muster.config.reason.Reason;
import dev.muster.config.reason.ReasonKind;
import dev.muster.config.restart.Progress;
import dev.muster.config.rollout.Retest;
import dev.muster.config.rollout.Retest.Cause;
import dev.muster.config.rollout.Retest.Phase;
import dev.muster.config.rollout.RolloutCondition;
import dev.muster.supervision.controller.Decision.Halt;
import dev.muster.supervision.controller.Decision.Pace;
import dev.muster.supervision.controller.Decision.Wait;
import dev.muster.supervision.controller.evidence.CohortFindings;
import dev.muster.supervision.controller.evidence.Evidence;
import dev.muster.supervision.controller.evidence.Standing;
import dev.muster.supervision.controller.evidence.Trial;
import dev.muster.supervision.controller.evidence.TrialTimes;
import dev.muster.supervision.controller.signal.Objection;
import dev.muster.supervision.controller.signal.Wording;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Turns one round's findings into a rollout's next action, and says what it waits for. It is pure.
 */
record CanaryDecider(Trial trial, CanaryPolicy policy, Evidence evidence, Findings findings) {

  /**
   * Decides about a rollout that has not halted.
   *
   * @param obstacle what else would prevent the next step, such as a freeze, or null
   * @param overtaken the item of the earlier change that each application would overtake
   * @param failedBefore the applications in which an earlier version of the change has failed
   */
  Decision decide(
      @Nullable Wait obstacle, Map<String, String> overtaken, Set<String> failedBefore) {
    Halt halt = halt();
    if (halt != null) {
      return halt;
    }
    for (CohortFindings cohort : findings.cohorts()) {
      Retest retest = findings.retests().get(cohort.cohort());
      if (retest != null && retest.awaitsResult()) {
        return waitForRetest(retest, cohort);
      }
    }
    Integer percent = trial.plan().nextPercent();
    // The result of a retest is stored before the next step.
    if (percent == null || !findings.retests().equals(trial.roster().retests())) {
      return new Wait(Reason.NONE, percent == null ? Pace.STALLED : Pace.RUNNING, Set.of());
    }
    List<Wait> waits = new ArrayList<>();
    overtaken.forEach((application, item) -> waits.addAll(waitToOvertake(application, item)));
    if (obstacle != null && isStepOver()) {
      waits.add(obstacle);
    }
    List<Wait> endless = new ArrayList<>();
    for (Verdict verdict : findings.passing().verdicts()) {
      waitFor(verdict).ifPresent(mayNeverTry(verdict) ? endless::add : waits::add);
    }
    if (waits.isEmpty() && isStepOver()) {
      evidence.applications().keySet().stream()
          .filter(failedBefore::contains)
          .filter(this::isPassedOver)
          .forEach(name -> waits.add(new Wait(ReasonKind.RESTART_AFTER_FAILURE.of(name))));
    }
    if (!waits.isEmpty() || !isStepOver()) {
      waits.addAll(endless);
      return combine(waits, Reason.NONE);
    } else if (!trial.plan().promotesNext()) {
      // Only at its last step can a person publish an approved rollout without another review.
      return new Decision.Step(percent);
    }
    return endless.isEmpty()
        ? new Decision.Publish()
        : combine(
            endless, ReasonKind.PROMOTE_UNTRIED.command(trial.namespace(), trial.items().first()));
  }

  /** Says why a step is overdue, although it lacks nothing but time. */
  Wait explainDelay() {
    Passing passing = findings.passing();
    List<Reason> reasons =
        passing.verdicts().stream()
            .flatMap(verdict -> Stream.ofNullable(passing.objection(verdict)))
            .filter(each -> !passing.isWaived(each))
            .map(Objection::reason)
            .distinct()
            .toList();
    return new Wait(
        reasons.isEmpty() ? ReasonKind.NOT_WATCHED.of() : Wording.first(reasons, each -> each),
        Pace.RUNNING,
        Set.of(RolloutCondition.OVERDUE));
  }

  private boolean isStepOver() {
    return findings.stepMillis() >= trial.plan().stepMillis();
  }

  /** Returns whether no restart may ever come or help, as with a job that has ended unseen. */
  private boolean mayNeverTry(Verdict verdict) {
    CohortFindings cohort = verdict.cohort();
    Objection objection =
        cohort.needsBuild() || (cohort.mayHaveEnded() && !findings.passed().isEmpty())
            ? findings.passing().objection(verdict)
            : null;
    return objection != null && objection.kind().isUnused();
  }

  private static Wait combine(List<Wait> waits, Reason advice) {
    List<Reason> reasons =
        waits.stream().map(Wait::reason).filter(each -> !each.isEmpty()).distinct().toList();
    return new Wait(
        Wording.first(reasons, each -> each).and(advice),
        waits.stream()
            .map(Wait::pace)
            .filter(each -> each != Pace.RUNNING)
            .max(Pace::compareTo)
            .orElse(Pace.RUNNING),
        waits.stream().flatMap(each -> each.conditions().stream()).collect(Collectors.toSet()));
  }

  /** Returns nothing if a cohort has passed the step, or is not waited for. */
  private Optional<Wait> waitFor(Verdict verdict) {
    CohortFindings cohort = verdict.cohort();
    if (cohort.isQueued()) {
      return policy.isDue(cohort)
          ? Optional.empty()
          : Optional.of(
              Wait.forTurn(ReasonKind.PROCESSES_BUSY.of(cohort.cohort().describe()), Pace.QUEUED));
    }
    return Optional.ofNullable(findings.passing().objection(verdict))
        .filter(each -> !findings.passing().isWaived(each))
        .map(each ->
            each.kind() == Objection.Kind.PENDING || each.kind() == Objection.Kind.NOT_YET_USED
                ? Wait.FOR_TIME
                : new Wait(each.reason()));
  }

  /** Returns whether an application does not run, or has not used the change with some profile. */
  private boolean isPassedOver(String application) {
    List<CohortFindings> own = cohortsOf(application);
    return own.isEmpty()
        || own.stream()
            .anyMatch(each ->
                policy.canBeTried(each)
                    && each.healthyMillis() == 0
                    && !each.turnover().hasStartedWith());
  }

  private List<CohortFindings> cohortsOf(String application) {
    return findings.cohorts().stream()
        .filter(each ->
            each.cohort().application().equals(application) && !findings.passing().isScript(each))
        .toList();
  }

  /** An application is never passed over by a change that overtakes another one. */
  private List<Wait> waitToOvertake(String application, String item) {
    Wait blocked =
        isStepOver()
            ? new Wait(ReasonKind.CANNOT_OVERTAKE.of(item, application))
                .and(new RolloutCondition(RolloutCondition.Type.CANNOT_OVERTAKE, item))
            : new Wait(ReasonKind.WILL_NOT_OVERTAKE.of(item, application));
    List<CohortFindings> own = cohortsOf(application);
    return own.isEmpty()
        ? List.of(blocked)
        : own.stream()
            .filter(each -> !policy.isDue(each))
            .map(each ->
                each.isQueued() || each.idleMillis() < TrialTimes.CONFIRM_MILLIS
                    ? Wait.FOR_TIME
                    : blocked)
            .toList();
  }

  private Wait waitForRetest(Retest retest, CohortFindings cohort) {
    // The cohort's time still belongs to the previous phase until the new one is stored.
    long phaseMillis = retest.equals(trial.retest(cohort.cohort())) ? cohort.phaseMillis() : 0;
    boolean isOverdue = phaseMillis >= retest.onsetMillis() + TrialTimes.PATIENCE_MILLIS;
    Wait request =
        retest.phase() == Phase.WITHDRAWN
            ? requestRecovery(retest, cohort, phaseMillis)
            : requestRepetition(retest, cohort, isOverdue);
    boolean mayBeIntended = isOverdue && retest.cause().mayBeIntended();
    Wait wait =
        new Wait(
                request
                    .reason()
                    .and(retest.reason())
                    .and(mayBeIntended ? override(cohort) : Reason.NONE),
                cohort.isQueued() ? Pace.QUEUED : request.pace(),
                request.conditions())
            .and(RolloutCondition.BLOCKED);
    return mayBeIntended ? wait.and(RolloutCondition.MAY_BE_INTENDED) : wait;
  }

  /**
   * Asks for a start without the change, unless the canaries may yet recover or halt the rollout.
   */
  private Wait requestRecovery(Retest retest, CohortFindings cohort, long phaseMillis) {
    if (phaseMillis < TrialTimes.WORSE_MILLIS) {
      return Wait.FOR_TIME;
    }
    boolean lacksStart =
        retest.cause() == Cause.NOT_STARTED && !cohort.turnover().hasStartedWithout();
    boolean isFailing =
        findings.passing().verdicts().stream()
            .filter(each -> each.cohort() == cohort)
            .flatMap(each -> each.trends().stream())
            .anyMatch(Trend::isFailing);
    if (!cohort.startedWithChange().isEmpty() && (isFailing || lacksStart)) {
      return new Wait(requestRestart(cohort)).and(RolloutCondition.START_WITHOUT);
    }
    return lacksStart
            && !trial.restarts().areRunning(cohort.cohort())
            && cohort.count(each -> each.standing() == Standing.STARTING) == 0
        ? new Wait(ReasonKind.START_WITHOUT.of(cohort.cohort().describe()))
        : Wait.FOR_TIME;
  }

  /** Asks for what a retest needs to try the change again, if anything. */
  private Wait requestRepetition(Retest retest, CohortFindings cohort, boolean isOverdue) {
    String name = cohort.cohort().describe();

    if (cohort.isQueued() || cohort.isInDoubt() || trial.restarts().areRunning(cohort.cohort())) {
      return Wait.FOR_TIME;
    } else if (CanarySelection.repeatsStart(retest, cohort)
        || (cohort.needsStart() && retest.wasInUse() && !cohort.has(Standing.TRYING))) {
      return new Wait(ReasonKind.RESTART_TO_RETRY.of(name));
    }
    return isOverdue ? new Wait(ReasonKind.CHECK_CANARIES.of(name)) : Wait.FOR_TIME;
  }

  private Reason requestRestart(CohortFindings cohort) {
    return cohort.startedWithChange().stream()
        .collect(
            Collectors.groupingBy(
                each ->
                    trial.restarts().manages(each.member())
                        ? ReasonKind.MUSTER_RESTARTS
                        : ReasonKind.RESTART_WITHOUT,
                TreeMap::new,
                Collectors.toList()))
        .entrySet()
        .stream()
        .map(each -> each.getKey().of(Wording.names(each.getValue())))
        .reduce(Reason.NONE, Reason::and);
  }

  /** Returns the halt that the findings call for in any state of a rollout, or null. */
  private @Nullable Halt halt() {
    for (Verdict verdict : findings.passing().verdicts()) {
      CohortFindings cohort = verdict.cohort();
      Retest retest = findings.retests().get(cohort.cohort());
      if (retest != null
          && (retest.phase() == Phase.CONFIRMED || retest.phase() == Phase.UNRESOLVED)) {
        return halt(
            cohort,
            retest.phase() == Phase.CONFIRMED
                ? retest
                    .reason()
                    .without(ReasonKind.TAKEN_FROM_CANARIES)
                    .without(ReasonKind.NO_LONGER_SERVED)
                : retest.reason(),
            retest.cause().mayBeIntended());
      }
      Progress restarts = trial.restarts().progress(cohort.cohort());
      if (restarts != null && cohort.verdictMillis() >= TrialTimes.VERDICT_MILLIS_MAX) {
        return haltForRestarts(verdict, restarts);
      }
      // A doubt holds up a step, so it does not halt a rollout that a person advances.
      Objection objection =
          trial.plan().nextPercent() == null ? null : findings.passing().objection(verdict);
      if (objection != null && objection.kind() == Objection.Kind.INCONCLUSIVE) {
        return halt(cohort, objection.reason().and(Clues.ofDoubt(verdict)), true);
      }
    }
    return Reports.halt(trial, policy, evidence);
  }

  private Halt halt(CohortFindings cohort, Reason failure, boolean mayBeIntended) {
    return new Halt(
        failure,
        requestRestart(cohort).and(mayBeIntended ? override(cohort) : Reason.NONE),
        suspects(cohort),
        mayBeIntended ? Set.of(RolloutCondition.MAY_BE_INTENDED) : Set.of());
  }

  /** A worker's canary that was killed is such a case: one exit does not suspect a change. */
  private Halt haltForRestarts(Verdict verdict, Progress restarts) {
    CohortFindings cohort = verdict.cohort();
    Reason failure =
        restarts.reason().without(ReasonKind.AWAITS_RETEST).and(ReasonKind.NO_VERDICT.of());
    return new Halt(
        verdict.about(failure),
        requestRestart(cohort)
            .and(ReasonKind.TRY_AGAIN.command(trial.namespace(), suspects(cohort).first())),
        suspects(cohort),
        Set.of());
  }

  /** Any item of a cohort may be the cause of its failure. */
  private SortedSet<String> suspects(CohortFindings cohort) {
    return cohort.items().isEmpty() ? trial.items() : new TreeSet<>(cohort.items());
  }

  /** The command also works for a Git commit and for an approved request. */
  private Reason override(CohortFindings cohort) {
    return ReasonKind.IGNORE_REQUESTS.command(trial.namespace(), suspects(cohort).first());
  }
}
