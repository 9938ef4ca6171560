package dev.muster.config.controller;

import dev.muster.config.controller.Findings.CohortFindings;
import dev.muster.config.rollout.Cohort;
import dev.muster.config.rollout.RolloutPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * What one leader has observed of one trial. A new leader starts a new watch, so time without a
 * leader or a quorum never counts. Not thread-safe.
 */
final class TrialWatch {
  private final SortedMap<Cohort, CohortWatch> cohorts = new TreeMap<>();
  private boolean isFirst = true;
  private long stepMillis;

  void startStep() {
    stepMillis = 0;
    cohorts.values().forEach(CohortWatch::startStep);
  }

  /** Takes one round's evidence, which stands for the time since the previous round. */
  Findings observe(Evidence evidence, RolloutPlan plan, long elapsedMillis) {
    Map<Cohort, List<Member>> members =
        evidence.members().stream().collect(Collectors.groupingBy(Member::cohort));
    boolean wasDue = !isFirst && stepMillis >= plan.stepMillis();
    for (Cohort cohort : new TreeSet<>(members.keySet())) {
      if (!cohorts.containsKey(cohort)) {
        // The first process to show itself stands for the application's unidentified instances.
        Cohort unidentified = Cohort.unidentified(cohort.application());
        boolean identifies =
            !members.containsKey(unidentified) && cohorts.remove(unidentified) != null;
        boolean registers = identifies || cohort.application().equals(plan.service());
        cohorts.put(cohort, new CohortWatch(cohort, registers, wasDue && !identifies));
      }
    }
    stepMillis += elapsedMillis;
    boolean isDue = stepMillis >= plan.stepMillis();
    List<Failure> failures = new ArrayList<>(evidence.rejections());
    List<CohortFindings> running = new ArrayList<>();
    cohorts.forEach(
        (cohort, watch) -> {
          CohortFindings found =
              watch.observe(
                  members.getOrDefault(cohort, List.of()),
                  plan,
                  elapsedMillis,
                  isFirst,
                  isDue,
                  failures);
          if (found != null) {
            running.add(found);
          }
        });
    isFirst = false;
    return new Findings(stepMillis, failures, running);
  }

  /** Returns the cohorts whose canaries have stayed healthy for the current step. */
  Set<Cohort> passed(RolloutPlan plan) {
    return cohorts.entrySet().stream()
        .filter(cohort -> cohort.getValue().hasPassed(plan.stepMillis()))
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }
}
