package dev.muster.protocol.dns;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.discovery.Health;
import dev.muster.discovery.Selection;
import dev.muster.selector.Selector;
import dev.muster.service.discovery.ServiceView;
import java.lang.ref.WeakReference;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Name;

/** The endpoints that accept traffic, decoded once for each version of a service. Thread-safe. */
final class EndpointCache {
  private static final Selection SERVING =
      new Selection(
          Health.WARNING, Collections.emptySortedSet(), Selector.all(), null, null, 0, 0, "");

  private record Entry(WeakReference<Object> source, List<Endpoint> endpoints) {}

  private final Cache<Name, Entry> entries =
      Caffeine.newBuilder()
          .executor(Runnable::run)
          .maximumWeight(DnsLimits.CACHED_INSTANCES_MAX)
          .weigher((Name name, Entry entry) -> Math.max(1, entry.endpoints.size()))
          .build();

  /** Returns the endpoints of the service with this domain name, sorted by id. */
  List<Endpoint> of(Name name, ServiceView service) {
    List<Endpoint> endpoints = find(name, service);
    if (endpoints == null) {
      endpoints = service.select(SERVING).map(instance -> Endpoint.of(instance, name)).toList();
      entries.put(name, new Entry(new WeakReference<>(service.identity()), endpoints));
    }
    return endpoints;
  }

  /** Returns whether a lookup is too slow for an event loop. */
  boolean isSlow(Name name, ServiceView service) {
    return service.size() > DnsLimits.AT_ONCE_INSTANCES_MAX
        || (service.isLarge() && find(name, service) == null);
  }

  private @Nullable List<Endpoint> find(Name name, ServiceView service) {
    Entry entry = entries.getIfPresent(name);
    return entry != null && entry.source.refersTo(service.identity()) ? entry.endpoints : null;
  }
}
