package dev.muster.supervision.controller;

import dev.muster.config.ConfigLimits;
import dev.muster.config.rollout.Audience;
import dev.muster.config.rollout.Cohort;
import dev.muster.config.rollout.Retest;
import dev.muster.config.rollout.Retest.Cause;
import dev.muster.config.rollout.Retest.Phase;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.Roster;
import dev.muster.supervision.controller.evidence.CohortFindings;
import dev.muster.supervision.controller.evidence.Member;
import dev.muster.supervision.controller.evidence.Observed;
import dev.muster.supervision.controller.evidence.Standing;
import dev.muster.supervision.controller.evidence.Trial;
import dev.muster.supervision.controller.evidence.TrialRestarts;
import dev.muster.supervision.controller.evidence.TrialTimes;
import dev.muster.supervision.run.Run;
import dev.muster.supervision.run.Use;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Selects the canaries of a step: its share of each cohort's running processes, at least one, and
 * below 100 percent never all of several. A pure function, which keeps earlier choices.
 */
final class CanarySelection {
  private final RolloutPlan plan;
  private final Roster before;
  private final TrialRestarts restarts;
  private final long nowMillis;
  private final Predicate<Run> hasStopped;
  private final Comparator<Observed> bestFirst;
  private final SortedMap<String, Roster.Entry> canaries = new TreeMap<>();
  private final SortedMap<Cohort, Integer> seats = new TreeMap<>();

  private CanarySelection(Trial trial, long seed, long nowMillis, Predicate<Run> hasStopped) {
    this.hasStopped = hasStopped;
    this.plan = trial.plan();
    this.before = trial.roster();
    this.restarts = trial.restarts();
    this.nowMillis = nowMillis;
    // One that awaits a restart for an earlier change would report the same for this one.
    // One without an instance may have stopped since the leader last collected its contacts.
    // A new process comes before old ones, which a deployment is about to replace.
    this.bestFirst =
        Comparator.comparing(Observed::hasMissedChange)
            .thenComparing(each -> each.member().overridesChange())
            .thenComparing(each -> !mayBeCured(each))
            .thenComparing(each -> !each.isWell())
            .thenComparing(each -> !isRetested(each.member()))
            .thenComparing(each -> !each.member().run().isRegistered())
            .thenComparing(each -> !restarts.manages(each.member()))
            .thenComparing(each -> each.member().exposure().awaitsRestart())
            .thenComparing(each -> !each.isNew())
            .thenComparingInt(each -> Audience.bucket(each.member().client(), seed))
            .thenComparing(each -> each.member().client());
  }

  /**
   * Returns whether earlier values have broken a process, and the change may be their correction.
   * Such a process goes first, because no healthy one may restart while it is down.
   */
  private boolean mayBeCured(Observed process) {
    return restarts.isBroken(process.member()) && !process.member().use().isInUse();
  }

  private boolean isRetested(Member member) {
    Retest retest = before.retests().get(member.cohort());
    return retest != null && retest.clients().contains(member.client());
  }

  /**
   * Returns the roster that replaces the trial's.
   *
   * @param hasStopped tests for a process that has gone, although its record has not ended yet
   */
  static Roster next(
      Trial trial, Findings findings, long seed, long nowMillis, Predicate<Run> hasStopped) {
    RolloutPlan plan = trial.plan();
    Roster before = trial.roster();
    var selection = new CanarySelection(trial, seed, nowMillis, hasStopped);
    // A rollout that selects by a hash keeps its clients, unless its promotion lacks a canary.
    boolean isStuck = plan.promotesNext() && findings.stepMillis() >= plan.stepMillis();
    boolean selects =
        plan.hasSteps()
            && plan.audience().percent() > 0
            && (plan.isCounted() || isStuck || !before.equals(before.onlyBaselines()));
    for (CohortFindings cohort : findings.cohorts()) {
      Retest retest = findings.retests().get(cohort.cohort());
      if (selects && (retest == null || retest.phase() != Phase.WITHDRAWN)) {
        selection.select(cohort, retest != null && repeatsStart(retest, cohort));
      }
    }
    return new Roster(
        selection.canaries, selection.seats, findings.retests(), findings.baselines());
  }

  /** Returns whether a retest can go on only with a process that starts with the change. */
  static boolean repeatsStart(Retest retest, CohortFindings cohort) {
    return retest.awaitsResult()
        && retest.cause() == Cause.NOT_STARTED
        && !cohort.turnover().hasStartedWith();
  }

