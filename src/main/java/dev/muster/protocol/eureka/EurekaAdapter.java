package dev.muster.protocol.eureka;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.adapter.Exchange;
import dev.muster.protocol.http.adapter.HttpAdapter;
import dev.muster.service.Action;
import dev.muster.service.Call;
import io.vertx.core.buffer.Buffer;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Map;

/** Routes the Eureka API at Spring Cloud's base path and at Netflix's, which adds {@code v2}. */
@Singleton
class EurekaAdapter extends HttpAdapter {
  EurekaAdapter(
      EurekaConfig config,
      Support support,
      EurekaQueries queries,
      EurekaRegistrations registrations) {
    super("eureka", "/eureka/", config, support);
    for (String base : List.of("", "v2/")) {
      String instance = base + "apps/{app}/{id}";
      routes
          .put(instance, Action.INSTANCE_PUT, registrations::heartbeat)
          .get(base + "apps/delta", Action.READ, queries::delta)
          .get(base + "apps", Action.READ, queries::applications)
          .get(base + "apps/{app}", Action.READ, queries::application)
          .get(instance, Action.READ, exchange -> queries.instance(exchange, exchange.path("app")))
          .get(base + "instances/{id}", Action.READ, exchange -> queries.instance(exchange, null))
          .get(
              base + "vips/{vip}",
              Action.READ,
              exchange -> queries.vip(exchange, ListedInstance::vip))
          .get(
              base + "svips/{vip}",
              Action.READ,
              exchange -> queries.vip(exchange, ListedInstance::secureVip))
          .post(base + "apps/{app}", Action.INSTANCE_PUT, registrations::register)
          .delete(instance, Action.INSTANCE_DELETE, registrations::cancel)
          .put(instance + "/status", Action.DRAIN_PUT, registrations::setOverride)
          .delete(instance + "/status", Action.DRAIN_DELETE, registrations::removeOverride)
          .put(instance + "/metadata", Action.INSTANCE_PUT, registrations::updateMetadata);
    }
  }

  /**
   * Reads the identity headers of Netflix's transport, which Spring's transports do not send. Their
   * version is the constant 1.4 by default, so the User-Agent takes precedence.
   */
  @Override
  protected void identify(Exchange exchange) {
    String name = exchange.header("DiscoveryIdentity-Name");
    if (!name.isEmpty()) {
      Call call = exchange.call();
      String host = exchange.header("DiscoveryIdentity-Id");
      exchange.identify(name, host.isEmpty() ? call.caller().address() : host, Map.of());
      if (call.caller().userAgent().isEmpty()) {
        call.withUserAgent(name + "/" + exchange.header("DiscoveryIdentity-Version"));
      }
    }
  }

  @Override
  protected HttpResult encode(RoutingContext context, MusterException error) {
    HttpResult result = HttpResult.of(error.status());
    // Spring parses any body of a heartbeat's 404 as an instance, and then fails to register again.
    return error.code() == ErrorCode.UNKNOWN_INSTANCE || error.code() == ErrorCode.UNKNOWN_SERVICE
        ? result
        : result.withBody("text/plain; charset=utf-8", Buffer.buffer(error.detail() + "\n"));
  }
}
