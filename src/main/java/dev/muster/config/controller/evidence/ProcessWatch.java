package dev.muster.config.controller.evidence;

import dev.muster.config.controller.evidence.Member.Condition;
import dev.muster.config.controller.evidence.Member.Use;
import dev.muster.config.rollout.Cohort;
import dev.muster.config.rollout.Retest;
import dev.muster.config.rollout.Retest.Cause;
import dev.muster.config.rollout.RolloutPlan;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Follows the processes of one cohort from round to round, for what no single state shows: how long
 * each has been well, and how it has started and ended. The signals build on that.
 */
public final class ProcessWatch {
  /** How long a selected process may take to fetch and confirm the change. */
  public static final long CONFIRM_MILLIS = 30_000;

  private static final long START_MILLIS_MIN = 60_000;
  public static final long START_MILLIS_MAX = 300_000;

  /** How long a new process may be unready while it fails its requests. */
  private static final long FAILING_START_MILLIS = 20_000;

  /** A record can still say "ended" for a moment after a restart under the same name. */
  private static final long RECORD_DELAY_MILLIS = 10_000;

  /**
   * Spring Cloud registers an instance as healthy before the last steps of its start, which can
   * still fail.
   */
  private static final long REGISTERED_MILLIS_MIN = 5_000;

  private final Cohort cohort;
  private final Map<String, Life> lives = new HashMap<>();

  private final Turnover turnover;
  private final EvidenceRules rules;
  private final ToLongFunction<Member> runs;
  private final Predicate<Member> failsRequests;
  private Set<String> items = Set.of();
  private List<Member> busy = List.of();
  private boolean wasQueued;
  private boolean hasPassed;
  private @Nullable Retest retest;
  private boolean registers;

  /** Whether a process from before the trial runs without an instance. */
  private boolean hasWorkers;

  private boolean needsStart;
  private boolean isExcused;

  private long phaseMillis;
  private long idleMillis;
  private long emptyMillis;

  /** How long no process has been up, even with the change of another rollout. */
  private long downMillis;

  /** Whether a process of the cohort is expected again although none runs, as in a restart. */
  private boolean returns;

  /** One life of a process. */
  private static final class Life {
    Member last;
    final boolean isNew;

    /** Whether it started during the trial, even if an earlier leader saw that. */
    final boolean isYoung;

    final boolean startedWithChange;
    Standing standing = Standing.OTHER;
    boolean isUp;
    boolean isGone;
    boolean isUnreachable;
    boolean hadChange;
    boolean isAskedToExit;

    /** Whether its start has been counted as failed, or belongs to an earlier phase. */
    boolean isStartCounted;

    long ageMillis;
    long waitedMillis;
    long registeredMillis;
    long wellMillis;
    long onsetMillis;
    long stepMillis;
    long run;

    Life(Member first, boolean isNew, boolean isRestart) {
      this.last = first;
      this.isNew = isNew;
      this.startedWithChange =
          first.isCanary() && (isRestart || first.exposure().startMillis() != null);
      this.isYoung = isNew || (startedWithChange && !first.traits().ranBefore());
      this.isUp =
          !startedWithChange
              && first.exposure().startMillis() == null
              && (!isNew || first.isCanary());
    }

    Observed as(Standing current) {
      return new Observed(last, current, wellMillis, onsetMillis, isYoung, isUnreachable);
    }
  }

  /**
   * Starts to watch a cohort.
   *
   * @param registers whether its processes are known to register
   * @param isExcused whether it has appeared after the step's time was over
   * @param runs returns a number that grows when a process restarts under its name; 0 if unknown
   * @param failsRequests tells whether many of a process's latest requests have failed or hang
   */
  public ProcessWatch(
      Trial trial,
      EvidenceRules rules,
      Cohort cohort,
      boolean registers,
      boolean isExcused,
      ToLongFunction<Member> runs,
      Predicate<Member> failsRequests) {
    this.turnover = new Turnover(rules);
    this.rules = rules;
    this.needsStart = trial.needsStart(cohort);
    this.runs = runs;
    this.failsRequests = failsRequests;
    this.cohort = cohort;
    this.registers = registers;
    this.isExcused = isExcused;
  }

