package dev.muster.config.restarter;

import dev.muster.config.controller.signal.Wording;
import dev.muster.config.reason.ReasonKind;
import dev.muster.config.restart.Permit;
import dev.muster.config.restart.Permit.Ground;
import dev.muster.config.restart.RestartRecord;
import dev.muster.config.restart.RestartRecord.Past;
import dev.muster.config.restart.RestartRecord.Stage;
import dev.muster.config.restart.Restarts;
import dev.muster.config.restart.Target.Purpose;
import dev.muster.config.rollout.Cohort;
import dev.muster.store.replicated.ClusterClock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides who in a namespace may be restarted now. It is pure.
 *
 * <pre>
 * free -> granted -> holders exit -> successors are well and settle -> free
 *            |                              |
 *   a safeguard fails: revoked     they fail: the permit stays taken, until other content reuses it
 * </pre>
 *
 * @param revision that of the state which the groups were read from
 */
record Restarter(
    Restarts.@Nullable Pause pause,
    @Nullable Long freezeMillis,
    long revision,
    ClusterClock clock) {
  /** The applications and profiles of a namespace that restart at one time. */
  static final int PERMITS_MAX = 4;

  /** The part of a change that needs no restart gets this time to fail first. */
  private static final long FIRST_DELAY_MILLIS = 10_000;

  /** Proven content restarts one process in this many at a time. */
  private static final int BATCH_DIVISOR = 10;

  /**
   * The next record of a group.
   *
   * @param granted what a new permit in the record is for, or null
   */
  record Step(RestartRecord record, @Nullable Need granted) {}

  /** Takes the groups in the order in which they have begun to wait. */
  List<Step> decide(List<Group> observed) {
    List<Group> groups = new ArrayList<>();
    Map<Long, Cohort> failed = new HashMap<>();
    int taken = 0;
    for (Group group : observed) {
      Permit permit = group.record().permit();
      RestartRecord record =
          permit == null ? group.record() : new Succession(group, permit, clock).next();
      groups.add(group.with(record));
      if (permit != null && record.permit() != null) {
        // A permit that is stuck does not count, or a few broken applications would block all
        // others.
        if (new Succession(group, permit, clock).status().stage() != Stage.STOPPED) {
          taken++;
        } else if (permit.ground() != Ground.FAILING) {
          permit.target().revisions().forEach(each -> failed.putIfAbsent(each, record.cohort()));
        }
      }
    }
    var safeguards = new Safeguards(pause, freezeMillis, failed);
    groups.sort(
        Comparator.comparing(
            group ->
                group
                    .needs()
                    .map(need -> need.target().purpose())
                    .min(Comparator.naturalOrder())
                    .orElse(Purpose.PUBLICATION)));
    List<Step> steps = new ArrayList<>();
    for (Group group : groups) {
      Permit permit = group.record().permit();
      Step step =
          permit == null
              ? begin(group, safeguards, taken < PERMITS_MAX)
              : follow(group, permit, safeguards);
      taken += permit == null && step.granted != null ? 1 : 0;
      steps.add(step);
    }
    return steps;
  }

  private Step begin(Group group, Safeguards safeguards, boolean hasRoom) {
    List<Candidate> candidates = Candidate.all(group).sorted(Candidate.ORDER).toList();
    if (group.needs().findAny().isEmpty()) {
      return new Step(group.record().idle(), null);
    } else if (candidates.isEmpty()) {
      return report(group, Objects.requireNonNullElse(group.turnover(), Status.IDLE));
    }
    List<Candidate> batch = batch(group, candidates, safeguards);
    if (batch.isEmpty()) {
      return report(group, Objects.requireNonNull(safeguards.obstacle(group, candidates.get(0))));
    }
    Candidate first = batch.get(0);
    Past past = group.record().past();
    if (!first.isCure() && group.turnover() != null) {
      return report(group, group.turnover());
    } else if (!first.isCure()
        && (past == null || clock.ageMillis(past.untilMillis()) < FIRST_DELAY_MILLIS)) {
      return report(group, Status.running(ReasonKind.RESTARTS_SOON.of()));
    }
    return hasRoom
        ? grant(group, batch)
        : report(group, Status.running(ReasonKind.AWAITS_PERMIT.of()));
  }

  /** Revokes the permit of holders that may no longer exit, or reuses it for other content. */
  private Step follow(Group group, Permit permit, Safeguards safeguards) {
    var succession = new Succession(group, permit, clock);
    List<Seen> holders = group.select(each -> each.replica().holds(permit));
    if (!holders.isEmpty()) {
      Set<String> revoked =
          holders.stream()
              .filter(each -> !mayExit(group, permit, each, safeguards))
              .map(each -> each.replica().client())
              .collect(Collectors.toSet());
      Permit rest = permit.retaining(each -> !revoked.contains(each.client()));
      return report(
          group.with(group.record().withPermit(rest)),
          rest == null ? Status.running(ReasonKind.RESTARTS_SOON.of()) : succession.status());
    }
    List<Candidate> heirs = heirs(group, permit, succession.isRestored());
    List<Candidate> batch = batch(group, heirs, safeguards);
    if (!batch.isEmpty()) {
      return grant(group, batch);
    }
    Status status = succession.status();
    Status obstacle = heirs.isEmpty() ? null : safeguards.obstacle(group, heirs.get(0));
    return report(group, obstacle == null || obstacle.stage() == Stage.RUNNING ? status : obstacle);
  }

  private static boolean mayExit(Group group, Permit permit, Seen holder, Safeguards safeguards) {
    Need need =
        permit.ground() == Ground.BROKEN_SUCCESSOR ? needOfBroken(group, holder) : holder.need();
    if (need == null) {
      // Its report on a further change may be under way.
      return !holder.replica().uptake().isReported() && safeguards.pause() == null;
    }
    boolean hasSeat = need.rollout() == null || need.target().matches(permit.target());
    // A holder that has recovered has something to lose again.
    Ground ground = holder.isHealthy() ? Ground.WELL : permit.ground();
    return hasSeat && safeguards.obstacle(group, new Candidate(holder, need, ground)) == null;
  }

  /**
   * Returns who can take over a permit whose successors are now meant to run other content. Without
   * this, a rollback would wait for the process that it must cure.
   */
  private static List<Candidate> heirs(Group group, Permit permit, boolean isRestored) {
    List<Candidate> broken = new ArrayList<>();
    boolean isUndone = false;
    for (Seen successor : group.successors(permit)) {
      boolean isBroken = !successor.isHealthy() || successor.replica().uptake().isRejected();
      Need need = isBroken ? needOfBroken(group, successor) : successor.need();
      if (need == null || need.target().matches(permit.target())) {
        continue;
      }
      isUndone |= need.target().is(Purpose.UNDO);
      boolean cannotSettle =
          group.doubt() != null || (permit.needsInstance() && !successor.replica().isRegistered());
      if (isBroken || cannotSettle) {
        broken.add(
            new Candidate(successor, need, isBroken ? Ground.BROKEN_SUCCESSOR : Ground.WELL));
      }
    }
    // A well successor need not settle on content that it is about to lose.
    return (broken.isEmpty() && isUndone && isRestored ? Candidate.all(group) : broken.stream())
        .sorted(Candidate.ORDER)
        .toList();
  }

  /**
   * A rollout selects well processes. A broken successor takes their turn, since it has the permit.
   */
  private static @Nullable Need needOfBroken(Group group, Seen successor) {
    return successor.need() != null || successor.replica().stored() == null
        ? successor.need()
        : group
            .needs()
            .filter(
                need ->
                    need.rollout() != null
                        && need.target().revision() > successor.replica().start().createdRevision())
            .findFirst()
            .orElse(null);
  }

  /** Returns the first candidate that may be restarted, with those that can share its permit. */
  private static List<Candidate> batch(
      Group group, List<Candidate> candidates, Safeguards safeguards) {
    Predicate<Candidate> isSafe = each -> safeguards.obstacle(group, each) == null;
    Candidate first = candidates.stream().filter(isSafe).findFirst().orElse(null);
    if (first == null) {
      return List.of();
    }
    int size =
        first.need().isProven()
            ? (first.isCure() ? group.running().size() : group.well()) / BATCH_DIVISOR
            : 1;
    return candidates.stream()
        .filter(
            each ->
                each.ground() == first.ground()
                    && each.need().target().equals(first.need().target()))
        .filter(isSafe)
        .limit(Math.max(1, size))
        .toList();
  }

  private Step grant(Group group, List<Candidate> batch) {
    Candidate first = batch.get(0);
    Permit reused = group.record().permit();
    var permit =
        new Permit(
            batch.stream().map(each -> each.process().replica().asHolder()).toList(),
            first.need().target(),
            first.ground(),
            revision,
            clock.millis(),
            group.well(),
            batch.stream().allMatch(each -> each.process().replica().isRegistered())
                || (reused != null && reused.needsInstance()));
    Status status = Status.running(ReasonKind.RESTARTING.of(Wording.list(permit.names())));
    return new Step(
        report(group.with(group.record().withPermit(permit)), status).record, first.need());
  }

  private static Step report(Group group, Status status) {
    RestartRecord record = group.record();
    Permit permit = record.permit();
    SortedSet<Long> revisions =
        new TreeSet<>(permit == null ? Set.of() : permit.target().revisions());
    group.needs().forEach(need -> revisions.addAll(need.target().revisions()));
    int left =
        group
            .select(
                each -> each.need() != null && (permit == null || !each.replica().holds(permit)))
            .size();
    return new Step(
        record.withProgress(
            record.progress().then(status.stage(), status.reason(), left, revisions)),
        null);
  }
}
