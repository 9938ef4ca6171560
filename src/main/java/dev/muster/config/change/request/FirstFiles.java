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
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.rollout.AffectedApplications;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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
    List<ClientProcess> running =
        ProcessIndex.of(plan.state(), plan.namespace()).all().stream()
            .filter(process -> !process.isEnded())
            .toList();
    if (running.stream().anyMatch(process -> mayRead(process, applications))) {
      return true;
    }
    // The index cannot see which items a secret includes.
    Set<ClientSpec> withSecrets =
        running.stream()
            .filter(process -> readsSecret(plan, process))
            .flatMap(ClientProcess::readings)
            .flatMap(reading -> Stream.ofNullable(reading.spec(plan.namespace())))
            .collect(Collectors.toSet());
    return PlanReaders.isReadByAny(plan, withSecrets);
  }

  /** A process that reads single items or lists a folder may be waiting for any new item. */
  private static boolean mayRead(ClientProcess process, Set<String> applications) {
    return process.application() == null
        || applications.contains(process.application())
        || process.records().stream().anyMatch(ProcessRecord::isPartial)
        || !process.readings().allMatch(Reading::isEffective);
  }

  private static boolean readsSecret(Plan plan, ClientProcess process) {
    return process
        .items()
        .map(item -> Configs.find(plan.state(), plan.namespace(), item))
        .anyMatch(node -> node != null && Content.of(node).isEncrypted());
  }
}