  public boolean needsStart() {
    return needsStart;
  }

  public void startStep() {
    hasPassed = false;
    resetTime();
  }

  /**
   * Notes that a canary has lasted the step. While other applications catch up, a failure is still
   * retested, but does not cost the whole step again.
   */
  public void markPassed() {
    hasPassed = true;
  }

  public Stream<String> passedClients() {
    return hasPassed && (retest == null || !retest.awaitsResult())
        ? lives.keySet().stream()
        : Stream.empty();
  }

  private void resetTime() {
    isExcused = false;
    idleMillis = 0;
    lives.values().forEach(life -> life.stepMillis = 0);
  }

  /** Each phase of a retest is judged by what happens within it. */
  private void startPhase(Retest next) {
    retest = next;
    phaseMillis = 0;
    turnover.startPhase(next);
    lives.values().forEach(life -> life.isStartCounted |= life.startedWithChange);
    if (next.awaitsResult()) {
      resetTime();
    }
  }

  /**
   * Takes the members of one round, and returns null if the cohort does not run.
   *
   * @param isBusy selects the clients of other rollouts, whose failures say nothing about this one
   * @param isFirst whether this is the trial's first round, in which no process is new
   * @param isDue whether the step's time is over
   */
  public @Nullable CohortFindings observe(
      Trial trial,
      List<Member> members,
      Predicate<String> isBusy,
      long elapsedMillis,
      boolean isFirst,
      boolean isDue) {
    Retest current = trial.retest(cohort);
    if (current != null && !current.equals(retest)) {
      startPhase(current);
    }
    phaseMillis += elapsedMillis;
    turnover.startRound(elapsedMillis);
    // A client that reads once is seen to end when its instance goes.
    registers |=
        members.stream()
            .anyMatch(each -> each.isRegistered() || (each.readsOnce() && each.isEnded()));
    hasWorkers |=
        isFirst
            && members.stream()
                .anyMatch(
                    each ->
                        each.traits().ranBefore()
                            && !each.isEnded()
                            && each.condition() == Condition.UNREGISTERED);
    List<Life> running = new ArrayList<>();
    List<Life> ended = new ArrayList<>();
    Set<String> missing = new HashSet<>(lives.keySet());
    Set<String> wereBusy = busy.stream().map(Member::client).collect(Collectors.toSet());
    busy = members.stream().filter(each -> isBusy.test(each.client()) && !each.isEnded()).toList();
    for (Member member : members) {
      missing.remove(member.client());
      items = member.items();
      if (isBusy.test(member.client())) {
        lives.remove(member.client());
        returns = true;
        continue;
      }
      Life life = life(member, isFirst || wereBusy.contains(member.client()));
      if (life.isGone) {
        continue;
      }
      if (life.isUp && (member.isEnded() || (life.last.isRegistered() && !member.isRegistered()))) {
        ended.add(life);
        continue;
      }
      advance(life, member, trial, elapsedMillis);
      boolean hasReported = member.use() == Use.APPLIED && !member.isEnded();
      if (life.isUp || member.isRegistered() || hasReported || life.standing == Standing.STARTING) {
        running.add(life);
      }
    }
    // A process that reports its profiles late only moves to another cohort.
    missing.stream()
        .map(lives::remove)
        .filter(life -> !life.isGone && life.isUp && life.last.isRegistered())
        .forEach(ended::add);
    // The end of a process without the change explains the exits of canaries, so it comes last.
    ended.sort(Comparator.comparing(life -> !life.hadChange));
    ended.forEach(life -> end(life, isTakenOver(life, running)));
    return summarize(trial.plan(), running, elapsedMillis, isDue);
  }

