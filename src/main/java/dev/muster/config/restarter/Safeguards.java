package dev.muster.config.restarter;

import dev.muster.config.reason.Reason;
import dev.muster.config.reason.ReasonKind;
import dev.muster.config.restart.Permit;
import dev.muster.config.restart.RestartRecord.Stage;
import dev.muster.config.restart.Restarts;
import dev.muster.config.restart.Target;
import dev.muster.config.restart.Target.Purpose;
import dev.muster.config.rollout.Cohort;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The conditions under which one process may be restarted. They hold from the grant of its permit
 * until it commits its exit. It is pure.
 *
 * @param freezeMillis the start of the namespace's current freeze, or null
 * @param failed for each revision that has a failing or overdue successor, that application
 */
record Safeguards(
    Restarts.@Nullable Pause pause, @Nullable Long freezeMillis, Map<Long, Cohort> failed) {
  private static final int MISSES_MAX = 2;

  /** After an outage, a trial waits two minutes for the last process to recover by itself. */
  private static final long RETEST_SPARE_MILLIS = 150_000;

  /** Returns why a process must not be restarted now, or null. */
  @Nullable Status obstacle(Group group, Candidate candidate) {
    Target target = candidate.need().target();
    if (group.running().size() == 1 && group.record().permit() == null && candidate.needsSpare()) {
      return new Status(Stage.MANUAL, ReasonKind.ONLY_PROCESS.of(candidate.name()));
    } else if (pause != null) {
      return new Status(Stage.PAUSED, describe(pause).and(ReasonKind.END_PAUSE.of()));
    } else if (candidate.need().hold() != null) {
      return candidate.need().hold();
    } else if (Collections.frequency(group.record().misses(), target.revision()) >= MISSES_MAX) {
      return group.stopped(ReasonKind.RESTARTS_MISS.of(MISSES_MAX));
    }
    boolean spreadsChange = target.is(Purpose.CANARY) || target.is(Purpose.PUBLICATION);
    // Only a forced change can be made during a freeze.
    if (spreadsChange && freezeMillis != null && target.millis() < freezeMillis) {
      return Status.waiting(ReasonKind.FROZEN.of());
    }
    for (long revision : spreadsChange ? target.revisions() : Set.<Long>of()) {
      Cohort other = failed.get(revision);
      // A fix may be on top of the failing change.
      if (other != null
          && !other.equals(group.record().cohort())
          && (!candidate.isCure() || revision == target.revision())) {
        return Status.stopped(ReasonKind.FAILS_ELSEWHERE.of(other.describe()), other.application());
      }
    }
    return candidate.isCure() ? null : riskOfOutage(group, candidate);
  }

  private static Reason describe(Restarts.Pause pause) {
    return pause == Restarts.Pause.OPERATOR
        ? ReasonKind.RESTARTS_PAUSED.of()
        : ReasonKind.PAUSED_AFTER.of(pause.text());
  }

  private static @Nullable Status riskOfOutage(Group group, Candidate candidate) {
    Seen process = candidate.process();
    Target target = candidate.need().target();
    boolean isRetest = target.is(Purpose.RETEST);
    long changeMillis = Candidate.changeMillis(group.record(), target);
    // The failure of a retested process is the reason for its restart.
    List<Seen> failing =
        group.select(each -> each.failsAfter(changeMillis) && !(isRetest && each == process));
    if (!failing.isEmpty()) {
      return Status.waiting(
          failing
              .get(0)
              .describeFailure()
              .and(ReasonKind.AWAITS_RECOVERY.of())
              .and(Status.override(group.record().application())));
    } else if (!candidate.needsSpare()) {
      return null;
    }
    Permit permit = group.record().permit();
    List<Seen> spares =
        group.select(
            each ->
                each != process
                    && each.isWell()
                    && (permit == null || !each.replica().holds(permit))
                    && (each.isServing() || !(isRetest || process.isServing()))
                    && (each.replica().isRegistered() || !process.replica().isRegistered()));
    // The previous successor has settled, but any other spare may just have started or recovered.
    long millis = isRetest ? RETEST_SPARE_MILLIS : Succession.SETTLE_MILLIS;
    if (spares.stream().anyMatch(each -> each.wellMillis() >= millis)) {
      return null;
    }
    return spares.isEmpty()
        ? Status.waiting(ReasonKind.NO_SPARE.of(candidate.name()))
        : Status.running(ReasonKind.SETTLING.of(spares.get(0).replica().name()));
  }
}
