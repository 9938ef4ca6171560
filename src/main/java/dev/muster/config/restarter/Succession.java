package dev.muster.config.restarter;

import dev.muster.config.controller.signal.Objection;
import dev.muster.config.controller.signal.Wording;
import dev.muster.config.reason.Reason;
import dev.muster.config.reason.ReasonKind;
import dev.muster.config.restart.Permit;
import dev.muster.config.restart.Permit.Ground;
import dev.muster.config.restart.RestartRecord;
import dev.muster.config.restart.Target;
import dev.muster.config.restart.Target.Purpose;
import dev.muster.store.replicated.ClusterClock;
import java.util.List;

/** Decides what has become of a permit whose holders have exited. It is pure. */
record Succession(Group group, Permit permit, ClusterClock clock) {
  /** Kubernetes' longest backoff, and a slow start. This raises a problem, but frees nothing. */
  static final long OVERDUE_MILLIS = 600_000;

  static final long SETTLE_MILLIS = 30_000;

  /** The content of an undo has run before, and other processes may be failing without it. */
  private static final long UNDO_SETTLE_MILLIS = 15_000;

  /** If the successors stay well for this long, a missing process was scaled away. */
  private static final long SCALED_DOWN_MILLIS = 300_000;

  /** How long the successor of a failing process may fail, before the restart counts as no cure. */
  private static final long CURE_MILLIS = 120_000;

  static long settleMillis(Permit permit) {
    return permit.target().is(Purpose.UNDO) ? UNDO_SETTLE_MILLIS : SETTLE_MILLIS;
  }

  /** Returns the record, without the permit if the successors have freed it. */
  RestartRecord next() {
    RestartRecord record = group.record();
    if (!group.select(each -> each.replica().holds(permit)).isEmpty()) {
      return record;
    } else if (hasInheritedFailure()) {
      return record.excusingFailures(clock.millis());
    }
    long millis = isRestored() ? settleMillis(permit) : SCALED_DOWN_MILLIS;
    List<Seen> settled =
        wellSuccessors().stream().filter(each -> each.wellMillis() >= millis).toList();
    if (settled.size() < permit.holders().size() || group.doubt() != null || !failure().isEmpty()) {
      return record;
    }
    return (settled.stream().allMatch(this::hasMissed) ? record.withMiss(permit.target()) : record)
        .withPermit(null);
  }

  boolean isRestored() {
    return group.well() >= permit.wellBefore();
  }

  private List<Seen> wellSuccessors() {
    return group.successors(permit).stream()
        .filter(
            each ->
                each.isWell()
                    && each.replica().uptake().isReported()
                    && (each.replica().isRegistered() || !permit.needsInstance()))
        .toList();
  }

  /** Returns whether a successor still needs the same restart, or has not got its canary's seat. */
  private boolean hasMissed(Seen successor) {
    Target target = permit.target();
    Need need = successor.need();
    return need != null
        ? need.target().matches(target)
        : target.is(Purpose.CANARY) && !successor.replica().uses(target);
  }

  /** A sick process's successor says nothing about the change while the others stay well. */
  private boolean hasInheritedFailure() {
    List<Seen> successors = group.successors(permit);
    return permit.ground() == Ground.FAILING
        && successors.size() >= permit.holders().size()
        && permit.wellBefore() > 0
        && isRestored()
        && successors.stream().anyMatch(each -> each.failure() != null)
        && successors.stream()
            .allMatch(
                each -> clock.ageMillis(each.replica().start().createdMillis()) >= CURE_MILLIS);
  }

  /**
   * Says what the permit waits for. If that is {@code STOPPED}, its target has a failure against
   * it.
   */
  Status status() {
    String names = Wording.list(permit.names());
    Reason failure = failure();
    Objection doubt = group.doubt();
    List<Seen> well = wellSuccessors();
    if (!failure.isEmpty()) {
      return group.stopped(failure);
    } else if (doubt != null && doubt.kind().compareTo(Objection.Kind.MISSING) >= 0) {
      return group.stopped(doubt.reason());
    } else if (well.size() >= permit.holders().size()) {
      return Status.running(
          ReasonKind.SETTLING.of(
              Wording.list(well.stream().map(each -> each.replica().name()).toList())));
    }
    return clock.ageMillis(permit.millis()) < OVERDUE_MILLIS
        ? Status.running(ReasonKind.RESTARTING.of(names))
        : group.stopped(ReasonKind.SUCCESSOR_OVERDUE.of(names, OVERDUE_MILLIS / 60_000));
  }

  /** Returns how a successor fails; may be empty. A failed start counts until another one is up. */
  private Reason failure() {
    boolean isReplaced = wellSuccessors().size() >= permit.holders().size();
    for (Seen successor : group.successors(permit)) {
      if (successor.replica().uptake().isRejected() && !successor.isStarting()) {
        return ReasonKind.REJECTED.of(successor.replica().name());
      } else if (successor.failure() != null) {
        return successor.describeFailure();
      }
    }
    boolean hasFailedStart =
        group.gone().stream().anyMatch(each -> each.succeeds(permit))
            || group.successors(permit).stream()
                .anyMatch(each -> each.replica().uptake().isRejected());
    return hasFailedStart && !isReplaced
        ? ReasonKind.SUCCESSOR_LOST.of(Wording.list(permit.names()))
        : Reason.NONE;
  }
}
