package dev.muster.supervision.controller.evidence;

import dev.muster.config.rollout.Cohort;
import dev.muster.supervision.controller.evidence.Member.Condition;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * What the leader has observed of a cohort that runs, or is about to start again. Only the time
 * during which it watched counts. Immutable.
 *
 * @param processes those that run
 * @param busy the running processes that are left to another rollout
 * @param phaseMillis how long the leader has watched the current phase of the retest
 * @param healthyMillis the longest time that a running canary has been well in this step
 * @param idleMillis how long no process has used the change
 * @param verdictMillis how long the restarts have awaited a verdict that the trial is not working
 *     on
 * @param needsStart whether only a process that starts can try the change
 * @param isExcused whether it is a job, or was not running when the step's time was over
 */
public record CohortFindings(
    Cohort cohort,
    Set<String> items,
    List<Observed> processes,
    List<Member> busy,
    Turnover.Summary turnover,
    long phaseMillis,
    long healthyMillis,
    long idleMillis,
    long verdictMillis,
    boolean needsStart,
    boolean isExcused) {
  /** Returns whether a process with the change has a standing. */
  public boolean has(Standing standing) {
    return count(each -> each.standing() == standing && each.hasChange()) > 0;
  }

  public long count(Predicate<Observed> filter) {
    return processes.stream().filter(filter).count();
  }

  /** Returns whether a canary is unwell, and may still recover or fail. */
  public boolean isInDoubt() {
    return has(Standing.SETTLING) || has(Standing.STARTING);
  }

  /** Returns whether most of the processes without the change have turned unhealthy. */
  public boolean hasOutage() {
    Predicate<Observed> isOther = each -> !each.hasChange() && each.isAlive();
    return count(isOther.and(each -> each.member().condition().compareTo(Condition.SETTLING) >= 0))
        > count(isOther.and(Observed::isWell));
  }

  /** Returns whether it can try the change only once another rollout gives up a process. */
  public boolean isQueued() {
    return !busy.isEmpty()
        && !hasCanary()
        && count(Observed::isWell) == 0
        && (!needsStart || turnover.hasFailedToStart() || busy.get(0).readsOnce());
  }

  /** Returns the processes that only a restart can take the change from. */
  public List<Observed> startedWithChange() {
    return processes.stream()
        .filter(each -> each.hasChange() && each.isAlive() && each.standing() != Standing.LEAVING)
        .filter(each -> each.member().keepsChange() || (needsStart && each.member().usesChange()))
        .toList();
  }

  /** Returns whether a canary is being restarted, and no other one uses the change meanwhile. */
  public boolean awaitsSuccessor() {
    return turnover.restartMillis() > 0 && !has(Standing.TRYING);
  }

  /**
   * Returns whether all of its clients have read once and never registered, so they may have ended.
   */
  public boolean mayHaveEnded() {
    return !processes.isEmpty()
        && count(each -> !each.member().readsOnce() || each.member().isRegistered()) == 0;
  }

  /** Returns whether the processes lack nothing but keys that only a build can apply. */
  public boolean needsBuild() {
    return count(each ->
        each.hasChange() && each.member().exposure().restart() == Member.Restart.INSUFFICIENT)
        > 0;
  }

  /** Returns whether all of its processes have their own value for a changed key. */
  public boolean overridesChange() {
    return count(each -> each.member().overriding() == Member.Overriding.LIKE_ALL) > 0;
  }

  public boolean hasCanary() {
    return processes.stream().anyMatch(Observed::hasChange);
  }
}