  /**
   * Returns whether another process has got its instance, which it therefore never deregistered.
   */
  private static boolean isTakenOver(Life life, List<Life> running) {
    return life.last.instances().stream()
        .anyMatch(
            own ->
                running.stream()
                    .flatMap(other -> other.last.instances().stream())
                    .anyMatch(
                        each ->
                            each.id().equals(own.id())
                                && each.createdRevision() == own.createdRevision()));
  }

  /** The step's duration says how long a start may take. A plan that names the service is exact. */
  private long startMillisMax(RolloutPlan plan) {
    long floor = cohort.application().equals(plan.service()) ? 0 : START_MILLIS_MIN;
    return plan.stepMillis() == 0
        ? START_MILLIS_MAX
        : Math.max(floor, Math.min(plan.stepMillis(), START_MILLIS_MAX));
  }

  /** Returns a member's life, which is a new one if it has started again under the same name. */
  private Life life(Member member, boolean isFirst) {
    Life known = lives.get(member.client());
    long run = runs.applyAsLong(member);
    boolean isNewRun =
        known != null
            && known.isUp
            && known.last.isRegistered() == member.isRegistered()
            && known.run != 0
            && run > known.run;
    if (known != null && !isNewRun && !hasRestarted(known, member)) {
      known.run = run;
      if (known.isGone && member.isEnded()) {
        known.last = member;
      }
      return known;
    }
    // Other restarts may be mere refreshes of the configuration, or are what the rollout asked for.
    if (known != null && !known.isGone && (isNewRun || known.last.isLeaseExpired())) {
      end(known, member.isRegistered());
    }
    Life life = new Life(member, !isFirst, known != null);
    life.run = run;
    Long start = member.exposure().startMillis();
    life.isGone = member.isEnded() && (start == null || member.use().isInUse());
    life.isStartCounted =
        isFirst && retest != null && start != null && start < retest.sinceMillis();
    lives.put(member.client(), life);
    return life;
  }

  private static boolean hasRestarted(Life known, Member member) {
    Member last = known.last;
    boolean tookSeat =
        member.exposure().startMillis() != null
            && !member.exposure().startMillis().equals(last.exposure().startMillis());
    boolean hasReadAgain = member.readsOnce() && last.use().isInUse() && member.use() == Use.NONE;
    boolean isBack =
        known.isGone && (last.isEnded() || (last.isRegistered() && member.isRegistered()));
    return tookSeat || (!member.isEnded() && (hasReadAgain || isBack));
  }

  private void end(Life life, boolean leftInstance) {
    Member last = life.last;
    life.isGone = true;
    returns = needsStart || last.isRegistered() || !life.hadChange;
    if (!life.hadChange) {
      turnover.departed(
          life.isNew,
          life.ageMillis,
          !registers && lives.values().stream().allMatch(each -> each.isNew || each.isGone));
    } else if (last.isCanary()
        && !last.exposure().hasNewerChange()
        && life.standing != Standing.UNWELL) {
      if (life.standing == Standing.FAILED
          || (life.standing != Standing.LEAVING && (leftInstance || last.isLeaseExpired()))) {
        turnover.lost(Cause.DIED, life.as(Standing.LOST));
      } else if (last.use() == Use.NEEDS_RESTART || last.keepsChange() || life.isAskedToExit) {
        turnover.restarted();
      } else if (life.isYoung || !rules.needsProof()) {
        turnover.lost(Cause.EXITED, life.as(Standing.LOST));
      } else {
        turnover.retired(life.onsetMillis);
      }
    }
  }

