package dev.muster.supervision.controller;

import dev.muster.config.reason.Reason;
import dev.muster.config.reason.ReasonKind;
import dev.muster.config.rollout.Bake;
import dev.muster.config.rollout.Cohort;
import dev.muster.config.rollout.Retest;
import dev.muster.config.rollout.Retest.Cause;
import dev.muster.config.rollout.Retest.Phase;
import dev.muster.config.rollout.Roster;
import dev.muster.supervision.controller.evidence.CohortFindings;
import dev.muster.supervision.controller.evidence.Evidence;
import dev.muster.supervision.controller.evidence.Observed;
import dev.muster.supervision.controller.evidence.Standing;
import dev.muster.supervision.controller.evidence.Trial;
import dev.muster.supervision.controller.evidence.TrialTimes;
import dev.muster.supervision.controller.evidence.Turnover;
import dev.muster.supervision.controller.signal.Measurement;
import dev.muster.supervision.controller.signal.Objection;
import dev.muster.supervision.controller.signal.Wording;
import dev.muster.supervision.run.Failure;
import dev.muster.supervision.run.Use;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Acts on the verdicts of a bake time: it retests the change on one process, rolls it back, or
 * tells a person. It is pure.
 *
 * @param overMillis the time since the planned end, or since Muster's own restarts if that is
 *     shorter; negative until then
 * @param ranBefore the cohorts that had a process when the change was published
 * @param firstItems the items that the change has created
 */
