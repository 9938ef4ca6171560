package dev.muster.supervision.controller.evidence;

import dev.muster.config.rollout.Retest;
import dev.muster.config.rollout.Retest.Cause;
import dev.muster.config.rollout.Retest.Phase;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Judges the starts and exits of a cohort's processes, which no later state shows. A process that
 * is lost with the change counts against it until another process has done better. Not thread-safe.
 */
public final class Turnover {
  /**
   * A process that has failed to start or has ended, with the change.
   *
   * @param isSuspicious false once another process has run the change for longer, or the retest has
   *     entered its next phase
   */
  public record Loss(Cause cause, Observed process, long atMillis, boolean isSuspicious) {
    /** Only another start shows whether such an exit was chance, and that may come much later. */
    private boolean hasStartedWithChange() {
      return process.member().exposure().startMillis() != null;
    }

    private Loss withoutSuspicion() {
      return new Loss(cause, process, atMillis, false);
    }

    /** Running for longer says nothing about a failed start. */
    private boolean isRefutedBy(List<Observed> running) {
      return cause != Cause.NOT_STARTED && hasAnotherRunLonger(process, running);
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

  private final EvidenceRules rules;
  private final StartsAndExits events = new StartsAndExits();
  private final List<Loss> losses = new ArrayList<>();
  private RetestPhase phase = new RetestPhase(null);

  /** The fewest processes that have run while all were well, or 0 if they never were. */
  private int wellBefore;

  private long retiredMillis;

  /** Whether the cohort's processes also exit without the change, as jobs do. */
  private boolean exitsWithoutChange;

  /** A phase of a retest or the time before any, with the exits of processes without the change. */
  private static final class RetestPhase {
    final @Nullable Retest retest;
    int departures;

    /** The departures of new processes, at about the age at which the retested failure showed. */
    int similarDepartures;

    RetestPhase(@Nullable Retest retest) {
      this.retest = retest;
    }

    void countDeparture(boolean isNew, long ageMillis) {
      departures++;
      if (isNew
          && retest != null
          && ageMillis >= retest.onsetMillis() / 2
          && ageMillis <= retest.onsetMillis() + TrialTimes.OUTLIVE_MILLIS) {
        similarDepartures++;
      }
    }

    boolean awaitsResult() {
      return retest != null && retest.awaitsResult();
    }
  }

  Turnover(EvidenceRules rules) {
    this.rules = rules;
  }

  /** In a bake time, the lost processes keep the change, so their losses outlast a phase. */
  void startPhase(Retest next) {
    phase = new RetestPhase(next);
    if (!rules.othersKeepChange() || next.phase() == Phase.CLEARED) {
      losses.clear();
    }
    losses.replaceAll(Loss::withoutSuspicion);
    if (next.phase() == Phase.WITHDRAWN) {
      events.changeWithdrawn();
    }
  }

  void startRound(long elapsedMillis) {
    events.advance(elapsedMillis);
  }

  void started(boolean withChange) {
    events.started(withChange);
    if (withChange) {
      losses.removeIf(loss -> loss.cause == Cause.NOT_STARTED);
    }
  }

  void failedToStart(Observed process, long waitedMillis) {
    lost(Cause.NOT_STARTED, process);
    // A bake time's retest leaves the change to all other starts, so their failures are expected.
    events.failedToStartWithChange(waitedMillis, rules.othersKeepChange() && phase.awaitsResult());
  }

  void failedToStartWithoutChange() {
    events.failedToStartWithoutChange();
  }

  void lost(Cause cause, Observed process) {
    losses.add(new Loss(cause, process, events.nowMillis(), true));
    if (cause == Cause.EXITED) {
      events.exitedWithChange();
    }
  }

  /** A deployment ends all older processes, so the exit of one is no loss. */
  void retired(long usedMillis) {
    retiredMillis = Math.max(retiredMillis, usedMillis);
  }

  /** Notes the orderly end of a process that needed a restart, which is no failure. */
  void restarted() {
    events.exitedForRestart();
  }

  /**
   * Notes the end of a process that never had the change. It may have come and gone like a job, or
   * be in a crash loop that needs no change.
   *
   * @param mayBeJob whether no process of the cohort registers, or is older than the trial
   */
  void departed(boolean isNew, long ageMillis, boolean mayBeJob) {
    events.exitedWithoutChange();
    phase.countDeparture(isNew, ageMillis);
    // A deployment ends each process once, which must not clear a suspected change.
    boolean mayBeDeployment = phase.awaitsResult() && phase.departures <= wellBefore;
    boolean isJob = isNew && mayBeJob && !mayBeDeployment;
    exitsWithoutChange |= isJob || phase.similarDepartures > Math.max(1, wellBefore);
    if (!rules.othersKeepChange()) {
      losses.removeIf(this::mayBeEndedByDeployment);
    }
  }

  /**
   * Forgets the losses that no longer count, and returns the state.
   *
   * @param idleMillis how long no process has used the change
   */
  Summary finishRound(List<Observed> running, long idleMillis) {
    int well = (int) running.stream().filter(Observed::isWell).count();
    int failed = (int) running.stream().filter(each -> each.standing() == Standing.FAILED).count();
    Set<Cause> unrelated = unrelatedCauses();
    losses.replaceAll(loss -> loss.isRefutedBy(running) ? loss.withoutSuspicion() : loss);
    losses.removeIf(loss ->
        unrelated.contains(loss.cause)
            || isUntestableExit(loss, idleMillis)
            || (loss.isRefutedBy(running) && !isRemembered(loss, well)));
    if (losses.isEmpty() && !phase.awaitsResult() && well == running.size() && well > 0) {
      // The lowest number leaves out the extra processes of a deployment.
      wellBefore = wellBefore == 0 ? well : Math.min(well, wellBefore);
    }
    return new Summary(
        losses.stream().filter(loss -> !isScalingDown(loss, running)).toList(),
        wellBefore == 0 ? well + failed + losses.size() : wellBefore,
        phase.departures,
        retiredMillis,
        events.successorAwaitedMillis(),
        events.hasStartedWithChange(),
        events.hasStartedWithoutChange(),
        events.hasFailedToStartWithChange(),
        unrelated);
  }

  /** Returns whether a running process has used the change for longer than a lost one could. */
  public static boolean hasAnotherRunLonger(Observed lost, List<Observed> running) {
    return running.stream()
        .filter(each -> each.usesChange() && each.wellMillis() >= TrialTimes.OUTLIVE_MILLIS)
        .anyMatch(each ->
            Math.max(each.wellMillis(), each.isNew() ? 0 : each.onsetMillis())
                >= lost.onsetMillis() + TrialTimes.OUTLIVE_MILLIS);
  }

  private Set<Cause> unrelatedCauses() {
    Set<Cause> causes = EnumSet.noneOf(Cause.class);
    if (events.failsToStartWithoutChange()) {
      causes.add(Cause.NOT_STARTED);
    }
    if (exitsWithoutChange) {
      causes.add(Cause.EXITED);
    }
    return causes;
  }

  /** A deployment that ends a process without the change ends the canaries too. */
  private boolean mayBeEndedByDeployment(Loss loss) {
    return loss.cause == Cause.EXITED
        && (!loss.hasStartedWithChange() || ageMillis(loss) < TrialTimes.CONFIRM_MILLIS);
  }

  /** Returns whether no process has taken up the change in time to confirm or refute an exit. */
  private boolean isUntestableExit(Loss loss, long idleMillis) {
    return loss.cause == Cause.EXITED
        && idleMillis >= TrialTimes.START_MILLIS_MAX
        && (rules.othersKeepChange() || !loss.hasStartedWithChange());
  }

  /**
   * Returns whether a refuted loss still counts. A process that has died leaves the application
   * worse until another one replaces it. An exit shows only once a successor is up, so it is kept
   * for longer.
   */
  private boolean isRemembered(Loss loss, int well) {
    boolean hasSuccessor = events.hasStartSince(loss.atMillis);
    boolean isRecent =
        ageMillis(loss) < (loss.cause == Cause.EXITED ? 3 : 1) * TrialTimes.AFTERMATH_MILLIS;
    boolean awaitsBackoff =
        events.isCrashLoop() && !hasSuccessor && ageMillis(loss) < TrialTimes.BACKOFF_MILLIS_MAX;
    boolean leavesGap =
        loss.process.member().isLeaseExpired() && !hasSuccessor && well < wellBefore;
    return rules.remembersLosses() && (isRecent || awaitsBackoff || leavesGap);
  }

  /**
   * A refuted exit that no start has followed is only scaling down, unless the process was itself
   * the successor of a retired or crashed one.
   */
  private boolean isScalingDown(Loss loss, List<Observed> running) {
    boolean wasSuccessor = retiredMillis > 0 || events.isCrashLoop();
    return loss.cause == Cause.EXITED
        && loss.isRefutedBy(running)
        && !events.hasStartSince(loss.atMillis)
        && !wasSuccessor;
  }

  private long ageMillis(Loss loss) {
    return events.nowMillis() - loss.atMillis;
  }
}
