package dev.muster.supervision.controller.evidence;

import dev.muster.config.application.process.ProcessRecord.Kind;
import dev.muster.config.rollout.Cohort;
import dev.muster.config.rollout.Retest;
import dev.muster.config.rollout.Retest.Cause;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.supervision.controller.evidence.Member.Condition;
import dev.muster.supervision.controller.evidence.Participant.Stage;
import dev.muster.supervision.run.RecentRequests;
import dev.muster.supervision.run.Run;
import dev.muster.supervision.run.RunHistory;
import dev.muster.supervision.run.RunHistory.Ending;
import dev.muster.supervision.run.Use;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Follows the part that each of a cohort's runs has in a trial: whether it has come up with the
 * change, how long it has been well with it, and what its end says about it. The {@link RunHistory}
 * tells how a run has ended. The signals build on both.
 */
public final class ProcessWatch {
  private final Cohort cohort;
  private final Map<String, Participant> participants = new HashMap<>();

  private final Turnover turnover;
  private final EvidenceRules rules;
  private final RunHistory history;
  private final RecentRequests requests;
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
  private long verdictMillis;
  private long emptyMillis;

  /** How long no process has been up, even with the change of another rollout. */
  private long downMillis;

  /** Whether a process of the cohort is expected again although none runs, as in a restart. */
  private boolean returns;

  /**
   * Starts to watch a cohort.
   *
   * @param registers whether its processes are known to register
   * @param isExcused whether it has appeared after the step's time was over
   */
  public ProcessWatch(
      Trial trial,
      EvidenceRules rules,
      Cohort cohort,
      boolean registers,
      boolean isExcused,
      RecentRequests requests) {
    this.turnover = new Turnover(rules);
    this.rules = rules;
    this.needsStart = trial.needsStart(cohort);
    this.history = new RunHistory(requests::countedSinceMillis);
    this.requests = requests;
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
        ? participants.keySet().stream()
        : Stream.empty();
  }

  private void resetTime() {
    isExcused = false;
    idleMillis = 0;
    participants.values().forEach(participant -> participant.stepMillis = 0);
  }

  /** Each phase of a retest is judged by what happens within it. */
  private void startPhase(Retest next) {
    retest = next;
    phaseMillis = 0;
    turnover.startPhase(next);
    participants
        .values()
        .forEach(participant -> participant.isStartCounted |= participant.startedWithChange);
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
    history.observe(members.stream().map(Member::run).toList(), Run::isReady, elapsedMillis);
    // A client that reads once is seen to end when its instance goes.
    registers |=
        members.stream()
            .anyMatch(each -> each.isRegistered() || (each.readsOnce() && each.isEnded()));
    hasWorkers |=
        isFirst
            && members.stream()
                .anyMatch(each ->
                    each.ranBefore()
                        && !each.isEnded()
                        && each.condition() == Condition.UNREGISTERED);

    List<Participant> running = new ArrayList<>();
    List<Participant> ended = new ArrayList<>();
    Set<String> missing = new HashSet<>(participants.keySet());
    Set<String> wereBusy = busy.stream().map(Member::client).collect(Collectors.toSet());
    busy = members.stream().filter(each -> isBusy.test(each.client()) && !each.isEnded()).toList();
    for (Member member : members) {
      missing.remove(member.client());
      items = member.items();
      if (isBusy.test(member.client())) {
        participants.remove(member.client());
        returns = true;
        continue;
      }
      Participant participant = participant(member, isFirst || wereBusy.contains(member.client()));
      if (participant.stage == Stage.GONE) {
        continue;
      }
      if (participant.isUp() && participant.entry.ending() != null) {
        ended.add(participant);
        continue;
      }
      advance(participant, member, trial, elapsedMillis);
      boolean hasReported = member.use() == Use.APPLIED && !member.isEnded();
      if (participant.isUp()
          || member.isRegistered()
          || hasReported
          || participant.standing == Standing.STARTING) {
        running.add(participant);
      }
    }
    // A process that reports its profiles late only moves to another cohort.
    missing.stream()
        .map(participants::remove)
        .filter(participant -> participant.isUp() && participant.last.isRegistered())
        .forEach(ended::add);
    // The end of a process without the change explains the exits of canaries, so it comes last.
    ended.sort(Comparator.comparing(participant -> !participant.hadChange));
    ended.forEach(this::end);
    CohortFindings findings = summarize(trial.plan(), running, elapsedMillis, isDue);
    verdictMillis =
        findings != null && owesVerdict(trial, findings) ? verdictMillis + elapsedMillis : 0;
    return findings;
  }

  /** A retest, a start and an outage each end by themselves, and may bring the verdict. */
  private boolean owesVerdict(Trial trial, CohortFindings findings) {
    return trial.restarts().awaitVerdict(cohort)
        && (retest == null || !retest.awaitsResult())
        && !findings.isInDoubt()
        && !findings.hasOutage();
  }

