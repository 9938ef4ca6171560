package dev.muster.supervision.controller;

import dev.muster.config.reason.Reason;
import dev.muster.config.reason.ReasonKind;
import dev.muster.config.rollout.Retest;
import dev.muster.config.rollout.Retest.Phase;
import dev.muster.supervision.controller.evidence.CohortFindings;
import dev.muster.supervision.controller.evidence.Observed;
import dev.muster.supervision.controller.evidence.Standing;
import dev.muster.supervision.controller.evidence.Trial;
import dev.muster.supervision.controller.evidence.TrialTimes;
import dev.muster.supervision.controller.signal.Measurement;
import dev.muster.supervision.controller.signal.Wording;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Judges a change by one cohort's signals, in a canary or a bake time. It is a pure function, and
 * knows no kind of failure.
 *
 * <ol>
 *   <li><b>Suspect.</b> Processes that start to fail lose the change, even if the others fail too.
 *       Signals do not report failures that are older than the change.
 *   <li><b>Blame.</b> The failure must end without the change, and come back with it. Only the
 *       signal that raised the suspicion can clear it.
 * </ol>
 *
 * <p>A canary is not restarted to repeat a failure. If its peers or its replacement are well, the
 * first failure counts. {@link Passing} decides about a change that nothing counts against.
 *
 * <pre>
 * fails with the change -> WITHDRAWN -> recovers -> REPEATED -> fails again: CONFIRMED
 *                              |                                stays well:  CLEARED
 *                     does not recover: UNRESOLVED
 * </pre>
 */
