package dev.muster.protocol.rest;

import dev.muster.core.Event;
import dev.muster.core.State;
import dev.muster.ledger.Feed;
import dev.muster.ledger.Ledger;
import dev.muster.protocol.http.Headers;
import dev.muster.protocol.http.HttpCalls;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.rest.binding.ReadParams;
import dev.muster.service.ServiceException;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.ChangeStream;
import dev.muster.service.watch.StreamEvent;
import dev.muster.service.watch.WaitingCalls;
import dev.muster.service.watch.WatchPoint;
import dev.muster.subscriber.Subscription;
import io.smallrye.mutiny.Uni;
import io.vertx.core.Vertx;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Server-sent events over {@link Ledger#changes}: begins them, at the right revision. */
@Singleton
public class EventStreams {
  /** The query parameters of a stream. */
  public static final Set<String> PARAMETERS = Set.of(Query.CONSISTENCY, Query.FROM);

  private final Ledger ledger;

  private final WaitingCalls watchers;
  private final Vertx vertx;
  private final Subscriptions subscriptions;

  EventStreams(Ledger ledger, WaitingCalls watchers, Vertx vertx, Subscriptions subscriptions) {
    this.subscriptions = subscriptions;
    this.ledger = ledger;

    this.watchers = watchers;
    this.vertx = vertx;
  }

  /**
   * Answers with a stream of what changes there: from the revision of {@code Last-Event-ID} or
   * {@code ?from=} on, else from now on.
   *
   * @param check looks at the state first, and throws a {@link ServiceException} where there is
   *     nothing to watch
   * @param describe an event as the client shall see it; absent for what it shall not
   */
  public Uni<HttpResult> answer(
      RoutingContext context,
      Query query,
      Look.At where,
      Consumer<State> check,
      Function<Event, @Nullable StreamEvent> describe) {
    return answer(context, query, where, feed(where), check, describe, Subscription.NONE);
  }

  /** As {@link #answer}; whoever follows by it is counted as a subscriber of the path. */
  public Uni<HttpResult> answerSubscriber(
      RoutingContext context,
      Query query,
      Look.At where,
      Consumer<State> check,
      Function<Event, @Nullable StreamEvent> describe) {
    return answerSeated(
        context,
        query,
        where,
        feed(where),
        check,
        describe,
        subscriptions.stream(context, where.path(), from(context, query)));
  }

  /** As {@link #answer}; the request is counted at a seat, which it leaves. */
  public Uni<HttpResult> answerSeated(
      RoutingContext context,
      Query query,
      Look.At where,
      Feed feed,
      Consumer<State> check,
      Function<Event, @Nullable StreamEvent> describe,
      Subscription seat) {
    return answer(context, query, where, feed, check, describe, seat)
        .onFailure()
        .invoke(seat::leave);
  }

  public Feed feed(Look.At where) {
    return Feed.of(ledger, where.scope(), where.path());
  }

  /** Where a stream begins; negative for now. */
  public static long from(RoutingContext context, Query query) {
    long lastEventId = Headers.revision(context, Headers.LAST_EVENT_ID);
    return lastEventId >= 0 ? lastEventId : query.number(Query.FROM, -1, 0, Long.MAX_VALUE);
  }

  private Uni<HttpResult> answer(
      RoutingContext context,
      Query query,
      Look.At where,
      Feed feed,
      Consumer<State> check,
      Function<Event, @Nullable StreamEvent> describe,
      Subscription seat) {
    return new ChangeStream(
            new BlockingQueries(ledger, watchers, vertx),
            HttpCalls.call(context),
            new WatchPoint(where.scope(), where.path()),
            describe)
        .through(plain -> feed)
        .trackedBy(seat)
        .open(new ReadParams(query.text("consistency")).options(), from(context, query), check)
        .map(HttpResult::events);
  }
} // LEGACY
