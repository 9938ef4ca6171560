package dev.muster.config.application.process;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;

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

  private final long revision;
  private final List<ClientProcess> all = new ArrayList<>();

  // These hold positions in the list of all processes.
  private final Map<String, List<Integer>> byItem = new HashMap<>();
  private final Map<String, List<Integer>> byApplication = new HashMap<>();
  private final BitSet partial = new BitSet();

  private ProcessIndex(long revision, Collection<Node> records) {
    this.revision = revision;
    Map<String, List<Node>> nodesByClient = new LinkedHashMap<>();
    for (Node node : records) {
      nodesByClient
          .computeIfAbsent(ProcessRecord.of(node).identity().client(), any -> new ArrayList<>(1))
          .add(node);
    }
    for (List<Node> nodes : nodesByClient.values()) {
      ProcessRecord first = ProcessRecord.of(nodes.get(0));
      // An empty application sorts first.
      boolean isShared = first.identity().application().isEmpty() && nodes.size() > 1;
      for (Node node : nodes.subList(isShared ? 1 : 0, nodes.size())) {
        ProcessRecord record = ProcessRecord.of(node);
        String application = record.identity().application();
        add(
            new ClientProcess(
                application.isEmpty() ? null : application,
                isShared ? List.of(record, first) : List.of(record),
                List.of(),
                ProcessRecord.isEnded(node),
                node.stat().createdRevision()));
      }
    }
  }

  private void add(ClientProcess process) {
    Integer position = all.size();
    all.add(process);
    byApplication
        .computeIfAbsent(process.identity().application(), first -> new ArrayList<>())
        .add(position);
    for (ProcessRecord record : process.records()) {
      if (record.isPartial()) {
        partial.set(position);
      }
      for (Reading reading : record.readings().values()) {
        for (String item : reading.revisions().keySet()) {
          byItem.computeIfAbsent(item, first -> new ArrayList<>()).add(position);
        }
      }
    }
  }

  /** Visits every record after one of them has changed, so call it on a worker. */
  public static ProcessIndex of(State state, String namespace) {
    Path folder = NamespaceNodes.processes(namespace);
    long revision = Processes.lastChange(state, folder);
    Node key = NamespaceNodes.find(state, namespace);
    ProcessIndex index = key == null ? null : CACHE.getIfPresent(key);
    if (index == null || index.revision != revision) {
      index = new ProcessIndex(revision, state.tree().children(folder).values());
      if (key != null) {
        CACHE.put(key, index);
      }
    }
    return index;
  }

  /** Returns a process per client and application, which includes its reads that name none. */
  public List<ClientProcess> all() {
    return visit(Collections.unmodifiableList(all));
  }

  /**
   * Returns the processes that may read one of some items or that name one of some applications,
   * sorted by client.
   */
  public List<ClientProcess> concernedBy(
      Collection<String> items, Collection<String> applications) {
    return select(all, items, applications);
  }

  /** Like {@link #concernedBy}, from a list of the same processes in the same order. */
  List<ClientProcess> select(
      List<ClientProcess> from, Collection<String> items, Collection<String> applications) {
    BitSet found = items.isEmpty() ? new BitSet() : (BitSet) partial.clone();
    items.forEach(item -> byItem.getOrDefault(item, List.of()).forEach(found::set));
    applications.forEach(name -> byApplication.getOrDefault(name, List.of()).forEach(found::set));
    return visit(found.stream().mapToObj(from::get).toList());
  }

  static List<ClientProcess> visit(List<ClientProcess> processes) {
    VISITS.add(processes.size());
    return processes;
  }

  /**
   * Counts the processes that have been listed for any caller, so that a test can bound that work.
   */
  public static long visitCount() {
    return VISITS.sum();
  }
}
