package dev.muster.service.supervision;

import dev.muster.config.application.Application;
import dev.muster.config.application.ApplicationIndex;
import dev.muster.config.application.process.ProcessLimits;
import dev.muster.config.application.process.RegisteredInstance;
import dev.muster.config.change.PlanReaders;
import dev.muster.config.effective.EffectiveConfigs;
import dev.muster.config.restart.RestartRecord;
import dev.muster.config.restart.Restarts;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.discovery.catalog.TrafficCounts;
import dev.muster.discovery.history.ServiceHealth;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.Visibility;
import dev.muster.service.config.VisibleApplications;
import dev.muster.service.config.denial.Denials;
import dev.muster.service.config.denial.RefusedRegistrations;
import dev.muster.service.config.rollout.RegisteredInstances;
import dev.muster.service.supervision.ApplicationService.ApplicationDetail;
import dev.muster.service.supervision.ApplicationService.ApplicationHealth;
import dev.muster.service.supervision.ApplicationService.ApplicationList;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.supervision.run.ProcessStatuses;
import dev.muster.supervision.run.ProcessStatuses.ProcessStatus;
import dev.muster.supervision.run.Runs;
import dev.muster.supervision.run.Status;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The applications of a namespace in one state, as far as a caller may see them. A status also
 * covers the hidden items and instances, so that a missing permission never makes it better. Use it
 * on a worker.
 */
final class ApplicationView {
  private final State state;
  private final String namespace;
  private final Map<String, Node> serviceNodes;
  private final Function<String, ServiceHealth> healthOfService;
  private final Visibility items;
  private final Visibility services;
  private final ApplicationIndex index;
  private final VisibleApplications applications;
  private final ProcessStatuses statuses;
  private final Denials denials;
  private final Restarts restarts;

  /**
   * One visible item of each rollout, by the applications that the rollout affects. The list is
   * empty if the caller may see none of an application's rollouts.
   */
  private final Map<String, List<String>> rollouts = new HashMap<>();

  /** The applications that a halted rollout affects. */
  private final Set<String> halted = new HashSet<>();

  ApplicationView(
      Call call, State state, String namespace, EffectiveConfigs configs, long nowMillis) {
    this.denials = new Denials(state, namespace, configs, nowMillis);
    this.state = state;
    this.namespace = namespace;
    this.serviceNodes = state.tree().children(NamespaceNodes.services(namespace));
    this.healthOfService =
        name -> ServiceHealth.of(state, NamespaceNodes.services(namespace).trustedChild(name));
    this.restarts = new Restarts(state, namespace);
    this.items = call.visibility(Addresses.configs(namespace));
    this.services = call.visibility(Addresses.services(namespace));
    this.applications = new VisibleApplications(call, state, namespace);
    this.index = ApplicationIndex.of(state, namespace);
    var runs = new Runs(state, namespace, new RegisteredInstances());
    this.statuses = new ProcessStatuses(state, namespace, runs, configs);
    ChangeRollout.list(state, namespace).forEach(rollout -> addRollout(state, rollout));
  }

  private void addRollout(State state, ChangeRollout rollout) {
    List<String> visible = visibleItems(rollout.itemNames());
    for (String name : PlanReaders.of(state, rollout)) {
      List<String> named = rollouts.computeIfAbsent(name, first -> new ArrayList<>());
      visible.stream().findFirst().ifPresent(named::add);
      if (rollout.first().isHalted()) {
        halted.add(name);
      }
    }
  }

  private List<ProcessStatus> rows(Application application) {
    List<ProcessStatus> rows = statuses.of(application.name(), application.items());
    var denied =
        denials.of(rows.stream().map(ProcessStatus::process).filter(Objects::nonNull).toList());
    return rows.stream()
        .map(row ->
            denied.containsKey(row.process()) || isUnregistered(row)
                ? row.with(Status.DENIED)
                : row)
        .toList();
  }

  private boolean isUnregistered(ProcessStatus row) {
    var process = row.process();
    return process != null && RefusedRegistrations.find(state, namespace, process) != null;
  }

