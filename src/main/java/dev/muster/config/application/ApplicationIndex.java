package dev.muster.config.application;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.item.Configs;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.memory.Heap;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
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
 * new index from the latest one, and scans only the applications that the writes in between affect.
 *
 * <p>The entry {@value LayerName#DEFAULTS} stands for any application without items of its own.
 */
public final class ApplicationIndex {
  /**
   * The latest index, by the identity of the node with the namespace's settings. A change to the
   * settings can affect every application, and so starts anew. The values are soft, because an
   * index keeps the items of its state in memory, even after they have been replaced.
   */
  private static final Cache<Node, ApplicationIndex> LATEST =
      Caffeine.newBuilder()
          .executor(Runnable::run)
          .weakKeys()
          .softValues()
          .maximumWeight(Heap.APPLICATION_INDEX_BYTES)
          .weigher((Node settings, ApplicationIndex index) -> index.data.bytes())
          .build();

  private final IndexUpdate.Result data;

  private ApplicationIndex(IndexUpdate.Result data) {
    this.data = data;
  }

  /** Returns the index of a committed state. May parse items, so call it on a worker. */
  public static ApplicationIndex of(State committed, String namespace) {
    State state = Configs.withItems(committed, namespace);
    Node settings = NamespaceNodes.find(state, namespace);
    if (settings == null) {
      return build(state, namespace);
    }
    // Callers wait for each other, because they would all scan the same applications.
    return LATEST
        .asMap()
        .compute(
            settings,
            (key, latest) ->
                latest == null ? build(state, namespace) : latest.at(state, namespace));
  }

  /** Builds an index from nothing, without the cache. */
  static ApplicationIndex build(State state, String namespace) {
    return new ApplicationIndex(IndexUpdate.of(state, namespace, null));
  }

  /** Returns the index of another state without caching it, as a preview needs. */
  ApplicationIndex at(State state, String namespace) {
    IndexUpdate.Result next = IndexUpdate.of(state, namespace, data);
    return next == data ? this : new ApplicationIndex(next);
  }

  /** Returns the applications that have items of their own or have read any, sorted by name. */
  public List<Application> applications() {
    return listed().map(IndexedApplication::application).toList();
  }

  private Stream<IndexedApplication> listed() {
    return entries().filter(ApplicationIndex::isListed);
  }

  /** Returns whether a name is that of one of the {@link #applications}. */
  public boolean lists(String name) {
    return isListed(entry(name));
  }

  private static boolean isListed(@Nullable IndexedApplication entry) {
    return entry != null && (entry.hasReads() || !entry.application().items().isEmpty());
  }

  /** Returns one of the {@link #applications}, a registered service or the defaults; else null. */
  public @Nullable Application find(String name) {
    IndexedApplication entry = entry(name);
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
    IndexedApplication entry = entry(client.app());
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
    return affectedBy(List.of(item))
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

  /** Returns the entries that read one of some items, or would if it existed. */
  Stream<IndexedApplication> affectedBy(Collection<String> items) {
    return entries(
        Stream.concat(items.stream(), Stream.of(IndexedApplication.ANY_ITEM))
            .flatMap(data.readers()::dependingOn)
            .distinct());
  }

  /** Returns the entries that read a secret, sorted by name. */
  Stream<IndexedApplication> withSecrets() {
    return entries(data.withSecrets().stream());
  }

  /** Returns the names of the services that have instances. */
  public Set<String> registered() {
    return data.inputs().registered();
  }

  /** Returns whether a limit has left out an application or some of its files. */
  public boolean isTruncated() {
    return data.lacksApplications() || !entries().allMatch(IndexedApplication::isComplete);
  }

  /** Returns whether the namespace has more applications than the index holds. */
  boolean lacksApplications() {
    return data.lacksApplications();
  }

  /** Returns all entries, sorted by name. */
  Stream<IndexedApplication> entries() {
    return entries(data.scanned().keySet().stream());
  }

  private Stream<IndexedApplication> entries(Stream<String> names) {
    return names.map(this::entry).filter(Objects::nonNull);
  }

  @Nullable IndexedApplication entry(String name) {
    IndexedApplication entry = data.scanned().get(name);
    return entry == null || isLibrary(entry.application()) ? null : entry;
  }

  /**
   * Returns whether a name only stands for files that other applications include, import or
   * request, as {@code db} does for {@code db.yaml}.
   */
  private boolean isLibrary(Application owner) {
    return !owner.items().isEmpty()
        && !data.names().recorded().contains(owner.name())
        && owner.items().stream().allMatch(item -> isBorrowed(item, owner));
  }

  /** Applications that include each other do not borrow, so both of them stay. */
  private boolean isBorrowed(String item, Application owner) {
    return data.readers()
        .dependingOn(item)
        .filter(name -> !name.equals(owner.name()) && !item.startsWith(name + "-"))
        .map(name -> Objects.requireNonNull(data.scanned().get(name)).application())
        .anyMatch(reader ->
            reader.files().contains(item) && Collections.disjoint(owner.files(), reader.items()));
  }
}
