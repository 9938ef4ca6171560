package dev.muster.service.config;

import dev.muster.config.delivery.DeliveryRecorder;
import dev.muster.config.delivery.SharedPaths;
import dev.muster.config.delivery.Watchlist;
import dev.muster.config.item.Configs;
import dev.muster.service.Call;
import dev.muster.service.watch.ReadOptions;
import dev.muster.store.core.Path;
import dev.muster.store.core.PlainText;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.subscription.Followed;
import dev.muster.subscription.Kind;
import dev.muster.subscription.Subscribers;
import dev.muster.subscription.Subscription;
import jakarta.inject.Singleton;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Records which clients watch which items, and the revisions that they received. */
@Singleton
public class DeliveryTracker {
  private final Subscribers registry;
  private final DeliveryRecorder deliveries;
  private final SharedPaths sharedPaths = new SharedPaths();

  DeliveryTracker(Subscribers registry, DeliveryRecorder deliveries) {
    this.registry = registry;
    this.deliveries = deliveries;
  }

  /**
   * Records that a named client received a revision, replacing {@code previous} unless that is 0.
   */
  public void delivered(Call call, String namespace, String item, long previous, long revision) {
    String client = call.caller().clientId();
    if (client != null) {
      deliveries.sent(namespace, item, client, previous, revision);
    }
  }

  /** Reports a failure on behalf of a named client that could not be sent a revision. */
  public void failed(Call call, String namespace, String item, long revision, String reason) {
    String client = call.caller().clientId();
    if (client != null) {
      var unused = deliveries.said(namespace, item, client, revision, reason);
    }
  }

  /** Returns a list that shares its memory with the equal lists of other clients. */
  public Watchlist share(Watchlist list) {
    return list.shared(sharedPaths);
  }

  /** Subscribes a poll to many items. The caller must close the subscription. */
  public Subscription poll(Call call, String view, Watchlist list) {
    return subscribe(call, Kind.POLL, view, new WatchedItems(list));
  }

  /** Subscribes a read, unless it is neither conditional nor waiting. */
  Subscription poll(
      Call call, String view, ReadOptions options, LongFunction<@Nullable Followed> target) {
    return options.known().isEmpty() && options.timeout().isZero()
        ? Subscription.NONE
        : subscribe(
            call,
            Kind.POLL,
            view,
            target.apply(options.known().stream().reduce(Followed.UNSAID, Math::max)));
  }

  /** Returns the items with a prefix, or null if no item name can have it. */
  static @Nullable Followed prefix(String namespace, String prefix, long revision) {
    return PlainText.firstFault(prefix).isPresent()
        ? null
        : Followed.prefix(NamespaceNodes.configs(namespace) + "/" + prefix, revision);
  }

  Subscription subscribe(Call call, Kind kind, String view, @Nullable Followed target) {
    if (target == null) {
      return Subscription.NONE;
    }
    String client = call.caller().clientId();
    if (client != null && kind == Kind.POLL && !target.isPrefix() && deliveries.isTurnOf(client)) {
      renewReports(client, target);
    }
    return registry.watchConfig(call.caller().client(), kind, view, target);
  }

  /** Keeps a client's reports from expiring while its items do not change. */
  private void renewReports(String client, Followed target) {
    for (int i = 0; i < target.size(); i++) {
      if (target.revision(i) > 0) {
        Path path = Path.trusted(target.path(i));
        deliveries.has(path.segment(1), Configs.name(path), client, target.revision(i));
      }
    }
  }

  private record WatchedItems(Watchlist list) implements Followed {
    @Override
    public int size() {
      return list.size();
    }

    @Override
    public String path(int index) {
      return list.path(index);
    }

    @Override
    public long revision(int index) {
      return list.revision(index);
    }

    @Override
    public int indexOf(String path) {
      return list.indexOf(path);
    }

    @Override
    public Object sameItems() {
      return list.sameItems();
    }

    @Override
    public int hashOfItems() {
      return list.hashOfItems();
    }

    @Override
    public long bytes() {
      return list.bytes();
    }

    @Override
    public int weight() {
      return list.isShared() ? 0 : list.size();
    }
  }
}
