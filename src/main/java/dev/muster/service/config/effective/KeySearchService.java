package dev.muster.service.config.effective;

import dev.muster.config.application.ApplicationIndex;
import dev.muster.config.effective.EffectiveConfigs;
import dev.muster.config.effective.KeySearch;
import dev.muster.error.ErrorCode;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.ConcurrencyLimit;
import dev.muster.service.Cursor;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.RequestLimits;
import dev.muster.service.Versioned;
import dev.muster.service.Visibility;
import dev.muster.service.Workers;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.ReadOptions;
import dev.muster.store.core.State;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Searches the property keys of the items in a namespace that the caller may read. */
@Singleton
public class KeySearchService {
  private final ConcurrencyLimit searches =
      new ConcurrencyLimit(
          RequestLimits.CONCURRENT_KEY_SEARCHES_MAX, ErrorCode.TOO_MANY_SEARCHES, "key searches");
  private final EffectiveConfigs configs;
  private final BlockingQueries queries;

  KeySearchService(EffectiveConfigs configs, BlockingQueries queries) {
    this.configs = configs;
    this.queries = queries;
  }

  /** The uses of one key, or a page of keys. */
  public record Keys(
      String namespace,
      @Nullable String key,
      @Nullable List<KeySearch.Place> definitions,
      @Nullable List<KeySearch.User> references,
      @Nullable List<KeySearch.AffectedApplication> affected,
      @Nullable List<KeySearch.Key> keys,
      @Nullable String next,
      boolean truncated,
      @Nullable Boolean filtered) {}

  public Uni<Versioned<Keys>> list(
      Call call, String namespace, String prefix, Cursor cursor, ReadOptions options) {
    return search(
        call,
        namespace,
        options,
        (state, search, visibility) -> {
          KeySearch.Page page = search.page(prefix, cursor.after(), cursor.limit());
          String next =
              page.more() ? cursor.next(page.keys().get(page.keys().size() - 1).key()) : null;
          return new Keys(
              namespace,
              null,
              null,
              null,
              null,
              page.keys(),
              next,
              page.truncated(),
              visibility.flag());
        });
  }

  /** Finds a key's definitions, the references to it and the applications it affects. */
  public Uni<Versioned<Keys>> uses(Call call, String namespace, String key, ReadOptions options) {
    return search(
        call,
        namespace,
        options,
        (state, search, visibility) -> {
          KeySearch.Uses uses =
              search.uses(key, ApplicationIndex.of(state, namespace)::clientsReading);
          return new Keys(
              namespace,
              key,
              uses.definitions(),
              uses.references(),
              uses.affected(),
              null,
              null,
              uses.truncated(),
              visibility.flag());
        });
  }

  private interface Finder {
    Keys find(State state, KeySearch search, Visibility visibility);
  }

  private Uni<Versioned<Keys>> search(
      Call call, String namespace, ReadOptions options, Finder finder) {
    Function<State, Uni<? extends Versioned<Keys>>> search =
        state -> {
          NamespaceChecks.requireExists(state, namespace);
          Visibility visibility = call.visibility(Addresses.configs(namespace));
          KeySearch keys =
              configs
                  .keySearch(state, namespace)
                  .only(item -> visibility.includesItem(namespace, item));
          return Workers.run(
              true,
              () ->
                  Versioned.at(state.revision(), finder.find(state, keys, visibility))
                      .largeIf(true));
        };
    return call.list(Addresses.configs(NamespaceChecks.requireName(namespace)))
        .run(() -> searches.run(() -> queries.state(call, options).flatMap(search)));
  }
}