record BakePolicy(Trial trial, long overMillis, Set<Cohort> ranBefore, Set<String> firstItems)
    implements Policy {
  /** For how many further bake times the end waits for a metric query that fails. */
  private static final int QUERY_GRACE_FACTOR = 3;

  /**
   * The end of a bake time that leaves the change published.
   *
   * @param isComplete false if people must be told of a failure or of missing evidence
   */
  record End(Bake.Outcome outcome, Reason reason, boolean isComplete) {}

  @Override
  public boolean isDue(CohortFindings cohort) {
    return overMillis >= 0;
  }

  /**
   * A kill switch fails requests on purpose, and a mere reader may be anybody's laptop. An
   * application that has never run without its files cannot show that deleting them is better.
   */
  @Override
  public boolean mayWithdraw(CohortFindings cohort, Cause cause) {
    boolean hasOnlyReaders =
        Stream.concat(
                cohort.processes().stream(),
                cohort.turnover().losses().stream().map(Turnover.Loss::process))
            .allMatch(each -> each.member().run().isReader());
    boolean isNewApplication =
        !Collections.disjoint(cohort.items(), firstItems)
            && ranBefore.stream()
                .noneMatch(each -> each.application().equals(cohort.cohort().application()));
    return !cause.mayBeIntended() && !hasOnlyReaders && !isNewApplication;
  }

  @Override
  public boolean isWidespread(Trend trend, int failures) {
    Predicate<Observed> isPartialUser =
        each -> each.standing() == Standing.NEEDS_RESTART || each.standing() == Standing.OVERRIDING;
    return failures > trend.latest().well(trend.comparable().or(isPartialUser.negate())).size();
  }

  @Override
  public boolean othersKeepChange() {
    return true;
  }

  /** A new process proves that the previous value is better only by outlasting the failed ones. */
  @Override
  public boolean hasCapacity(CohortFindings cohort, Retest retest) {
    long onsetMillis = Math.min(retest.onsetMillis(), TrialTimes.PATIENCE_MILLIS / 2);
    return cohort.count(each ->
        !each.hasChange()
            && each.wellMillis()
                >= TrialTimes.RECOVERY_MILLIS + (retest.cause().endsProcess() ? onsetMillis : 0))
        > 0;
  }

  @Override
  public long patienceMillis(CohortFindings cohort, Retest retest, Trend trend) {
    Measurement measured = trend.latest();
    if (retest.phase() == Phase.REPEATED) {
      boolean isOnProbation = !trend.isFailing() && !measured.well(Observed::runsChange).isEmpty();
      return isOnProbation ? Long.MAX_VALUE : TrialTimes.PATIENCE_MILLIS;
    }
    Objection objection = measured.objection();
    Predicate<Observed> isPromising =
        each ->
            each.hasChange()
                ? each.isNew() && each.isWell()
                : each.isWell() || each.standing() == Standing.STARTING;
    boolean mayRecover =
        trend.recovery().stalledMillis() < TrialTimes.ALERT_MILLIS
            || (objection != null && objection.kind() == Objection.Kind.PENDING)
            || (measured.failing(each -> !each.hasChange()).isEmpty()
                && cohort.count(isPromising) > 0);
    return mayRecover ? TrialTimes.PATIENCE_MILLIS : TrialTimes.ALERT_MILLIS;
  }

  @Override
  public boolean needsProof() {
    return true;
  }

  @Override
  public boolean yieldsToLaterChanges() {
    return true;
  }

  @Override
  public boolean remembersLosses() {
    return true;
  }

  @Override
  public boolean needsLatestFiles() {
    return false;
  }

  @Override
  public long onsetMillisMax(long usedMillis, boolean hasPassed) {
    return trial.durationMillis();
  }

  /** A process that starts with the change late in the bake time extends it. */
  @Override
  public boolean hasLasted(CohortFindings cohort) {
    long neededMillis =
        cohort.needsStart() ? Math.min(trial.durationMillis(), TrialTimes.STARTED_MILLIS_MAX) : 0;
    return cohort.has(Standing.TRYING) && cohort.healthyMillis() >= neededMillis;
  }

  /** {@link #objections} covers the applications that have no process left. */
  @Override
  public boolean waitsFor(CohortFindings cohort) {
    return !cohort.processes().isEmpty();
  }

  @Override
  public Reason describeUnused(CohortFindings cohort, boolean isUnwell) {
    return (isUnwell ? ReasonKind.NO_WELL_PROCESS : ReasonKind.NOT_RESTARTED)
        .of(cohort.cohort().describe());
  }

  /** A rollback's reason is stored in the history, and a client's message may quote a secret. */
  @Override
  public Reason describe(Failure rejection, String process, String items) {
    return ReasonKind.REJECTED_BY.of(process);
  }

  /**
   * Leaves a reproduced failure to a person if its retest had no control, and other applications
   * run the change well. Two outages of a single process look the same, and a rollback would hit
   * them all.
   */
  Findings requireControl(Findings findings) {
    SortedMap<Cohort, Retest> retests = new TreeMap<>(findings.retests());
    retests.replaceAll((cohort, next) -> {
      Retest open = trial.retest(cohort);
      boolean lacksControl =
          next.phase() == Phase.CONFIRMED
              && open != null
              && open.awaitsResult()
              && !open.hadControl();
      return lacksControl && runsWellBeside(cohort, findings)
          ? next.then(Phase.UNRESOLVED, next.sinceMillis(), ReasonKind.NO_CONTROL.of())
          : next;
    });
    return new Findings(findings.passing(), findings.passed(), retests, findings.baselines());
  }

  private static boolean runsWellBeside(Cohort failed, Findings findings) {
    return findings.passing().verdicts().stream()
        .filter(each -> each.trends().stream().noneMatch(Trend::isFailing))
        .map(Verdict::cohort)
        .filter(each -> each.has(Standing.TRYING))
        .map(CohortFindings::cohort)
        .filter(each -> !each.application().equals(failed.application()))
        .map(each -> findings.retests().get(each))
        .anyMatch(retest -> retest == null || retest.phase() == Phase.CLEARED);
  }

  /** Returns the reason for a rollback, or null. */
  @Nullable Reason proof(Evidence evidence, Findings findings) {
    Decision.Halt rejected = Reports.halt(trial, this, evidence);
    return findings.retests().values().stream()
        .filter(each -> each.phase() == Phase.CONFIRMED)
        .map(Retest::reason)
        .findFirst()
        .orElse(rejected == null ? null : rejected.reason());
  }

  /** Returns how the bake time ends, or null if it goes on. */
  @Nullable End end(Findings findings, Roster roster) {
    if (overMillis < 0) {
      return null;
    }
    List<Objection> objections = objections(findings);
    boolean isRetesting = roster.has(Phase.WITHDRAWN) || roster.has(Phase.REPEATED);
    if (overMillis < Bake.OVERTIME_MILLIS
        && (isRetesting || objections.stream().anyMatch(this::mayGoAway))) {
      return null;
    }
    Objection gravest = objections.stream().max(Objection.BY_WEIGHT).orElse(null);
    Passing passing = findings.passing();
    if (roster.has(Phase.UNRESOLVED) || roster.has(Phase.WITHDRAWN)) {
      return new End(Bake.Outcome.FAILED, roster.account(), false);
    } else if (gravest != null && gravest.kind() == Objection.Kind.MOST_FAILING) {
      return new End(Bake.Outcome.FAILED, gravest.reason().and(roster.account()), false);
    } else if (isRetesting) {
      return new End(
          Bake.Outcome.UNVERIFIED, roster.account().and(ReasonKind.OUT_OF_TIME.of()), false);
    } else if (gravest != null && !gravest.kind().isUnused() && !passing.isWaived(gravest)) {
      return new End(Bake.Outcome.UNVERIFIED, gravest.reason().and(roster.account()), false);
    }
    // Pipelines often restart processes only afterwards, so an unused change alerts nobody.
    boolean isUsed =
        passing.users() > 0 && objections.stream().noneMatch(each -> each.kind().isUnused());
    Reason gaps =
        objections.stream()
            .sorted(Objection.BY_WEIGHT)
            .limit(Wording.LISTED_MAX)
            .map(Objection::reason)
            .reduce(Reason.NONE, Reason::and);
    return new End(
        isUsed ? Bake.Outcome.PASSED : Bake.Outcome.ENDED,
        gaps.and(passing.users() > 0 || gaps.isEmpty() ? passing.basis() : Reason.NONE)
            .and(roster.account()),
        gravest == null || gravest.kind().isUnused());
  }

  private boolean mayGoAway(Objection objection) {
    return switch (objection.kind()) {
      case NOT_YET_USED, UNUSED, UNTRIED, INCONCLUSIVE -> false;
      case PENDING, DOUBTFUL, UNSTABLE -> true;
      // An outage of Prometheus harms no user, so nobody needs to hear of it early.
      case UNAVAILABLE -> overMillis < QUERY_GRACE_FACTOR * trial.durationMillis();
      case MISSING, SOME_FAILING, MOST_FAILING ->
          overMillis < Math.min(TrialTimes.GRACE_MILLIS, trial.durationMillis());
    };
  }

  /**
   * A process that gets two changes at once rejects both, which proves nothing against either. But
   * if no process uses the change, it has not merely gone untried.
   */
  private static Optional<Objection> rejection(CohortFindings cohort) {
    return cohort.processes().stream()
        .map(Observed::member)
        .filter(each ->
            each.use() == Use.REJECTED && !each.run().isReader() && !cohort.has(Standing.TRYING))
        .findFirst()
        .map(each -> Objection.Kind.INCONCLUSIVE.because(ReasonKind.REJECTED_BY.of(each.name())));
  }

  private List<Objection> objections(Findings findings) {
    List<Objection> objections = new ArrayList<>();
    Set<String> deserted = new TreeSet<>(ranBefore.stream().map(Cohort::application).toList());
    for (Verdict verdict : findings.passing().verdicts()) {
      CohortFindings cohort = verdict.cohort();
      Optional.ofNullable(findings.passing().objection(verdict)).ifPresent(objections::add);
      rejection(cohort).ifPresent(objections::add);

      if (cohort.count(each -> each.isAlive() && each.standing() != Standing.LEAVING) > 0) {
        deserted.remove(cohort.cohort().application());
      }
    }
    deserted.forEach(
        name -> objections.add(Objection.Kind.MISSING.because(ReasonKind.ALL_ENDED.of(name))));
    // A new leader has yet to see the leases expire that ran out before its term. After a
    // retest, it also does not know how recently processes have failed.
    long watchMillis =
        findings.retests().isEmpty()
            ? Math.min(2 * TrialTimes.WORSE_MILLIS, trial.durationMillis() / 2)
            : TrialTimes.LASTING_MILLIS;
    if (findings.stepMillis() < watchMillis) {
      objections.add(Objection.Kind.PENDING.because(ReasonKind.NOT_WATCHED.of()));
    }
    return objections;
  }
}
