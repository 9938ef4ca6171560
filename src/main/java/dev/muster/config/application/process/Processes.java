package dev.muster.config.application.process;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.config.ChangedChildren;
import dev.muster.config.application.process.ProcessRecord.Kind;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.memory.Heap;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePSet;
import org.pcollections.PSet;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * The processes of a namespace, each {@linkplain InstanceJoin joined} with its instance. They are a
 * function of the replicated state, so all nodes agree on them. Immutable.
 */
public final class Processes {
  private static final int CACHED_NAMESPACES_MAX = 64;

  /** The latest result for each namespace's node. */
  private static final Cache<Node, Processes> CACHE =
      Caffeine.newBuilder()
          .executor(Runnable::run)
          .weakKeys()
          .maximumSize(CACHED_NAMESPACES_MAX)
          .build();

  public static final Processes EMPTY = new Processes();

  private final long revision;
  private final long trustRevision;
  private final ProcessIndex index;
  private final ServiceCatalog catalog;
  private final PSortedMap<String, List<ClientProcess>> byClient;
  private final ClientIndex<String> byApplication;
  private final ClientIndex<RegisteredInstance> byInstance;

  /** The clients whose join depends on their permissions. Every sign-in may have changed those. */
  private final PSet<String> needTrust;

  private final Map<String, List<ClientProcess>> listedApplications = new ConcurrentHashMap<>();

  private Processes() {
    this.revision = -1;
    this.trustRevision = -1;
    this.index = ProcessIndex.EMPTY;
    this.catalog = ServiceCatalog.EMPTY;
    this.byClient = TreePMap.empty();
    this.byApplication = new ClientIndex<>(each -> Stream.of(applicationOf(each)));
    this.byInstance = new ClientIndex<>(each -> each.instances().stream());
    this.needTrust = HashTreePSet.empty();
  }

  /** Takes from the result for another state whatever their differences cannot affect. */
  Processes(
      Processes previous,
      ProcessIndex index,
      State state,
      String namespace,
      RegisteredInstance.Decoder decoder) {
    this.revision = revision(state, namespace, decoder);
    this.trustRevision = decoder.trustRevision(state);
    this.index = index;
    this.catalog =
        new ServiceCatalog(state.tree().children(NamespaceNodes.services(namespace)), decoder);
    var scope = new JoinScope(index, catalog);
    if (trustRevision != previous.trustRevision) {
      previous.needTrust.forEach(scope::addClient);
    }
    scope.addChangesSince(previous.index, previous.catalog);
    InstanceJoin join = scope.toJoin(decoder.trust(state, namespace));
    Map<String, List<ClientProcess>> joined =
        join.join().stream()
            .collect(Collectors.groupingBy(ClientProcess::client, Collectors.toUnmodifiableList()));
    this.needTrust = previous.needTrust.minusAll(scope.clients()).plusAll(join.needTrust());
    var clients = previous.byClient;
    var applications = previous.byApplication;
    var instances = previous.byInstance;
    for (String client : scope.clients()) {
      List<ClientProcess> before = previous.ofClient(client);
      List<ClientProcess> after = joined.getOrDefault(client, List.of());
      if (!after.equals(before)) {
        clients = after.isEmpty() ? clients.minus(client) : clients.plus(client, after);
        applications = applications.update(client, before, after);
        instances = instances.update(client, before, after);
      }
    }
    this.byClient = clients;
    this.byApplication = applications;
    this.byInstance = instances;
  }

  /**
   * Updates the namespace's latest result. The first call joins all processes, so call it on a
   * worker.
   */
  public static Processes of(State state, String namespace, RegisteredInstance.Decoder decoder) {
    Node key = NamespaceNodes.find(state, namespace);
    Processes latest = key == null ? EMPTY : CACHE.get(key, first -> EMPTY);
    if (latest.revision == revision(state, namespace, decoder)) {
      return latest;
    }
    var processes =
        new Processes(latest, ProcessIndex.of(state, namespace), state, namespace, decoder);
    if (key != null) {
      CACHE.put(key, processes);
    }
    return processes;
  }

