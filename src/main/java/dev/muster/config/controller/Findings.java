package dev.muster.config.controller;

import dev.muster.config.controller.Member.Condition;
import dev.muster.config.controller.Member.Use;
import dev.muster.config.rollout.Cohort;
import dev.muster.config.rollout.Retest;
import dev.muster.config.rollout.Retest.Cause;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Predicate;

/**
 * What the leader has observed of a trial. Only the time during which it watched counts. Immutable.
 *
 * @param stepMillis how long it has watched the current step
 * @param metrics the latest sample of each cohort that has one
 * @param retests what follows from the observations
 */
record Findings(
    long stepMillis,
    List<CohortFindings> cohorts,
    Map<Cohort, MetricWatch.Sample> metrics,
    SortedMap<Cohort, Retest> retests) {

  /** A running process's part in the trial. */
  enum Standing {
    FAILED,
    /** It has just turned critical. */
    SETTLING,
    /** It has started, and has not come up yet. */
    STARTING,
    /** It uses the change, and is well. */
    TRYING,
    NEEDS_RESTART,
    /** It was selected a moment ago, and has not confirmed the change. */
    AWAITED,
    /** It has not confirmed the change in time. */
    SILENT,
    /** It is not known to be well, and was not before. It can neither pass nor fail. */
    UNWELL,
    /** It is being shut down. */
    LEAVING,
    /** It is well, and is not served the change. */
    OTHER;

    /** Returns whether the process runs the change, or is about to. */
    boolean isActive() {
      return this == SETTLING || this == STARTING || this == TRYING;
    }
  }

  /**
   * A running process.
   *
   * @param wellMillis how long it has been well since it got or lost the change
   * @param onsetMillis the part of that time for which a retest would wait
   * @param isNew whether it started during the trial
   * @param isUnreachable whether it was selected once, and did not fetch the change
   */
  record Observed(
      Member member,
      Standing standing,
      long wellMillis,
      long onsetMillis,
      boolean isNew,
      boolean isUnreachable) {
    /** Returns whether it is well with the change, or with the part that needs no restart. */
    boolean runsChange() {
      return standing == Standing.TRYING
          || (standing == Standing.NEEDS_RESTART && member.use() != Use.NONE);
    }

    boolean isWell() {
      return standing == Standing.TRYING
          || standing == Standing.NEEDS_RESTART
          || standing == Standing.AWAITED
          || standing == Standing.OTHER;
    }
  }

  /**
   * What has happened to a cohort's processes, for comparison with its failures.
   *
   * @param phaseMillis how long the leader has watched the current phase of its retest
   * @param wellBefore how many were well before the failures
   * @param departures how many have ended in this phase without ever having the change, or are busy
   * @param hasStartedWith whether one has come up with the change since it was taken away
   * @param hasStartedWithout whether one has come up without it since then
   * @param hasFailedToStart whether the latest start with the change has failed
   * @param unrelated the ways in which processes without the change fail too
   */
  record Background(
      long phaseMillis,
      int wellBefore,
      int departures,
      boolean hasStartedWith,
      boolean hasStartedWithout,
      boolean hasFailedToStart,
      Set<Cause> unrelated) {}

  /**
   * A cohort that runs, or is about to start again.
   *
   * @param busy the running processes that are left to another rollout
   * @param failures those of processes with the change, in the current phase of its retest
   * @param healthyMillis the longest time that a running canary has been well in this step
   * @param idleMillis how long none has used it
   * @param needsStart whether only a process that starts can try the change
   * @param isExcused whether it is a job, or was not running when the step's time was over
   */
  record CohortFindings(
      Cohort cohort,
      Set<String> items,
      List<Observed> processes,
      List<Member> busy,
      List<Failure> failures,
      Background background,
      long healthyMillis,
      long idleMillis,
      boolean needsStart,
      boolean isExcused) {

    boolean has(Standing standing) {
      return count(each -> each.standing == standing && each.member.isCanary()) > 0;
    }

    long count(Predicate<Observed> filter) {
      return processes.stream().filter(filter).count();
    }

    /** Returns whether a canary is unwell, and may still recover or fail. */
    boolean isInDoubt() {
      return has(Standing.SETTLING) || has(Standing.STARTING);
    }

    /** Returns whether a canary has ended, and no other has outlived it yet. */
    boolean hasExits() {
      return failures.stream().anyMatch(each -> each.cause() == Cause.EXITED);
    }

    /** Returns whether most of the processes without the change have turned unhealthy. */
    boolean hasOutage() {
      Predicate<Observed> isOther =
          each -> !each.member.isCanary() && !each.member.isLeaseExpired();
      return count(isOther.and(each -> each.member.condition().compareTo(Condition.SETTLING) >= 0))
          > count(isOther.and(Observed::isWell));
    }

    /** Returns whether it can try the change only once another rollout gives up a process. */
    boolean isQueued() {
      return !busy.isEmpty()
          && !hasCanary()
          && count(Observed::isWell) == 0
          && (!needsStart || background.hasFailedToStart || busy.get(0).readsOnce());
    }

    boolean hasCanary() {
      return processes.stream().anyMatch(each -> each.member.isCanary());
    }
  }
}