  private void select(CohortFindings cohort, boolean repeatsStart) {
    if (restarts.reservesSeat(cohort.cohort(), before)) {
      // The cohort is one process short, which must neither shrink its share nor select the spare.
      cohort.processes().forEach(this::keepIfListed);
      seats.compute(cohort.cohort(), (key, none) -> before.seats().get(key));
      return;
    }
    List<Observed> pool = new ArrayList<>();
    for (Observed process : cohort.processes()) {
      if (process.standing() == Standing.LEAVING
          || process.standing() == Standing.FAILED
          || process.member().use() == Use.REJECTED) {
        keepIfListed(
            process); // Its configuration should not change again, but it needs a successor.
      } else if (process.member().isEligible() || process.member().isCanary()) {
        pool.add(process);
      }
    }
    if (pool.isEmpty() && !cohort.processes().isEmpty() && !plan.audience().admitsAll()) {
      return;
    }
    // A process that only reconnects must not cost a canary its place, so the pool keeps its size.
    List<Observed> running =
        pool.stream()
            .filter(each -> each.member().isCanary() || !hasStopped.test(each.member().run()))
            .toList();
    int quota = share(running.size(), RoundingMode.FLOOR);
    List<Observed> chosen =
        new ArrayList<>(
            pool.stream().filter(each -> each.member().isCanary() && !isListed(each)).toList());
    // A process that could not give up the change is served it again.
    chosen.stream()
        .filter(each -> each.member().keepsChange() && !each.member().readsOnce())
        .forEach(each -> canaries.put(each.client(), new Roster.Entry(nowMillis, null)));
    List<Observed> candidates =
        running.stream()
            .filter(each -> !each.member().isCanary() && !each.member().readsOnce())
            .filter(each -> each.standing() != Standing.STARTING || each.member().isRegistered())
            .sorted(bestFirst)
            .toList();
    Set<String> started =
        cohort.startedWithChange().stream().map(Observed::client).collect(Collectors.toSet());
    boolean hasSubstitute =
        !candidates.isEmpty() && !candidates.get(0).hasMissedChange() && candidates.get(0).isWell();
    for (Observed process :
        pool.stream()
            .filter(this::isListed)
            .sorted(Comparator.comparing(Observed::standing))
            .toList()) {
      if (process.member().overridesChange()) {
        keepIfListed(process); // It cannot try the change for the others, so one more is selected.
      } else if (started.contains(process.client())
          || stays(process, chosen.size(), pool.size(), hasSubstitute)) {
        keepIfListed(process);
        chosen.add(process);
      }
    }
    boolean mayRestart =
        cohort.needsStart() && cohort.count(each -> restarts.manages(each.member())) > 0;
    if (repeatsStart && !mayRestart) {
      seats.compute(cohort.cohort(), (key, none) -> cohort.has(Standing.STARTING) ? null : 1);
      return;
    } else if (cohort.hasOutage() && cohort.hasCanary()) {
      return; // A further canary could show nothing.
    }
    int freeSeats =
        quota - (int) chosen.stream().filter(each -> each.standing().isActive()).count();
    // If no running process takes the change, it may be the cure for starts that fail.
    boolean isUntaken =
        cohort.idleMillis() >= TrialTimes.CONFIRM_MILLIS
            && (cohort.count(Observed::isWell) == 0 || cohort.count(each -> !each.isNew()) == 0);
    // If it is no cure, the next starts are left to a change that may be one.
    boolean givesWay =
        cohort.turnover().hasFailedToStart()
            && cohort.idleMillis() < TrialTimes.START_MILLIS_MAX
            && cohort.turnover().unrelated().contains(Cause.NOT_STARTED);
    if ((cohort.needsStart() || isUntaken)
        && !givesWay
        && freeSeats > 0
        && hasRoom(chosen.size())) {
      seats.put(cohort.cohort(), freeSeats);
    } else if (cohort.count(
            each ->
                isListed(each)
                    && each.member().use() == Use.RECEIVED
                    && each.member().isLeaseExpired())
        > 0) {
      // A dead canary may return under its name. If it cannot report, only a seat shows that start.
      seats.put(cohort.cohort(), 1);
    }
    if (cohort.awaitsSuccessor()) {
      return; // If the change has ended that canary, it would end one substitute after another.
    }
    for (Observed candidate : candidates) {
      if (chosen.size() < quota && hasRoom(chosen.size())) {
        canaries.put(candidate.member().client(), new Roster.Entry(nowMillis, null));
        chosen.add(candidate);
      }
    }
  }

  /** Returns whether a canary is kept, given how many better ones its cohort has. */
  private boolean stays(Observed process, int better, int running, boolean hasSubstitute) {
    return switch (process.standing()) {
      case SETTLING, STARTING -> true; // Dropping it would hide its failure.
      // Rounding up keeps a canary while a deployment changes the number of processes.
      case TRYING -> process.member().readsOnce() || better < share(running, RoundingMode.CEILING);
      case UNWELL ->
          mayAwaitItsRecord(process.member())
              || process.hasUnknownHealth()
              || mayBeCured(process)
              || (!hasSubstitute && better < share(running, RoundingMode.FLOOR));
      case SILENT ->
          !(process.hasMissedChange() && hasSubstitute)
              && better < share(running, RoundingMode.FLOOR);
      default -> better < share(running, RoundingMode.FLOOR);
    };
  }

  /**
   * Deliveries are recorded in batches, so a quick failure can be known before the delivery that
   * caused it. Replacing that canary would give the change to a second process.
   */
  private static boolean mayAwaitItsRecord(Member canary) {
    return canary.use() == Use.NONE && canary.condition() == Member.Condition.SETTLING;
  }

  private int share(int running, RoundingMode rounding) {
    int percent = plan.audience().percent();
    int share = (running * percent + (rounding == RoundingMode.CEILING ? 99 : 0)) / 100;
    return plan.isCounted()
        ? Math.max(1, Math.min(share, percent < 100 ? running - 1 : running))
        : 1;
  }

  /** Every cohort gets its first canary, however many the others have. */
  private boolean hasRoom(int chosen) {
    return chosen == 0
        || Math.max(canaries.size(), before.canaries().size()) < ConfigLimits.ROLLOUT_CANARIES_MAX;
  }

  private boolean isListed(Observed process) {
    return before.canaries().containsKey(process.member().client());
  }

  private void keepIfListed(Observed process) {
    String client = process.member().client();
    Roster.Entry entry = before.canaries().get(client);
    if (entry != null) {
      canaries.put(client, entry);
    }
  }
}