  private static String applicationOf(ClientProcess process) {
    return Objects.requireNonNullElse(process.application(), "");
  }

  private static long revision(State state, String namespace, RegisteredInstance.Decoder decoder) {
    return Math.max(
        decoder.trustRevision(state),
        Math.max(
            lastChange(state, NamespaceNodes.processes(namespace)),
            lastChange(state, NamespaceNodes.services(namespace))));
  }

  /** Returns a revision that grows when a subtree is created, changed or deleted. */
  public static long lastChange(State state, Path path) {
    Node node = state.tree().find(path);
    if (node != null) {
      return node.stat().subtreeRevision();
    }
    Path parent = path.parent();
    while (state.tree().find(parent) == null) {
      parent = parent.parent();
    }
    return Objects.requireNonNull(state.tree().find(parent)).stat().childrenRevision();
  }

  /** Returns all processes, including those that have recently ended, sorted by client. */
  public List<ClientProcess> all() {
    return ProcessIndex.visit(byClient.values().stream().flatMap(List::stream).toList());
  }

  /**
   * Returns the clients whose records or instances differ in an earlier result, and those that
   * share an instance with one of them, because that affects {@link #mayLackInstance}.
   */
  public Set<String> changedSince(Processes earlier) {
    Set<String> clients = ChangedChildren.between(earlier.byClient, byClient);
    clients.addAll(index.changedClients(earlier.index));
    Set<RegisteredInstance> instances = new HashSet<>();
    for (String client : clients) {
      ofClient(client).forEach(process -> instances.addAll(process.instances()));
    }
    instances.forEach(instance -> clients.addAll(byInstance.get(instance)));
    return clients;
  }

  /** Returns the processes of the clients that read only when they start. */
  public List<ClientProcess> readingOnce() {
    return ProcessIndex.visit(
        index.readingOnce().stream().map(this::ofClient).flatMap(List::stream).toList());
  }

  /** Like {@link ProcessIndex#concernedBy}, with their instances. */
  public List<ClientProcess> concernedBy(
      Collection<String> items, Collection<String> applications) {
    return index.select(this::ofClient, items, applications);
  }

  /** Returns whether an application has the same processes and instances in another state. */
  public boolean hasSame(String application, Processes other) {
    return instances(application).equals(other.instances(application))
        && (byApplication.get(application) == other.byApplication.get(application)
            || ofApplication(application).equals(other.ofApplication(application)));
  }

  /** Returns an application's processes, including those that have recently ended. */
  public List<ClientProcess> ofApplication(String application) {
    return byApplication.get(application).isEmpty()
        ? List.of()
        : ProcessIndex.visit(listedApplications.computeIfAbsent(application, this::list));
  }

  private List<ClientProcess> list(String application) {
    return byApplication.get(application).stream()
        .flatMap(client -> ofClient(client).stream())
        .filter(each -> applicationOf(each).equals(application))
        .toList();
  }

  /** Returns the processes whose application is unknown. */
  public List<ClientProcess> unattributed() {
    return ofApplication("");
  }

  /** Returns a client's processes: one for each application that it reads. */
  public List<ClientProcess> ofClient(String client) {
    return byClient.getOrDefault(client, List.of());
  }

  /** Returns a client's instance, whose ID names the process, or null if it has none or several. */
  public @Nullable RegisteredInstance onlyInstanceOf(String client) {
    List<RegisteredInstance> own =
        ofClient(client).stream().flatMap(each -> each.instances().stream()).distinct().toList();
    return own.size() == 1 ? own.get(0) : null;
  }

  /** Returns the process in which a client reads an item, or else its first one, or null. */
  public @Nullable ClientProcess find(String client, String item) {
    List<ClientProcess> own = ofClient(client);
    return Stream.concat(
            own.stream().filter(process -> process.items().anyMatch(item::equals)), own.stream())
        .findFirst()
        .orElse(null);
  }

