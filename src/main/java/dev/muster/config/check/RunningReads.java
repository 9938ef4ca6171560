package dev.muster.config.check;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.config.application.FilledObjects;
import dev.muster.config.application.ItemWrite;
import dev.muster.config.application.ReaderIndex;
import dev.muster.config.application.process.ClientIndex;
import dev.muster.config.application.process.ClientProcess;
import dev.muster.config.application.process.ProcessIndex;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.parse.ParsedItemCache;
import dev.muster.config.item.Configs;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.Rollouts;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The effective configurations that running processes read or bridges fill, in a {@link
 * ReaderIndex}. With it, a check loads only the configurations that a change can concern.
 * Immutable.
 *
 * <p>A process's record says which configuration it requests. Its files are searched for here,
 * because the record lags behind a new include. Each index derives from an earlier one, and repeats
 * only the searches that the writes in between may have changed.
 */
final class RunningReads {
  private static final int CACHED_NAMESPACES_MAX = 64;

  /** The written nodes that an event loop compares. */
  private static final int INLINE_WRITES_MAX = 16;

  /** The latest index, by the node with the namespace's settings, which affect every search. */
  private static final Cache<Node, RunningReads> LATEST =
      Caffeine.newBuilder()
          .executor(Runnable::run)
          .weakKeys()
          .maximumSize(CACHED_NAMESPACES_MAX)
          .build();

  /**
   * What a configuration depends on.
   *
   * @param dependsOnValues whether even a new literal value in one of its files concerns it
   */
  record Search(Set<String> stems, boolean dependsOnValues) {
    private static final Search NONE = new Search(Set.of(), false);

    static Search of(ClientSpec request, List<Load> loads) {
      return new Search(
          ReaderIndex.stems(
              loads.stream()
                  .flatMap(load -> Stream.concat(load.items.stream(), load.stems.stream()))),
          !request.envFiles().isEmpty() || loads.stream().anyMatch(Load::dependsOnValues));
    }
  }

  /** All configurations, and the two subsets that let a write be judged without visiting any. */
  private record Searches(
      ReaderIndex<ClientSpec> all,
      ReaderIndex<ClientSpec> throughSpring,
      ReaderIndex<ClientSpec> dependingOnValues) {
    Searches with(ClientSpec request, Search search) {
      return new Searches(
          all.with(request, search.stems),
          throughSpring.with(request, request.configServer() == null ? Set.of() : search.stems),
          dependingOnValues.with(request, search.dependsOnValues ? search.stems : Set.of()));
    }
  }

  /** The configurations that are read, according to the records of processes and of bridges. */
  private record Requests(
      ProcessIndex processes,
      ClientIndex<ClientSpec> clients,
      @Nullable Node bridges,
      Set<ClientSpec> filled) {
    boolean contains(ClientSpec request) {
      return !clients.get(request).isEmpty() || filled.contains(request);
    }

    /** Returns the requests of another state, and reports those that may have come or gone. */
    Requests at(State state, String namespace, Consumer<ClientSpec> changed) {
      ProcessIndex now = ProcessIndex.of(state, namespace);
      ClientIndex<ClientSpec> running = clients;
      for (String client : now.changedClients(processes)) {
        running = running.update(client, processes.ofClient(client), now.ofClient(client));
        Stream.concat(processes.ofClient(client).stream(), now.ofClient(client).stream())
            .flatMap(clients.keys())
            .forEach(changed);
      }
      Node bridgesNow = state.tree().find(NamespaceNodes.bridges(namespace));
      if (bridgesNow == bridges) {
        return new Requests(now, running, bridges, filled);
      }
      Set<ClientSpec> filledNow = FilledObjects.in(state, namespace);
      Stream.concat(filled.stream(), filledNow.stream()).forEach(changed);
      return new Requests(now, running, bridgesNow, filledNow);
    }
  }

  private final String namespace;
  private final @Nullable Node items;
  private final @Nullable Node rollouts;

  /** The revision of each item's canary, unless that has halted. */
  private final Map<String, Long> canaries;

  private final Requests requests;
  private final Searches searches;

  private RunningReads(
      String namespace,
      @Nullable Node items,
      @Nullable Node rollouts,
      Map<String, Long> canaries,
      Requests requests,
      Searches searches) {
    this.namespace = namespace;
    this.items = items;
    this.rollouts = rollouts;
    this.canaries = canaries;
    this.requests = requests;
    this.searches = searches;
  }

  /** Returns an index that knows no configuration yet. */
  static RunningReads empty(State state, String namespace) {
    var clients = new ClientIndex<ClientSpec>(process -> requestsOf(process, namespace));
    return new RunningReads(
        namespace,
        itemsIn(state, namespace),
        null,
        Map.of(),
        new Requests(ProcessIndex.EMPTY, clients, null, Set.of()),
        new Searches(ReaderIndex.empty(), ReaderIndex.empty(), ReaderIndex.empty()));
  }

  /** Returns the index of a source's state, or null if the budget ends. Call it on a worker. */
  static @Nullable RunningReads of(LayerSource source, String namespace) {
    Node key = NamespaceNodes.find(source.state, namespace);
    RunningReads earlier = key == null ? null : LATEST.getIfPresent(key);
    boolean hasRollouts = !ChangeRollout.list(source.state, namespace).isEmpty();
    RunningReads current =
        (earlier == null ? empty(source.state, namespace) : earlier)
            .at(source.state, Set.of(), request -> search(source, request, hasRollouts));
    if (source.budget.hasRefused()) {
      return null;
    }
    if (key != null) {
      LATEST.put(key, current);
    }
    return current;
  }

