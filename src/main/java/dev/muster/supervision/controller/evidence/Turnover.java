package dev.muster.supervision.controller.evidence;

import dev.muster.config.rollout.Retest;
import dev.muster.config.rollout.Retest.Cause;
import dev.muster.config.rollout.Retest.Phase;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the starts and the ends of a cohort's processes, which no later state shows. A loss
 * speaks against the change until another process has done better with it. Not thread-safe.
 */
public final class Turnover {
  /**
   * A process that has failed to start or has ended, with the change.
   *
   * @param isSuspicious false if it is outlived, or belongs to an earlier phase of the retest
   */
  public record Loss(Cause cause, Observed process, long atMillis, boolean isSuspicious) {
    /** Only another start shows whether such an exit was chance, and that may come much later. */
    private boolean hasStartedWithChange() {
      return process.member().exposure().startMillis() != null;
    }

    private Loss settled() {
      return new Loss(cause, process, atMillis, false);
    }
  }

  /**
   * The state after a round.
   *
   * @param wellBefore how many processes were well before the failures
   * @param departures how many have ended in this phase without ever having the change
   * @param retiredMillis the longest time that a process from before a bake time ran the change
   *     until its orderly exit
   * @param restartMillis the time since a process that needed a restart has ended, until another is
   *     up; or else 0
   * @param hasStartedWith whether one has come up with the change since it was taken away
   * @param hasStartedWithout whether one has come up without it since the latest failed start began
   * @param hasFailedToStart whether the latest start with the change has failed
   * @param unrelated the ways in which processes without the change fail too
   */
  public record Summary(
      List<Loss> losses,
      int wellBefore,
      int departures,
      long retiredMillis,
      long restartMillis,
      boolean hasStartedWith,
      boolean hasStartedWithout,
      boolean hasFailedToStart,
      Set<Cause> unrelated) {}

  private final List<Loss> losses = new ArrayList<>();
  private final Set<Cause> unrelated = EnumSet.noneOf(Cause.class);
  private final EvidenceRules rules;
  private @Nullable Retest retest;
  private boolean hasStartedWith;

  private boolean hasFailedToStart;

  /** Whether exits and starts have alternated recently. */
  private boolean isCrashLoop;

  private int wellBefore;
  private int departures;
  private int shortLives;
  private long retiredMillis;

  /** The time that the leader has watched, by which the events are dated. */
  private long watchedMillis;

  private long lastStartMillis = -1;
  private long unrelatedStartMillis;
  private long restartedMillis = -1;
  private long lastExitMillis = -TrialTimes.BACKOFF_MILLIS_MAX;
  private long startWithoutMillis = -1;
  private long failedStartMillis;

  Turnover(EvidenceRules rules) {
    this.rules = rules;
  }

  /** In a bake time, the lost processes keep the change, so their losses outlast a phase. */
  void startPhase(Retest next) {
    retest = next;
    losses.removeIf(loss -> !rules.othersKeepChange() || next.phase() == Phase.CLEARED);
    losses.replaceAll(Loss::settled);
    departures = 0;
    shortLives = 0;
    if (next.phase() == Phase.WITHDRAWN) {
      hasStartedWith = false;
    }
  }

  void startRound(long elapsedMillis) {
    watchedMillis += elapsedMillis;
    if (watchedMillis - unrelatedStartMillis > TrialTimes.START_MILLIS_MAX) {
      unrelated.remove(Cause.NOT_STARTED);
    }
  }

  void started(boolean withChange) {
    lastStartMillis = watchedMillis;
    unrelated.remove(Cause.NOT_STARTED);

    if (withChange) {
      hasStartedWith = true;
      hasFailedToStart = false;
      losses.removeIf(loss -> loss.cause == Cause.NOT_STARTED);
    } else {
      startWithoutMillis = watchedMillis;
    }
  }

  void failedToStartWithoutChange() {
    unrelated.add(Cause.NOT_STARTED);
    unrelatedStartMillis = watchedMillis;
  }

  /** A deployment ends all older processes, so the exit of one is no loss. */
  void retired(long usedMillis) {
    retiredMillis = Math.max(retiredMillis, usedMillis);
  }

  void lost(Cause cause, Observed process) {
    losses.add(new Loss(cause, process, watchedMillis, true));
    if (cause == Cause.EXITED) {
      isCrashLoop =
          watchedMillis - lastExitMillis < TrialTimes.BACKOFF_MILLIS_MAX
              && (isCrashLoop || lastStartMillis > lastExitMillis);
      lastExitMillis = watchedMillis;
    }
  }

  /** A start that leaves no report may be seen to fail only after its replacement is up. */
  void failedToStart(Observed process, long waitedMillis) {
    lost(Cause.NOT_STARTED, process);
    hasFailedToStart = true;
    // A bake time's retest leaves the change to all other starts, so their failures are expected.
    if (!rules.othersKeepChange() || !isRetesting()) {
      failedStartMillis = watchedMillis - waitedMillis;
    }
  }

