package dev.muster.protocol.rest.config;

import dev.muster.access.TreeAddresses;
import dev.muster.access.Verb;
import dev.muster.config.Namespaces;
import dev.muster.config.delivery.DeliveryRecorder;
import dev.muster.config.delivery.SharedPaths;
import dev.muster.config.delivery.Watchlist;
import dev.muster.config.item.Configs;
import dev.muster.config.rollout.Audience.Recipient;
import dev.muster.config.rollout.Rollouts;
import dev.muster.core.Path;
import dev.muster.core.State;
import dev.muster.ledger.Ledger;
import dev.muster.protocol.http.Authenticator;
import dev.muster.protocol.http.HttpCalls;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.http.ResponseCache;
import dev.muster.protocol.rest.Look;
import dev.muster.protocol.rest.Reads;
import dev.muster.protocol.rest.Subscriptions;
import dev.muster.protocol.rest.WaitingPoll;
import dev.muster.protocol.rest.config.ConfigItemResource.Named;
import dev.muster.protocol.rest.config.delivery.Listenings;
import dev.muster.protocol.rest.config.rollout.RolloutQuery;
import dev.muster.service.RequestLimits;
import dev.muster.service.Workers;
import dev.muster.service.watch.WaitingCalls;
import dev.muster.watch.Changes;
import dev.muster.watch.Scope;
import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.subscription.UniEmitter;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.stream.Stream;

/**
 * Many items in one poll: answers with those that are something else than what the client has, or
 * waits until one is.
 *
 * <p>What waiting costs does not grow with the items. Up to {@link RequestLimits#POLL_PATHS_MAX} of
 * them are waited for each; more, by their namespaces, and then each change in there is looked up
 * in the sorted list of the items. All of them are looked through only before an answer.
 */
@Singleton
public class BatchPolls {
  /** So many items are looked through in less than two milliseconds. */
  private static final int AT_ONCE_ITEMS_MAX = 512;

  private final Ledger ledger;
  private final Reads reads;
  private final WaitingCalls watchers;
  private final ResponseCache encoded;
  private final Vertx vertx;
  private final Listenings listenings;
  private final Authenticator admission;
  private final Contents contents;
  private final DeliveryRecorder deliveries;
  private final SharedPaths sharedPaths = new SharedPaths();

  BatchPolls(
      Ledger ledger,
      Reads reads,
      WaitingCalls watchers,
      ResponseCache encoded,
      Vertx vertx,
      Listenings listenings,
      Authenticator admission,
      Contents contents,
      DeliveryRecorder deliveries) {
    this.deliveries = deliveries;
    this.contents = contents;
    this.listenings = listenings;
    this.admission = admission;
    this.ledger = ledger;
    this.reads = reads;
    this.watchers = watchers;
    this.encoded = encoded;
    this.vertx = vertx;
  }

  /**
   * What a client wishes to know.
   *
   * @param seenRevision the newest state that the client was told of; no older one is shown to it
   */
  record Wish(Watchlist list, boolean content, long seenRevision, int waitSeconds) {}

  /** The answer, or how it is waited for; that keeps nothing that it does not need. */
  Uni<Uni<HttpResult>> answer(RoutingContext context, Query query, Wish wish) {
    long newest = Math.max(wish.seenRevision, wish.list.newest());
    State ready = reads.ready(context, query, newest);
    return ready != null
        ? answer(context, wish, ready)
        : reads.state(context, query, newest).flatMap(state -> answer(context, wish, state));
  }

  private Uni<Uni<HttpResult>> answer(RoutingContext context, Wish wish, State state) {
    return look(context, wish, state)
        .map(
            seen -> {
              if (seen.differences.isEmpty() && wish.waitSeconds > 0) {
                return park(context, wish, state);
              }
              if (wish.waitSeconds > 0 || wish.list.newest() != Watchlist.ABSENT) {
                listenings.answered(context, wish.list.shared(sharedPaths), seen.state.revision());
              }
              return found(context, wish, seen);
            });
  }

  private record Seen(State state, List<Watchlist.Difference> differences) {}

  private static Uni<Seen> look(RoutingContext context, Wish wish, State state) {
    Recipient asker = RolloutQuery.asker(context);
    return Workers.run(
        wish.list.size() > AT_ONCE_ITEMS_MAX,
        () -> new Seen(state, wish.list.differences(state, asker)));
  }

