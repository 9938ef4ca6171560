package dev.muster.config.application.process;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.config.ChangedChildren;
import dev.muster.config.ProcessNodes;
import dev.muster.config.application.process.ProcessRecord.Kind;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pcollections.HashTreePSet;
import org.pcollections.PSet;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * A namespace's recorded processes, without their instances, indexed by what they read. Immutable.
 */
public final class ProcessIndex {
  private static final int CACHED_NAMESPACES_MAX = 64;

  /** The latest index for each namespace's node. */
  private static final Cache<Node, ProcessIndex> CACHE =
      Caffeine.newBuilder()
          .executor(Runnable::run)
          .weakKeys()
          .maximumSize(CACHED_NAMESPACES_MAX)
          .build();

  private static final LongAdder VISITS = new LongAdder();

  /** Stands for the unknown items of a partial record. No item has this name. */
  private static final String ANY_ITEM = "";

  public static final ProcessIndex EMPTY = new ProcessIndex();

  private final Map<String, Node> records;
  private final PSortedMap<String, List<ClientProcess>> byClient;
  private final ClientIndex<String> byItem;
  private final ClientIndex<String> byApplication;
  private final ClientIndex<String> byLink;

  /** The clients that have a process of the kind {@link Kind#READS_ONCE}. */
  private final PSet<String> readingOnce;

  private ProcessIndex() {
    this.records = Map.of();
    this.byClient = TreePMap.empty();
    this.byItem = new ClientIndex<>(ProcessIndex::items);
    this.byApplication = new ClientIndex<>(each -> Stream.of(each.identity().application()));
    this.byLink = new ClientIndex<>(InstanceJoin::links);
    this.readingOnce = HashTreePSet.empty();
  }

  private ProcessIndex(ProcessIndex previous, State state, String namespace) {
    this.records = records(state, namespace);
    var clients = previous.byClient;
    var items = previous.byItem;
    var applications = previous.byApplication;
    var links = previous.byLink;
    var once = previous.readingOnce;
    for (String client : changedClients(previous.records, records)) {
      List<ClientProcess> before = previous.ofClient(client);
      List<ClientProcess> after = decode(ProcessNodes.of(state, namespace, client));
      clients = after.isEmpty() ? clients.minus(client) : clients.plus(client, after);
      items = items.update(client, before, after);
      applications = applications.update(client, before, after);
      links = links.update(client, before, after);
      boolean readsOnce =
          after.stream().anyMatch(each -> each.identity().kind() == Kind.READS_ONCE);
      once = readsOnce ? once.plus(client) : once.minus(client);
    }
    this.byClient = clients;
    this.byItem = items;
    this.byApplication = applications;
    this.byLink = links;
    this.readingOnce = once;
  }

  /**
   * Updates the namespace's latest index with the records that differ. The first call decodes all
   * of them, so call it on a worker.
   */
  public static ProcessIndex of(State state, String namespace) {
    Node key = NamespaceNodes.find(state, namespace);
    ProcessIndex latest = key == null ? EMPTY : CACHE.get(key, first -> EMPTY);
    ProcessIndex index = latest.at(state, namespace);
    if (key != null && index != latest) {
      CACHE.put(key, index);
    }
    return index;
  }

  /** Returns the index of another state, which may be older or newer. */
  ProcessIndex at(State state, String namespace) {
    return isOf(state, namespace) ? this : new ProcessIndex(this, state, namespace);
  }

  /** Returns whether a state has the records of this index. Fast enough for an event loop. */
  public boolean isOf(State state, String namespace) {
    Map<String, Node> other = records(state, namespace);
    return other == records || (other.isEmpty() && records.isEmpty());
  }

  private static Map<String, Node> records(State state, String namespace) {
    return state.tree().children(NamespaceNodes.processes(namespace));
  }

  /** Returns the clients whose records differ in another index. */
  public Set<String> changedClients(ProcessIndex other) {
    return other == this ? Set.of() : changedClients(other.records, records);
  }

  private static Set<String> changedClients(Map<String, Node> before, Map<String, Node> after) {
    return ChangedChildren.between(before, after).stream()
        .map(ProcessNodes::client)
        .collect(Collectors.toSet());
  }

  /** Decodes the records of one client, which are sorted by application. */
  private static List<ClientProcess> decode(List<Node> nodes) {
    if (nodes.isEmpty()) {
      return List.of();
    }
    ProcessRecord first = ProcessRecord.of(nodes.get(0));
    boolean isShared = first.identity().application().isEmpty() && nodes.size() > 1;
    List<ClientProcess> processes = new ArrayList<>();
    for (Node node : nodes.subList(isShared ? 1 : 0, nodes.size())) {
      ProcessRecord record = ProcessRecord.of(node);
      String application = record.identity().application();
      processes.add(
          new ClientProcess(
              application.isEmpty() ? null : application,
              isShared ? List.of(record, first) : List.of(record),
              List.of(),
              ProcessRecord.isEnded(node),
              node.stat().createdRevision()));
    }
    return visit(List.copyOf(processes));
  }

  private static Stream<String> items(ClientProcess process) {
    return process.isPartial() ? Stream.of(ANY_ITEM) : process.items();
  }

  /** Returns a process per client and application, which includes its reads that name none. */
  public List<ClientProcess> all() {
    return visit(byClient.values().stream().flatMap(List::stream).toList());
  }

  Set<String> clients() {
    return byClient.keySet();
  }

  Set<String> readingOnce() {
    return readingOnce;
  }

  public List<ClientProcess> ofClient(String client) {
    return byClient.getOrDefault(client, List.of());
  }

  /** Returns the clients that have a process with one of {@link InstanceJoin#links}. */
  Set<String> linkedTo(String link) {
    return byLink.get(link);
  }

  /**
   * Returns the processes that may read one of some items or that name one of some applications,
   * sorted by client.
   */
  public List<ClientProcess> concernedBy(
      Collection<String> items, Collection<String> applications) {
    return select(this::ofClient, items, applications);
  }

  /** Like {@link #concernedBy}, without the processes that have ended. */
  public List<ClientProcess> running(Collection<String> items, Collection<String> applications) {
    return concernedBy(items, applications).stream().filter(each -> !each.isEnded()).toList();
  }

  /** Like {@link #concernedBy}, from another version of each client's processes. */
  List<ClientProcess> select(
      Function<String, List<ClientProcess>> ofClient,
      Collection<String> items,
      Collection<String> applications) {
    Set<String> keys = new HashSet<>(items);
    if (!items.isEmpty()) {
      keys.add(ANY_ITEM);
    }
    Set<String> clients = new TreeSet<>();
    keys.forEach(item -> clients.addAll(byItem.get(item)));
    applications.forEach(name -> clients.addAll(byApplication.get(name)));
    // A client can run several applications.
    Predicate<ClientProcess> isConcerned =
        each ->
            applications.contains(each.identity().application())
                || items(each).anyMatch(keys::contains);
    return visit(clients.stream().map(ofClient).flatMap(List::stream).filter(isConcerned).toList());
  }

  static List<ClientProcess> visit(List<ClientProcess> processes) {
    VISITS.add(processes.size());
    return processes;
  }

  /**
   * Counts the processes that have been decoded, joined or listed, so that a test can bound that
   * work.
   */
  public static long visitCount() {
    return VISITS.sum();
  }
}