  private static Search search(LayerSource source, ClientSpec request, boolean withCanaries) {
    if (!source.budget.trySearch()) {
      return Search.NONE;
    }
    var published = new Load(source, request, rollout -> false);
    return Search.of(
        request,
        withCanaries
            ? List.of(published, new Load(source, request, rollout -> !rollout.isHalted()))
            : List.of(published));
  }

  /** Returns the index of a state if that takes no search, or else null. For an event loop. */
  static @Nullable RunningReads withoutSearch(
      State state, String namespace, ParsedItemCache.InlineReaders readers) {
    Node key = NamespaceNodes.find(state, namespace);
    RunningReads earlier = key == null ? null : LATEST.getIfPresent(key);
    if (key == null
        || earlier == null
        || !earlier.requests.processes.isOf(state, namespace)
        || earlier.rollouts != state.tree().find(Rollouts.path(namespace))
        || earlier.requests.bridges != state.tree().find(NamespaceNodes.bridges(namespace))) {
      return null;
    }
    Node items = itemsIn(state, namespace);
    List<ItemWrite> writes = ItemWrite.between(earlier.items, items, INLINE_WRITES_MAX + 1);
    if (writes.size() > INLINE_WRITES_MAX
        || !writes.stream().allMatch(write -> earlier.isUnaffectedBy(write, readers))) {
      return null;
    }
    var current =
        new RunningReads(
            namespace,
            items,
            earlier.rollouts,
            earlier.canaries,
            earlier.requests,
            earlier.searches);
    LATEST.put(key, current);
    return current;
  }

  /**
   * Returns the index of another state with the same settings.
   *
   * @param repeated the configurations to search for even if no write has concerned them
   * @param search called for those, for the new ones, and for those that a write may have changed
   */
  RunningReads at(State state, Set<ClientSpec> repeated, Function<ClientSpec, Search> search) {
    Set<ClientSpec> stale = new HashSet<>();
    Requests requested = requests.at(state, namespace, stale::add);
    stale.removeIf(request -> searches.all.contains(request) && requested.contains(request));
    stale.addAll(repeated);

    Node itemsNow = itemsIn(state, namespace);
    ItemWrite.between(items, itemsNow, Integer.MAX_VALUE).stream()
        .filter(write -> !isUnaffectedBy(write, ParsedItemCache.SHARED.inlineReaders()))
        .flatMap(write -> dependingOn(write.item()))
        .forEach(stale::add);
    Node rolloutsNow = state.tree().find(Rollouts.path(namespace));
    Map<String, Long> canariesNow = rolloutsNow == rollouts ? canaries : canariesIn(state);
    Stream.concat(canaries.keySet().stream(), canariesNow.keySet().stream())
        .filter(item -> !Objects.equals(canaries.get(item), canariesNow.get(item)))
        .flatMap(this::dependingOn)
        .forEach(stale::add);

    Searches next = searches;
    for (ClientSpec request : stale) {
      next = next.with(request, requested.contains(request) ? search.apply(request) : Search.NONE);
    }
    return new RunningReads(namespace, itemsNow, rolloutsNow, canariesNow, requested, next);
  }

  /** Returns whether every running configuration keeps its layers, and still loads if it did. */
  boolean isUnaffectedBy(ItemWrite write, ParsedItemCache.InlineReaders inline) {
    String item = write.item();
    return !searches.all.dependsOn(item)
        || (!searches.dependingOnValues.dependsOn(item)
            && (!searches.throughSpring.dependsOn(item) || write.changesOnlyValues(inline.spring()))
            && write.changesOnlyValues(inline.muster()));
  }

  /** Returns the running configurations that may read an item, or would if it existed. */
  Stream<ClientSpec> dependingOn(String item) {
    return searches.all.dependingOn(item);
  }

  /** Returns whether a running process requests a configuration. */
  boolean hasProcess(ClientSpec request) {
    return !requests.clients.get(request).isEmpty();
  }

  /** Returns whether a running process requests a configuration, or a bridge fills it. */
  boolean contains(ClientSpec request) {
    return requests.contains(request);
  }

  /** Returns the running processes that request a configuration. */
  Stream<ClientProcess> processesOf(ClientSpec request) {
    return requests.clients.get(request).stream()
        .flatMap(client -> requests.processes.ofClient(client).stream())
        .filter(process -> requestsOf(process, namespace).anyMatch(request::equals));
  }

  private static Stream<ClientSpec> requestsOf(ClientProcess process, String namespace) {
    return process.isEnded()
        ? Stream.empty()
        : process.readings().flatMap(reading -> Stream.ofNullable(reading.spec(namespace)));
  }

  private static @Nullable Node itemsIn(State state, String namespace) {
    return Configs.withItems(state, namespace).tree().find(NamespaceNodes.configs(namespace));
  }

  private Map<String, Long> canariesIn(State state) {
    return ChangeRollout.list(state, namespace).stream()
        .flatMap(rollout -> rollout.items().stream())
        .filter(part -> !part.isHalted())
        .collect(Collectors.toMap(Rollout::item, Rollout::revision));
  }
}
