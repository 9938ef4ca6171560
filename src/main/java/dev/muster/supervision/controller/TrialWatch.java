package dev.muster.supervision.controller;

import dev.muster.config.rollout.Cohort;
import dev.muster.config.rollout.Retest;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.Roster;
import dev.muster.supervision.controller.evidence.CohortFindings;
import dev.muster.supervision.controller.evidence.Evidence;
import dev.muster.supervision.controller.evidence.Member;
import dev.muster.supervision.controller.evidence.ProcessWatch;
import dev.muster.supervision.controller.evidence.Trial;
import dev.muster.supervision.controller.signal.Signal;
import dev.muster.supervision.controller.signal.Signals;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * What one leader has observed of one trial. A new leader starts a new watch, so time without a
 * leader or a quorum never counts. Not thread-safe.
 */
final class TrialWatch {
  /** The name of the baseline that tells a later leader that a cohort's processes register. */
  private static final String REGISTERS = "instances";

  private final SortedMap<Cohort, ProcessWatch> cohorts = new TreeMap<>();
  private final Map<Cohort, SignalWatch> signalWatches = new HashMap<>();
  private final Set<Cohort> passed = new HashSet<>();
  private final Signals signals;
  private final TermMemory memory;
  private boolean isFirst = true;
  private long stepMillis;

  TrialWatch(Signals signals, TermMemory memory) {
    this.signals = signals;
    this.memory = memory;
  }

  void startStep() {
    stepMillis = 0;
    repeatStep(application -> true);
  }

  /** Makes some applications start the current step again. */
  void repeatStep(Predicate<String> applications) {
    cohorts.forEach((cohort, watch) -> {
      if (applications.test(cohort.application())) {
        passed.remove(cohort);
        watch.startStep();
      }
    });
  }

  /** Returns the clients of the cohorts that have passed the current step. */
  Set<String> passedClients() {
    return cohorts.values().stream()
        .flatMap(ProcessWatch::passedClients)
        .collect(Collectors.toSet());
  }

  /** Takes one round's evidence, which stands for the time since the previous round. */
  Findings observe(
      Trial trial, Policy policy, Evidence evidence, Predicate<String> isBusy, long elapsedMillis) {
    RolloutPlan plan = trial.plan();
    Map<Cohort, List<Member>> members =
        evidence.members().stream().collect(Collectors.groupingBy(Member::cohort));
    addCohorts(trial, policy, members, evidence.deserted());
    stepMillis += elapsedMillis;
    boolean mayRetest = !plan.checks().skipsRetest();
    List<Verdict> verdicts = new ArrayList<>();
    SortedMap<Cohort, Retest> retests = new TreeMap<>(trial.roster().retests());
    SortedMap<Roster.BaselineKey, String> baselines = new TreeMap<>();
    cohorts.forEach((cohort, watch) -> {
      List<Member> own = members.getOrDefault(cohort, List.of());
      CohortFindings found =
          watch.observe(
              trial, own, isBusy, elapsedMillis, isFirst, stepMillis >= plan.stepMillis());
      SignalWatch signalWatch =
          signalWatches.computeIfAbsent(
              cohort, first -> new SignalWatch(signals.create(), memory, trial, cohort));
      if (found != null) {
        var round = new Signal.Round(trial, policy, found, own, policy.isDue(found), elapsedMillis);
        var verdict =
            new Verdict(trial, policy, found, signalWatch.measure(round), signals.clock().millis());
        verdicts.add(verdict);

        retests.compute(cohort, (key, before) -> verdict.next(mayRetest));
      }
      if (watch.needsStart()) {
        baselines.put(new Roster.BaselineKey(cohort, Trial.NEEDS_START), "");
      }
      if (policy.othersKeepChange() && memory.registers(trial.namespace(), cohort)) {
        baselines.put(new Roster.BaselineKey(cohort, REGISTERS), "");
      }
      signalWatch
          .baselines()
          .forEach(
              (cause, text) -> baselines.put(new Roster.BaselineKey(cohort, cause.name()), text));
    });
    isFirst = false;
    var passing = new Passing(trial, policy, stepMillis, verdicts);
    verdicts.forEach(verdict -> markIfPassed(passing, verdict));
    return new Findings(passing, Set.copyOf(passed), retests, baselines);
  }

  /** A cohort that is passed over as untried needs its canary no more than one that has passed. */
  private void markIfPassed(Passing passing, Verdict verdict) {
    Cohort cohort = verdict.cohort().cohort();
    boolean hasPassed = passing.hasPassed(verdict);
    if (hasPassed) {
      passed.add(cohort);
    }
    if (hasPassed || passing.isPassedOver(verdict)) {
      Objects.requireNonNull(cohorts.get(cohort)).markPassed();
    }
  }

  private void addCohorts(
      Trial trial, Policy policy, Map<Cohort, List<Member>> members, Set<String> deserted) {
    String namespace = trial.namespace();
    boolean wasDue = !isFirst && stepMillis >= trial.plan().stepMillis();
    Set<Cohort> known = new TreeSet<>(members.keySet());
    known.addAll(trial.roster().retests().keySet());
    for (Cohort cohort : known) {
      if (members.getOrDefault(cohort, List.of()).stream().anyMatch(Member::isRegistered)
          || trial.roster().baselines().containsKey(new Roster.BaselineKey(cohort, REGISTERS))) {
        memory.noteRegistration(namespace, cohort);
      }
      if (!cohorts.containsKey(cohort)) {
        // The first process to show itself stands for the application's unidentified instances.
        Cohort unidentified = Cohort.unidentified(cohort.application());
        boolean identifies =
            !members.containsKey(unidentified) && cohorts.remove(unidentified) != null;
        boolean registers =
            identifies
                || memory.registers(namespace, cohort)
                || cohort.application().equals(trial.plan().service())
                || deserted.contains(cohort.application());
        cohorts.put(
            cohort,
            new ProcessWatch(
                trial,
                policy,
                cohort,
                registers,
                wasDue && !identifies,
                signals.recentRequests(namespace, cohort)));
      }
    }
  }
}