  private void advance(Life life, Member member, Trial trial, long elapsedMillis) {
    Standing before = life.standing;
    boolean wasSeen = life.last != member;
    boolean wasRegistered = wasSeen && life.last.isRegistered();
    boolean isSameContent = member.isCanary() == life.last.isCanary();
    life.last = member;
    life.hadChange |= member.use() != Use.NONE;
    // Muster also restarts a canary that is unwell, for which the change may be the cure.
    needsStart |=
        member.isCanary() && member.use() == Use.NEEDS_RESTART && trial.restarts().manages(member);
    life.isAskedToExit = trial.restarts().hasAskedToExit(member);
    boolean seemsUp = !life.isUp && hasComeUp(life);
    life.registeredMillis = seemsUp && wasRegistered ? life.registeredMillis + elapsedMillis : 0;
    boolean mayStillFail =
        life.startedWithChange
            && life.isNew
            && member.use() == Use.RECEIVED
            && member.isRegistered()
            && life.registeredMillis < REGISTERED_MILLIS_MIN;
    if (seemsUp && !mayStillFail) {
      life.isUp = true;
      life.waitedMillis = 0;
      boolean withChange = life.startedWithChange && member.isCanary();
      if (!withChange || life.isNew || !life.isStartCounted) {
        turnover.started(withChange);
      }
    }
    life.standing =
        life.isUp ? standing(life, elapsedMillis) : starting(life, trial, seemsUp, elapsedMillis);
    boolean staysWell = isSameContent && before == life.standing && life.as(life.standing).isWell();
    life.wellMillis = staysWell ? life.wellMillis + elapsedMillis : 0;
    life.ageMillis += life.isUp && wasSeen ? elapsedMillis : 0;
    if (staysWell) {
      // A new process may have been on its way out since before it was selected.
      long usedMillis = life.isYoung ? life.ageMillis : member.exposure().millis();
      life.onsetMillis =
          Math.min(
              usedMillis,
              Math.max(rules.onsetMillisMax(usedMillis, hasPassed), 2 * START_MILLIS_MIN));
    }
  }

  /**
   * A report shows that a worker has started. Any other process must register, since one that never
   * becomes ready, as with a wrong database password, still reports.
   */
  private boolean hasComeUp(Life life) {
    Member member = life.last;
    Use use = member.use();
    boolean needsReport = life.startedWithChange && (member.isCanary() || !member.isRegistered());
    boolean isConfirmed = !needsReport || use.isInUse() || use == Use.NEEDS_RESTART;
    if (retest != null && member.condition() == Condition.UNREPORTED) {
      return false; // It may be dead already, which is no recovery.
    }
    return member.isRegistered()
        ? isConfirmed && !member.isCritical() && !member.isLeaseExpired()
        : (isConfirmed && !registers)
            || (hasWorkers && (use == Use.APPLIED || use == Use.OVERRIDDEN));
  }

  private Standing starting(Life life, Trial trial, boolean seemsUp, long elapsedMillis) {
    Member member = life.last;
    life.waitedMillis += life.standing == Standing.STARTING && !seemsUp ? elapsedMillis : 0;
    boolean hasFailed =
        member.use() == Use.REJECTED
            || (!seemsUp && isOverdue(life, trial))
            || (member.isEnded()
                && !member.readsOnce()
                && life.waitedMillis >= RECORD_DELAY_MILLIS);
    if (hasFailed && !life.isStartCounted) {
      life.isStartCounted = true;
      if (!life.startedWithChange) {
        turnover.failedToStartWithoutChange();
        returns = true;
      } else if (!member.exposure().hasNewerChange()) {
        turnover.failedToStart(life.as(Standing.LOST), life.waitedMillis);
      }
    }
    return life.isStartCounted ? Standing.UNWELL : Standing.STARTING;
  }

  /**
   * A step waits for Muster's own restarts, so its duration does not limit their starts, unless the
   * process is already known to be critical. An unready process that gets requests all the same,
   * and fails them, has no time to warm up.
   */
  private boolean isOverdue(Life life, Trial trial) {
    if (life.last.vitals().criticalMillis() >= FAILING_START_MILLIS
        && trial.judgesRequests()
        && failsRequests.test(life.last)) {
      return true;
    }
    boolean mayBeSlow =
        trial.restarts().progress(cohort) != null && life.last.condition() != Condition.CRITICAL;
    return life.waitedMillis >= (mayBeSlow ? START_MILLIS_MAX : startMillisMax(trial.plan()));
  }

