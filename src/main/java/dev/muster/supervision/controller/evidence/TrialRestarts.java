package dev.muster.supervision.controller.evidence;

import dev.muster.config.restart.Hold;
import dev.muster.config.restart.Progress;
import dev.muster.config.restart.RestartRecord;
import dev.muster.config.restart.RestartRecord.Stage;
import dev.muster.config.restart.Restarts;
import dev.muster.config.restart.Target;
import dev.muster.config.rollout.Cohort;
import dev.muster.config.rollout.Roster;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * What Muster's own restarts mean for a trial.
 *
 * @param revisions those that deliver the trial's change
 */
public record TrialRestarts(Restarts all, Collection<Long> revisions) {
  /** Returns whether Muster restarts a process if it needs that. */
  public boolean manages(Member member) {
    return all.manages(member.cohort(), member.client());
  }

  /** Returns whether Muster is restarting a cohort for this change, so that no person has to. */
  public boolean areRunning(Cohort cohort) {
    Progress progress = progress(cohort);
    return progress != null && progress.stage() == Stage.RUNNING;
  }

  /** Returns whether a cohort's restarts have failed, and wait for this trial to act on that. */
  public boolean awaitVerdict(Cohort cohort) {
    RestartRecord record = all.find(cohort);
    return record != null
        && isForChange(record)
        && record.progress().hold() == Hold.ROLLOUT
        && !record.permits().isEmpty();
  }

  /** Returns whether a process has failed with the values that Muster has restarted it for. */
  public boolean isBroken(Member member) {
    return broken(member.cohort()).contains(member.client());
  }

  /** Returns the clients of a cohort's {@linkplain #isBroken broken} processes. */
  public List<String> broken(Cohort cohort) {
    RestartRecord record = all.find(cohort);
    return record == null || record.update() == null ? List.of() : record.update().broken();
  }

  /** Returns whether a person has continued a cohort's restarts for this change despite a doubt. */
  public boolean acceptsDoubt(Cohort cohort) {
    RestartRecord record = all.find(cohort);
    return record != null && record.acceptedRevision() != 0 && isForChange(record);
  }

  /** Returns the progress of a cohort's restarts for this change, or null if it has had none. */
  public @Nullable Progress progress(Cohort cohort) {
    RestartRecord record = all.find(cohort);
    return record != null && isForChange(record) ? record.progress() : null;
  }

  private boolean isForChange(RestartRecord record) {
    return !Collections.disjoint(record.progress().revisions(), revisions);
  }

  /** Returns whether a canary has a permit, and its successor has yet to take the seat. */
  public boolean reservesSeat(Cohort cohort, Roster roster) {
    RestartRecord record = all.find(cohort);
    Target target = record == null ? null : record.target();
    return record != null
        && target != null
        && roster.seats().containsKey(cohort)
        && !Collections.disjoint(target.revisions(), revisions)
        && record.seatsNeeded(roster) > 0;
  }

  /** Returns the time since restarts for this change last went on; -1 while they do. */
  public long idleMillis(LongUnaryOperator ageMillis) {
    return all.records().stream()
        .filter(this::isForChange)
        .mapToLong(each ->
            each.progress().stage() == Stage.RUNNING
                ? -1
                : ageMillis.applyAsLong(each.progress().millis()))
        .reduce(Long.MAX_VALUE, Math::min);
  }

  /**
   * Returns whether another application, which a cohort may call, has just restarted for the
   * change.
   */
  public boolean warmsUpOthers(Cohort cohort, LongUnaryOperator ageMillis) {
    return all.records().stream()
        .filter(each -> isForChange(each) && !each.application().equals(cohort.application()))
        .anyMatch(each ->
            (each.progress().stage() == Stage.RUNNING && !each.permits().isEmpty())
                || ageMillis.applyAsLong(each.progress().millis()) < TrialTimes.WARM_UP_MILLIS);
  }
}