  private String status(Application application, List<ProcessStatus> rows) {
    return ProcessStatuses.overall(rows, rollouts.containsKey(application.name())).text();
  }

  ApplicationList list(long revision) {
    return new ApplicationList(
        index.applications().stream()
            .filter(each -> applications.includes(each.name()))
            .map(this::summarize)
            .toList(),
        index.isTruncated(),
        revision,
        filtered());
  }

  private ApplicationService.Application summarize(Application application) {
    List<ProcessStatus> rows = rows(application);
    List<ProcessStatus> visible = visible(rows);
    return new ApplicationService.Application(
        application.name(),
        status(application, rows),
        loader(application),
        profiles(application, visible),
        visibleItems(application.items()),
        ProcessCounts.of(visible),
        rollouts.getOrDefault(application.name(), List.of()),
        halted.contains(application.name()),
        health(application, rows));
  }

  /** Counts the service of the application's name, and any other that its processes register. */
  private List<ApplicationHealth> health(Application application, List<ProcessStatus> rows) {
    Stream<String> registered =
        rows.stream()
            .map(ProcessStatus::instance)
            .filter(Objects::nonNull)
            .map(RegisteredInstance::service);
    return Stream.concat(Stream.of(application.name()), registered)
        .distinct()
        .filter(name -> serviceNodes.containsKey(name) && seesService(name))
        .map(name -> {
          ServiceHealth health = healthOfService.apply(name);
          TrafficCounts counts = health.counts();
          return new ApplicationHealth(
              name, counts.instances(), counts.serving(), health.missing());
        })
        .toList();
  }

  /** Returns null if there is no such application, or if the caller may not see it. */
  @Nullable ApplicationDetail find(String name, long revision) {
    Application application = index.find(name);
    if (application == null || !applications.includes(name)) {
      return null;
    }
    List<ProcessStatus> rows = rows(application);
    List<ProcessStatus> visible = visible(rows);
    List<RestartRecord> records = restarts.records(name);
    return new ApplicationDetail(
        name,
        status(application, rows),
        loader(application),
        profiles(application, visible),
        visibleItems(application.items()),
        visibleItems(application.files()),
        visibleItems(application.absentFiles()),
        ProcessCounts.of(visible),
        rollouts.getOrDefault(name, List.of()),
        halted.contains(name),
        visible.stream()
            .sorted(Comparator.comparing(ProcessStatus::status).reversed())
            .limit(ProcessLimits.LISTED_MAX)
            .map(row -> ApplicationProcess.of(row, this::seesItem, this::seesService))
            .toList(),
        records.isEmpty() ? null : RestartList.of(restarts, records, applications, null),
        index.isTruncated(),
        revision,
        filtered());
  }

  /** A client shows if the caller may read one of its items, as in that item's reports. */
  private List<ProcessStatus> visible(List<ProcessStatus> rows) {
    return rows.stream()
        .filter(row ->
            (row.instance() != null && seesService(row.instance().service()))
                || (row.process() != null
                    && (!items.isFiltered() || row.process().items().anyMatch(this::seesItem))))
        .toList();
  }

  /** Leaves out the profiles that only hidden files may mention. */
  private List<String> profiles(Application application, List<ProcessStatus> rows) {
    List<String> files = visibleItems(application.files());
    return application.profiles().stream()
        .filter(profile ->
            files.size() == application.files().size()
                || files.stream().anyMatch(file -> file.contains("-" + profile + "."))
                || rows.stream().anyMatch(row -> row.profiles().contains(profile)))
        .toList();
  }

  private static String loader(Application application) {
    return application.loader().name().toLowerCase(Locale.ROOT);
  }

  private List<String> visibleItems(List<String> names) {
    return items.isFiltered() ? names.stream().filter(this::seesItem).toList() : names;
  }

  private boolean seesItem(String item) {
    return items.includesItem(namespace, item);
  }

  private boolean seesService(String service) {
    return services.includesService(namespace, service);
  }

  private @Nullable Boolean filtered() {
    return items.isFiltered() ? items.flag() : services.flag();
  }
}
