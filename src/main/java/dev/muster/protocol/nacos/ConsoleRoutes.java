package dev.muster.protocol.nacos;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.adapter.Exchange;
import dev.muster.protocol.http.adapter.Routes;
import dev.muster.service.Action;
import dev.muster.service.Cursor;
import dev.muster.service.cluster.ReplicaStatus;
import dev.muster.service.namespace.Namespace;
import dev.muster.service.namespace.NamespaceService;
import dev.muster.service.watch.ReadOptions;
import io.smallrye.mutiny.Uni;
import io.vertx.core.http.HttpMethod;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The Nacos console endpoints that probes and scripts use: health and namespaces. */
@Singleton
class ConsoleRoutes {
  private static final int DEFAULT_TYPE = 0;
  private static final int CUSTOM_TYPE = 2;

  private final ReplicaStatus replica;
  private final NamespaceService namespaces;

  ConsoleRoutes(ReplicaStatus replica, NamespaceService namespaces) {
    this.replica = replica;
    this.namespaces = namespaces;
  }

  void addTo(Routes routes) {
    for (String base : List.of("v1/console/health", "v2/console/health", "v3/admin/core/state")) {
      String ok = base.startsWith("v1") ? "OK" : "ok";
      routes.unauthenticated(
          HttpMethod.GET,
          base + "/liveness",
          Action.BROWSE,
          exchange -> exchange.constant(NacosHttp.ok(exchange, ok)));
      routes.unauthenticated(
          HttpMethod.GET, base + "/readiness", Action.BROWSE, exchange -> readiness(exchange, ok));
    }
    routes.unauthenticated(
        HttpMethod.GET,
        "v1/ns/operator/metrics",
        Action.BROWSE,
        exchange ->
            exchange.constant(
                NacosHttp.ok(exchange, Map.of("status", replica.isReady() ? "UP" : "DOWN"))));
    routes.get(
        "v1/console/namespaces",
        Action.BROWSE,
        exchange ->
            list(exchange).map(list -> NacosHttp.ok(exchange, Map.of("code", 200, "data", list))));
    for (String path : List.of("v2/console/namespace/list", "v3/admin/core/namespace/list")) {
      routes.get(
          path,
          Action.BROWSE,
          exchange -> list(exchange).map(list -> NacosHttp.ok(exchange, list)));
    }
  }

  private Uni<HttpResult> readiness(Exchange exchange, String ok) {
    if (!replica.isReady()) {
      throw new MusterException(ErrorCode.UNAVAILABLE, "This node is not ready.");
    }
    return exchange.constant(NacosHttp.ok(exchange, ok));
  }

  private Uni<List<Map<String, Object>>> list(Exchange exchange) {
    for (String mode : List.of("show", "checkNamespaceIdExist")) {
      if (exchange.has(mode)) {
        throw MusterException.invalidParameter(mode, "is not supported");
      }
    }
    return namespaces
        .list(
            exchange.call(),
            new Cursor("nacos", null, "", Integer.MAX_VALUE),
            true,
            ReadOptions.LOCAL)
        .map(page ->
            page.get().namespaces().stream()
                .map(each -> encode(each, exchange.namespace()))
                .toList());
  }

  private static Map<String, Object> encode(Namespace namespace, String defaultNamespace) {
    boolean isPublic = namespace.name().equals(defaultNamespace);
    return Map.of(
        "namespace",
        isPublic ? "" : namespace.name(),
        "namespaceShowName",
        isPublic ? "public" : namespace.name(),
        "namespaceDesc",
        namespace.description(),
        "quota",
        namespace.itemsMax(),
        "configCount",
        Objects.requireNonNullElse(namespace.items(), 0),
        "type",
        isPublic ? DEFAULT_TYPE : CUSTOM_TYPE);
  }
}
