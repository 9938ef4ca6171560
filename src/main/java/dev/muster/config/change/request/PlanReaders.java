package dev.muster.config.change.request;

import dev.muster.config.application.ChangeAnalysis;
import dev.muster.config.change.ItemVersion;
import dev.muster.config.change.Plan;
import dev.muster.config.effective.Preview;
import dev.muster.config.rollout.AffectedApplications;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Finds the applications whose effective configuration uses the items that a plan changes. */
public final class PlanReaders {
  private PlanReaders() {}

  /** May parse layers, so call it on a worker. */
  public static AffectedApplications of(Plan plan) {
    List<Preview.Edit> edits = plan.changedSteps().stream().map(PlanReaders::edit).toList();
    ChangeAnalysis analysis = ChangeAnalysis.of(plan.state(), plan.namespace(), edits);
    Map<String, Set<String>> readers = analysis.readers();
    Set<String> registered = new TreeSet<>(analysis.registered());
    registered.retainAll(
        readers.values().stream().flatMap(Set::stream).collect(Collectors.toSet()));
    return new AffectedApplications(readers, registered);
  }

  /** Returns a step as the edit of a preview. It can hold a secret's plaintext. */
  public static Preview.Edit edit(Plan.Step step) {
    ItemVersion after = step.after();
    return after == null
        ? new Preview.Edit(step.item(), null)
        : new Preview.Edit(step.item(), after.content(), after.metadata());
  }
}
