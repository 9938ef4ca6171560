package dev.muster.config.controller;

import dev.muster.config.controller.Failure.Cause;
import dev.muster.config.controller.Findings.CohortFindings;
import dev.muster.config.controller.Findings.Observed;
import dev.muster.config.controller.Findings.Standing;
import dev.muster.config.controller.Member.Condition;
import dev.muster.config.controller.Member.Use;
import dev.muster.config.rollout.Cohort;
import dev.muster.config.rollout.RolloutPlan;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Follows the processes of one cohort from round to round, for what no single state shows: how long
 * the canaries have been healthy, and in which way a process has left.
 */
final class CohortWatch {
  /** How long a selected process may take to fetch and confirm the change. */
  static final long CONFIRM_MILLIS = 30_000;

  private static final long START_MILLIS_MIN = 60_000;
  private static final long START_MILLIS_MAX = 300_000;

  /** A record can still say "ended" for a moment after a restart under the same name. */
  private static final long RECORD_DELAY_MILLIS = 10_000;

  /** A canary that leaves within this time of getting the change may have left because of it. */
  private static final long EARLY_EXIT_MILLIS = 60_000;

  /** So many early exits are no coincidence. */
  private static final int EXITS_MAX = 3;

  private final Cohort cohort;
  private final Map<String, Track> tracks = new HashMap<>();

  /** The failures of processes that no longer show them, by client. */
  private final Map<String, Failure> failures = new TreeMap<>();

  private Set<String> items = Set.of();
  private boolean registers;
  private boolean needsStart;

  /** Whether a process of the cohort is expected again although none runs, as in a restart. */
  private boolean returns;

  private long emptyMillis;
  private Step step = new Step();

  /** The part of the watch that each step starts anew. */
  private static final class Step {
    long healthyMillis;
    long idleMillis;
    boolean isExcused;
    int arrivals;
    boolean othersLeft;
    final List<Track> earlyExits = new ArrayList<>();
    long losingMillis;
  }

  /** One life of a process. */
  private static final class Track {
    Member last;
    final boolean isNew;
    Standing standing = Standing.OTHER;
    boolean isUp;
    boolean isGone;
    boolean isUnreachable;
    boolean replacesExit;
    long waitedMillis;
    long tryingMillis;

    Track(Member first, boolean isNew) {
      this.last = first;
      this.isNew = isNew;
    }
  }

  /**
   * Starts to watch a cohort.
   *
   * @param registers whether its processes are known to register
   * @param isExcused whether it has appeared after the step's time was over
   */
  CohortWatch(Cohort cohort, boolean registers, boolean isExcused) {
    this.cohort = cohort;
    this.registers = registers;
    this.step.isExcused = isExcused;
  }

  void startStep() {
    step = new Step();
  }

  /**
   * Takes the members of one round.
   *
   * @param isFirst whether this is the trial's first round, in which no process is new
   * @param isDue whether the step's time is over
   * @param found receives the failures
   * @return null if the cohort does not run
   */
  @Nullable CohortFindings observe(
      List<Member> members,
      RolloutPlan plan,
      long elapsedMillis,
      boolean isFirst,
      boolean isDue,
      List<Failure> found) {
    registers |= members.stream().anyMatch(Member::isRegistered);
    long startMillisMax = startMillisMax(plan);
    List<Observed> running = new ArrayList<>();
    Set<String> missing = new HashSet<>(tracks.keySet());
    for (Member member : members) {
      missing.remove(member.client());
      items = member.items();
      Track track = track(member, isFirst);
      if (!track.isGone && hasLeft(track, member)) {
        leave(track);
      } else if (!track.isGone) {
        track.last = member;
        track.standing = standing(track, startMillisMax, elapsedMillis, found);
        running.add(
            new Observed(
                member, track.standing, track.tryingMillis, track.isNew, track.isUnreachable));
      }
    }
    for (String client : missing) {
      Track track = Objects.requireNonNull(tracks.remove(client));
      // A process that reports its profiles late only moves to another cohort.
      if (!track.isGone && track.standing != Standing.STARTING) {
        leave(track);
      }
    }
    boolean isLosing = checkExits(running, startMillisMax, elapsedMillis);
    found.addAll(failures.values());
    return summarize(running, isLosing, elapsedMillis, isDue, startMillisMax);
  }

