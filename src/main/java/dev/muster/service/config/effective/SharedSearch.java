package dev.muster.service.config.effective;

import dev.muster.access.permission.Address;
import dev.muster.config.application.process.Reading;
import dev.muster.config.delivery.Watchlist;
import dev.muster.config.effective.layer.Layer;
import dev.muster.config.effective.layer.Layers;
import dev.muster.config.effective.search.Footprint;
import dev.muster.config.item.Configs;
import dev.muster.service.Addresses;
import dev.muster.service.config.DeliveryTracker;
import dev.muster.store.core.Path;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/**
 * The result of a layer search, with everything that follows from it for any caller. The processes
 * of an application share one, so that a poll only has to check its own permissions. Thread-safe.
 */
final class SharedSearch {
  final Layers layers;

  /** The items that a caller must be allowed to read, in the order in which the search met them. */
  final Map<String, Address> items = new LinkedHashMap<>();

  final Footprint footprint;
  final String request;
  final byte[] fingerprint;
  final String responseKey;
  final boolean hasSecret;
  final Reading reading;

  private final Watchlist watchlist;
  private final AtomicBoolean hasSubscriber = new AtomicBoolean();

  SharedSearch(AppQuery query, Layers layers, Collection<String> read, Footprint footprint) {
    String namespace = query.client().namespace();
    String inputs = layers.fingerprint();
    this.layers = layers;
    this.footprint = footprint;
    read.forEach(item -> items.put(item, Addresses.item(namespace, item)));
    request = query.cacheKey();
    fingerprint = inputs.getBytes(StandardCharsets.UTF_8);
    responseKey = request + '\n' + layers.revision() + inputs;
    hasSecret = layers.layers().stream().anyMatch(Layer::isSecret);
    reading = Reading.ofEffective(query.client(), layers.revisions());
    SortedMap<Path, Long> revisions = new TreeMap<>();
    reading.revisions().forEach((item, at) -> revisions.put(Configs.path(namespace, item), at));
    watchlist = Watchlist.of(revisions);
  }

  /** Returns this search without the ignored items that a caller may not know of. */
  SharedSearch visibleTo(AppQuery query, Predicate<String> isVisible) {
    for (Layers.Ignored ignored : layers.ignored()) {
      if (!isVisible.test(ignored.item())) {
        return new SharedSearch(query, layers.filterIgnored(isVisible), items.keySet(), footprint);
      }
    }
    return this;
  }

  /** Returns the layers' items. Only the first subscriber's list counts as memory of its own. */
  Watchlist watchlist(DeliveryTracker tracker) {
    return hasSubscriber.getAndSet(true) ? watchlist.reused() : tracker.share(watchlist);
  }
}
