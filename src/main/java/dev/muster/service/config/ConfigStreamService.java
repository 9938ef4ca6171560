package dev.muster.service.config;

import dev.muster.config.delivery.Deliveries;
import dev.muster.config.item.ConfigPages;
import dev.muster.config.item.Configs;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.label.LabelFeed;
import dev.muster.config.rollout.Audience;
import dev.muster.config.rollout.CanaryFeed;
import dev.muster.config.rollout.Rollouts;
import dev.muster.service.Action;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.Listing;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.Versioned;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.ChangeStream;
import dev.muster.service.watch.ReadOptions;
import dev.muster.service.watch.StreamEvent;
import dev.muster.service.watch.Views;
import dev.muster.service.watch.WatchPoint;
import dev.muster.store.core.Event;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.subscription.WatchKind;
import dev.muster.subscription.WatchTargets;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Streams item changes. An identified client gets its canaries, and its deliveries are recorded.
 */
@Singleton
public class ConfigStreamService {
  private final ReplicatedStore store;
  private final BlockingQueries queries;
  private final Views views;
  private final DeliveryTracker tracker;

  ConfigStreamService(
      ReplicatedStore store, BlockingQueries queries, Views views, DeliveryTracker tracker) {
    this.views = views;
    this.store = store;
    this.queries = queries;
    this.tracker = tracker;
  }

  /** A stream's settings. {@code after} is the revision to resume after, or -1 for now. */
  public record StreamOptions(
      ReadOptions read,
      long after,
      boolean withContent,
      String view,
      Function<Item, byte[]> encode) {}

  public record ItemDeleted(String name, long revision) {}

  public Uni<Versioned<ChangeStream>> watch(Call call, ItemKey key, StreamOptions options) {
    return call.perform(Action.READ, key.address())
        .run(() ->
            open(
                call,
                WatchPoint.node(key.path()),
                key.name()::equals,
                name -> true,
                WatchTargets.item(key.path().toString(), options.after),
                options));
  }

  public Uni<Versioned<ChangeStream>> watchPrefix(
      Call call, String namespace, String prefix, StreamOptions options) {
    Path folder = ConfigPages.folder(NamespaceChecks.requireName(namespace), prefix);
    var listing =
        new Listing(call, Addresses.itemPrefix(namespace, prefix), options.read.linearizable());
    return listing
        .start()
        .run(() ->
            open(
                call,
                WatchPoint.subtree(folder),
                name -> name.startsWith(prefix),
                listing.eventFilter(name -> Addresses.item(namespace, name)),
                DeliveryTracker.prefix(namespace, prefix, options.after),
                options));
  }

  private Uni<Versioned<ChangeStream>> open(
      Call call,
      WatchPoint point,
      Predicate<String> watched,
      Predicate<String> visible,
      @Nullable WatchTargets target,
      StreamOptions options) {
    String namespace = point.path().segment(1);
    Audience.Recipient recipient = call.caller().recipient();
    return new ChangeStream(
            queries,
            call,
            point,
            event -> describe(call, namespace, watched.and(visible), event, options))
        .wrapFeed(feed ->
            recipient.isIdentified()
                ? new CanaryFeed(store, feed, namespace, watched, recipient, options.after)
                : feed)
        .wrapFeed(feed -> LabelFeed.of(store, feed, namespace))
        .trackedBy(tracker.subscribe(call, WatchKind.STREAM, options.view, target))
        .open(
            options.read, options.after, state -> NamespaceChecks.requireExists(state, namespace));
  }

  private @Nullable StreamEvent describe(
      Call call, String namespace, Predicate<String> watched, Event event, StreamOptions options) {
    String name =
        Rollouts.isRolloutPath(event.path())
            ? Rollouts.item(event.path())
            : Configs.name(event.path());
    if (name.isEmpty() || !watched.test(name)) {
      return null;
    }
    return switch (Configs.classify(event)) {
      case PUT -> new StreamEvent("put", put(call, namespace, name, event, options));
      case DELETED -> new StreamEvent("delete", new ItemDeleted(name, event.revision()));
      case NOTHING -> null;
    };
  }

  private byte[] put(Call call, String namespace, String name, Event event, StreamOptions options) {
    Node node = event.node();
    Node published =
        Rollouts.isRolloutPath(event.path()) ? Configs.find(store.local(), namespace, name) : node;
    if (options.withContent && mayBePastOfSecret(namespace, name, node)) {
      return options.encode.apply(
          Item.of(store.local(), namespace, name, published, node, false).asSecret());
    }
    if (options.withContent && !ItemMetadata.isSecret(node.attributes())) {
      tracker.delivered(call, namespace, name, 0, node.stat().modifiedRevision());
    }
    Supplier<byte[]> json =
        () ->
            options.encode.apply(
                Item.of(store.local(), namespace, name, published, node, options.withContent));
    return options.withContent ? views.encoded("event\n" + event.path(), node, json) : json.get();
  }

  /** A stream that resumes replays events from memory, which are not encrypted afterwards. */
  private boolean mayBePastOfSecret(String namespace, String name, Node node) {
    State state = store.local();
    Path path = Configs.path(namespace, name);
    long revision = node.stat().modifiedRevision();
    return revision != Configs.revision(state, path)
        && revision != Rollouts.revision(state, path)
        && Deliveries.mayQuoteSecret(state, namespace, name);
  }
}
