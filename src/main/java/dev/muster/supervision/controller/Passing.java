package dev.muster.supervision.controller;

import dev.muster.config.reason.Reason;
import dev.muster.config.reason.ReasonKind;
import dev.muster.config.restart.Progress;
import dev.muster.config.restart.RestartRecord;
import dev.muster.config.rollout.Retest.Cause;
import dev.muster.supervision.controller.evidence.CohortFindings;
import dev.muster.supervision.controller.evidence.Observed;
import dev.muster.supervision.controller.evidence.Standing;
import dev.muster.supervision.controller.evidence.Trial;
import dev.muster.supervision.controller.evidence.TrialTimes;
import dev.muster.supervision.controller.signal.Objection;
import dev.muster.supervision.controller.signal.Wording;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The rule for passing a step or a bake time. It is pure. A cohort passes if a process has used all
 * of the change for long enough, the cohort is no worse than before, and no signal lacks evidence
 * or has a doubt. The policy decides only what an objection leads to.
 *
 * @param stepMillis how long the leader has watched the current step
 * @param verdicts one for each cohort that runs, or is about to start again
 */
record Passing(Trial trial, Policy policy, long stepMillis, List<Verdict> verdicts) {

  /** Returns the gravest reason why a cohort cannot pass now, or null. */
  @Nullable Objection objection(Verdict verdict) {
    Stream<Objection> ofSignals =
        verdict.trends().stream()
            .flatMap(trend ->
                Stream.concat(
                    Stream.ofNullable(trouble(verdict, trend)),
                    Stream.ofNullable(trend.latest().objection())));
    Objection restarts = restarts(verdict.cohort());
    return Stream.concat(
            ofSignals, Stream.ofNullable(restarts != null ? restarts : lackOfUse(verdict.cohort())))
        .max(Objection.BY_WEIGHT)
        .orElse(null);
  }

  /** Returns whether the plan goes on without the evidence that an objection asks for. */
  boolean isWaived(Objection objection) {
    return trial.plan().checks().publishesUntried()
        && objection.kind().compareTo(Objection.Kind.UNTRIED) <= 0;
  }

  /** Returns whether a cohort has passed with all of its evidence. */
  boolean hasPassed(Verdict verdict) {
    return policy.isDue(verdict.cohort())
        && verdict.cohort().has(Standing.TRYING)
        && objection(verdict) == null;
  }

  /** Returns whether a cohort has lasted its time, and the plan waives what it still lacks. */
  boolean isPassedOver(Verdict verdict) {
    Objection objection = policy.isDue(verdict.cohort()) ? objection(verdict) : null;
    return objection != null && objection.kind() == Objection.Kind.UNTRIED && isWaived(objection);
  }

  private static @Nullable Objection trouble(Verdict verdict, Trend trend) {
    long millis = trend.trouble().millis();
    Objection.Kind kind;
    if (millis < TrialTimes.WORSE_MILLIS) {
      kind = trend.isFailing() ? Objection.Kind.PENDING : null;
    } else if (millis < TrialTimes.LASTING_MILLIS || !trend.isFailing()) {
      kind = Objection.Kind.UNSTABLE;
    } else if (failsMost(verdict.cohort(), trend)) {
      kind = Objection.Kind.MOST_FAILING;
    } else {
      // In a large cohort, unrelated failures of single processes can follow each other.
      kind =
          millis < 2 * TrialTimes.LASTING_MILLIS
              ? Objection.Kind.UNSTABLE
              : Objection.Kind.SOME_FAILING;
    }
    return kind == null ? null : kind.because(verdict.about(trend.trouble().reason()));
  }

  private static boolean failsMost(CohortFindings cohort, Trend trend) {
    List<Observed> failing = trend.latest().failing(Observed::hasChange);
    Predicate<Observed> isComparable = trend.comparable();
    return failing.size()
        > cohort.count(isComparable) - failing.stream().filter(isComparable).count();
  }

  /** A cohort cannot pass while Muster still has processes to restart for the change. */
  private @Nullable Objection restarts(CohortFindings cohort) {
    Progress progress = trial.restarts().progress(cohort.cohort());
    if (progress != null && trial.judgesRequests() && progress.inconclusive()) {
      return Objection.Kind.INCONCLUSIVE.because(
          progress
              .reason()
              .without(ReasonKind.CONTINUE_RESTARTS)
              .without(ReasonKind.AWAITS_RETEST));
    }
    Objection.Kind kind =
        switch (progress == null ? RestartRecord.Stage.IDLE : progress.stage()) {
          case RUNNING -> Objection.Kind.PENDING;
          case WAITING -> Objection.Kind.DOUBTFUL;
          case PAUSED, STOPPED -> Objection.Kind.MISSING;
          case IDLE, MANUAL ->
              cohort.count(this::isAboutToRestart) == 0 ? null : Objection.Kind.PENDING;
        };
    String name = cohort.cohort().describe();
    Reason why = progress == null ? ReasonKind.RESTARTS_SOON.of() : progress.reason();
    return kind == null
        ? null
        : kind.because(why.has(ReasonKind.ABOUT, name) ? why : ReasonKind.ABOUT.of(name).and(why));
  }