  /** The step's duration says how long a start may take. A plan that names the service is exact. */
  private long startMillisMax(RolloutPlan plan) {
    long floor = cohort.application().equals(plan.service()) ? 0 : START_MILLIS_MIN;
    return plan.stepMillis() == 0
        ? START_MILLIS_MAX
        : Math.max(floor, Math.min(plan.stepMillis(), START_MILLIS_MAX));
  }

  /** Returns a member's track, which is a new one if it has started again under the same name. */
  private Track track(Member member, boolean isFirst) {
    Track known = tracks.get(member.client());
    boolean tookSeat =
        member.startMillis() != null
            && (known == null || !member.startMillis().equals(known.last.startMillis()));
    boolean isBack =
        known != null
            && known.isGone
            && !member.isEnded()
            && (known.last.isEnded() || (known.last.isRegistered() && member.isRegistered()));
    if (known != null && !tookSeat && !isBack) {
      if (known.isGone && member.isEnded()) {
        known.last = member;
      }
      return known;
    }
    Track track = new Track(member, !isFirst);
    track.isGone = member.isEnded() && (member.startMillis() == null || member.use().isInUse());
    if (!isFirst && !track.isGone && (known == null || known.isGone)) {
      step.arrivals++;
    }
    tracks.put(member.client(), track);
    return track;
  }

  private static boolean hasLeft(Track track, Member member) {
    boolean isStarting = member.startMillis() != null && !track.isUp;
    return !isStarting
        && (member.isEnded() || (track.last.isRegistered() && !member.isRegistered()));
  }

  /** Sorts a departure into a death, an early exit of a canary, or nothing of note. */
  private void leave(Track track) {
    Member last = track.last;
    track.isGone = true;
    returns = needsStart || last.isRegistered();
    boolean isSuspect = track.standing == Standing.SETTLING || track.standing == Standing.FAILED;
    if (isSuspect && last.isLeaseExpired()) {
      failures.put(last.client(), Failure.of(Cause.DIED, last));
    } else if (track.standing == Standing.FAILED && last.use() != Use.REJECTED) {
      failures.putIfAbsent(last.client(), Failure.of(Cause.UNHEALTHY, last));
    } else if (!last.isCanary()) {
      step.othersLeft = true;
    } else if (last.use().isInUse() && track.tryingMillis <= EARLY_EXIT_MILLIS) {
      step.earlyExits.add(track);
    }
  }

  private Standing standing(
      Track track, long startMillisMax, long elapsedMillis, List<Failure> found) {
    Member member = track.last;
    Condition condition = member.condition();
    if (!member.isCanary()) {
      track.waitedMillis = 0;
      track.tryingMillis = 0;
      return condition == Condition.DRAINED ? Standing.LEAVING : Standing.OTHER;
    }
    track.replacesExit |= track.standing == Standing.OTHER && !step.earlyExits.isEmpty();
    if (member.use() == Use.REJECTED) {
      return Standing.FAILED;
    }
    track.isUp |= member.startMillis() == null || isUp(member);
    if (!track.isUp) {
      boolean wasStarting =
          track.standing == Standing.STARTING || track.standing == Standing.FAILED;
      track.waitedMillis += wasStarting ? elapsedMillis : 0;
      if (track.waitedMillis
          < (member.isEnded() && !member.readsOnce()
              ? Math.min(RECORD_DELAY_MILLIS, startMillisMax)
              : startMillisMax)) {
        return Standing.STARTING;
      }
      failures.put(
          member.client(),
          Failure.of(member.isRegistered() ? Cause.UNHEALTHY : Cause.NOT_STARTED, member));
      return Standing.FAILED;
    }
    if (condition == Condition.DRAINED) {
      return Standing.LEAVING;
    } else if (member.use() != Use.NONE && condition == Condition.CRITICAL) {
      found.add(Failure.of(member.isLeaseExpired() ? Cause.DIED : Cause.UNHEALTHY, member));
      return Standing.FAILED;
    } else if (member.use() != Use.NONE && condition == Condition.SETTLING) {
      return Standing.SETTLING;
    } else if (member.use().isInUse()) {
      track.tryingMillis += track.standing == Standing.TRYING ? elapsedMillis : 0;
      return Standing.TRYING;
    } else if (member.use() == Use.NEEDS_RESTART) {
      track.tryingMillis += track.standing == Standing.NEEDS_RESTART ? elapsedMillis : 0;
      return Standing.NEEDS_RESTART;
    } else if (member.readsOnce()) {
      return Standing.NEEDS_RESTART;
    }
    track.waitedMillis += elapsedMillis;
    track.isUnreachable |= member.use() == Use.NONE && track.waitedMillis >= CONFIRM_MILLIS;
    return track.waitedMillis < CONFIRM_MILLIS ? Standing.AWAITED : Standing.SILENT;
  }

