package dev.muster.protocol.rest.config;

import dev.muster.config.delivery.DeliveryRecorder;
import dev.muster.config.item.Configs;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.rollout.Audience;
import dev.muster.config.rollout.CanaryFeed;
import dev.muster.config.rollout.Rollouts;
import dev.muster.core.Event;
import dev.muster.core.Node;
import dev.muster.ledger.Feed;
import dev.muster.ledger.Ledger;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.http.ResponseCache;
import dev.muster.protocol.rest.ConfigProblems;
import dev.muster.protocol.rest.EventStreams;
import dev.muster.protocol.rest.Look;
import dev.muster.protocol.rest.config.ConfigsResource.Item;
import dev.muster.protocol.rest.config.delivery.Listenings;
import dev.muster.protocol.rest.config.rollout.RolloutQuery;
import dev.muster.service.watch.StreamEvent;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;
import jakarta.ws.rs.PUT;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Streams item changes. An identified client gets its canaries, and its deliveries are recorded.
 */
@Singleton
class ItemStreams {
  private final Ledger ledger;
  private final EventStreams streams;
  private final ResponseCache encoded;
  private final Listenings listenings;
  private final DeliveryRecorder deliveries;

  ItemStreams(
      Ledger ledger,
      EventStreams streams,
      ResponseCache encoded,
      Listenings listenings,
      DeliveryRecorder deliveries) {
    this.ledger = ledger;
    this.streams = streams;
    this.encoded = encoded;
    this.listenings = listenings;
    this.deliveries = deliveries;
  }

  private record Subscription(
      String namespace,
      Predicate<String> isWatched,
      boolean withContent,
      @Nullable String client) {}

  Uni<HttpResult> open(
      RoutingContext context,
      Query query,
      Look.At where,
      Predicate<String> isWatched,
      Listenings.Target target) {
    String namespace = where.path().segment(1);
    Audience.Recipient asker = RolloutQuery.asker(context);
    Subscription subscription =
        new Subscription(namespace, isWatched, query.flag(ConfigsResource.CONTENT), asker.client());
    long from = EventStreams.from(context, query);
    Feed items = streams.feed(where);
    return streams.answerSeated(
        context,
        query,
        where,
        asker.isIdentified()
            ? new CanaryFeed(ledger, items, namespace, isWatched, asker, from)
            : items,
        state -> ConfigProblems.demand(state, namespace),
        event -> describe(subscription, event),
        listenings.stream(context, target, from));
  }

  private @Nullable StreamEvent describe(Subscription subscription, Event event) {
    String name =
        Rollouts.isAt(event.path()) ? Rollouts.item(event.path()) : Configs.name(event.path());
    if (name.isEmpty() || !subscription.isWatched.test(name)) {
      return null;
    }
    return switch (Configs.happening(event)) {
      case PUT -> new StreamEvent("put", put(subscription, name, event));
      case DELETED ->
          new StreamEvent("delete", new ConfigsResource.ItemDeleted(name, event.revision()));
      case NOTHING -> null;
    };
  }

  private Object put(Subscription subscription, String name, Event event) {
    Node node = event.node();
    Node published =
        Rollouts.isAt(event.path())
            ? Configs.find(ledger.local(), subscription.namespace, name)
            : null;
    Supplier<Object> item =
        () -> Item.of(name, published == null ? node : published, node, subscription.withContent);
    if (!subscription.withContent) {
      return item.get();
    }
    if (subscription.client != null && !ItemMetadata.isSecret(node.attributes())) {
      deliveries.sent(
          subscription.namespace, name, subscription.client, 0, node.stat().modifiedRevision());
    }
    return encoded.json("event\n" + event.path(), node, item); // shared by all streams
  }
}
