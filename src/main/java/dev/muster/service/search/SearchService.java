package dev.muster.service.search;

import dev.muster.access.permission.Address;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Action;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.ConcurrencyLimit;
import dev.muster.service.Cursor;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.RequestLimits;
import dev.muster.service.Versioned;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.ReadOptions;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Searches the items and instance addresses that the caller may read. */
@Singleton
public class SearchService {
  private final ConcurrencyLimit searches =
      new ConcurrencyLimit(
          RequestLimits.CONCURRENT_KEY_SEARCHES_MAX, ErrorCode.TOO_MANY_SEARCHES, "searches");
  private final BlockingQueries queries;

  SearchService(BlockingQueries queries) {
    this.queries = queries;
  }

  public record InstanceMatch(String namespace, String service, String id, Excerpt address) {}

  public record SearchPage(
      List<ItemMatch> items,
      List<InstanceMatch> instances,
      @Nullable String next,
      @Nullable Boolean filtered) {}

  /**
   * Returns a page of matches, which can be short or empty before the last one.
   *
   * @param namespace null to search all namespaces
   */
  public Uni<Versioned<SearchPage>> search(
      Call call, String text, @Nullable String namespace, Cursor cursor, ReadOptions options) {
    if (text.isBlank() || text.length() > RequestLimits.SEARCH_CHARS_MAX) {
      throw MusterException.invalidParameter(
          "q", "must be 1 to " + RequestLimits.SEARCH_CHARS_MAX + " characters and not blank");
    }
    Address scope =
        namespace == null
            ? Address.ALL
            : Addresses.namespace(NamespaceChecks.requireName(namespace));
    Function<State, SearchPage> reader =
        state ->
            new SearchScan(
                    state,
                    new SearchTerm(text),
                    call.visibility(namespace == null ? Addresses.NAMESPACES : scope),
                    cursor)
                .run(namespaces(call, state, namespace));
    return call.perform(Action.BROWSE, scope)
        .run(() -> searches.run(() -> queries.readOnWorker(call, options, reader)));
  }

  private static List<String> namespaces(Call call, State state, @Nullable String selected) {
    if (selected != null) {
      NamespaceChecks.requireExists(state, selected);
      return List.of(selected);
    }
    return state.tree().children(NamespaceNodes.ALL).keySet().stream()
        .filter(name -> call.isAllowed(null, Addresses.namespace(name)))
        .toList();
  }
}