  /** Returns whether a process that started with the change has come up. */
  private boolean isUp(Member member) {
    if (member.isRegistered()) {
      boolean isWell =
          member.condition() == Condition.HEALTHY || member.condition() == Condition.DRAINED;
      return isWell && member.use() != Use.NONE && member.use() != Use.UNCONFIRMED;
    }
    // A report shows that it has started. Otherwise only a registration can, if there will be one.
    return member.use() == Use.APPLIED
        || (!registers && (member.use() == Use.RECEIVED || member.use() == Use.NEEDS_RESTART));
  }

  /**
   * An orderly exit is no failure, but a value can cause one. That shows when only canaries exit,
   * and either nothing takes their place or their successors exit too.
   *
   * @return whether the exits are suspicious, and new processes may still explain them
   */
  private boolean checkExits(List<Observed> running, long startMillisMax, long elapsedMillis) {
    List<Track> exits = step.earlyExits;
    int unreplaced = exits.size() - step.arrivals;
    boolean onlyCanariesLeave =
        !step.othersLeft && running.stream().anyMatch(each -> !each.isNew());
    boolean isLosing =
        onlyCanariesLeave
            && unreplaced
                >= (exits.stream().anyMatch(each -> each.replacesExit) ? EXITS_MAX - 1 : EXITS_MAX);
    boolean isLooping =
        onlyCanariesLeave && exits.stream().filter(each -> each.isNew).count() >= EXITS_MAX;
    step.losingMillis = isLosing ? step.losingMillis + elapsedMillis : 0;
    if (isLooping
        || (isLosing && step.losingMillis >= Math.max(START_MILLIS_MIN, startMillisMax))) {
      exits.forEach(each -> failures.put(each.last.client(), Failure.of(Cause.EXITED, each.last)));
      exits.clear();
      return false;
    }
    return isLosing;
  }

  private @Nullable CohortFindings summarize(
      List<Observed> running,
      boolean isLosing,
      long elapsedMillis,
      boolean isDue,
      long startMillisMax) {
    emptyMillis = running.isEmpty() ? emptyMillis + elapsedMillis : 0;
    if (running.isEmpty() && (!returns || emptyMillis >= startMillisMax)) {
      step.isExcused |= isDue;
      return null;
    }
    Set<Standing> standings = EnumSet.noneOf(Standing.class);
    running.forEach(each -> standings.add(each.standing()));
    needsStart |=
        standings.contains(Standing.NEEDS_RESTART)
            || running.stream().anyMatch(each -> each.member().readsOnce());
    boolean isInDoubt = isLosing || standings.contains(Standing.SETTLING);
    step.healthyMillis += standings.contains(Standing.TRYING) && !isInDoubt ? elapsedMillis : 0;
    step.idleMillis =
        standings.stream().anyMatch(Standing::isActive) ? 0 : step.idleMillis + elapsedMillis;
    return new CohortFindings(
        cohort,
        items,
        running,
        step.healthyMillis,
        step.idleMillis,
        needsStart,
        step.isExcused,
        isLosing);
  }

  boolean hasPassed(long stepMillis) {
    return step.healthyMillis >= stepMillis;
  }
}
