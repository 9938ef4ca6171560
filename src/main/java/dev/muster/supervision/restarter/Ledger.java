package dev.muster.supervision.restarter;

import dev.muster.config.reason.Reason;
import dev.muster.config.reason.ReasonKind;
import dev.muster.config.restart.Permit;
import dev.muster.config.restart.Target;
import dev.muster.config.restart.Target.Purpose;
import dev.muster.config.restart.Update;
import dev.muster.config.restart.Update.Goal;
import dev.muster.store.replicated.ClusterClock;
import dev.muster.supervision.controller.evidence.TrialTimes;
import dev.muster.supervision.run.Run;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * A group with its {@link Update} after one round: which permits have become exits, which exits
 * have got their successor, and which have failed. Immutable.
 */
record Ledger(Group group, Update update, ClusterClock clock) {

  /** Kubernetes' longest backoff, and a slow start. This raises a problem, but frees nothing. */
  static final long OVERDUE_MILLIS = TrialTimes.BACKOFF_MILLIS_MAX;

  /** Applies what a round has shown to the stored update. */
  static Ledger after(Update stored, Group group, ClusterClock clock) {
    Goal granted = stored.goal();
    Goal goal = group.goal();
    if (goal == null) {
      return new Ledger(group, stored, clock).accepting(stored.size());
    }
    List<Permit> permits = followHolders(stored.permits(), group);
    if (granted == null || permits.isEmpty()) {
      granted = goal;
    } else if (hasOtherValues(granted, permits, group)) {
      permits.removeIf(Permit::used);
      granted = new Goal(goal.target(), group.reading().values(), goal.judgesRequests());
    }
    List<String> credited = repay(permits, granted.target(), stored.credited(), group);
    boolean hasPassed =
        !goal.target().is(Purpose.RETEST)
            && group.objection() == null
            && group.count(each -> group.proves(each, goal.target())) > 0;
    long passedRevision = hasPassed ? goal.target().revision() : stored.passedRevision();
    var next =
        new Update(stored.size(), granted, permits, credited, stored.broken(), passedRevision);
    List<String> broken = new Ledger(group, next, clock).broken(goal.target());
    return new Ledger(
        group,
        new Update(stored.size(), granted, permits, credited, broken, passedRevision),
        clock);
  }

  /**
   * Marks the permits whose exits are committed, and drops those of holders that have just gone.
   */
  private static List<Permit> followHolders(List<Permit> stored, Group group) {
    Map<String, GroupRun> byClient = new HashMap<>();
    group.runs().forEach(each -> byClient.put(each.client(), each));
    List<Permit> permits = new ArrayList<>();
    for (Permit permit : stored) {
      GroupRun holder = byClient.get(permit.client());
      // A new start under the holder's name may have replaced the consent that showed the exit.
      if (holder == null || !holder.holds(permit) || holder.run().hasExited()) {
        permits.add(permit.withUsed(true));
      } else if (holder.isRunning()) {
        permits.add(permit.withUsed(false));
      }
    }
    return permits;
  }

  /**
   * Returns whether the next start is meant to get other startup values than the permits were
   * granted for. Only a process knows which values act at its start, so a successor that is updated
   * and needs no restart shows that they are the same.
   */
  private static boolean hasOtherValues(Goal granted, List<Permit> permits, Group group) {
    List<Uptake> successors =
        group.select(each -> each.isRunning() && each.startedAfter(permits.get(0))).stream()
            .map(GroupRun::uptake)
            .toList();
    List<Uptake> outdated =
        successors.stream().filter(each -> each.result() == Uptake.Result.OUTDATED).toList();
    if (granted.values().equals(group.reading().values())) {
      // A canary that was under way at the exit may have reached the successor since.
      return outdated.stream()
          .anyMatch(each ->
              each.need() != null && each.need().target().revision() > granted.target().revision());
    }
    return !outdated.isEmpty()
        || successors.stream()
            .noneMatch(each ->
                each.isUpdated(granted.target()) || each.result() == Uptake.Result.UNREPORTED);
  }

  /**
   * Removes one exit for each new, ready, updated process that has passed or has left in order.
   * Returns the clients that must not end a further one.
   */
  private static List<String> repay(
      List<Permit> permits, Target target, List<String> before, Group group) {
    List<GroupRun> payers =
        new ArrayList<>(group.select(each -> group.objection() == null && each.mayPass(target)));
    group.leavers().stream()
        .filter(each -> each.isReady() && each.uptake().isUpdated(target))
        .forEach(payers::add);
    Set<String> credited = new TreeSet<>(before);
    for (GroupRun payer : payers) {
      permits.stream()
          .filter(each -> each.used() && payer.startedAfter(each))
          .filter(each -> payer.run().isRegistered() || !each.needsInstance())
          .findFirst()
          .filter(any -> credited.add(payer.client()))
          .ifPresent(permits::remove);
    }
    return group.runs().stream()
        .filter(each -> credited.contains(each.client()))
        .filter(each -> !permits.isEmpty() && each.startedAfter(permits.get(0)))
        // A name that is restarted again will belong to a new successor.
        .filter(each -> permits.stream().noneMatch(each::holds))
        .map(GroupRun::client)
        .toList();
  }

  /** Returns whether a run has started since a pending exit was granted, and has not ended one. */
  static boolean isSuccessor(GroupRun run, Update update) {
    return update.permits().stream().anyMatch(each -> each.used() && run.startedAfter(each))
        && !update.credited().contains(run.client());
  }

