package dev.muster.service.config;

import dev.muster.access.permission.Address;
import dev.muster.config.delivery.Watchlist;
import dev.muster.config.delivery.Watchlist.Difference;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.Versioned;
import dev.muster.service.watch.BatchPoll;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.Observation;
import dev.muster.service.watch.ReadOptions;
import dev.muster.service.watch.StateQuery;
import dev.muster.service.watch.Views;
import dev.muster.service.watch.Watch;
import dev.muster.service.watch.WatchPoint;
import dev.muster.store.core.Path;
import dev.muster.subscription.Subscription;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Waits for a change to any of many items and other resources. */
@Singleton
public class BatchPollService {
  private static final StateQuery<Changes> NO_ITEMS =
      state -> Observation.unchanged(state.revision());

  private final BlockingQueries queries;
  private final PolledItems.Shared shared;

  BatchPollService(
      BlockingQueries queries, Views views, SecretAccess secrets, DeliveryTracker tracker) {

    this.queries = queries;
    this.shared = new PolledItems.Shared(views, secrets, tracker);
  }

  /** An item that differs from the caller's copy. */
  public record ChangedItem(
      String namespace,
      String name,
      long revision,
      @Nullable Boolean deleted,
      @Nullable Boolean rollout,
      @Nullable String contentType,
      @Nullable Integer size,
      @Nullable String content,
      @Nullable String contentBase64) {}

  /**
   * The changed items, oldest change first.
   *
   * @param encoded the same items, if the poll has an encoder
   * @param more whether the size limit left any out
   */
  public record Changes(List<Difference> items, List<byte[]> encoded, boolean more) {
    public static final Changes NONE = new Changes(List.of(), List.of(), false);
  }

  /**
   * The items of a poll.
   *
   * @param known the caller's revision of each item
   * @param encode null if the caller needs only revisions. Otherwise it must be the same function
   *     for all polls, because they share its results
   */
  public record Items(
      SortedMap<Path, Long> known,
      boolean withContent,
      @Nullable Function<ChangedItem, byte[]> encode) {}

  /**
   * Waits until an item differs from the caller's copy or an entry has a result, or until the
   * timeout. Applies canaries and, with content, decrypts secrets and records deliveries.
   */
  public Uni<Versioned<BatchPoll.Results<Changes>>> await(
      Call call, Items items, List<BatchPoll.Entry> entries, ReadOptions options) {
    return call.perform(Action.BROWSE, Address.ALL)
        .run(() -> BatchPoll.run(queries, watch(call, items, options), entries));
  }

  private Watch<Changes> watch(Call call, Items items, ReadOptions options) {
    if (items.known.isEmpty()) {
      return new Watch<>(call, options, WatchPoint.NONE, Subscription.NONE, NO_ITEMS);
    }
    Watchlist list = shared.tracker().share(Watchlist.of(items.known));
    long newest = list.newestRevision();
    boolean subscribes = !options.timeout().isZero() || newest != Watchlist.ABSENT;
    var request = new PolledItems.Request(list, items.withContent, subscribes, items.encode);
    var query = new PolledItems(shared, call, request);
    return new Watch<>(call, options.atLeast(newest), WatchPoint.NONE, query.subscription, query);
  }
}
