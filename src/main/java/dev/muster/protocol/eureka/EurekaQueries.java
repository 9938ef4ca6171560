package dev.muster.protocol.eureka;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.access.permission.Verb;
import dev.muster.compat.eureka.InstanceMapping;
import dev.muster.discovery.catalog.Selection;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.adapter.Exchange;
import dev.muster.service.Addresses;
import dev.muster.service.ReaderTracker;
import dev.muster.service.discovery.CatalogService;
import dev.muster.service.discovery.InstanceParts;
import dev.muster.service.discovery.InstanceView;
import dev.muster.service.discovery.ServiceSet;
import dev.muster.service.discovery.ServiceView;
import dev.muster.service.watch.Observation;
import dev.muster.service.watch.ReadOptions;
import dev.muster.service.watch.Views;
import dev.muster.store.core.Bytes;
import dev.muster.store.memory.Heap;
import dev.muster.store.replicated.ClusterClock;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Serves Eureka's read endpoints. */
@Singleton
class EurekaQueries {
  private final CatalogService catalog;
  private final Views responses;
  private final ReaderTracker readers;
  private final ClusterClock clock;
  private final long bytesMax = Math.min(Heap.EUREKA_REGISTRY_BYTES, 1 << 30);
  private final Cache<String, EurekaRegistry> registries =
      Caffeine.newBuilder()
          .executor(Runnable::run)
          .expireAfterAccess(Duration.ofMillis(EurekaRegistry.RETENTION_MILLIS))
          .maximumWeight(bytesMax)
          .weigher((String namespace, EurekaRegistry registry) -> (int) registry.bytes())
          .build();

  /**
   * A response.
   *
   * @param version that of the listed instances, or null for a single instance, which clients do
   *     not route by
   */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record Body(byte[] bytes, @Nullable Long version) {}

  EurekaQueries(
      CatalogService catalog, Views responses, ReaderTracker readers, ClusterClock clock) {
    this.catalog = catalog;
    this.responses = responses;
    this.readers = readers;
    this.clock = clock;
  }

  Uni<HttpResult> applications(Exchange exchange) {
    return fromRegistry(exchange, EurekaRegistry::full);
  }

  Uni<HttpResult> delta(Exchange exchange) {
    return fromRegistry(exchange, EurekaRegistry::delta);
  }

  Uni<HttpResult> vip(Exchange exchange, Function<ListedInstance, String> addresses) {
    String vip = exchange.path("vip");
    return fromRegistry(
        exchange,
        (registry, encoding) -> {
          EurekaRegistry.Snapshot snapshot = registry.snapshot();
          return cached(
              exchange,
              snapshot,
              () -> {
                List<ListedInstance> found =
                    snapshot.instances().values().stream()
                        .filter(instance ->
                            Arrays.asList(addresses.apply(instance).split(",", -1)).contains(vip))
                        .toList();
                return EurekaDocuments.applications(snapshot.version(), found, found);
              });
        });
  }

  Uni<HttpResult> application(Exchange exchange) {
    String app = InstanceMapping.app(exchange.path("app"));
    return read(
        exchange,
        app,
        services -> {
          List<ServiceView> named = servicesOfApp(services, app).toList();
          if (named.isEmpty()) {
            throw new MusterException(
                ErrorCode.UNKNOWN_SERVICE, "The application has no instances.");
          }
          Object source = named.size() == 1 ? named.get(0).identity() : services.identity();
          return new Body(
              cached(exchange, source, () -> EurekaDocuments.application(app, list(named))),
              services.version());
        });
  }

  /** Finds an instance in one application, or in any if {@code app} is null. */
  Uni<HttpResult> instance(Exchange exchange, @Nullable String app) {
    String id = InstanceMapping.id(exchange.path("id"));
    return read(
        exchange,
        app,
        services ->
            servicesOfApp(services, app)
                .filter(service -> service.ids().contains(id))
                .flatMap(service ->
                    service
                        .select(Selection.ALL)
                        .filter(view -> view.id().equals(id))
                        .map(view -> ListedInstance.of(service.name(), view)))
                .findFirst()
                .map(EurekaDocuments::instance)
                .map(EurekaEncoding.accepted(exchange)::fromJson)
                .map(bytes -> new Body(bytes, null))
                .orElseThrow(EurekaRegistrations::unknownInstance));
  }

  private Collection<ListedInstance> list(List<ServiceView> services) {
    Map<String, ListedInstance> instances = new LinkedHashMap<>();
    long bytes = 0;
    for (ServiceView service : services) {
      for (InstanceView view : service.select(Selection.ALL).toList()) {
        bytes += instances.computeIfAbsent(view.id(), id -> listed(service, view)).json().length();
        if (bytes > bytesMax) {
          throw EurekaRegistry.tooLarge();
        }
      }
    }
    return instances.values();
  }

  private static ListedInstance listed(ServiceView service, InstanceView view) {
    return InstanceParts.get(
        view,
        "eureka",
        () -> ListedInstance.of(service.name(), view),
        each -> each.json().length());
  }

  /**
   * Returns the service to read, or null for all. Eureka names ignore case, so all services are
   * searched if the caller has permission.
   */
  private static @Nullable String serviceToRead(Exchange exchange, @Nullable String app) {
    return app == null
            || exchange.call().isAllowed(Verb.READ, Addresses.services(exchange.namespace()))
        ? null
        : InstanceMapping.service(app);
  }

  private static Stream<ServiceView> servicesOfApp(ServiceSet services, @Nullable String app) {
    String name = app == null ? null : InstanceMapping.service(app);
    return services.services().stream()
        .filter(service ->
            (name == null || service.name().equalsIgnoreCase(name)) && service.size() > 0);
  }

  private byte[] cached(Exchange exchange, Object source, Supplier<byte[]> json) {
    EurekaEncoding encoding = EurekaEncoding.accepted(exchange);
    return responses.encoded(
        encoding + exchange.context().request().path(),
        source,
        () -> encoding.fromJson(json.get()));
  }

  private Uni<HttpResult> fromRegistry(
      Exchange exchange, BiFunction<EurekaRegistry, EurekaEncoding, byte[]> body) {
    return read(
        exchange,
        null,
        services -> {
          EurekaRegistry registry =
              registries.get(
                  exchange.namespace(), namespace -> new EurekaRegistry(clock::millis, bytesMax));
          registry.refresh(services);
          registries.put(exchange.namespace(), registry); // Updates its weight.
          // A large registry lags behind the catalog, so the catalog's version would be too new.
          long version = registry.snapshot().version();
          return new Body(body.apply(registry, EurekaEncoding.accepted(exchange)), version);
        });
  }

  /** Reads one application, or all if {@code app} is null. */
  private Uni<HttpResult> read(
      Exchange exchange, @Nullable String app, Function<ServiceSet, Body> body) {
    String type = EurekaEncoding.accepted(exchange).mediaType;
    return catalog
        .services(
            exchange.call(),
            exchange.namespace(),
            serviceToRead(exchange, app),
            ReadOptions.LOCAL,
            services ->
                Observation.of(services.version(), () -> body.apply(services))
                    .slowIf(true)
                    .cachedAs(exchange.context().request().path()))
        .map(result -> {
          String service = app == null ? null : InstanceMapping.service(app);
          readers.serviceRead(exchange.call(), exchange.namespace(), service, result.revision());
          Long version = result.get().version();
          if (version != null) {
            readers.instancesSent(exchange.call(), exchange.namespace(), service, version);
          }
          return HttpResult.of(200).withContent(type, Bytes.wrap(result.get().bytes()));
        });
  }
}
