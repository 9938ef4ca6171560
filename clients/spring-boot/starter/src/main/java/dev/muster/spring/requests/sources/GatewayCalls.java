package dev.muster.spring.requests.sources;

import dev.muster.client.SourceCounter;
import java.util.regex.Pattern;
import org.springframework.cloud.gateway.filter.GatewayFilterChain;
import org.springframework.cloud.gateway.filter.GlobalFilter;
import org.springframework.cloud.gateway.filter.RouteToRequestUrlFilter;
import org.springframework.cloud.gateway.route.Route;
import org.springframework.cloud.gateway.support.ServerWebExchangeUtils;
import org.springframework.core.Ordered;
import org.springframework.http.HttpStatusCode;
import org.springframework.web.server.ServerWebExchange;
import reactor.core.publisher.Mono;

/** Counts the calls that a WebFlux gateway forwards, by the ID of their route. */
final class GatewayCalls implements GlobalFilter, Ordered {
  /** A route without a declared ID may get a new UUID at each refresh. */
  private static final Pattern GENERATED_ID = Pattern.compile("[0-9a-f-]{36}");

  private final SourceCounter counter;

  GatewayCalls(SourceCounter counter) {
    this.counter = counter;
  }

  /** Runs after a route's circuit breaker, and before the load balancer can find no instance. */
  @Override
  public int getOrder() {
    return RouteToRequestUrlFilter.ROUTE_TO_URL_FILTER_ORDER - 1;
  }

  /** A call that is cancelled before its response has failed, because timeouts end that way. */
  @Override
  public Mono<Void> filter(ServerWebExchange exchange, GatewayFilterChain chain) {
    Route route = exchange.getAttribute(ServerWebExchangeUtils.GATEWAY_ROUTE_ATTR);
    String id = route == null ? null : route.getId();
    String client = id == null || GENERATED_ID.matcher(id).matches() ? SourceCounter.OTHERS : id;
    return Mono.using(
        () -> counter.startCall(client),
        call -> chain.filter(exchange).doOnSuccess(done -> call.finish(status(exchange))),
        SourceCounter.Call::fail);
  }

  private static int status(ServerWebExchange exchange) {
    HttpStatusCode status = exchange.getResponse().getStatusCode();
    return status == null ? 200 : status.value();
  }
}