record Verdict(
    Trial trial, Policy policy, CohortFindings cohort, List<Trend> trends, long nowMillis) {
  private static final int CLIENTS_MAX = 20;

  /**
   * Returns the cohort's retest after this round, or null if it has never failed.
   *
   * @param mayRetest false if the first failure counts
   */
  @Nullable Retest next(boolean mayRetest) {
    Retest retest = trial.retest(cohort.cohort());
    if (retest == null || !retest.awaitsResult()) {
      return trends.stream()
          .filter(this::isSuspicious)
          .findFirst()
          .map(trend -> mayRetest ? withdraw(trend) : accuse(trend))
          .orElse(retest);
    }
    Trend raising =
        trends.stream().filter(each -> each.cause() == retest.cause()).findFirst().orElse(null);
    if (raising == null) {
      return retest.then(Phase.CLEARED, nowMillis, ReasonKind.CHECK_TURNED_OFF.of());
    } else if (cohort.turnover().unrelated().contains(retest.cause())) {
      return retest.then(Phase.CLEARED, nowMillis, ReasonKind.SAME_WITHOUT.of());
    } else if (policy.othersKeepChange() && othersHaveRecovered(retest, raising.latest())) {
      return retest.then(Phase.CLEARED, nowMillis, ReasonKind.OTHERS_RECOVERED.of());
    }
    return retest.phase() == Phase.WITHDRAWN
        ? awaitRecovery(retest, raising)
        : awaitRelapse(retest, raising);
  }

  // Rule 1: suspect.

  private boolean isSuspicious(Trend trend) {
    Measurement measured = trend.latest();
    List<Observed> suspects = measured.suspects();
    return !isTolerated(trial, cohort, measured, suspects)
        && policy.mayWithdraw(cohort, trend.cause())
        && (trial.plan().failuresMax() > 0
            || policy.isWidespread(trend, suspects.size() - measured.routineFailures()));
  }

  /**
   * Returns whether the plan's {@code failures} covers some failing processes. It does so only
   * while another process can show that the change works.
   */
  static boolean isTolerated(
      Trial trial, CohortFindings cohort, Measurement measured, List<Observed> failing) {
    int failures = failing.size() - measured.routineFailures();
    if (failures <= 0 || failures > trial.plan().failuresMax()) {
      return failures <= 0;
    }
    // A canary gets a substitute only if it is unhealthy or gone.
    return failing.stream().anyMatch(Observed::isWell)
        ? !measured.well(Observed::hasChange).isEmpty()
        : cohort.count(each -> each.isWell() || each.standing() == Standing.SETTLING) > 0;
  }

  private Retest accuse(Trend trend) {
    List<Observed> suspects = trend.latest().suspects();
    return accuse(trend, suspects, trend.latest().wording().failure().apply(suspects));
  }

  private Retest accuse(Trend trend, List<Observed> named, Reason failure) {
    List<Observed> suspects = trend.latest().suspects();
    Reason reason = about(failure).and(Clues.ofFailure(this, named.get(0).member()));
    // A suspicion that replaces an open one must not shorten its probation.
    Retest open = trial.retest(cohort.cohort());
    long onsetMillis = open != null && open.awaitsResult() ? open.onsetMillis() : 0;
    return new Retest(
        Phase.CONFIRMED,
        trend.cause(),
        nowMillis,
        cohort.turnover().wellBefore(),
        suspects.stream().mapToLong(Observed::onsetMillis).reduce(onsetMillis, Math::max),
        suspects.stream().allMatch(each -> each.member().use().isInUse()),
        suspects.stream().map(Observed::client).distinct().limit(CLIENTS_MAX).toList(),
        reason.text(),
        reason.evidence(),
        !othersFail(trend.latest()));
  }

  private Retest withdraw(Trend trend) {
    ReasonKind ofCanaries =
        cohort.startedWithChange().isEmpty()
            ? ReasonKind.TAKEN_FROM_CANARIES
            : ReasonKind.NO_LONGER_SERVED;
    ReasonKind action = policy.othersKeepChange() ? ReasonKind.TAKEN_FROM_ONE : ofCanaries;
    boolean isAlone =
        cohort.processes().size() == 1 && cohort.count(Observed::isWell) == 1 && cohort.hasCanary();
    Reason outlook = isAlone && !cohort.needsStart() ? ReasonKind.TRIES_AGAIN.of() : Reason.NONE;
    return accuse(trend).then(Phase.WITHDRAWN, nowMillis, action.of().and(outlook));
  }

  // Rule 2: blame.

  private Retest awaitRecovery(Retest retest, Trend raising) {
    var check = new RecoveryCheck(policy, cohort, retest, raising);
    if (check.failsBesideWellPeers()) {
      return blameWithoutRetest(retest, ReasonKind.PEERS_WELL);
    } else if (!check.hasRecovered()) {
      return giveUpIfOverdue(retest, raising, ReasonKind.NO_RECOVERY);
    } else if (check.needsAnotherStart()) {
      return blameWithoutRetest(retest, ReasonKind.REPLACEMENT_WELL);
    } else if (!policy.othersKeepChange()) {
      return retest
          .with(retest.clients(), check.hasControl())
          .then(Phase.REPEATED, nowMillis, ReasonKind.APPLICATION_RECOVERED.of());
    }
    // In a bake time, the process that has recovered is the one that must fail again.
    List<Observed> recovered = check.recovered();
    return retest
        .with(recovered.stream().map(Observed::client).toList(), check.hasControl())
        .then(Phase.REPEATED, nowMillis, ReasonKind.RECOVERED.of(Wording.names(recovered)));
  }

  private Retest blameWithoutRetest(Retest retest, ReasonKind control) {
    return retest.then(Phase.CONFIRMED, nowMillis, control.of().and(ReasonKind.NO_RETEST.of()));
  }

  /** A process that has started since the failure has recovered only once it has outlasted it. */
  private boolean othersHaveRecovered(Retest retest, Measurement measured) {
    Predicate<Observed> hasKept =
        each ->
            each.hasChange() && !(retest.phase() == Phase.REPEATED && retested(retest).test(each));
    long outlastMillis = retest.onsetMillis() + TrialTimes.RECOVERY_MILLIS;
    int well =
        measured
            .well(
                hasKept.and(each ->
                    usesChange(retest, each)
                        && (!each.isNew() || each.wellMillis() >= outlastMillis)))
            .size();
    int failing = measured.failing(hasKept).size();
    int failuresMax = trial.plan().failuresMax();
    // The retested process might still fail if it had kept the change, hence "fewer than".
    return failing < (failuresMax > 0 ? Math.min(failuresMax, well) : well);
  }

  /** A process that is restarted to get a startup value again may return under another name. */
  private List<String> successors(Retest retest) {
    return !policy.othersKeepChange() || !cohort.needsStart() || cohort.count(retested(retest)) > 0
        ? List.of()
        : cohort.processes().stream()
            .filter(each ->
                each.usesChange()
                    && each.isNew()
                    && each.onsetMillis()
                        < Math.min(cohort.phaseMillis(), TrialTimes.PROBATION_MILLIS))
            .map(Observed::client)
            .limit(1)
            .toList();
  }

  private Retest awaitRelapse(Retest retest, Trend raising) {
    for (Trend trend : trends) {
      if (hasComeBack(retest, raising, trend)) {
        return confirm(retest, trend);
      }
    }
    for (Trend trend : trends) {
      if (!policy.othersKeepChange() && isSuspicious(trend)) {
        return withdraw(trend);
      }
    }
    List<String> successors = successors(retest);
    if (!successors.isEmpty()) {
      return retest.with(successors, retest.hadControl());
    }
    Measurement measured = raising.latest();
    long millis = retest.onsetMillis() + TrialTimes.PROBATION_MILLIS;
    boolean staysWell =
        cohort.phaseMillis() >= millis
            && !cohort.isInDoubt()
            && !raising.isFailing()
            && !measured.wellFor(millis, each -> usesChange(retest, each)).isEmpty();
    return staysWell
        ? retest.then(Phase.CLEARED, nowMillis, ReasonKind.NOT_REPEATED.of())
        : giveUpIfOverdue(retest, raising, ReasonKind.NO_RESULT);
  }

  /**
   * A retested process or a successor must fail again; for a halt, any canary will do. Another
   * signal may notice it first, as when an orchestrator ends an unhealthy process.
   */
  private boolean hasComeBack(Retest retest, Trend raising, Trend trend) {
    boolean isSame = trend.cause() == retest.cause();
    Predicate<Observed> isRelapse =
        each ->
            retested(retest).test(each)
                ? isSame || (!each.isAlive() && trend.latest().routineFailures() == 0)
                : isSame && each.isNew() && !each.isAlive();
    return trend.latest().suspects().stream().anyMatch(isRelapse)
        || (!policy.othersKeepChange()
            && isSuspicious(trend)
            && (raising.isFailing()
                || (retest.cause().endsProcess() && trend.cause().endsProcess())));
  }

  private boolean othersFail(Measurement measured) {
    return cohort.hasOutage()
        || measured.failing(each -> !each.hasChange()).size()
            > measured.well(each -> !each.hasChange()).size();
  }

  private Retest confirm(Retest retest, Trend trend) {
    Wording wording = trend.latest().wording();
    List<Observed> suspects = trend.latest().suspects();
    List<Observed> again =
        suspects.stream().filter(retested(retest).or(each -> !each.isAlive())).toList();
    if (!policy.needsProof() && !again.isEmpty() && cohort.startedWithChange().containsAll(again)) {
      return accuse(
          trend,
          again,
          wording.failure().apply(again).and(ReasonKind.FAILED_AGAIN_WITHOUT_RESTART.of()));
    }
    return trend.cause() == retest.cause() && !again.isEmpty()
        ? accuse(trend, again, wording.proof().apply(again))
        : accuse(
            trend, suspects, wording.failure().apply(suspects).and(ReasonKind.FAILED_AGAIN.of()));
  }

  private Retest giveUpIfOverdue(Retest retest, Trend raising, ReasonKind missing) {
    long millis = policy.patienceMillis(cohort, retest, raising);
    return cohort.phaseMillis() < millis
        ? retest
        : retest.then(Phase.UNRESOLVED, nowMillis, missing.of(millis / 60_000));
  }

  private static Predicate<Observed> retested(Retest retest) {
    return each -> retest.clients().contains(each.client());
  }

  /**
   * A process that awaits a restart cannot clear the failure of one that used all of the change.
   */
  private static boolean usesChange(Retest retest, Observed process) {
    return retest.wasInUse() ? process.usesChange() : process.runsChange();
  }

  /** Returns the statements of a kind about what the signals have not judged. */
  Reason remarks(ReasonKind kind) {
    return trends.stream()
        .map(trend -> trend.latest().wording().omitted())
        .reduce(Reason.NONE, Reason::and)
        .filter(each -> each.kind() == kind);
  }

  Reason about(Reason reason) {
    return ReasonKind.ABOUT.of(cohort.cohort().describe()).and(reason);
  }
}