  public List<RegisteredInstance> instances(String service) {
    return catalog.instances(service);
  }

  /** Returns the instances of a service that no process is joined with. */
  public List<RegisteredInstance> unjoined(String service) {
    return instances(service).stream()
        .filter(each -> byInstance.get(each).isEmpty())
        .filter(each -> each.client() == null || ofClient(each.client()).isEmpty())
        .toList();
  }

  /**
   * Returns the instances at which a client runs for an application. If it has none, for example
   * because its record is not written yet, these are the service's instances that its name points
   * to and that no other process has.
   */
  public List<RegisteredInstance> instancesOf(String client, String application) {
    List<RegisteredInstance> own =
        ofClient(client).stream()
            .flatMap(process ->
                process.instances().stream()
                    .filter(each ->
                        application.equals(process.application())
                            || application.equalsIgnoreCase(each.service())))
            .toList();
    return own.isEmpty()
        ? catalog.named(client, application).stream()
            .filter(each -> byInstance.get(each).isEmpty() || client.equals(each.client()))
            .toList()
        : own;
  }

  /**
   * Returns whether a process's health is unknown, because all that joins it with its instances is
   * an address that several clients share: a proxy's, or that of a host with several Nacos clients.
   * Watching clients are all healthy if there is a healthy instance for each of them.
   */
  public boolean isAmbiguous(ClientProcess process) {
    List<RegisteredInstance> own = process.instances();
    if (!sharesInstances(process)) {
      return false;
    }
    // After a restart under a new name, the host's only instance is younger than the new record.
    boolean isSuccessor =
        own.size() == 1 && own.get(0).createdRevision() > process.createdRevision();
    boolean areAllHealthy =
        process.identity().kind() == Kind.FOREIGN
            && claimants(process) == own.size()
            && own.stream()
                .allMatch(each -> each.criticalSinceMillis() == null && !each.isDrained());
    return !isSuccessor && !areAllHealthy;
  }

  /**
   * Returns whether a watching client shares an address that has fewer instances than clients. Its
   * instances then do not show that it runs.
   */
  boolean mayLackInstance(ClientProcess process) {
    return process.identity().kind() == Kind.FOREIGN
        && sharesInstances(process)
        && claimants(process) > process.instances().size();
  }

  private boolean sharesInstances(ClientProcess process) {
    List<RegisteredInstance> own = process.instances();
    return !own.isEmpty()
        && byInstance.get(own.get(0)).size() > 1
        && catalog.named(process.client(), own.get(0).service()).isEmpty();
  }

  /** Counts a process, and the other running ones that are joined with its first instance. */
  private long claimants(ClientProcess process) {
    return byInstance.get(process.instances().get(0)).stream()
        .filter(client ->
            client.equals(process.client())
                || !ofClient(client).stream().allMatch(ClientProcess::isEnded))
        .count();
  }

  /** Returns the applications that a client runs or, if it has no record, the one in its name. */
  public Set<String> applicationsOf(String client) {
    Set<String> known =
        ofClient(client).stream()
            .map(ClientProcess::application)
            .filter(Objects::nonNull)
            .collect(Collectors.toSet());
    String inName = InstanceJoin.applicationIn(client);
    return known.isEmpty() && !inName.isEmpty() ? Set.of(inName) : known;
  }

  /** Returns false if the quota for records is used up, so that processes run without one. */
  public static boolean areAllRecorded(State state) {
    return freeBytes(state, Math.min(state.settings().dataBudgetBytes(), Heap.DATA_BYTES)) > 0;
  }

  /** Returns what is left of the quota for process records. Without any, new ones are dropped. */
  public static long freeBytes(State state, long capacityBytes) {
    Node all = state.tree().find(NamespaceNodes.PROCESSES);
    return capacityBytes / ProcessLimits.PROCESS_BUDGET_DIVISOR
        - (all == null ? 0 : all.subtreeBytes());
  }
}
