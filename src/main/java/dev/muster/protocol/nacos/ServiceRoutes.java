package dev.muster.protocol.nacos;

import dev.muster.compat.nacos.NacosFields;
import dev.muster.compat.nacos.ServiceId;
import dev.muster.discovery.catalog.ServiceSettings;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.adapter.Exchange;
import dev.muster.protocol.http.adapter.Routes;
import dev.muster.service.Action;
import dev.muster.service.Versioned;
import dev.muster.service.discovery.ServiceKey;
import dev.muster.service.discovery.ServiceView;
import dev.muster.service.discovery.SettingsService;
import dev.muster.service.namespace.DefaultNamespaces;
import dev.muster.service.watch.ReadOptions;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;

/** The HTTP endpoints that list and define services. */
@Singleton
class ServiceRoutes {
  private final NamingOperations naming;
  private final SettingsService settings;
  private final DefaultNamespaces namespaces;

  ServiceRoutes(NamingOperations naming, SettingsService settings, DefaultNamespaces namespaces) {
    this.naming = naming;
    this.settings = settings;
    this.namespaces = namespaces;
  }

  void addTo(Routes routes) {
    for (int version : List.of(1, 2, 3)) {
      String path = (version == 3 ? "v3/admin" : "v" + version) + "/ns/service";
      routes
          .get(path, Action.READ, exchange -> detail(exchange, version))
          .post(path, Action.SERVICE_PUT, NacosHttp.form(this::create))
          .put(path, Action.SERVICE_PUT, NacosHttp.form(this::update))
          .delete(path, Action.SERVICE_DELETE, NacosHttp.form(this::delete));
    }
    routes
        .get("v1/ns/service/list", Action.READ, exchange -> names(exchange, "doms"))
        .get("v2/ns/service/list", Action.READ, exchange -> names(exchange, "services"))
        .get("v3/admin/ns/service/list", Action.READ, this::list)
        .get("v1/ns/catalog/services", Action.READ, this::catalog)
        .get("v1/ns/catalog/instances", Action.READ, this::catalogInstances);
  }

  private Uni<HttpResult> names(Exchange exchange, String listField) {
    return NacosHttp.respond(
        exchange, naming.services(exchange.call(), NacosHttp.fields(exchange), listField));
  }

  private Uni<HttpResult> detail(Exchange exchange, int version) {
    NacosFields fields = NacosHttp.fields(exchange);
    return NacosHttp.respond(
        exchange,
        naming.service(
            exchange.call(),
            ServiceId.of(fields),
            view ->
                NacosServices.detail(
                    NacosServices.requireExists(view), fields.tenantOrPublic(), version)));
  }

  private Uni<HttpResult> create(Exchange exchange, NacosFields fields) {
    ServiceKey key = ServiceId.of(fields).key();
    ServiceSettings defined = NacosServices.applyDefinition(ServiceSettings.DEFAULT, fields);
    return namespaces
        .ensureIfPermitted(exchange.call(), key.namespace())
        .chain(() -> settings.put(exchange.call(), key, none -> defined, Versioned.ABSENT))
        .onFailure(NacosErrors.is(ErrorCode.REVISION_CONFLICT))
        .transform(exists ->
            MusterException.invalidParameter("serviceName", "names a service that exists"))
        .replaceWith(NacosHttp.ok(exchange, "ok"));
  }

  private Uni<HttpResult> update(Exchange exchange, NacosFields fields) {
    ServiceKey key = ServiceId.of(fields).key();
    return settings
        .get(exchange.call(), key, ReadOptions.LINEARIZABLE)
        .chain(current ->
            settings.put(
                exchange.call(),
                key,
                stored -> NacosServices.applyDefinition(stored, fields),
                current.version()))
        .replaceWith(NacosHttp.ok(exchange, "ok"));
  }

  private Uni<HttpResult> delete(Exchange exchange, NacosFields fields) {
    ServiceId service = ServiceId.of(fields);
    return naming
        .service(exchange.call(), service, ServiceView::size)
        .chain(size -> {
          if (size.get() > 0) {
            throw MusterException.invalidParameter(
                "serviceName", "names a service that has instances");
          }
          return settings.reset(exchange.call(), service.key(), null);
        })
        .replaceWith(NacosHttp.ok(exchange, "ok"));
  }

  private Uni<HttpResult> list(Exchange exchange) {
    NacosFields fields = NacosHttp.fields(exchange);
    NacosPage page = NacosPage.of(fields);
    Function<ServiceView, Object> encode =
        fields.flag("withInstances", false)
            ? view -> NacosServices.detailWithHosts(view, fields.tenantOrPublic())
            : NacosServices::summary;
    return search(
        exchange,
        fields,
        fields.flag("ignoreEmptyService", false),
        found -> page.encode(found.size(), page.slice(found).stream().map(encode).toList()));
  }

  private Uni<HttpResult> catalog(Exchange exchange) {
    NacosFields fields = NacosHttp.fields(exchange);
    boolean withInstances = fields.flag("withInstances", false);
    NacosPage page = NacosPage.of(fields);
    return search(
        exchange,
        fields,
        fields.flag("hasIpCount", false),
        found ->
            withInstances
                ? page.slice(found).stream().map(NacosServices::withInstances).toList()
                : Map.of(
                    "count",
                    found.size(),
                    "serviceList",
                    page.slice(found).stream().map(NacosServices::summary).toList()));
  }

  /** Responds with the services whose group and name contain the request's search terms. */
  private Uni<HttpResult> search(
      Exchange exchange,
      NacosFields fields,
      boolean nonEmpty,
      Function<List<ServiceView>, Object> render) {
    String name = fields.text("serviceNameParam");
    String group = fields.text("groupNameParam");
    Predicate<ServiceView> matches =
        view -> {
          ServiceId id = ServiceId.of(view);
          return id.name().contains(name)
              && id.group().contains(group)
              && (!nonEmpty || view.size() > 0);
        };
    return NacosHttp.respond(
        exchange,
        naming.allServices(
            exchange.call(),
            fields.namespace(),
            all -> render.apply(all.stream().filter(matches).toList())));
  }

  /**
   * Lists a service's instances. Unlike the list that consumers read, it includes disabled ones.
   */
  private Uni<HttpResult> catalogInstances(Exchange exchange) {
    NacosFields fields = NacosHttp.fields(exchange);
    ServiceId service = ServiceId.of(fields);
    NacosPage page = NacosPage.of(fields);
    String cluster = fields.text("clusterName");
    return NacosHttp.respond(
        exchange,
        naming.service(
            exchange.call(),
            service,
            view -> {
              var found = NacosServices.hosts(NacosServices.requireExists(view), cluster);
              return Map.of("count", found.size(), "list", page.slice(found));
            }));
  }
}
