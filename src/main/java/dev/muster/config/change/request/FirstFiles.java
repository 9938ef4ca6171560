package dev.muster.config.change.request;

import dev.muster.config.application.Application;
import dev.muster.config.application.ApplicationIndex;
import dev.muster.config.application.process.ClientProcess;
import dev.muster.config.application.process.ProcessIndex;
import dev.muster.config.application.process.ProcessRecord;
import dev.muster.config.application.process.Processes;
import dev.muster.config.application.process.Reading;
import dev.muster.config.change.Plan;
import dev.muster.config.change.PlanReaders;
import dev.muster.config.check.Verdict;
import dev.muster.config.rollout.AffectedApplications;
import java.util.Objects;
import java.util.Set;

/**
 * Recognizes a change that only adds the first files of applications that do not run yet. A canary
 * would protect no process from it, and would keep those applications from starting.
 */
final class FirstFiles {
  private FirstFiles() {}

  /** Returns whether a plan is known to be such a change. Call it on a worker. */
  static boolean matches(Plan plan, long capacityBytes) {
    boolean mayLackProcesses = Processes.freeBytes(plan.state(), capacityBytes) <= 0;
    if (mayLackProcesses
        || !plan.changedSteps().stream().allMatch(step -> step.action() == Plan.Action.CREATE)) {
      return false;
    }
    AffectedApplications affected = PlanReaders.of(plan);
    Set<String> names = PlanReaders.names(affected.readers());
    ApplicationIndex index = ApplicationIndex.of(plan.state(), plan.namespace());
    // A client that watches an absent item is not recorded, so any registered service may be one.
    boolean areReadersKnown =
        plan.changedSteps().stream().allMatch(step -> affected.readers().containsKey(step.item()));
    return (areReadersKnown ? affected.registered() : index.registered()).isEmpty()
        && names.stream()
            .map(index::find)
            .filter(Objects::nonNull)
            .map(Application::items)
            .allMatch(items -> items.isEmpty())
        && !mayReachProcess(plan, names);
  }

  private static boolean mayReachProcess(Plan plan, Set<String> applications) {
    if (ProcessIndex.of(plan.state(), plan.namespace()).all().stream()
        .anyMatch(process -> !process.isEnded() && mayRead(process, applications))) {
      return true;
    }
    // The applications' index cannot see which items a secret includes.
    Verdict running = plan.impact().onRunning();
    return running.isUsed() || !running.isComplete();
  }

  /** A process that reads single items or lists a folder may be waiting for any new item. */
  private static boolean mayRead(ClientProcess process, Set<String> applications) {
    return process.application() == null
        || applications.contains(process.application())
        || process.records().stream().anyMatch(ProcessRecord::isPartial)
        || !process.readings().allMatch(Reading::isEffective);
  }
}
