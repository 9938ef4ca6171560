package dev.muster.config.check;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.config.application.FilledObjects;
import dev.muster.config.application.process.ClientIndex;
import dev.muster.config.application.process.ClientProcess;
import dev.muster.config.application.process.ProcessIndex;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.parse.ParsedItemCache;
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
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The effective configurations that running processes read or bridges fill, by the names that they
 * depend on. With it, a check loads only the configurations that a change can concern. Immutable.
 *
 * <p>A process's record says which configuration it requests. Its files are searched for here,
 * because the record lags behind a new include. Each index derives from the namespace's previous
 * one, and repeats only the searches that the writes in between may have changed.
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

  private final String namespace;
  private final @Nullable Node items;
  private final @Nullable Node rollouts;
  private final @Nullable Node bridges;
  private final Set<ClientSpec> filled;

  /** The revision of each item's canary, unless that has halted. */
  private final Map<String, Long> canaries;

  private final ProcessIndex processes;
  private final ClientIndex<ClientSpec> clients;
  private final SearchIndex searches;

  private RunningReads(
      State state,
      String namespace,
      Map<String, Long> canaries,
      Set<ClientSpec> filled,
      ProcessIndex processes,
      ClientIndex<ClientSpec> clients,
      SearchIndex searches) {
    this.namespace = namespace;
    this.items = state.tree().find(NamespaceNodes.configs(namespace));
    this.rollouts = state.tree().find(Rollouts.path(namespace));
    this.bridges = state.tree().find(NamespaceNodes.bridges(namespace));
    this.canaries = canaries;
    this.filled = filled;
    this.processes = processes;
    this.clients = clients;
    this.searches = searches;
  }

  /** Returns the index of a source's state, or null if the budget ends. Call it on a worker. */
  static @Nullable RunningReads of(LayerSource source, String namespace) {
    Node key = NamespaceNodes.find(source.state, namespace);
    RunningReads earlier = key == null ? null : LATEST.getIfPresent(key);
    if (earlier == null) {
      var clients = new ClientIndex<ClientSpec>(process -> requestsOf(process, namespace));
      earlier =
          new RunningReads(
              source.state,
              namespace,
              Map.of(),
              Set.of(),
              ProcessIndex.EMPTY,
              clients,
              SearchIndex.EMPTY);
    }
    RunningReads current = earlier.updated(source);
    if (key != null && current != null) {
      LATEST.put(key, current);
    }
    return current;
  }

  /** Returns the index of a state if that takes no search, or else null. For an event loop. */
  static @Nullable RunningReads withoutSearch(
      State state, String namespace, ParsedItemCache.InlineReaders readers) {
    Node key = NamespaceNodes.find(state, namespace);
    RunningReads earlier = key == null ? null : LATEST.getIfPresent(key);
    if (key == null
        || earlier == null
        || !earlier.processes.isOf(state, namespace)
        || earlier.rollouts != state.tree().find(Rollouts.path(namespace))
        || earlier.bridges != state.tree().find(NamespaceNodes.bridges(namespace))) {
      return null;
    }
    List<ItemWrite> writes = earlier.writesUntil(state, INLINE_WRITES_MAX + 1);
    if (writes.size() > INLINE_WRITES_MAX
        || !writes.stream().allMatch(write -> earlier.isUnaffectedBy(write, readers))) {
      return null;
    }
    var current =
        new RunningReads(
            state,
            namespace,
            earlier.canaries,
            earlier.filled,
            earlier.processes,
            earlier.clients,
            earlier.searches);
    LATEST.put(key, current);
    return current;
  }

  /** Returns whether every running configuration keeps its layers, and still loads if it did. */
  boolean isUnaffectedBy(ItemWrite write, ParsedItemCache.InlineReaders readers) {
    return searches.isUnaffectedBy(write, readers);
  }

  /** Returns the running configurations that may read an item, or would if it existed. */
  Stream<ClientSpec> dependingOn(String item) {
    return searches.dependingOn(item);
  }

  /** Returns the running processes that request a configuration. */
  Stream<ClientProcess> processesOf(ClientSpec request) {
    return clients.get(request).stream()
        .flatMap(client -> processes.ofClient(client).stream())
        .filter(process -> requestsOf(process, namespace).anyMatch(request::equals));
  }

  static Stream<ClientSpec> requestsOf(ClientProcess process, String namespace) {
    return process.isEnded()
        ? Stream.empty()
        : process.readings().flatMap(reading -> Stream.ofNullable(reading.spec(namespace)));
  }

  private @Nullable RunningReads updated(LayerSource source) {
    State state = source.state;
    ProcessIndex now = ProcessIndex.of(state, namespace);
    ClientIndex<ClientSpec> running = clients;
    Set<ClientSpec> stale = new HashSet<>();
    for (String client : now.changedClients(processes)) {
      running = running.update(client, processes.ofClient(client), now.ofClient(client));
      Stream.concat(processes.ofClient(client).stream(), now.ofClient(client).stream())
          .forEach(process -> requestsOf(process, namespace).forEach(stale::add));
    }
    ClientIndex<ClientSpec> requested = running;
    Set<ClientSpec> filledNow = FilledObjects.in(state, namespace);
    stale.addAll(filled);
    stale.addAll(filledNow);
    Predicate<ClientSpec> isRead =
        request -> !requested.get(request).isEmpty() || filledNow.contains(request);
    stale.removeIf(request -> searches.contains(request) && isRead.test(request));

    Map<String, Long> canariesNow = canariesIn(state);
    changedItems(state, canariesNow).flatMap(searches::dependingOn).forEach(stale::add);
    SearchIndex index = searches;
    for (ClientSpec request : stale) {
      index = index.without(request);
      if (isRead.test(request)) {
        if (!source.budget.trySearch()) {
          return null;
        }
        index = index.with(request, search(source, request, !canariesNow.isEmpty()));
      }
    }
    return new RunningReads(state, namespace, canariesNow, filledNow, now, requested, index);
  }

  private static List<Load> search(LayerSource source, ClientSpec request, boolean hasCanaries) {
    var published = new Load(source, request, rollout -> false);
    return hasCanaries
        ? List.of(published, new Load(source, request, rollout -> !rollout.isHalted()))
        : List.of(published);
  }

  private Map<String, Long> canariesIn(State state) {
    return ChangeRollout.list(state, namespace).stream()
        .flatMap(rollout -> rollout.items().stream())
        .filter(part -> !part.isHalted())
        .collect(Collectors.toMap(Rollout::item, Rollout::revision));
  }

  /** Returns the items whose writes or canaries may have changed a search. */
  private Stream<String> changedItems(State state, Map<String, Long> canariesNow) {
    return Stream.concat(
        writesUntil(state, Integer.MAX_VALUE).stream()
            .filter(write -> !isUnaffectedBy(write, ParsedItemCache.SHARED.inlineReaders()))
            .map(ItemWrite::item),
        Stream.concat(canaries.keySet().stream(), canariesNow.keySet().stream())
            .filter(item -> !Objects.equals(canaries.get(item), canariesNow.get(item))));
  }

  private List<ItemWrite> writesUntil(State state, int limit) {
    return ItemWrite.between(items, state.tree().find(NamespaceNodes.configs(namespace)), limit);
  }
}
