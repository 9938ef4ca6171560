package dev.muster.config.application;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.search.Footprint;
import dev.muster.config.item.Configs;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.memory.Heap;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The applications of a namespace in one state, and the items that each of them reads or would read
 * if they existed. Immutable.
 *
 * <p>The index is derived data: it follows from the items, the {@link ObservedRead}s and the
 * registered services, so all nodes agree on it. A write does not touch it. The next use derives a
 * new index from an earlier one, and scans only the applications that the writes in between affect.
 *
 * <p>The entry {@value LayerName#DEFAULTS} stands for any application without items of its own.
 */
public final class ApplicationIndex {
  /**
   * Concurrent requests use slightly different states, and each needs an index that is no newer.
   */
  private static final int RETAINED_MAX = 8;

  /**
   * The latest indexes, newest first, by the identity of the node with the namespace's settings. A
   * change to the settings can affect every application, and so starts anew.
   */
  private static final Cache<Node, List<ApplicationIndex>> CACHE =
      Caffeine.newBuilder()
          .executor(Runnable::run)
          .weakKeys()
          .maximumWeight(Heap.APPLICATION_INDEX_BYTES)
          .weigher((Node settings, List<ApplicationIndex> indexes) -> indexes.get(0).bytes())
          .build();

  private final IndexUpdate.Result data;
  private final SortedMap<String, IndexedApplication> entries;

  private ApplicationIndex(IndexUpdate.Result data) {
    this.data = data;
    this.entries = data.applications();
  }

  /** Returns the index of a committed state. May parse items, so call it on a worker. */
  public static ApplicationIndex of(State committed, String namespace) {
    State state = Configs.withItems(committed, namespace);
    Node settings = NamespaceNodes.find(state, namespace);
    if (settings == null) {
      return build(state, namespace);
    }
    IndexUpdate update = new IndexUpdate(state, namespace);
    ApplicationIndex[] found = new ApplicationIndex[1];
    // Callers wait for each other, because they would all scan the same applications.
    CACHE
        .asMap()
        .compute(
            settings,
            (key, cached) -> {
              List<ApplicationIndex> indexes = cached == null ? List.of() : cached;
              ApplicationIndex base =
                  indexes.stream()
                      .filter(at -> update.canStartFrom(at.data))
                      .findFirst()
                      .orElse(null);
              found[0] = base == null ? build(state, namespace) : base.updated(update);
              return found[0] == base ? cached : with(indexes, found[0]);
            });
    return found[0];
  }

  private static List<ApplicationIndex> with(
      List<ApplicationIndex> indexes, ApplicationIndex added) {
    return Stream.concat(
            Stream.of(added), indexes.stream().filter(at -> at.revision() != added.revision()))
        .sorted(Comparator.comparingLong(ApplicationIndex::revision).reversed())
        .limit(RETAINED_MAX)
        .toList();
  }

  /** Builds an index from nothing, without the cache. */
  static ApplicationIndex build(State state, String namespace) {
    return new ApplicationIndex(new IndexUpdate(state, namespace).from(null));
  }

  /** Returns the index of a later state without caching it, as a preview needs. */
  ApplicationIndex updated(IndexUpdate update) {
    IndexUpdate.Result next = update.from(data);
    return next == data ? this : new ApplicationIndex(next);
  }

  /** Returns the applications that have items of their own or have read any, sorted by name. */
  public List<Application> applications() {
    return listed().map(IndexedApplication::application).toList();
  }

  private Stream<IndexedApplication> listed() {
    return entries.values().stream().filter(ApplicationIndex::isListed);
  }

  /** Returns whether a name is that of one of the {@link #applications}. */
  public boolean lists(String name) {
    return isListed(entries.get(name));
  }

  private static boolean isListed(@Nullable IndexedApplication entry) {
    return entry != null && (entry.readsRevision() > 0 || !entry.application().items().isEmpty());
  }

  /** Returns one of the {@link #applications}, a registered service or the defaults; else null. */
  public @Nullable Application find(String name) {
    IndexedApplication entry = entries.get(name);
    return entry == null ? null : entry.application();
  }

  /**
   * Returns the configurations, without labels, of the {@link #applications} that read any item.
   */
  public List<ClientSpec> clientsReading(Set<String> items) {
    return listed()
        .filter(entry -> items.stream().anyMatch(entry::reads))
        .flatMap(entry -> entry.clients().stream())
        .toList();
  }

  /**
   * Returns a client with the rules by which its application reads. If its processes differ, those
   * with the client's profiles count.
   */
  public ClientSpec withOwnRules(ClientSpec client) {
    IndexedApplication entry = entries.get(client.app());
    if (entry == null) {
      return client;
    }
    return entry.requests().stream()
        .min(Comparator.comparing(request -> !request.profiles().equals(client.profiles())))
        .map(request ->
            entry.withParents(request.withProfiles(client.profiles())).withLabels(client.labels()))
        .orElse(client);
  }

  /** Returns the applications that read an item, and those whose files a limit left unknown. */
  public Set<String> readers(String item) {
    return affectedBy(Footprint.ofItems(List.of(item)))
        .filter(entry -> entry.reads(item))
        .map(IndexedApplication::name)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Like {@link #readers(String)} for each of some items. */
  public Map<String, Set<String>> readers(Collection<String> items) {
    Map<String, Set<String>> readers = new HashMap<>();
    items.forEach(item -> readers.put(item, readers(item)));
    return readers;
  }

  /** Returns the entries that read an item of a write, or would if it existed, sorted by name. */
  Stream<IndexedApplication> affectedBy(Footprint write) {
    return data.scanned().affectedBy(write).stream().map(entries::get).filter(Objects::nonNull);
  }

  /** Returns the names of the services that have instances. */
  public Set<String> registered() {
    return data.registered();
  }

  /** Returns whether a limit has left out an application or some of its files. */
  public boolean isTruncated() {
    return data.lacksApplications()
        || entries.values().stream().anyMatch(entry -> entry.footprint() == null);
  }

  /** Returns whether the namespace has more applications than the index holds. */
  boolean lacksApplications() {
    return data.lacksApplications();
  }

  SortedMap<String, IndexedApplication> entries() {
    return entries;
  }

  private long revision() {
    return data.itemsRevision();
  }

  /** Estimates the memory of this index. The earlier ones share most of it. */
  int bytes() {
    return data.scanned().bytes();
  }
}