  /** The step's duration says how long a start may take. A plan that names the service is exact. */
  private long startMillisMax(RolloutPlan plan) {
    long floor = cohort.application().equals(plan.service()) ? 0 : TrialTimes.START_MILLIS_MIN;
    return plan.stepMillis() == 0
        ? TrialTimes.START_MILLIS_MAX
        : Math.max(floor, Math.min(plan.stepMillis(), TrialTimes.START_MILLIS_MAX));
  }

  /** Returns a member's participant, which is a new one if it has started again under its name. */
  private Participant participant(Member member, boolean isFirst) {
    Participant known = participants.get(member.client());
    RunHistory.Entry entry = history.of(member.run());
    // Further attempts of a start that has not come up are judged as one.
    boolean isNextRun = known != null && known.stage != Stage.STARTING && known.entry != entry;
    if (known != null && !isNextRun && !known.hasLoadedAgain(member)) {
      known.entry = entry;
      if (known.stage == Stage.GONE && member.isEnded()) {
        known.last = member;
      }
      return known;
    }
    // A load that shows no new run may be a mere refresh, or is what the rollout has asked for.
    if (known != null && known.stage != Stage.GONE && (isNextRun || known.last.isLeaseExpired())) {
      end(known);
    }
    Participant participant = new Participant(entry, member, !isFirst, known);
    Long start = member.exposure().startMillis();
    participant.isStartCounted =
        isFirst && retest != null && start != null && start < retest.sinceMillis();
    if (isFirst
        && registers
        && participant.isUp()
        && !member.isRegistered()
        && member.run().kind() == Kind.FOREIGN) {
      // It cannot report, so only an instance shows that it is not in an earlier crash loop.
      participant.stage = Stage.STARTING;
      participant.isStartCounted = true;
    }
    participants.put(member.client(), participant);
    return participant;
  }

  private void end(Participant participant) {
    Member last = participant.last;
    participant.stage = Stage.GONE;
    returns = needsStart || last.isRegistered() || !participant.hadChange;
    if (!participant.hadChange) {
      turnover.departed(
          participant.isNew,
          participant.ageMillis,
          !registers
              && participants.values().stream()
                  .allMatch(each -> each.isNew || each.stage == Stage.GONE));
    } else if (last.isCanary() && !last.exposure().hasNewerChange()) {
      if (participant.entry.ending() == Ending.ON_REQUEST) {
        turnover.restarted();
      } else if (participant.standing != Standing.UNWELL
          || last.condition() == Condition.AMBIGUOUS) {
        // The end of one process on a shared host first makes the health of all unknown.
        judgeEnd(participant);
      }
    }
  }

  /**
   * Judges the end of a canary that was well with the change, and that Muster has not asked for.
   */
  private void judgeEnd(Participant participant) {
    Member last = participant.last;
    boolean hasCrashed = last.isLeaseExpired() || participant.entry.ending() == Ending.CRASH;
    if (participant.standing == Standing.FAILED
        || (participant.standing != Standing.LEAVING && hasCrashed)) {
      turnover.lost(Cause.DIED, participant.as(Standing.LOST));
    } else if (last.use() == Use.NEEDS_RESTART || last.keepsChange()) {
      turnover.restarted();
    } else if (participant.isYoung || !rules.needsProof()) {
      turnover.lost(Cause.EXITED, participant.as(Standing.LOST));
    } else {
      turnover.retired(participant.onsetMillis);
    }
  }

  private void advance(Participant participant, Member member, Trial trial, long elapsedMillis) {
    Standing before = participant.standing;
    boolean wasSeen = participant.last != member;
    boolean wasRegistered = wasSeen && participant.last.isRegistered();
    boolean isSameContent = member.isCanary() == participant.last.isCanary();
    participant.last = member;
    participant.hadChange |= member.use() != Use.NONE;
    // Muster also restarts a canary that is unwell, for which the change may be the cure.
    needsStart |=
        member.isCanary() && member.use() == Use.NEEDS_RESTART && trial.restarts().manages(member);

    boolean seemsUp = !participant.isUp() && hasComeUp(participant);
    participant.registeredMillis =
        seemsUp && wasRegistered ? participant.registeredMillis + elapsedMillis : 0;
    if (seemsUp && participant.registeredMillis >= participant.registeredMillisMin()) {
      participant.stage = Stage.UP;
      participant.waitedMillis = 0;
      boolean withChange =
          participant.startedWithChange && member.isCanary() && !member.overridesChange();
      if (!withChange || participant.isNew || !participant.isStartCounted) {
        turnover.started(withChange);
      }
    }
    participant.standing =
        participant.isUp()
            ? participant.nextStanding(elapsedMillis)
            : starting(participant, trial, seemsUp, elapsedMillis);
    boolean staysWell =
        isSameContent
            && before == participant.standing
            && participant.as(participant.standing).isWell();
    participant.wellMillis = staysWell ? participant.wellMillis + elapsedMillis : 0;
    participant.ageMillis += participant.isUp() && wasSeen ? elapsedMillis : 0;
    if (staysWell) {
      // A new process may have been on its way out since before it was selected.
      long usedMillis = participant.isYoung ? participant.ageMillis : member.exposure().millis();
      participant.onsetMillis =
          Math.min(
              usedMillis,
              Math.max(
                  rules.onsetMillisMax(usedMillis, hasPassed), 2 * TrialTimes.START_MILLIS_MIN));
    }
  }

