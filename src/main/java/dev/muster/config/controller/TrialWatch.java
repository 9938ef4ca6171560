package dev.muster.config.controller;

import dev.muster.config.controller.Findings.CohortFindings;
import dev.muster.config.rollout.Cohort;
import dev.muster.config.rollout.MetricCheck;
import dev.muster.config.rollout.Retest;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.store.core.Feature;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
  private final SortedMap<Cohort, ProcessWatch> cohorts = new TreeMap<>();
  private final Map<Cohort, MetricWatch> metrics = new HashMap<>();
  private final MetricSource source;
  private final Map<List<Object>, Long> registeredMillis;
  private boolean isFirst = true;
  private long stepMillis;

  /**
   * Starts to watch a trial.
   *
   * @param registeredMillis when any trial of this term last saw an instance, by namespace and
   *     cohort
   */
  TrialWatch(MetricSource source, Map<List<Object>, Long> registeredMillis) {
    this.registeredMillis = registeredMillis;
    this.source = source;
  }

  void startStep() {
    stepMillis = 0;
    repeatStep(application -> true);
  }

  /** Makes some applications start the current step again. */
  void repeatStep(Predicate<String> applications) {
    cohorts.forEach(
        (cohort, watch) -> {
          if (applications.test(cohort.application())) {
            metrics.remove(cohort);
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
      State state,
      Trial trial,
      Evidence evidence,
      Predicate<String> isBusy,
      long elapsedMillis,
      long nowMillis) {
    RolloutPlan plan = trial.plan();
    Map<Cohort, List<Member>> members =
        evidence.members().stream().collect(Collectors.groupingBy(Member::cohort));
    boolean wasDue = !isFirst && stepMillis >= plan.stepMillis();
    SortedMap<Cohort, Retest> retests = new TreeMap<>(trial.roster().retests());
    Set<Cohort> known = new TreeSet<>(members.keySet());
    known.addAll(retests.keySet());
    for (Cohort cohort : known) {
      // If no process can start, only this memory shows that they would register.
      List<Object> key = List.of(trial.namespace(), cohort);
      if (members.getOrDefault(cohort, List.of()).stream().anyMatch(Member::isRegistered)) {
        registeredMillis.put(key, nowMillis);
      }
      if (!cohorts.containsKey(cohort)) {
        // The first process to show itself stands for the application's unidentified instances.
        Cohort unidentified = Cohort.unidentified(cohort.application());
        boolean identifies =
            !members.containsKey(unidentified) && cohorts.remove(unidentified) != null;
        boolean registers =
            identifies
                || registeredMillis.containsKey(key)
                || cohort.application().equals(plan.service())
                || trial.hasLostAllInstances(state, cohort.application());
        cohorts.put(cohort, new ProcessWatch(cohort, registers, wasDue && !identifies));
      }
    }
    stepMillis += elapsedMillis;
    boolean isDue = stepMillis >= plan.stepMillis();
    // Older members would serve the change to the clients that it is taken from.
    boolean mayRetest = state.settings().has(Feature.RETESTS) && !plan.checks().skipsRetest();
    MetricCheck check = plan.checks().metric();
    List<CohortFindings> running = new ArrayList<>();
    Map<Cohort, MetricWatch.Sample> samples = new TreeMap<>();
    cohorts.forEach(
        (cohort, watch) -> {
          CohortFindings found =
              watch.observe(
                  trial,
                  members.getOrDefault(cohort, List.of()),
                  isBusy,
                  elapsedMillis,
                  isFirst,
                  isDue);
          if (found != null) {
            running.add(found);
            MetricWatch metric = metrics.computeIfAbsent(cohort, first -> new MetricWatch(source));
            var sample =
                samples.compute(
                    cohort,
                    (key, none) -> check == null ? null : metric.update(trial, check, found));
            boolean isMetricClear =
                check == null || (sample != null && sample.isFinal() && !sample.exceedsLimit());
            if (!trial.isBake()
                && isMetricClear
                && found.healthyMillis() >= plan.stepMillis()
                && found.failures().isEmpty()
                && !found.isInDoubt()) {
              watch.markPassed();
            }
            retests.compute(
                cohort,
                (key, before) -> new Verdict(trial, found, sample, nowMillis).next(mayRetest));
          }
        });
    isFirst = false;
    return new Findings(stepMillis, running, samples, retests);
  }
}