  private Uni<HttpResult> found(RoutingContext context, Wish wish, Seen seen) {
    BatchAnswer answer =
        new BatchAnswer(
            seen.state,
            seen.differences,
            wish.content,
            (item, kept) ->
                contents.of(context, seen.state, new Named(item.namespace(), item.name()), kept));
    String client = wish.content ? Subscriptions.client(context) : null;
    return Workers.run(
        answer.isLong(),
        () ->
            answer.encode(
                encoded,
                told -> {
                  if (client != null && told.item() != null) {
                    Path path = Configs.path(told.namespace(), told.name());
                    long had = wish.list.revision(wish.list.indexOf(path.toString()));
                    deliveries.sent(told.namespace(), told.name(), client, had, told.revision());
                  }
                }));
  }

  private Uni<HttpResult> park(RoutingContext context, Wish wish, State state) {
    int weight = Math.max(1, places(wish.list).size() / 4);
    Context loop = vertx.getOrCreateContext();
    long seenRevision = state.revision();
    Wish kept =
        new Wish(wish.list.shared(sharedPaths), wish.content, wish.seenRevision, wish.waitSeconds);
    Uni<HttpResult> answer =
        Uni.createFrom()
            .emitter(
                emitter -> {
                  WaitingPoll.Setting setting =
                      new WaitingPoll.Setting(
                          vertx,
                          loop,
                          ledger,
                          watchers.enter(HttpCalls.call(context), weight),
                          kept.waitSeconds);
                  new Poll(setting, emitter, kept, seenRevision, context).begin();
                });
    return listenings.waiting(context, kept.list, answer);
  }

  /**
   * Sees to it that the sender may read an item.
   *
   * @throws ServiceException if not
   */
  void demand(RoutingContext context, Path item) {
    admission.demand(context, Verb.READ, TreeAddresses.of(item.segments()));
  }

  /**
   * Where to wait: for the items and their rollouts; never at more than twice {@link
   * RequestLimits#POLL_PATHS_MAX} places.
   */
  private static List<Look.At> places(Watchlist list) {
    if (list.size() <= RequestLimits.POLL_PATHS_MAX) {
      return list.items().stream()
          .flatMap(
              path ->
                  Stream.of(
                      new Look.At(Scope.NODE, path),
                      new Look.At(Scope.SUBTREE, Rollouts.of(path.segment(1), Configs.name(path)))))
          .toList();
    }
    List<Path> namespaces = list.namespaces();
    return namespaces.size() <= RequestLimits.POLL_PATHS_MAX
        ? namespaces.stream()
            .flatMap(
                path ->
                    Stream.of(
                        new Look.At(Scope.SUBTREE, path),
                        new Look.At(Scope.SUBTREE, Rollouts.of(path.segment(1)))))
            .toList()
        : List.of(
            new Look.At(Scope.SUBTREE, Namespaces.CONFIG),
            new Look.At(Scope.SUBTREE, Rollouts.ALL));
  }

  /** One batch poll that waits. */
  private final class Poll extends WaitingPoll {
    private final Wish wish;
    private final RoutingContext context;

    /** Up to here nothing differs from what the client has. */
    private long seen;

    Poll(
        WaitingPoll.Setting setting,
        UniEmitter<? super HttpResult> emitter,
        Wish wish,
        long seenRevision,
        RoutingContext context) {
      super(setting, emitter);
      this.context = context;
      this.wish = wish;
      this.seen = seenRevision;
    }

    @Override
    public void await() {
      places(wish.list).forEach(where -> follow(where, seen));
    }

    @Override
    public void changed(Look.At where, Changes changes) {
      if (where.scope() == Scope.SUBTREE
          && !Rollouts.isAt(where.path())
          && changes instanceof Changes.Batch batch
          && !wish.list.concerns(batch)) {
        follow(where, batch.upTo());
        return;
      }
      unfollow();
      then(look(context, wish, ledger.local()), this::decide);
    }

    private void decide(Seen now) {
      if (now.differences.isEmpty()) { // created and deleted again
        seen = now.state.revision();
        await();
      } else {
        now.differences.forEach(
            each -> demand(context, Configs.path(each.namespace(), each.name())));
        then(found(context, wish, now), this::finish);
      }
    }

    @Override
    public HttpResult unchanged() {
      return BatchAnswer.empty(seen);
    }
  }
}
