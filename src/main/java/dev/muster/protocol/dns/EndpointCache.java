package dev.muster.protocol.dns;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.service.discovery.ServiceView;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Caches each service's decoded endpoints until the service changes. Thread-safe. */
final class EndpointCache<T> {
  private record Entry<T>(WeakReference<Object> source, List<T> endpoints) {}

  private final Cache<String, Entry<T>> entries =
      Caffeine.newBuilder()
          .executor(Runnable::run)
          .maximumWeight(DnsLimits.CACHED_INSTANCES_MAX)
          .weigher((String service, Entry<T> entry) -> Math.max(1, entry.endpoints.size()))
          .build();

  List<T> getOrDecode(ServiceView service, Supplier<List<T>> decode) {
    List<T> endpoints = find(service);
    if (endpoints == null) {
      endpoints = decode.get();
      entries.put(key(service), new Entry<>(new WeakReference<>(service.identity()), endpoints));
    }
    return endpoints;
  }

  /** Returns whether a lookup is too slow for an event loop. */
  boolean isSlow(ServiceView service) {
    return service.size() > DnsLimits.INLINE_INSTANCES_MAX
        || (service.isLarge() && find(service) == null);
  }

  private @Nullable List<T> find(ServiceView service) {
    Entry<T> entry = entries.getIfPresent(key(service));
    return entry != null && entry.source.refersTo(service.identity()) ? entry.endpoints : null;
  }

  private static String key(ServiceView service) {
    return service.namespace() + "/" + service.name();
  }
}
