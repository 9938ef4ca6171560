package dev.muster.config.controller;

import dev.muster.config.change.source.Overtaking;
import dev.muster.config.controller.Findings.CohortFindings;
import dev.muster.config.controller.Findings.Observed;
import dev.muster.config.controller.Findings.Standing;
import dev.muster.config.rollout.Cohort;
import dev.muster.config.rollout.Retest;
import dev.muster.config.rollout.Retest.Cause;
import dev.muster.config.rollout.Retest.Phase;
import dev.muster.config.rollout.RolloutPlan;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What a rollout does next. {@link #of} is a pure function of its arguments. */
sealed interface Decision {
  /** How many items, processes or reasons a message names. */
  int LISTED_MAX = 3;

  /**
   * Takes no step.
   *
   * @param reason what is missing; empty if only time has to pass
   */
  record Wait(String reason, Pace pace) implements Decision {
    Wait(String reason) {
      this(reason, reason.isEmpty() ? Pace.RUNNING : Pace.STALLED);
    }
  }

  /** What a rollout waits for, in the order of its claim to a process. */
  enum Pace {
    /** For a process that another rollout has. */
    QUEUED,
    /** For time to pass. */
    RUNNING,
    /** For something that may take indefinitely. */
    STALLED
  }

  record Step(int percent) implements Decision {}

  record Publish() implements Decision {}

  /**
   * Withdraws the change.
   *
   * @param suspects the items that may be the cause; never empty
   */
  record Halt(String reason, SortedSet<String> suspects) implements Decision {}

  /**
   * Decides about a rollout that has not halted.
   *
   * @param obstacle what else would prevent the next step, such as a freeze; or null
   * @param overtaken see {@link Overtaking#overtaken}
   * @param failedBefore the applications in which an earlier version of the change has failed
   */
  static Decision of(
      Trial trial,
      Evidence evidence,
      Findings findings,
      @Nullable String obstacle,
      Map<String, String> overtaken,
      Set<String> failedBefore) {
    RolloutPlan plan = trial.plan();
    Halt halt = halt(trial, evidence, findings);
    if (halt != null) {
      return halt;
    }
    for (CohortFindings cohort : findings.cohorts()) {
      Retest retest = findings.retests().get(cohort.cohort());
      if (retest != null && retest.awaitsResult()) {
        String request = request(retest, cohort);
        Pace pace = request.isEmpty() ? Pace.RUNNING : Pace.STALLED;
        return new Wait(request + retest.account(), cohort.isQueued() ? Pace.QUEUED : pace);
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
    for (CohortFindings cohort : findings.cohorts()) {
      Wait wait = waitFor(plan, findings, cohort, isDue);
      if (wait != null) {
        waits.add(wait);
      }
    }
    if (waits.isEmpty() && isDue) {
      evidence.applications().keySet().stream()
          .filter(failedBefore::contains)
          .filter(application -> isPassedOver(plan, findings, application))
          .map(
              "Restart one instance of %s, where an earlier version of the change has failed."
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
        reasons.size() > LISTED_MAX ? " And %d more.".formatted(reasons.size() - LISTED_MAX) : "";
    Pace pace =
        waits.stream()
            .map(Wait::pace)
            .filter(each -> each != Pace.RUNNING)
            .max(Pace::compareTo)
            .orElse(Pace.RUNNING);
    return new Wait(
        reasons.stream().limit(LISTED_MAX).collect(Collectors.joining(" ")) + more, pace);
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
                        && !each.background().hasStartedWith());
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
                        ? new Wait("")
                        : blocked)
            .toList();
  }

  /** Returns the sentence that asks for the restart without which a retest cannot go on, if any. */
  private static String request(Retest retest, CohortFindings cohort) {
    String name = cohort.cohort().describe();
    if (retest.phase() == Phase.WITHDRAWN) {
      boolean keepsChange =
          cohort.count(each -> each.member().readsOnce() && each.member().isCanary()) > 0;
      return keepsChange ? "Restart the canaries of %s without the change. ".formatted(name) : "";
    }
    boolean needsStart =
        (retest.cause() == Cause.NOT_STARTED && !cohort.background().hasStartedWith())
            || (cohort.needsStart() && retest.wasInUse() && !cohort.has(Standing.TRYING));
    return needsStart && !cohort.isQueued() && !cohort.isInDoubt()
        ? "Restart one instance of %s to try the change again. ".formatted(name)
        : "";
  }

  /** Returns whether a canary has been well for the whole step, by the metric too. */
  static boolean hasPassed(RolloutPlan plan, Findings findings, CohortFindings cohort) {
    MetricWatch.Sample metric = findings.metrics().get(cohort.cohort());
    return cohort.healthyMillis() >= plan.stepMillis()
        && (plan.checks().metric() == null
            || (metric != null && metric.isFinal() && metric.passes()));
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

  /** Returns null if a cohort has passed the step, or is not waited for. */
  private static @Nullable Wait waitFor(
      RolloutPlan plan, Findings findings, CohortFindings cohort, boolean isDue) {
    String name = cohort.cohort().describe();
    MetricWatch.Sample metric = findings.metrics().get(cohort.cohort());
    Wait time = new Wait("");
    boolean isUnhealthy =
        plan.failuresMax() == 0
            && cohort.failures().stream().anyMatch(each -> each.cause() == Cause.UNHEALTHY);
    if (cohort.isQueued()) {
      return cohort.healthyMillis() >= plan.stepMillis()
          ? null
          : new Wait(Overtaking.PROCESSES_BUSY.formatted(name), Pace.QUEUED);
    } else if (cohort.hasOutage() && !cohort.failures().isEmpty()) {
      return new Wait(
          "Processes of %s are unhealthy, with and without the change.".formatted(name));
    } else if (isUnhealthy) {
      return new Wait("A canary of %s is unhealthy.".formatted(name));
    } else if (cohort.hasExits() && cohort.idleMillis() >= ProcessWatch.CONFIRM_MILLIS) {
      return new Wait(
          "Canaries of %s have exited, and no process has taken their place.".formatted(name));
    } else if (cohort.isInDoubt() || cohort.hasExits()) {
      return time;
    } else if (hasPassed(plan, findings, cohort)) {
      return null;
    } else if (metric != null && metric.isFinal() && !metric.passes()) {
      boolean isUntried =
          metric.result() == MetricWatch.Result.NO_DATA && plan.checks().publishesUntried();
      return isUntried ? null : new Wait(metric.describeProblem(cohort.cohort()));
    } else if (cohort.isExcused() || isScript(findings, cohort) || !canBeTried(plan, cohort)) {
      return null;
    } else if (cohort.background().unrelated().contains(Cause.EXITED)) {
      return new Wait("Processes of %s keep ending, with and without the change.".formatted(name));
    } else if (cohort.has(Standing.TRYING)
        || (!cohort.needsStart()
            && cohort.idleMillis() < Math.min(plan.stepMillis(), ProcessWatch.CONFIRM_MILLIS))) {
      return time;
    } else if (plan.checks().publishesUntried()) {
      return null;
    } else if (cohort.has(Standing.UNWELL)) {
      return new Wait(
          "No canary of %s is known to be healthy and to reject nothing.".formatted(name));
    } else if (cohort.needsStart()) {
      return new Wait("Restart one instance of %s to try the change.".formatted(name));
    }
    return isDue && cohort.idleMillis() >= ProcessWatch.CONFIRM_MILLIS
        ? new Wait("No process of %s has confirmed the change.".formatted(name))
        : time;
  }

  /**
   * Returns false if the selector excludes a cohort. A rollout that selects by a hash can find a
   * missing canary only by taking its next step, so it waits only before its promotion.
   */
  private static boolean canBeTried(RolloutPlan plan, CohortFindings cohort) {
    boolean isSelectable =
        plan.audience().admitsAll()
            || cohort.processes().isEmpty()
            || cohort.processes().stream().anyMatch(each -> each.member().isEligible());
    return cohort.hasCanary() || (isSelectable && (plan.isCounted() || plan.promotesNext()));
  }

  /** Returns the halt that the findings call for in any state of a rollout, or null. */
  static @Nullable Halt halt(Trial trial, Evidence evidence, Findings findings) {
    for (CohortFindings cohort : findings.cohorts()) {
      Retest retest = findings.retests().get(cohort.cohort());
      if (retest != null
          && (retest.phase() == Phase.CONFIRMED
              || (retest.phase() == Phase.UNRESOLVED && !trial.isBake()))) {
        return new Halt(
            retest.account(),
            cohort.items().isEmpty() ? trial.items() : new TreeSet<>(cohort.items()));
      }
    }
    return halt(trial, evidence);
  }

  /**
   * Returns the halt if more processes reject the change than the plan tolerates, or all of a
   * cohort do.
   */
  static @Nullable Halt halt(Trial trial, Evidence evidence) {
    List<Failure> failures = evidence.rejections();
    Set<String> clients = failures.stream().map(Failure::client).collect(Collectors.toSet());
    Map<Cohort, Boolean> allReject = new HashMap<>();
    evidence.members().stream()
        .filter(
            each ->
                each.isEligible()
                    && !each.isEnded()
                    && !each.cohort().application().equals(Cohort.UNKNOWN_APPLICATION))
        .forEach(
            each ->
                allReject.merge(
                    each.cohort(), clients.contains(each.client()), Boolean::logicalAnd));
    if (clients.size() <= trial.plan().failuresMax() && !allReject.containsValue(true)) {
      return null;
    }
    Failure first = failures.get(0);
    SortedSet<String> suspects = new TreeSet<>();
    failures.forEach(each -> suspects.addAll(each.items()));
    String items = trial.revisions().size() == 1 ? "" : " (" + reportedItems(first, failures) + ")";
    // A rollback's reason is stored in the history, and a client's message may quote a secret.
    String detail = trial.isBake() ? " rejected it." : items + ": " + first.detail();
    return new Halt(
        "%d process(es) failed to apply the new content. %s%s"
            .formatted(clients.size(), first.name(), detail),
        suspects);
  }

  /** Lists the items that a client has rejected. It may not know which one is at fault. */
  private static String reportedItems(Failure failure, List<Failure> all) {
    List<String> items =
        all.stream()
            .filter(each -> each.client().equals(failure.client()))
            .flatMap(each -> each.items().stream())
            .toList();
    return items.size() > LISTED_MAX ? items.size() + " items" : String.join(" or ", items);
  }
}
