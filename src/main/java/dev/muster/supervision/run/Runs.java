package dev.muster.supervision.run;

import dev.muster.config.application.process.ClientProcess;
import dev.muster.config.application.process.ProcessRecord;
import dev.muster.config.application.process.ProcessRecord.Kind;
import dev.muster.config.application.process.Processes;
import dev.muster.config.application.process.RegisteredInstance;
import dev.muster.config.delivery.Deliveries;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Configs;
import dev.muster.config.restart.Consent;
import dev.muster.config.restart.Restarts;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.Rollouts;
import dev.muster.store.core.Path;
import dev.muster.store.core.Stat;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.namespace.Segments;
import dev.muster.supervision.run.Run.Phase;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Derives a namespace's {@link Run}s from the records of processes, instances, deliveries and
 * consents. A run is derived only when it is asked for. Use it on a worker, and for one state only.
 */
public final class Runs {

  private final State state;
  private final String namespace;
  private final Processes processes;
  private final Restarts restarts;
  private final RunItemReader items;

  public Runs(State state, String namespace, RegisteredInstance.Decoder registry) {
    this.state = state;
    this.namespace = namespace;
    this.processes = Processes.of(state, namespace, registry);
    this.restarts = new Restarts(state, namespace);
    this.items = new RunItemReader(state, namespace);
  }

  /** Returns the failures that any clients have last reported on some revisions, given by item. */
  public static List<Failure> failures(State state, String namespace, Map<String, Long> revisions) {
    var reader = new RunItemReader(state, namespace);
    List<Failure> failures = new ArrayList<>();
    revisions.forEach((item, revision) -> failures.addAll(reader.failures(item, revision)));
    return failures;
  }

  /**
   * Returns, by client, the items whose published revision or whose rollout's canary it has last
   * reported as failed. A halt takes the canary from the client, but its rejection stands.
   */
  public static Map<String, SortedSet<String>> rejectedItems(State state, String namespace) {
    Map<String, Long> published = new HashMap<>();
    mayBeRejected(state, namespace)
        .forEach(
            item -> published.put(item, Configs.revision(state, Configs.path(namespace, item))));
    Map<String, Long> canaries = new HashMap<>();
    ChangeRollout.list(state, namespace).stream()
        .flatMap(rollout -> rollout.items().stream())
        .forEach(part -> canaries.put(part.item(), part.revision()));
    return Stream.of(published, canaries)
        .flatMap(revisions -> failures(state, namespace, revisions).stream())
        .collect(
            Collectors.groupingBy(
                Failure::client,
                Collectors.mapping(Failure::item, Collectors.toCollection(TreeSet::new))));
  }

  /** Returns the items whose published revision has failed at a client, even if only at first. */
  static List<String> mayBeRejected(State state, String namespace) {
    return state.tree().children(Deliveries.of(namespace)).keySet().stream()
        .map(Segments::decode)
        .filter(item -> {
          long revision = Configs.revision(state, Configs.path(namespace, item));
          return revision != 0 && Deliveries.hasFailure(state, namespace, item, revision);
        })
        .toList();
  }

  /**
   * Returns what a client has ever made of a revision. Unlike a {@link Run}, this includes its
   * earlier reports and the earlier starts under its name.
   */
  public static Set<Use> everyUse(
      State state, String namespace, String client, String item, long revision) {
    return Deliveries.history(state, namespace, item, revision, client)
        .map(record -> RunItemReader.use(record, false))
        .collect(Collectors.toSet());
  }

  /** Returns a revision that grows whenever one of a namespace's runs may have changed. */
  public static long lastChange(State state, String namespace) {
    return Stream.of(
            Restarts.path(namespace),
            NamespaceNodes.processes(namespace),
            NamespaceNodes.services(namespace),
            Deliveries.of(namespace),
            Releases.path(namespace),
            Rollouts.path(namespace))
        .mapToLong(path -> Processes.lastChange(state, path))
        .reduce(0, Math::max);
  }

  /** Returns the records from which the runs are derived. */
  public Processes processes() {
    return processes;
  }

  public Run of(ClientProcess process) {
    return of(process, Objects.requireNonNullElse(process.application(), ""), Set.of());
  }

  /**
   * Returns the run of a process.
   *
   * @param application its own, or else the one that the caller takes it to run
   * @param otherItems are included if it has received them, even if its record does not list them
   */
  public Run of(ClientProcess process, String application, Collection<String> otherItems) {
    String client = process.client();
    List<RegisteredInstance> instances =
        process.instances().isEmpty() && !process.isEnded()
            ? processes.instancesOf(client, application)
            : process.instances();
    Consent.Stored stored = restarts.consent(application, client);
    Stat ofConsent = stored == null ? null : stat(restarts.consentPath(application, client));
    // Starts under one name share their process record, but each has a new consent.
    Stat first =
        stored != null && ofConsent != null && stored.isRerun()
            ? ofConsent
            : stat(ProcessRecord.path(namespace, process.identity()));
    SortedMap<String, RunItem> own = items.of(process, otherItems, first.createdMillis());
    if (stored != null && ofConsent != null && isLeftOver(stored, ofConsent, instances, own)) {
      stored = null;
    }
    ClientSpec spec =
        process
            .readings()
            .flatMap(each -> Stream.ofNullable(each.spec(namespace)))
            .findFirst()
            .orElse(null);
    boolean isUnready = stored != null && !stored.consent().ready() && !process.isEnded();
    var health =
        RunHealth.of(
            instances,
            stored != null && isUnready ? stored.readinessMillis() : null,
            processes.isAmbiguous(process));
    return new Run(
        client,
        process,
        process.identity().kind(),
        spec,
        new Run.Start(first.createdRevision(), first.createdMillis()),
        process.isEnded() ? Phase.ENDED : phase(health, stored, own.values()),
        health,
        stored == null ? null : stored.consent(),
        own);
  }