  List<GroupRun> successors() {
    return group.select(each -> isSuccessor(each, update));
  }

  /** A broken process stays so until it passes or ends, so that a correction begins with it. */
  private List<String> broken(Target target) {
    return group.runs().stream()
        .filter(each -> each.isRunning() && (group.objection() != null || !each.mayPass(target)))
        .filter(each ->
            update.broken().contains(each.client())
                || (group.isUser(each) && !failure(each).isEmpty())
                || (isSuccessor(each, update)
                    && (!failure(each).isEmpty() || (each.isAvailable() && group.isInDoubt()))))
        .map(GroupRun::client)
        .toList();
  }

  /** Returns how a running process fails; empty if it does not, or may still be warming up. */
  private Reason failure(GroupRun run) {
    Long unreadyMillis = run.run().health().unreadyMillis();
    if (run.uptake().result() == Uptake.Result.REJECTED) {
      return ReasonKind.REJECTED.of(run.run().name());
    } else if (run.uptake().result() == Uptake.Result.OUTDATED) {
      return ReasonKind.SUCCESSOR_OUTDATED.of(run.run().name());
    } else if (unreadyMillis != null) {
      boolean warmsUp =
          run.run().phase() == Run.Phase.STARTING
              && clock.ageMillis(unreadyMillis) < TrialTimes.UNREADY_START_MILLIS;
      return warmsUp ? Reason.NONE : ReasonKind.UNHEALTHY.of(run.run().name());
    } else if (run.failure().isEmpty() && run.isReady() && !run.serves()) {
      return ReasonKind.FAILS_MOST.of(run.run().name());
    }
    return run.failure();
  }

  /**
   * Returns the exits that have no successor. One is pending again while a process that has passed
   * is clearly worse than before the change, because it may still count as available.
   */
  int pending() {
    return Math.max(update.pending().size(), worseUsers().size());
  }

  private List<GroupRun> worseUsers() {
    return group.select(each -> group.isUser(each) && !each.failure().isEmpty());
  }

  /** Returns a statement for each pending exit whose successor fails, is lost or is overdue. */
  List<Reason> failures() {
    boolean isLost = successors().stream().anyMatch(Ledger::isLost);
    // A lost canary has used up its seat, so its replacement starts without the change.
    List<GroupRun> up =
        successors().stream()
            .filter(each -> each.isRunning() && !(isLost && lacksGoal(each)))
            .toList();
    List<Reason> failures = new ArrayList<>();
    Stream.concat(up.stream(), worseUsers().stream())
        .distinct()
        .map(this::failure)
        .filter(each -> !each.isEmpty())
        .forEach(failures::add);
    List<Permit> exits = update.pending();
    int open = exits.size() - failures.size();
    for (int i = 0; i < open; i++) {
      Permit exit = exits.get(i);
      if (group.objection() != null && group.objection().kind().isLasting()) {
        failures.add(group.objection().reason());
      } else if (isLost && i < exits.size() - up.size()) {
        failures.add(ReasonKind.SUCCESSOR_LOST.of(exit.name()));
      } else if (clock.ageMillis(exit.millis()) >= OVERDUE_MILLIS) {
        failures.add(ReasonKind.SUCCESSOR_OVERDUE.of(exit.name(), OVERDUE_MILLIS / 60_000));
      }
    }
    return failures;
  }

  private boolean lacksGoal(GroupRun run) {
    Goal goal = update.goal();
    Uptake.Result result = run.uptake().result();
    return goal != null
        && (result == Uptake.Result.CURRENT || result == Uptake.Result.OUTDATED)
        && !run.uptake().isUpdated(goal.target());
  }

  /** A job that has reported its start and then ended is no lost successor. */
  private static boolean isLost(GroupRun each) {
    Run run = each.run();
    return !each.isRunning()
        && (each.uptake().result() == Uptake.Result.REJECTED
            || (each.presence() == GroupRun.Presence.GONE
                && (run.consent() != null || run.owesFirstReport())));
  }

  /** Returns whether a process has passed with the group's goal. */
  boolean hasPassed() {
    return group.goal() != null && update.passedRevision() == group.goal().target().revision();
  }

  /** Returns whether a change is being tried, and no process has passed with it yet. */
  boolean isUnproven() {
    return update.goal() != null
        && update.goal().target().spreadsChange()
        && (pending() > 0 || !update.permits().isEmpty())
        && !hasPassed();
  }

  /** Returns whether the permits are a canary's, whose rollout acts on a failure by itself. */
  boolean isLeftToRollout() {
    return update.goal() != null
        && update.goal().target().is(Purpose.CANARY)
        && group.reading().isInTrial()
        && update.permits().stream()
            .allMatch(each -> clock.ageMillis(each.millis()) < OVERDUE_MILLIS);
  }

  /** Takes the application as it is: nothing is pending, and this many should serve. */
  Ledger accepting(int size) {
    List<String> broken =
        group.runs().stream()
            .filter(each -> each.isRunning() && !each.isAvailable())
            .map(GroupRun::client)
            .filter(update.broken()::contains)
            .toList();
    return new Ledger(
        new Group(group.record(), group.reading(), group.runs(), List.of(), null, null, null),
        new Update(size, null, List.of(), List.of(), broken, update.passedRevision()),
        clock);
  }
}
