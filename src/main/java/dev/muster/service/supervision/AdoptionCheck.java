package dev.muster.service.supervision;

import dev.muster.config.application.process.ClientProcess;
import dev.muster.config.application.process.Processes;
import dev.muster.config.change.ChangeTimeline;
import dev.muster.config.change.PlanReaders;
import dev.muster.config.effective.EffectiveConfigs;
import dev.muster.config.history.ChangeRecord;
import dev.muster.config.history.Point;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Configs;
import dev.muster.config.restart.RestartRecord;
import dev.muster.config.restart.RestartRecord.Stage;
import dev.muster.config.restart.Restarts;
import dev.muster.config.restart.Target;
import dev.muster.config.rights.ProcessAccess;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.Visibility;
import dev.muster.service.config.VisibleApplications;
import dev.muster.service.config.rollout.RegisteredInstances;
import dev.muster.store.core.State;
import dev.muster.supervision.run.Overrides;
import dev.muster.supervision.run.ProcessStatuses;
import dev.muster.supervision.run.ProcessStatuses.ProcessStatus;
import dev.muster.supervision.run.Run;
import dev.muster.supervision.run.Runs;
import dev.muster.supervision.run.Status;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Computes an {@link Adoption} in one state, on a worker.
 *
 * <p>A process uses a change once it is current in all of its items. The changed items alone would
 * not show that: a process cannot report on a deleted item, and others may refer to a changed key.
 */
final class AdoptionCheck {
  private static final int PENDING_MAX = 10;

  private final State state;
  private final String namespace;
  private final Visibility items;
  private final Visibility services;
  private final VisibleApplications applications;
  private final Processes processes;
  private final ProcessStatuses statuses;

  AdoptionCheck(Call call, State state, String namespace, EffectiveConfigs configs) {
    this.state = state;
    this.namespace = namespace;
    this.items = call.visibility(Addresses.configs(namespace));
    this.services = call.visibility(Addresses.services(namespace));
    this.applications = new VisibleApplications(call, state, namespace);
    var runs = new Runs(state, namespace, new RegisteredInstances());
    this.processes = runs.processes();
    this.statuses = new ProcessStatuses(state, namespace, runs, configs);
  }

  /** Fails unless the revision has published an item that the caller may read. */
  Adoption ofChange(long revision) {
    var timeline =
        new ChangeTimeline(
            state,
            namespace,
            item -> true,
            Point.ofRevision(revision - 1),
            Point.ofRevision(revision));
    for (ChangeTimeline.Entry change : timeline.page(Long.MAX_VALUE, 1).entries()) {
      Set<String> changed = change.releases().keySet();
      if (changed.stream().anyMatch(this::seesItem)) {
        // A restart that began for the canary keeps that revision.
        ChangeRecord.Canary canary = change.record().canary();
        return check(
            changed,
            canary == null ? revision : canary.revision(),
            change.outcome() != ChangeTimeline.Outcome.PUBLISHED,
            new Overrides(
                    state,
                    namespace,
                    changed.stream().collect(Collectors.toMap(item -> item, item -> revision)))
                ::includes);
      }
    }
    throw new MusterException(
        ErrorCode.NOT_FOUND, "Revision " + revision + " is not in the timeline that you may read.");
  }

  Adoption ofAllItems() {
    Stream<String> read = processes.all().stream().flatMap(ClientProcess::items);
    return check(
        Stream.concat(read, Releases.changedAfter(state, namespace, 0))
            .filter(this::seesItem)
            .collect(Collectors.toSet()),
        0,
        false,
        run -> false);
  }

  private Adoption check(
      Set<String> changed, long revision, boolean isRolledBack, Predicate<Run> overrides) {
    var restarts = new Restarts(state, namespace);
    List<ProcessStatus> all = new ArrayList<>();
    List<ProcessStatus> visible = new ArrayList<>();
    List<RestartRecord> unfinished = new ArrayList<>();
    readers(changed)
        .forEach((application, read) -> {
          List<ProcessStatus> rows = rows(application, read);
          all.addAll(rows);
          rows.stream().filter(row -> sees(application, row)).forEach(visible::add);
          restarts.records(application).stream()
              .filter(each -> isUnfinished(each, revision))
              .forEach(unfinished::add);
        });
    String verdict = isRolledBack ? "rolled-back" : verdict(all, unfinished, revision);
    boolean isOverridden =
        verdict.equals("applied") && all.stream().map(ProcessStatus::run).allMatch(overrides);
    List<ProcessStatus> pending =
        visible.stream().filter(row -> isOverridden || row.status() != Status.CURRENT).toList();
    return new Adoption(
        isOverridden ? "overridden" : verdict,
        visible.size(),
        visible.size() - pending.size(),
        pending.stream()
            .sorted(Comparator.comparing(ProcessStatus::status).reversed())
            .limit(PENDING_MAX)
            .map(row -> ApplicationProcess.of(row, this::seesItem, this::seesService))
            .toList(),
        RestartList.of(restarts, unfinished, applications, null),
        items.isFiltered() ? items.flag() : services.flag());
  }