  /** Notes the orderly end of a process that needed a restart, which is no failure. */
  void restarted() {
    restartedMillis = watchedMillis;
  }

  /**
   * Notes the end of a process that never had the change. It may have come and gone like a job, or
   * be in a crash loop that needs no change.
   *
   * @param mayBeJob whether no process of the cohort registers, or is older than the trial
   */
  void departed(boolean isNew, long ageMillis, boolean mayBeJob) {
    departures++;
    restartedMillis = -1; // Scaling down ends the canaries too, and they get no successor.

    boolean endsAlike =
        isNew
            && retest != null
            && ageMillis >= retest.onsetMillis() / 2
            && ageMillis <= retest.onsetMillis() + TrialTimes.OUTLIVE_MILLIS;
    shortLives += endsAlike ? 1 : 0;
    // A deployment ends each process once, which must not clear a suspected change.
    boolean mayBeDeployment = isRetesting() && departures <= wellBefore;
    if ((isNew && mayBeJob && !mayBeDeployment) || shortLives > Math.max(1, wellBefore)) {
      unrelated.add(Cause.EXITED);
    }
    if (!rules.othersKeepChange()) {
      // A deployment ends the canaries too.
      losses.removeIf(loss ->
          loss.cause == Cause.EXITED
              && (!loss.hasStartedWithChange()
                  || watchedMillis - loss.atMillis < TrialTimes.CONFIRM_MILLIS));
    }
  }

  private boolean isRetesting() {
    return retest != null && retest.awaitsResult();
  }

  /** Returns whether a running process has used the change for longer than a lost one could. */
  public static boolean isOutlived(Observed lost, List<Observed> running) {
    return running.stream()
        .filter(each ->
            each.standing() == Standing.TRYING && each.wellMillis() >= TrialTimes.OUTLIVE_MILLIS)
        .anyMatch(each ->
            Math.max(each.wellMillis(), each.isNew() ? 0 : each.onsetMillis())
                >= lost.onsetMillis() + TrialTimes.OUTLIVE_MILLIS);
  }

  /**
   * Forgets the losses that have been made good, and returns what is left.
   *
   * @param idleMillis how long no process has used the change
   */
  Summary finishRound(List<Observed> running, long idleMillis) {
    int well = (int) running.stream().filter(Observed::isWell).count();
    Predicate<Loss> isOutlived =
        loss -> loss.cause != Cause.NOT_STARTED && isOutlived(loss.process, running);
    losses.replaceAll(loss -> isOutlived.test(loss) ? loss.settled() : loss);
    losses.removeIf(loss ->
        unrelated.contains(loss.cause)
            || (loss.cause == Cause.EXITED
                && idleMillis >= TrialTimes.START_MILLIS_MAX
                && (rules.othersKeepChange() || !loss.hasStartedWithChange()))
            || (isOutlived.test(loss) && !(rules.remembersLosses() && lingers(loss, well))));
    if (losses.isEmpty() && !isRetesting() && well == running.size() && well > 0) {
      // The lowest number leaves out the extra processes of a deployment.
      wellBefore = wellBefore == 0 ? well : Math.min(well, wellBefore);
    }
    int failed =
        losses.size()
            + (int) running.stream().filter(each -> each.standing() == Standing.FAILED).count();
    // An exit that is outlived, and that no start has followed, is only scaling down, unless the
    // process was itself a successor.
    List<Loss> shown =
        losses.stream()
            .filter(loss ->
                loss.cause != Cause.EXITED
                    || retiredMillis > 0
                    || isCrashLoop
                    || lastStartMillis >= loss.atMillis
                    || !isOutlived.test(loss))
            .toList();
    return new Summary(
        shown,
        wellBefore == 0 ? well + failed : wellBefore,
        departures,
        retiredMillis,
        restartedMillis > lastStartMillis ? 1 + watchedMillis - restartedMillis : 0,
        hasStartedWith,
        startWithoutMillis >= failedStartMillis,
        hasFailedToStart,
        Set.copyOf(unrelated));
  }

  /**
   * A process that has died leaves the application worse until another one replaces it. An exit
   * shows only once a successor is up, so it is kept for longer.
   */
  private boolean lingers(Loss loss, int well) {
    boolean isReplaced = well >= wellBefore || lastStartMillis >= loss.atMillis;
    boolean awaitsBackoff =
        isCrashLoop
            && lastStartMillis < loss.atMillis
            && watchedMillis - loss.atMillis < TrialTimes.BACKOFF_MILLIS_MAX;
    return awaitsBackoff
        || watchedMillis - loss.atMillis
            < (loss.cause == Cause.EXITED ? 3 : 1) * TrialTimes.AFTERMATH_MILLIS
        || (loss.process.member().isLeaseExpired() && !isReplaced);
  }
}