  private Stat stat(Path path) {
    return Objects.requireNonNull(state.tree().find(path)).stat();
  }

  /**
   * Returns whether a committed exit belongs to an earlier start under the same name. A later start
   * that has not opted in leaves that consent as it is, but registers or reports.
   *
   * <p>An exiting process loses its canary, and its last poll then returns the content that it has
   * run all along. That shows no new start.
   */
  private static boolean isLeftOver(
      Consent.Stored stored,
      Stat consent,
      List<RegisteredInstance> instances,
      Map<String, RunItem> items) {
    boolean hasRegistered =
        instances.stream().anyMatch(each -> each.createdRevision() > consent.modifiedRevision());
    boolean hasApplied =
        items.values().stream().allMatch(each -> each.last().use().isApplied())
            && items.values().stream()
                .anyMatch(each ->
                    each.last().millis() > consent.modifiedMillis()
                        && !each.isBackFromUnusedCanary());
    return stored.consent().exiting() && (hasRegistered || hasApplied);
  }

  /** Returns the run of a client that has no record, with those of some items that it has. */
  public Run ofUnrecorded(String client, String application, Collection<String> names) {
    SortedMap<String, RunItem> own = items.of(client, names);
    var health = RunHealth.of(processes.instancesOf(client, application), null, false);
    Kind kind = own.values().stream().anyMatch(RunItem::isReporting) ? Kind.OWN : Kind.FOREIGN;
    Phase phase = phase(health, null, own.values());
    return new Run(client, null, kind, null, Run.Start.UNKNOWN, phase, health, null, own);
  }

  /**
   * Returns a run for each of a service's instances that has no known client. Such a process may
   * have read its configuration long ago, so it counts as one that reads once.
   */
  public List<Run> ofUnjoined(String service) {
    List<Run> runs = new ArrayList<>();
    for (RegisteredInstance instance : processes.unjoined(service)) {
      var health = RunHealth.of(List.of(instance), null, false);
      runs.add(
          new Run(
              instance.id(),
              null,
              Kind.READS_ONCE,
              null,
              new Run.Start(instance.createdRevision(), 0),
              phase(health, null, List.of()),
              health,
              null,
              Collections.emptySortedMap()));
    }
    return runs;
  }

  private static Phase phase(
      RunHealth health, Consent.@Nullable Stored stored, Collection<RunItem> items) {
    List<RegisteredInstance> inTraffic =
        health.instances().stream().filter(each -> !each.isDrained()).toList();
    if (health.isAmbiguous()) {
      return Phase.UNKNOWN;
    } else if (inTraffic.stream().anyMatch(RegisteredInstance::isLeaseExpired)) {
      return Phase.SILENT;
    } else if ((stored != null && stored.consent().exiting())
        || (inTraffic.size() < health.instanceCount()
            && inTraffic.stream().allMatch(each -> each.criticalSinceMillis() == null))) {
      return Phase.DRAINING;
    } else if (stored != null && !stored.wasReady()) {
      return Phase.STARTING;
    } else if (stored != null || !inTraffic.isEmpty()) {
      return health.unreadyMillis() == null ? Phase.READY : Phase.UNREADY;
    }
    return byReports(items);
  }

  /** Without an instance or a consent, only a report shows that a process has started. */
  private static Phase byReports(Collection<RunItem> items) {
    if (items.stream().noneMatch(RunItem::isReporting)) {
      return Phase.UNKNOWN;
    }
    boolean hasFailedToStart =
        items.stream()
            .map(each -> each.last().failure())
            .anyMatch(failure -> failure != null && failure.isFailedStart());
    return !hasFailedToStart && items.stream().anyMatch(RunItem::hasReported)
        ? Phase.READY
        : Phase.STARTING;
  }

  /** Returns the clients that have received any revision of an item, sorted by name. */
  public Set<String> recipients(String item) {
    return items.recipients(item);
  }

  /** Returns what each client has made of a revision, if it still runs or has rejected it. */
  public List<Use> uses(String item, long revision) {
    List<Use> uses = new ArrayList<>();
    for (Deliveries.DeliveryRecord record : Deliveries.of(state, namespace, item, revision)) {
      ClientProcess process = processes.find(record.client(), item);
      Run run =
          process == null
              ? ofUnrecorded(record.client(), "", List.of(item))
              : of(process, Objects.requireNonNullElse(process.application(), ""), List.of(item));
      run.countedUse(Map.of(item, revision)).ifPresent(uses::add);
    }
    return uses;
  }

  /** Returns those of some items of which a client has received any revision. */
  public SortedSet<String> received(String client, Collection<String> names) {
    return new TreeSet<>(items.of(client, names).keySet());
  }

  /** Returns the items that clients have received lately, including deleted ones. */
  public Stream<String> deliveredItems() {
    return state.tree().children(Deliveries.of(namespace)).keySet().stream().map(Segments::decode);
  }

  /** Returns false if no process has put off a revision of an item lately. Reads few records. */
  public boolean mayBePutOff(String item) {
    return Deliveries.mayHave(state, namespace, item, Deliveries.Result.NEEDS_RESTART);
  }

  /** Returns whether a client's name or its instance shows that it runs an application. */
  public boolean isKnownToRun(String client, String application) {
    return processes.applicationsOf(client).contains(application)
        || !processes.instancesOf(client, application).isEmpty();
  }

  /** Counts an application's instances, including those that it registers under another name. */
  public int instanceCount(String application) {
    Set<RegisteredInstance> all = new HashSet<>(processes.instances(application));
    processes.ofApplication(application).forEach(each -> all.addAll(each.instances()));
    return all.size();
  }
}
