package dev.muster.service.namespace;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.config.ConfigLimits;
import dev.muster.config.namespace.Namespaces;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.Cursor;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.RequestLimits;
import dev.muster.service.Versioned;
import dev.muster.service.Visibility;
import dev.muster.service.Visibility.PageFactory;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.Observation;
import dev.muster.service.watch.ReadOptions;
import dev.muster.service.watch.StateQuery;
import dev.muster.service.watch.WatchPoint;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Long-polls the branches of the tree that have a node for each namespace. */
@Singleton
public class NamespaceQueries {
  private static final int CACHED_ENTRIES_MAX = 10_000;

  private final BlockingQueries queries;

  /** Cached, so that all polls woken by one change share a single scan. */
  private final Cache<PageKey, Object> pages =
      Caffeine.newBuilder()
          .maximumWeight(CACHED_ENTRIES_MAX)
          .<PageKey, Object>weigher((key, page) -> key.limit)
          .build();

  private record PageKey(Path branch, long version, String cursor, int limit) {}

  /** Reads the children of a namespace's node. */
  public interface EntryReader<T> {
    /** Returns whether a caller whose list is filtered may see the child. */
    boolean isVisible(Visibility visibility, String namespace, Node parent, String name);

    /** Converts a child, or returns null to skip it. */
    @Nullable T read(State state, String namespace, Node parent, String name);
  }

  /** Builds a namespace's page from what the caller may see, given the subtree's version. */
  public interface PageReader<P> {
    P read(State state, long version, Visibility visibility);
  }

  NamespaceQueries(BlockingQueries queries) {
    this.queries = queries;
  }

  /** Polls a subtree that describes the items of an existing namespace. */
  public <P> Uni<Versioned<P>> poll(
      Call call,
      ReadOptions options,
      String namespace,
      Function<String, Path> subtree,
      PageReader<P> reader) {
    return poll(call, options, namespace, subtree, List.of(), reader);
  }

  /** Like the other {@code poll}, for entries that also depend on other subtrees. */
  public <P> Uni<Versioned<P>> poll(
      Call call,
      ReadOptions options,
      String namespace,
      Function<String, Path> subtree,
      List<Path> others,
      PageReader<P> reader) {
    Path path = subtree.apply(NamespaceChecks.requireName(namespace));
    return queries.poll(
        call,
        options,
        WatchPoint.subtree(path),
        watching(
            others,
            state -> {
              NamespaceChecks.requireExists(state, namespace);
              Node node = state.tree().find(path);
              long version = node == null ? Versioned.ABSENT : version(state, node, others);
              Visibility visibility = call.visibility(Addresses.configs(namespace));
              return Observation.of(version, () -> reader.read(state, version, visibility))
                  .slowIf(!others.isEmpty() || visibility.isFiltered());
            }));
  }

  /** Polls the entries of all namespaces, sorted by namespace and name. */
  public <T, P> Uni<Versioned<P>> pollAll(
      Call call,
      ReadOptions options,
      Path branch,
      List<Path> others,
      Cursor cursor,
      EntryReader<T> reader,
      PageFactory<T, P> page) {
    if (!cursor.after().isEmpty() && !cursor.after().contains("/")) {
      throw Cursor.invalid();
    }
    return pollShared(
        call,
        options,
        null,
        branch,
        others,
        cursor,
        (state, visibility) -> scan(state, branch, cursor, visibility, reader, page));
  }

  /**
   * Polls a page that must depend only on the branch, the cursor and the visibility. Callers who
   * see everything share it.
   *
   * @param namespace null if the branch covers all namespaces
   */
  public <P> Uni<Versioned<P>> pollShared(
      Call call,
      ReadOptions options,
      @Nullable String namespace,
      Path branch,
      Cursor cursor,
      BiFunction<State, Visibility, P> reader) {
    return pollShared(call, options, namespace, branch, List.of(), cursor, reader);
  }

  private <P> Uni<Versioned<P>> pollShared(
      Call call,
      ReadOptions options,
      @Nullable String namespace,
      Path branch,
      List<Path> others,
      Cursor cursor,
      BiFunction<State, Visibility, P> reader) {
    return queries.poll(
        call,
        options,
        WatchPoint.subtree(branch),
        watching(
            others,
            state -> {
              if (namespace != null) {
                NamespaceChecks.requireExists(state, namespace);
              }
              Visibility visibility =
                  call.visibility(
                      namespace == null ? Addresses.NAMESPACES : Addresses.configs(namespace));
              Supplier<P> build = () -> reader.apply(state, visibility);
              Node node = state.tree().find(branch);
              if (node == null) {
                return Observation.of(Versioned.ABSENT, build);
              }
              // Deleting a namespace hides its entries before they are removed.
              long version =
                  Math.max(
                      version(state, node, others),
                      namespace == null ? Namespaces.listRevision(state) : 0);
              if (visibility.isFiltered()) {
                return Observation.of(version, build).slowIf(true);
              }
              var key = new PageKey(branch, version, cursor.toString(), cursor.limit());
              return Observation.of(version, () -> shared(key, build))
                  .slowIf(
                      node.subtreeNodes() > RequestLimits.PAGE_ITEMS_MAX
                          && pages.getIfPresent(key) == null);
            }));
  }

  private static long version(State state, Node node, List<Path> others) {
    return others.stream()
        .mapToLong(state.tree()::subtreeRevision)
        .reduce(node.stat().subtreeRevision(), Math::max);
  }

  private static <P> StateQuery<P> watching(List<Path> others, StateQuery<P> query) {
    return new StateQuery<>() {
      @Override
      public Observation<P> observe(State state) {
        return query.observe(state);
      }

      @Override
      public List<WatchPoint> dependencies() {
        return others.stream().map(WatchPoint::subtree).toList();
      }
    };
  }

  /** Returns a cached page. Concurrent misses each scan, so that no event loop waits for a lock. */
  @SuppressWarnings("unchecked") // A cursor identifies its listing, which has one page type.
  private <P> P shared(PageKey key, Supplier<P> scan) {
    Object page = pages.getIfPresent(key);
    return (P) (page != null ? page : pages.asMap().merge(key, scan.get(), (first, late) -> first));
  }

  private static <T, P> P scan(
      State state,
      Path branch,
      Cursor cursor,
      Visibility visibility,
      EntryReader<T> reader,
      PageFactory<T, P> page) {
    String[] after = (cursor.after().isEmpty() ? "/" : cursor.after()).split("/", 2);
    List<T> entries = new ArrayList<>();
    int scanned = 0;
    String last = "";
    for (var parent : state.tree().children(branch).tailMap(after[0], true).entrySet()) {
      String namespace = parent.getKey();
      if (!NamespaceNodes.exists(state, namespace)) {
        continue;
      }
      String from = namespace.equals(after[0]) ? after[1] : "";
      for (String child : parent.getValue().children().tailMap(from, false).keySet()) {
        if (visibility.isFiltered()
            && !reader.isVisible(visibility, namespace, parent.getValue(), child)) {
          continue;
        }
        T entry = reader.read(state, namespace, parent.getValue(), child);
        if (scanned++ == ConfigLimits.PAGE_SCAN_MAX
            || (entry != null && entries.size() == cursor.limit())) {
          return page.create(entries, cursor.next(last), visibility.flag());
        }
        if (entry != null) {
          entries.add(entry);
        }
        last = namespace + "/" + child;
      }
    }
    return page.create(entries, null, visibility.flag());
  }
}