  private static Standing standing(Life life, long elapsedMillis) {
    Member member = life.last;
    Condition condition = member.condition();
    boolean mayFail =
        member.isCanary() && member.use() != Use.NONE && !member.exposure().hasNewerChange();
    if (condition == Condition.DRAINED) {
      return Standing.LEAVING;
    } else if (mayFail && condition.compareTo(Condition.SETTLING) >= 0) {
      return condition == Condition.SETTLING ? Standing.SETTLING : Standing.FAILED;
    } else if (condition.compareTo(Condition.HEALTHY) > 0
        || (member.isCanary() && member.use() == Use.REJECTED)) {
      return Standing.UNWELL;
    } else if (!member.isCanary()) {
      life.waitedMillis = 0;
      return Standing.OTHER;
    } else if (member.use().isInUse()) {
      return Standing.TRYING;
    } else if (member.use() == Use.NEEDS_RESTART || member.readsOnce()) {
      return Standing.NEEDS_RESTART;
    }
    life.waitedMillis += elapsedMillis;
    life.isUnreachable |= member.use() == Use.NONE && life.waitedMillis >= CONFIRM_MILLIS;
    return life.waitedMillis < CONFIRM_MILLIS ? Standing.AWAITED : Standing.SILENT;
  }

  private @Nullable CohortFindings summarize(
      RolloutPlan plan, List<Life> running, long elapsedMillis, boolean isDue) {

    boolean isSettling = running.stream().anyMatch(life -> life.standing == Standing.SETTLING);
    long healthyMillis = hasPassed ? plan.stepMillis() : 0;
    idleMillis = wasQueued ? 0 : idleMillis + elapsedMillis;
    for (Life life : running) {
      needsStart |=
          life.standing == Standing.NEEDS_RESTART
              || life.last.readsOnce()
              || life.last.keepsChange();
      idleMillis = life.last.isCanary() && life.standing.isActive() ? 0 : idleMillis;
      if (life.standing == Standing.TRYING) {
        life.stepMillis += isSettling ? 0 : elapsedMillis;
        healthyMillis = Math.max(healthyMillis, life.stepMillis);
      }
    }
    List<Observed> processes = running.stream().map(life -> life.as(life.standing)).toList();
    boolean isBusyUp =
        busy.stream()
            .anyMatch(
                each -> registers ? each.isRegistered() : each.condition() != Condition.UNREPORTED);
    if (isBusyUp && downMillis > 0) {
      turnover.started(false);
    }
    Turnover.Summary summary = turnover.finishRound(processes, idleMillis);
    downMillis =
        processes.stream().anyMatch(Observed::isWell) || isBusyUp ? 0 : downMillis + elapsedMillis;
    boolean triesToStart =
        lives.values().stream().anyMatch(life -> !life.isUp && !life.last.isEnded());
    emptyMillis =
        running.isEmpty() && busy.isEmpty() && !triesToStart ? emptyMillis + elapsedMillis : 0;
    if (running.isEmpty()
        && summary.losses().isEmpty()
        && (retest == null || !retest.awaitsResult())
        && (!returns || emptyMillis >= startMillisMax(plan))) {
      isExcused |= isDue;
      return null;
    }

    var findings =
        new CohortFindings(
            cohort,
            items,
            processes,
            downMillis < START_MILLIS_MIN ? busy : List.of(),
            summary,
            phaseMillis,
            healthyMillis,
            idleMillis,
            needsStart,
            isExcused
                || (summary.unrelated().contains(Cause.EXITED)
                    && (!registers || plan.checks().publishesUntried())));
    wasQueued = findings.isQueued();
    return findings;
  }
}