  /**
   * A report shows that a worker has started. Any other process must register, since one that never
   * becomes ready, as with a wrong database password, still reports.
   */
  private boolean hasComeUp(Participant participant) {
    Member member = participant.last;
    Use use = member.use();
    boolean needsReport =
        participant.startedWithChange && (member.isCanary() || !member.isRegistered());
    boolean isConfirmed = !needsReport || use.isInUse() || use == Use.NEEDS_RESTART;
    if (member.run().hasExited()) {
      return false; // Its successor has the same name, and has yet to show itself.
    } else if (retest != null && member.condition() == Condition.UNREPORTED) {
      return false; // It may be dead already, which is no recovery.
    }
    return member.isRegistered()
        ? isConfirmed && !member.isCritical() && !member.isLeaseExpired()
        : (isConfirmed && !registers) || (hasWorkers && use.isApplied());
  }

  private Standing starting(
      Participant participant, Trial trial, boolean seemsUp, long elapsedMillis) {
    Member member = participant.last;
    participant.waitedMillis +=
        participant.standing == Standing.STARTING && !seemsUp ? elapsedMillis : 0;
    boolean hasFailed =
        member.use() == Use.REJECTED
            || (!seemsUp && isOverdue(participant, trial))
            || (member.isEnded()
                && !member.readsOnce()
                && participant.waitedMillis >= TrialTimes.RECORD_DELAY_MILLIS);
    if (hasFailed && !participant.isStartCounted) {
      participant.isStartCounted = true;
      if (!participant.startedWithChange) {
        turnover.failedToStartWithoutChange();
        returns = true;
      } else if (!member.exposure().hasNewerChange()) {
        turnover.failedToStart(participant.as(Standing.LOST), participant.waitedMillis);
      }
    }
    return participant.isStartCounted ? Standing.UNWELL : Standing.STARTING;
  }

  /**
   * A step waits for Muster's own restarts, so its duration does not limit their starts, unless the
   * process is already known to be critical. An unready process that gets requests all the same,
   * and fails them, has no time to warm up.
   */
  private boolean isOverdue(Participant participant, Trial trial) {
    if (participant.last.criticalMillis() >= TrialTimes.FAILING_START_MILLIS
        && trial.judgesRequests()
        && requests.failsOrHangs(participant.last.run())) {
      return true;
    }
    boolean mayBeSlow =
        trial.restarts().progress(cohort) != null
            && participant.last.condition() != Condition.CRITICAL;
    return participant.waitedMillis
        >= (mayBeSlow ? TrialTimes.START_MILLIS_MAX : startMillisMax(trial.plan()));
  }

  private @Nullable CohortFindings summarize(
      RolloutPlan plan, List<Participant> running, long elapsedMillis, boolean isDue) {
    boolean isSettling =
        running.stream().anyMatch(participant -> participant.standing == Standing.SETTLING);
    long healthyMillis = hasPassed ? plan.stepMillis() : 0;
    idleMillis = wasQueued ? 0 : idleMillis + elapsedMillis;
    for (Participant participant : running) {
      needsStart |=
          participant.standing == Standing.NEEDS_RESTART
              || participant.last.readsOnce()
              || participant.last.keepsChange();
      idleMillis = participant.last.isCanary() && participant.standing.isActive() ? 0 : idleMillis;
      if (participant.standing == Standing.TRYING) {
        participant.stepMillis += isSettling ? 0 : elapsedMillis;
        healthyMillis = Math.max(healthyMillis, participant.stepMillis);
      }
    }
    List<Observed> processes =
        running.stream().map(participant -> participant.as(participant.standing)).toList();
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
        participants.values().stream()
            .anyMatch(each -> each.stage == Stage.STARTING && !each.last.isEnded());
    // A crash loop that holds up the rollout needs a seat, because the change may be its cure.
    returns |= triesToStart && isDue && plan.isWaiting();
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
            downMillis < TrialTimes.START_MILLIS_MIN ? busy : List.of(),
            summary,
            phaseMillis,
            healthyMillis,
            idleMillis,
            verdictMillis,
            needsStart,
            isExcused
                || (summary.unrelated().contains(Cause.EXITED)
                    && (!registers || plan.checks().publishesUntried())));
    wasQueued = findings.isQueued();
    return findings;
  }
}
