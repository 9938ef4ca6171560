package dev.muster.protocol.dns;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.protocol.dns.MusterZone.LookupResult;
import dev.muster.service.discovery.ServiceView;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Name;

/**
 * Caches each service's decoded endpoints, and the answers prepared from them, until the service
 * changes. Thread-safe.
 */
final class EndpointCache<T> {
  /** Roughly the heap of a decoded endpoint. */
  static final int ENDPOINT_BYTES = 256;

  /** Further questions about the same revision are prepared for each query. */
  static final int ANSWERS_PER_SERVICE_MAX = 8;

  /** A prepared answer. It must not refer to a view or snapshot, which the cache would retain. */
  interface Answer {
    /** Returns a new random sample of the records, named as the query spells it. */
    LookupResult draw(Name name, int max);
  }

  private record Entry<T>(
      WeakReference<Object> source, long variant, List<T> endpoints, Map<Object, Answer> answers) {}

  private final ToLongFunction<ServiceView> variant;
  private final Cache<String, Entry<T>> entries =
      Caffeine.newBuilder()
          .executor(Runnable::run)
          .maximumWeight(DnsLimits.CACHED_INSTANCES_MAX)
          .weigher((String service, Entry<T> entry) -> Math.max(1, entry.endpoints.size()))
          .build();

  /**
   * Creates a cache.
   *
   * @param variant changes with any data outside a service that its endpoints depend on
   */
  EndpointCache(ToLongFunction<ServiceView> variant) {
    this.variant = variant;
  }

  List<T> endpoints(ServiceView service, Supplier<List<T>> decode) {
    return entry(service, decode).endpoints;
  }

  /**
   * Returns the answer to a question. It is cached unless the service is small enough to fit into
   * one response.
   *
   * @param question identifies what {@code prepare} selects from the endpoints
   */
  Answer answer(
      ServiceView service,
      Supplier<List<T>> decode,
      Object question,
      Function<List<T>, Answer> prepare) {
    Entry<T> entry = entry(service, decode);
    Answer answer = entry.answers.get(question);
    if (answer == null) {
      answer = prepare.apply(entry.endpoints);
      if (entry.endpoints.size() > DnsLimits.SAMPLE_MIN
          && entry.answers.size() < ANSWERS_PER_SERVICE_MAX) {
        entry.answers.put(question, answer);
      }
    }
    return answer;
  }

  private Entry<T> entry(ServiceView service, Supplier<List<T>> decode) {
    Entry<T> entry = find(service);
    if (entry == null) {
      entry =
          new Entry<>(
              new WeakReference<>(service.identity()),
              variant.applyAsLong(service),
              decode.get(),
              new ConcurrentHashMap<>());
      entries.put(key(service), entry);
    }
    return entry;
  }

  /** Returns whether a lookup is too slow for an event loop. */
  boolean isSlow(ServiceView service, int answersMax) {
    int size = service.size();
    return size > DnsLimits.INLINE_INSTANCES_MAX
        || Math.min(size, answersMax) > DnsLimits.INLINE_RECORDS_MAX
        || (service.isLarge() && find(service) == null);
  }

  private @Nullable Entry<T> find(ServiceView service) {
    Entry<T> entry = entries.getIfPresent(key(service));
    return entry != null
            && entry.source.refersTo(service.identity())
            && entry.variant == variant.applyAsLong(service)
        ? entry
        : null;
  }

  private static String key(ServiceView service) {
    return service.namespace() + "/" + service.name();
  }
}
