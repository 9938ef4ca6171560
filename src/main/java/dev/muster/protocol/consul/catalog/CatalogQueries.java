package dev.muster.protocol.consul.catalog;

import dev.muster.compat.consul.GoJson;
import dev.muster.compat.consul.agent.AgentService;
import dev.muster.compat.consul.agent.ServiceEntry;
import dev.muster.discovery.ForeignNames;
import dev.muster.protocol.consul.ConsulQuery;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.adapter.Exchange;
import dev.muster.service.Versioned;
import dev.muster.service.cluster.ReplicaStatus;
import dev.muster.service.discovery.CatalogService;
import dev.muster.service.discovery.CatalogView;
import dev.muster.service.discovery.NamespaceView;
import dev.muster.service.discovery.ServiceKey;
import dev.muster.service.discovery.ServiceView;
import dev.muster.service.watch.Observation;
import dev.muster.service.watch.ReadOptions;
import dev.muster.service.watch.Views;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs blocking queries on the catalog. Identical queries share one encoding, and a query keeps
 * waiting through changes that do not affect its response.
 */
@Singleton
class CatalogQueries {
  private final CatalogService catalog;
  private final AgentService agents;
  private final Views views;
  private final ReplicaStatus replica;

  CatalogQueries(CatalogService catalog, AgentService agents, Views views, ReplicaStatus replica) {
    this.replica = replica;
    this.catalog = catalog;
    this.agents = agents;
    this.views = views;
  }

  /**
   * Queries the instances of the service in the path, with that service's index. As in Consul, the
   * name is matched without regard to case.
   *
   * @param tracked whether a blocking query's index confirms a drain
   */
  Uni<HttpResult> queryService(
      Exchange exchange,
      boolean tracked,
      BiFunction<Stream<ServiceEntry>, CatalogCriteria, byte[]> encode) {
    String name = ForeignNames.escape(exchange.path("service"));
    CatalogCriteria criteria = CatalogCriteria.of(exchange);
    Function<Stream<ServiceView>, byte[]> response =
        services -> encode.apply(criteria.select(services), criteria);
    List<String> caseVariants = agents.namesIgnoringCase(exchange.namespace(), name);
    if (caseVariants.size() != 1) {
      return watchIgnoringCase(exchange, name, criteria, response);
    }
    var service = new ServiceKey(exchange.namespace(), caseVariants.get(0));
    String key = cacheKey(exchange, criteria);
    Function<ServiceView, Observation<byte[]>> observe =
        view ->
            observe(
                    view,
                    key,
                    view.nodeRecords().version(),
                    criteria,
                    () -> response.apply(Stream.of(view)))
                .withVersion(view.monotonicVersion());
    return run(
        exchange,
        options ->
            catalog.instances(
                exchange.call(),
                service,
                options,
                tracked && !options.known().isEmpty() ? key : null,
                observe));
  }

  /**
   * Watches the whole namespace for a service that does not exist yet, or whose name exists in
   * several letter cases.
   */
  private Uni<HttpResult> watchIgnoringCase(
      Exchange exchange,
      String name,
      CatalogCriteria criteria,
      Function<Stream<ServiceView>, byte[]> response) {
    Function<NamespaceView, Observation<byte[]>> observe =
        view -> {
          List<ServiceView> services = view.servicesIgnoringCase(name).toList();
          long index =
              services.stream()
                  .mapToLong(ServiceView::version)
                  .reduce(view.servicesVersion(), Math::max);
          Supplier<byte[]> json = () -> response.apply(services.stream());
          return Observation.of(index, json)
              .withFingerprint(json)
              .slowIf(
                  services.stream().anyMatch(ServiceView::isLarge)
                      || !criteria.expression().isEmpty());
        };
    return run(
        exchange,
        options ->
            agents.browseService(exchange.call(), exchange.namespace(), name, options, observe));
  }

  /** Queries all readable services. The index is the latest change to any service. */
  Uni<HttpResult> queryNamespace(
      Exchange exchange, BiFunction<NamespaceView, CatalogCriteria, Object> render) {
    return queryNamespace(exchange, "", render);
  }

  /**
   * Queries all readable services, for a response that also depends on other data.
   *
   * @param variant identifies that data in the cache
   */
  Uni<HttpResult> queryNamespace(
      Exchange exchange,
      String variant,
      BiFunction<NamespaceView, CatalogCriteria, Object> render) {
    CatalogCriteria criteria = CatalogCriteria.of(exchange);
    String key = cacheKey(exchange, criteria) + variant;
    return browse(exchange, view -> observeNamespace(view, key, criteria, render));
  }

  /**
   * Like {@link #queryNamespace}, but the wait also ends at changes that the response does not
   * show.
   *
   * @param hidden returns a value whose JSON differs after each such change
   */
  Uni<HttpResult> queryNamespace(
      Exchange exchange,
      BiFunction<NamespaceView, CatalogCriteria, Object> render,
      Function<NamespaceView, Object> hidden) {
    CatalogCriteria criteria = CatalogCriteria.of(exchange);
    String key = cacheKey(exchange, criteria);
    Function<NamespaceView, Observation<byte[]>> observe =
        view -> {
          Observation<byte[]> json = observeNamespace(view, key, criteria, render);
          Observation<byte[]> digest =
              observe(
                  view,
                  view.isCallerSpecific() ? null : key + "digest",
                  0,
                  criteria,
                  () -> digest(json.value().get(), hidden.apply(view)));
          return json.withFingerprint(digest.value()).slowIf(json.slow() || digest.slow());
        };
    return browse(exchange, observe);
  }

  private static byte[] digest(byte[] response, Object hidden) {
    return GoJson.encode(
        UUID.nameUUIDFromBytes(GoJson.encode(List.of(response, hidden))).toString());
  }

  private Observation<byte[]> observeNamespace(
      NamespaceView view,
      String key,
      CatalogCriteria criteria,
      BiFunction<NamespaceView, CatalogCriteria, Object> render) {
    return observe(
        view,
        view.isCallerSpecific() ? null : key,
        0,
        criteria,
        () -> GoJson.encode(render.apply(view, criteria)));
  }

  private Uni<HttpResult> browse(
      Exchange exchange, Function<NamespaceView, Observation<byte[]>> observe) {
    return run(
        exchange,
        options -> agents.browse(exchange.call(), exchange.namespace(), options, observe));
  }

  private Observation<byte[]> observe(
      CatalogView view,
      @Nullable String key,
      long variant,
      CatalogCriteria criteria,
      Supplier<byte[]> encode) {
    boolean isSlow = view.isLarge() || !criteria.expression().isEmpty();
    Observation<byte[]> json =
        key == null
            ? Observation.of(view.version(), encode).slowIf(isSlow)
            : view.observe(views, key, variant, isSlow, encode);
    return json.withFingerprint(json.value());
  }

  private Uni<HttpResult> run(
      Exchange exchange, Function<ReadOptions, Uni<Versioned<byte[]>>> read) {
    return ConsulQuery.of(exchange, replica).run(read, json -> HttpResult.of(200).withJson(json));
  }

  private static String cacheKey(Exchange exchange, CatalogCriteria criteria) {
    return new String(
        GoJson.encode(List.of(exchange.namespace(), exchange.context().request().path(), criteria)),
        StandardCharsets.UTF_8);
  }
}
