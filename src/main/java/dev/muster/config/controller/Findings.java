package dev.muster.config.controller;

import dev.muster.config.controller.evidence.CohortFindings;
import dev.muster.config.controller.evidence.Observed;
import dev.muster.config.rollout.Cohort;
import dev.muster.config.rollout.Retest;
import dev.muster.config.rollout.Roster;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;

/**
 * What the leader has concluded about a trial in one round. Immutable.
 *
 * @param stepMillis how long it has watched the current step
 * @param verdicts one for each cohort that runs, or is about to start again
 * @param passed the cohorts that have lasted the current step with all of their evidence
 * @param retests the next state of each retest
 * @param baselines what the signals want to store
 */
record Findings(
    long stepMillis,
    List<Verdict> verdicts,
    Set<Cohort> passed,
    SortedMap<Cohort, Retest> retests,
    SortedMap<Roster.BaselineKey, String> baselines) {
  List<CohortFindings> cohorts() {
    return verdicts.stream().map(Verdict::cohort).toList();
  }

  /** Returns the sentences that say what a pass rests on. */
  String basis() {
    long processes = cohorts().stream().mapToLong(each -> each.count(Observed::runsChange)).sum();
    if (processes == 0) {
      return "No process was seen to run the change.";
    }
    Map<String, Long> amounts = new LinkedHashMap<>();
    verdicts.stream()
        .flatMap(verdict -> verdict.trends().stream())
        .map(trend -> trend.latest().wording())
        .filter(wording -> wording.amount() > 0)
        .forEach(wording -> amounts.merge(wording.basis(), wording.amount(), Long::sum));
    String signals =
        amounts.entrySet().stream()
            .map(each -> each.getKey().formatted(each.getValue()))
            .collect(Collectors.joining(", "))
            .replaceFirst(", (?!.*,)", " and ");
    return "Muster watched %d process(es) with the change for %d s. The verdict rests %s %s."
        .formatted(
            processes,
            stepMillis / 1_000,
            amounts.size() > 1 ? "on" : "only on",
            amounts.isEmpty() ? "the absence of rejections and exits" : signals);
  }
}
