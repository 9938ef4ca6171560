package dev.muster.config.application.process;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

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

  private final long revision;
  private final ProcessIndex index;
  private final InstanceJoin instances;
  private final List<ClientProcess> all;
  private final Map<String, List<ClientProcess>> byClient = new HashMap<>();
  private final Map<String, List<ClientProcess>> byApplication = new HashMap<>();
  private final Set<RegisteredInstance> joined = new HashSet<>();

  /** The instances that are joined with more than one process. */
  private final Set<RegisteredInstance> contested = new HashSet<>();

  private Processes(State state, String namespace, RegisteredInstance.Decoder decoder) {
    this.revision = revision(state, namespace, decoder);
    Map<String, List<RegisteredInstance>> services = new LinkedHashMap<>();
    var stored = state.tree().children(NamespaceNodes.services(namespace));
    stored.forEach((name, node) -> services.put(name, decoder.instances(name, node)));
    this.index = ProcessIndex.of(state, namespace);
    this.instances = new InstanceJoin(index.all(), services);
    this.all = instances.join(decoder.trust(state, namespace));
    for (ClientProcess process : all) {
      byClient.computeIfAbsent(process.client(), first -> new ArrayList<>(1)).add(process);
      byApplication
          .computeIfAbsent(
              Objects.requireNonNullElse(process.application(), ""), first -> new ArrayList<>())
          .add(process);
      process.instances().stream().filter(joined::contains).forEach(contested::add);
      joined.addAll(process.instances());
    }
  }

  /** Visits every process and instance after one of them has changed, so call it on a worker. */
  public static Processes of(State state, String namespace, RegisteredInstance.Decoder decoder) {
    Node key = NamespaceNodes.find(state, namespace);
    Processes cached = key == null ? null : CACHE.getIfPresent(key);
    if (cached != null && cached.revision == revision(state, namespace, decoder)) {
      return cached;
    }
    Processes processes = new Processes(state, namespace, decoder);
    if (key != null) {
      CACHE.put(key, processes);
    }
    return processes;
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
    return ProcessIndex.visit(all);
  }

  /** Like {@link ProcessIndex#concernedBy}, with their instances. */
  public List<ClientProcess> concernedBy(
      Collection<String> items, Collection<String> applications) {
    return index.select(all, items, applications);
  }

  /** Returns whether an application has the same processes and instances in another state. */
  public boolean hasSame(String application, Processes other) {
    return this == other
        || (ofApplication(application).equals(other.ofApplication(application))
            && instances(application).equals(other.instances(application)));
  }

  /** Returns an application's processes, including those that have recently ended. */
  public List<ClientProcess> ofApplication(String application) {
    return ProcessIndex.visit(byApplication.getOrDefault(application, List.of()));
  }

  /** Returns the processes whose application is unknown. */
  public List<ClientProcess> unattributed() {
    return ofApplication("");
  }

  /** Returns a client's processes: one for each application that it reads. */
  public List<ClientProcess> ofClient(String client) {
    return byClient.getOrDefault(client, List.of());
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
    return instances.ofService(service);
  }

  /** Returns the instances of a service that no process is joined with. */
  public List<RegisteredInstance> unjoined(String service) {
    return instances(service).stream()
        .filter(each -> !joined.contains(each))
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
            .flatMap(
                process ->
                    process.instances().stream()
                        .filter(
                            each ->
                                application.equals(process.application())
                                    || application.equalsIgnoreCase(each.service())))
            .toList();
    return own.isEmpty()
        ? instances.named(client, application).stream()
            .filter(each -> !joined.contains(each) || client.equals(each.client()))
            .toList()
        : own;
  }

  /**
   * Returns whether a process's instances may be those of other processes, because all that joins
   * them is an address that several clients share, such as a proxy's.
   */
  public boolean isAmbiguous(ClientProcess process) {
    List<RegisteredInstance> own = process.instances();
    if (own.isEmpty() || !contested.contains(own.get(0))) {
      return false;
    }
    // After a restart under a new name, the host's only instance is younger than the new record.
    boolean isSuccessor =
        own.size() == 1 && own.get(0).createdRevision() > process.createdRevision();
    return !isSuccessor && instances.named(process.client(), own.get(0).service()).isEmpty();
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

  /** Returns what is left of the quota for process records. Without any, new ones are dropped. */
  public static long freeBytes(State state, long capacityBytes) {
    Node all = state.tree().find(NamespaceNodes.PROCESSES);
    return capacityBytes / ProcessLimits.PROCESS_BUDGET_DIVISOR
        - (all == null ? 0 : all.subtreeBytes());
  }
}