  /** The restarter notices a need a moment after the trial does. */
  private boolean isAboutToRestart(Observed process) {
    return process.standing() == Standing.NEEDS_RESTART
        && process.member().exposure().millis() < TrialTimes.CONFIRM_MILLIS
        && trial.restarts().manages(process.member());
  }

  /** Explains why no process has used the change for long enough, if one has to. */
  private @Nullable Objection lackOfUse(CohortFindings cohort) {
    if (policy.hasLasted(cohort) || !policy.waitsFor(cohort) || isScript(cohort)) {
      return null;
    }
    String name = cohort.cohort().describe();
    long plannedMillis = trial.plan().stepMillis();
    boolean mayConfirm =
        !cohort.needsStart()
            && cohort.idleMillis() < Math.min(plannedMillis, TrialTimes.CONFIRM_MILLIS);
    if (cohort.turnover().unrelated().contains(Cause.EXITED)) {
      return Objection.Kind.MISSING.because(ReasonKind.KEEP_ENDING.of(name));
    } else if (cohort.has(Standing.TRYING) || mayConfirm) {
      return Objection.Kind.PENDING.because(ReasonKind.USED_BRIEFLY.of(name));
    } else if (cohort.has(Standing.UNWELL) && !cohort.has(Standing.NEEDS_RESTART)) {
      return Objection.Kind.UNTRIED.because(policy.describeUnused(cohort, true));
    } else if (cohort.needsBuild()) {
      return Objection.Kind.UNUSED.because(ReasonKind.NEEDS_BUILD.of(name));
    } else if (cohort.needsStart()) {
      // The live part of the change may have ended the process, so its successor is never waived.
      boolean isRestarting =
          cohort.awaitsSuccessor()
              && cohort.turnover().restartMillis() < TrialTimes.START_MILLIS_MAX;
      return new Objection(
          isRestarting ? Objection.Kind.DOUBTFUL : Objection.Kind.UNUSED,
          policy.describeUnused(cohort, false));
    }
    boolean isLate =
        stepMillis >= plannedMillis && cohort.idleMillis() >= TrialTimes.CONFIRM_MILLIS;
    return new Objection(
        isLate ? Objection.Kind.UNUSED : Objection.Kind.NOT_YET_USED,
        ReasonKind.NOT_CONFIRMED.of(name));
  }

  /** Returns whether clients have read once and never registered, unlike their application. */
  boolean isScript(CohortFindings cohort) {
    return cohort.mayHaveEnded()
        && cohorts()
            .filter(other -> other.cohort().describe().equals(cohort.cohort().describe()))
            .anyMatch(other -> !other.processes().isEmpty() && !other.mayHaveEnded());
  }

  /** Returns how many processes use all of the change, and are well. */
  long users() {
    return cohorts().mapToLong(each -> each.count(Observed::usesChange)).sum();
  }

  /** Says what a pass rests on. */
  Reason basis() {
    if (users() == 0) {
      return ReasonKind.NOBODY_USED.of();
    }
    long running =
        cohorts().mapToLong(each -> each.count(Observed::isAlive) + each.busy().size()).sum();
    long usedMillis =
        cohorts()
            .flatMap(each -> each.processes().stream())
            .filter(Observed::usesChange)
            .mapToLong(Observed::wellMillis)
            .max()
            .orElse(0);
    List<Wording> wordings =
        verdicts.stream()
            .flatMap(verdict -> verdict.trends().stream())
            .map(trend -> trend.latest().wording())
            .toList();
    List<String> signals =
        wordings.stream().map(Wording::basis).filter(each -> !each.isEmpty()).distinct().toList();
    long requests = wordings.stream().mapToLong(Wording::requests).sum();
    int last = signals.size() - 1;
    Reason evidence =
        switch (signals.size()) {
          case 0 -> ReasonKind.RESTS_ON_SILENCE.of();
          case 1 -> ReasonKind.RESTS_ONLY_ON.of(signals.get(0));
          default ->
              ReasonKind.RESTS_ON.of(
                  String.join(", ", signals.subList(0, last)), signals.get(last));
        };
    return ReasonKind.USED_BY
        .of(users(), Wording.processes(running), usedMillis / 1_000)
        .and(evidence)
        .and(requests == 0 ? Reason.NONE : ReasonKind.REQUEST_TOTAL.of(requests))
        .and(
            wordings.stream()
                .map(each ->
                    each.omitted().without(ReasonKind.NEW_FAILURES).without(ReasonKind.NO_WORK))
                .reduce(Reason.NONE, Reason::and))
        .and(gaps());
  }

  /** Lists the failures that no signal could judge, and the applications that showed little. */
  private Reason gaps() {
    Reason failures = remarks(ReasonKind.NEW_FAILURES);
    return (failures.isEmpty() ? failures : ReasonKind.TOO_FEW_FAILURES.of().and(failures))
        .and(remarks(ReasonKind.NO_WORK))
        .and(
            Wording.first(
                cohorts().filter(CohortFindings::overridesChange).toList(),
                each -> ReasonKind.ALL_OVERRIDE.of(each.cohort().application())));
  }

  private Reason remarks(ReasonKind kind) {
    return Wording.first(
        verdicts.stream()
            .map(each -> each.remarks(kind))
            .filter(each -> !each.isEmpty())
            .distinct()
            .toList(),
        each -> each);
  }

  Stream<CohortFindings> cohorts() {
    return verdicts.stream().map(Verdict::cohort);
  }
}
