package dev.muster.service.config;

import dev.muster.config.application.process.Reading;
import dev.muster.config.delivery.DeliveryRecorder;
import dev.muster.config.delivery.SharedPaths;
import dev.muster.config.delivery.Watchlist;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.item.Configs;
import dev.muster.service.Call;
import dev.muster.service.ReaderTracker;
import dev.muster.service.WatcherNames;
import dev.muster.service.watch.ReadOptions;
import dev.muster.store.core.Path;
import dev.muster.store.core.PlainText;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.subscription.Subscription;
import dev.muster.subscription.SubscriptionRegistry;
import dev.muster.subscription.WatchKind;
import dev.muster.subscription.WatchTargets;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Records which clients watch which items, and the revisions that they received. A caller that uses
 * the name of another's process is treated as if it had no name.
 */
@Singleton
public class DeliveryTracker {
  private final SubscriptionRegistry registry;
  private final DeliveryRecorder deliveries;
  private final ReaderTracker readers;
  private final ProcessTracker processes;
  private final WatcherNames names;
  private final SharedPaths sharedPaths = new SharedPaths();

  DeliveryTracker(
      SubscriptionRegistry registry,
      DeliveryRecorder deliveries,
      ReaderTracker readers,
      ProcessTracker processes,
      WatcherNames names) {
    this.names = names;
    this.processes = processes;
    this.registry = registry;
    this.deliveries = deliveries;
    this.readers = readers;
  }

  /**
   * Records that a named client received a revision, replacing {@code previous} unless that is 0.
   */
  public void delivered(Call call, String namespace, String item, long previous, long revision) {
    processes.itemRead(call, namespace, item, revision);
    recordSent(call, processes.client(call, namespace), namespace, item, previous, revision);
  }

  /** Records that a named client received the layers of an effective configuration. */
  public void delivered(Call call, ClientSpec client, Reading layers) {
    processes.effectiveRead(call, client, layers, true);
    String name = processes.client(call, client.namespace());
    layers
        .revisions()
        .forEach((item, revision) -> recordSent(call, name, client.namespace(), item, 0, revision));
  }

  /** Completes when it is decided whether a client that is starting gets a canary. */
  public CompletableFuture<?> starting(Call call, ClientSpec client) {
    return processes.starting(call, client);
  }

  /** Notes that a client is still waiting for an effective configuration that cannot be served. */
  public void refused(Call call, ClientSpec client, boolean isDenied) {
    processes.heardFrom(call, client, isDenied);
  }

  private void recordSent(
      Call call,
      @Nullable String client,
      String namespace,
      String item,
      long previous,
      long revision) {
    readers.itemRead(call, namespace, item, revision);
    if (client != null) {
      deliveries.recordSent(namespace, item, client, previous, revision);
    }
  }

  /** Reports a failure on behalf of a named client that could not be sent a revision. */
  public void failed(Call call, String namespace, String item, long revision, String reason) {
    String client = processes.client(call, namespace);
    if (client != null) {
      var _ = deliveries.recordReport(namespace, item, client, revision, reason);
    }
  }

  /** Returns a list that shares its memory with the equal lists of other clients. */
  public Watchlist share(Watchlist list) {
    return list.shared(sharedPaths);
  }

  /** Registers a poll as a subscriber of many items. The caller must close the subscription. */
  public Subscription poll(Call call, String view, Watchlist list) {
    return subscribe(call, WatchKind.POLL, view, list);
  }

  /** Like {@link #poll(Call, String, Watchlist)}, for the layers of an effective configuration. */
  public Subscription poll(
      Call call, String view, ClientSpec client, Reading layers, Watchlist items) {
    Subscription subscription =
        items.size() == 0 ? Subscription.NONE : register(call, WatchKind.POLL, view, items);
    processes.effectiveRead(call, client, layers, false);
    return subscription;
  }

  /** Registers a read as a subscriber, if it is conditional or a long poll. */
  Subscription poll(
      Call call, String view, ReadOptions options, LongFunction<@Nullable WatchTargets> targets) {
    return options.known().isEmpty() && options.timeout().isZero()
        ? Subscription.NONE
        : subscribe(
            call,
            WatchKind.POLL,
            view,
            targets.apply(
                options.known().stream().reduce(WatchTargets.UNKNOWN_REVISION, Math::max)));
  }

  /** Returns the watch target for a prefix, or null if no item name can start with it. */
  static @Nullable WatchTargets prefix(String namespace, String prefix, long revision) {
    return PlainText.firstInvalidIndex(prefix).isPresent()
        ? null
        : WatchTargets.prefix(NamespaceNodes.configs(namespace) + "/" + prefix, revision);
  }

  Subscription subscribe(Call call, WatchKind kind, String view, @Nullable WatchTargets targets) {
    if (targets == null) {
      return Subscription.NONE;
    }
    if (kind == WatchKind.POLL) {
      processes.holds(call, targets);
    }
    return register(call, kind, view, targets);
  }

  private Subscription register(Call call, WatchKind kind, String view, WatchTargets targets) {
    String client = call.caller().clientId();
    if (client != null
        && kind == WatchKind.POLL
        && !targets.isPrefix()
        && deliveries.isRenewalDue(client)) {
      renewReports(call, targets);
    }
    List<String> namespaces = targets.namespaces();
    boolean isKnown = namespaces.size() == 1 && processes.isKnown(call, namespaces.getFirst());
    return registry.watchConfig(
        isKnown ? call.client() : names.watcher(call, namespaces), kind, view, targets);
  }

  /** Keeps a client's reports from expiring while its items do not change. */
  private void renewReports(Call call, WatchTargets targets) {
    for (int i = 0; i < targets.size(); i++) {
      Path path = Path.trusted(targets.path(i));
      String client = targets.revision(i) > 0 ? processes.client(call, path.segment(1)) : null;
      if (client != null) {
        deliveries.confirmRevision(
            path.segment(1), Configs.name(path), client, targets.revision(i));
      }
    }
  }
}
