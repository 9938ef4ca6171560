package dev.muster.service.config.effective;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.config.effective.layer.Layers;
import dev.muster.service.config.ItemWatches;
import dev.muster.store.memory.Heap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Caches the latest searches of each query: one for each combination of canaries. Thread-safe. */
final class SharedSearches {
  private static final int PER_QUERY_MAX = 8;
  private static final long BYTES_MAX = Heap.scaled(32 << 20);

  /** Roughly what a search holds for each name that it has looked for. */
  private static final int NAME_BYTES = 200;

  private record Key(AppQuery query, boolean acceptsCanaries) {
    Key(CallerView caller) {
      this(caller.query, caller.acceptsCanaries);
    }
  }

  /** Long enough for a change to reach a fleet. */
  private static final long SECRETS_KEPT_SECONDS = 10;

  private final ItemWatches watches;
  private final Executor afterDeliveries;

  /** The values are soft, because they keep parsed items that their own cache may have dropped. */
  private final Cache<Key, List<SharedSearch>> searches =
      Caffeine.newBuilder()
          .executor(Runnable::run)
          .softValues()
          .maximumWeight(BYTES_MAX)
          .weigher((Key key, List<SharedSearch> all) ->
              all.stream()
                  .mapToInt(each -> 3 * each.request.length() + NAME_BYTES * each.names.size())
                  .sum())
          .build();

  SharedSearches(ItemWatches watches) {
    this(
        watches,
        CompletableFuture.delayedExecutor(SECRETS_KEPT_SECONDS, TimeUnit.SECONDS, Runnable::run));
  }

  /**
   * Creates an empty cache.
   *
   * @param afterDeliveries runs a task once a search's secrets have been kept for long enough
   */
  SharedSearches(ItemWatches watches, Executor afterDeliveries) {
    this.watches = watches;
    this.afterDeliveries = afterDeliveries;
  }

  /** Returns a search that the caller may use in place of its own, or null. */
  @Nullable SharedSearch find(CallerView caller) {
    List<SharedSearch> all = searches.getIfPresent(new Key(caller));
    return all == null
        ? null
        : all.stream().filter(each -> each.holdsFor(caller)).findFirst().orElse(null);
  }

  /** Returns a caller's finished search, and shares it unless it lacks a secret. */
  SharedSearch add(CallerView searcher, Layers layers) {
    var search = new SharedSearch(searcher, layers, watches);
    if (!search.secrets.isEmpty()) {
      afterDeliveries.execute(search::forgetLayers);
    }
    if (layers.withheld().isEmpty()) {
      searches
          .asMap()
          .merge(
              new Key(searcher),
              List.of(search),
              (earlier, added) ->
                  Stream.concat(added.stream(), earlier.stream().filter(each -> !each.isOutdated()))
                      .limit(PER_QUERY_MAX)
                      .toList());
    }
    return search;
  }
}