  static String verdict(List<ProcessStatus> rows, List<RestartRecord> unfinished, long revision) {
    if (rows.stream()
        .flatMap(row -> row.items().stream())
        .anyMatch(
            item -> item.status() == Status.REJECTING && item.revision() == item.published())) {
      return "rejected";
    }
    if (unfinished.stream().anyMatch(each -> needsPerson(each, revision))) {
      return "stopped";
    }
    if (rows.stream().anyMatch(AdoptionCheck::awaitsOnlyBuild)) {
      return "needs-build";
    }
    if (!unfinished.isEmpty() || rows.stream().anyMatch(row -> row.status() != Status.CURRENT)) {
      return "pending";
    }
    return rows.isEmpty() ? "unused" : "applied";
  }

  /** An outstanding report on another item may yet show that the process needs no build. */
  private static boolean awaitsOnlyBuild(ProcessStatus row) {
    return row.status() == Status.NEEDS_BUILD
        && row.items().stream().noneMatch(item -> item.status() == Status.UNKNOWN);
  }

  /** A successor that fails with an earlier change does not count: this one may be its fix. */
  private static boolean needsPerson(RestartRecord record, long revision) {
    Stage stage = record.progress().stage();
    Target target = record.target();
    return stage == Stage.PAUSED
        || (stage == Stage.STOPPED && (target == null || target.revisions().last() >= revision));
  }

  /** Returns whether restarts are due for the change of a revision, or for a later one. */
  static boolean isUnfinished(RestartRecord record, long revision) {
    return record.progress().stage() != Stage.IDLE
        && !record.progress().revisions().tailSet(revision).isEmpty();
  }

  /** Returns the changed items by the applications that read them; "" stands for an unknown one. */
  private Map<String, Set<String>> readers(Set<String> changed) {
    var readers = PlanReaders.byApplication(PlanReaders.of(state, namespace, changed));
    for (ClientProcess process : processes.concernedBy(changed, Set.of())) {
      String application = Objects.requireNonNullElse(process.application(), "");
      process
          .items()
          .filter(changed::contains)
          .forEach(
              item -> readers.computeIfAbsent(application, first -> new HashSet<>()).add(item));
    }
    return readers;
  }

  /** Returns the processes that changed items may affect, without mere readers such as laptops. */
  private List<ProcessStatus> rows(String application, Set<String> changed) {
    Set<String> judged =
        ProcessAccess.judged(processes.ofApplication(application).stream()).values().stream()
            .flatMap(List::stream)
            .map(ClientProcess::client)
            .collect(Collectors.toSet());
    // Nothing shows any more which of an application's processes had a deleted item.
    boolean deletes =
        changed.stream().anyMatch(item -> Configs.find(state, namespace, item) == null);
    return statuses.of(application, List.of()).stream()
        .filter(row -> row.process() == null || judged.contains(row.process().client()))
        .filter(row ->
            row.items().stream().anyMatch(item -> changed.contains(item.item()))
                || (!application.isEmpty() && (deletes || hasUnknownItems(row))))
        .toList();
  }

  /** A status that no item explains is that of an unknown client, a partial record or an error. */
  private static boolean hasUnknownItems(ProcessStatus row) {
    return row.status() != Status.CURRENT
        && row.items().stream().noneMatch(item -> item.status() == row.status());
  }

  private boolean sees(String application, ProcessStatus row) {
    return (application.isEmpty() || applications.includes(application))
        && ((row.instance() != null && seesService(row.instance().service()))
            || row.items().stream().anyMatch(item -> seesItem(item.item())));
  }

  private boolean seesItem(String item) {
    return items.includesItem(namespace, item);
  }

  private boolean seesService(String service) {
    return services.includesService(namespace, service);
  }
}
