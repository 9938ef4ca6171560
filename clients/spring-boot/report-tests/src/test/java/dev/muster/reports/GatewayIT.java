package dev.muster.reports;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.Await;
import dev.muster.client.CountedSources;
import dev.muster.client.Muster;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.gateway.event.RefreshRoutesEvent;
import org.springframework.cloud.gateway.filter.GatewayFilterChain;
import org.springframework.cloud.gateway.filter.GlobalFilter;
import org.springframework.cloud.gateway.route.RouteLocator;
import org.springframework.cloud.gateway.server.mvc.filter.FilterAutoConfiguration;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.core.Ordered;
import org.springframework.web.server.ServerWebExchange;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.http.client.HttpClient;

/**
 * Compares the reports on the keys of a WebFlux gateway and its load balancer with its behavior.
 */
class GatewayIT extends Fixture {
  private static final String GATEWAY = "spring.cloud.gateway.server.webflux.";
  private static final String INSTANCES = "spring.cloud.discovery.client.simple.instances.";

  @SpringBootConfiguration
  // This part of the MVC gateway stays on when that gateway is disabled.
  @EnableAutoConfiguration(exclude = FilterAutoConfiguration.class)
  static class Gateway {
    volatile boolean isStoreDown;

    @Bean
    GlobalFilter fallback() {
      return new Fallback();
    }

    @Bean
    RouteLocator storedRoutes() {
      return () -> isStoreDown ? Flux.error(new IllegalStateException("Down")) : Flux.empty();
    }
  }

  /** Hides the failures of one path, from the position of a route's first filter. */
  private static final class Fallback implements GlobalFilter, Ordered {
    @Override
    public int getOrder() {
      return 1;
    }

    @Override
    public Mono<Void> filter(ServerWebExchange exchange, GatewayFilterChain chain) {
      return chain
          .filter(exchange)
          .onErrorComplete(failure -> exchange.getRequest().getPath().value().equals("/fallback"));
    }
  }

  @Override
  SpringApplicationBuilder application() {
    return new SpringApplicationBuilder(Gateway.class)
        .web(WebApplicationType.REACTIVE)
        .properties("spring.cloud.gateway.server.webmvc.enabled=false");
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void reportsMatchBehavior(CapturedOutput log) throws Exception {
    addRoute(0, "/owners", backendUrl());
    addRoute(1, "/visits", "${visits.url}");
    addRoute(2, "/vets", "lb://vets");
    addRoute(3, "/pets", "lb://pets");
    values.put(GATEWAY + "globalcors.cors-configurations.[/**].allowed-methods", "GET");
    values.put("spring.cloud.loadbalancer.zone", "near");
    values.put(INSTANCES + "vets[0].uri", backendUrl());
    values.put(INSTANCES + "vets[0].metadata.zone", "near");
    values.put(INSTANCES + "vets[1].uri", backendUrl());
    assertReportsMatchBehavior(
        List.of(
            new Edit(
                GATEWAY + "routes[0].filters[0]",
                null,
                "PrefixPath=/v2",
                () -> get("/owners").body().equals("/v2/owners")),
            new Edit(
                "visits.url",
                "lb://missing",
                backendUrl(),
                () -> get("/visits").statusCode() == 200),
            new Edit(
                GATEWAY + "default-filters[0]",
                null,
                "AddResponseHeader=Via,edge",
                () -> get("/owners").headers().firstValue("Via").isPresent()),
            origin(GATEWAY + "globalcors.cors-configurations.[/**].allowed-origins", "/owners"),
            new Edit(
                INSTANCES + "pets[0].uri",
                null,
                backendUrl(),
                () -> get("/pets").statusCode() == 200),
            new Edit(
                "spring.cloud.loadbalancer.configurations",
                null,
                "zone-preference",
                this::staysInZone),
            new Edit(
                GATEWAY + "httpclient.connect-timeout",
                null,
                70_000,
                () ->
                    context
                        .getBean(HttpClient.class)
                        .configuration()
                        .options()
                        .containsValue(70_000))));

    assertRejected("routes[0].filters[0]", "StripPrefx=1", "routes[0]");
    assertThat(log).contains("GatewayFilterFactory with name StripPrefx");
    publish("mail.password", "hunter2");
    assertRejected("routes[1].filters[0]", "StripPrefix=hunter2", "routes[1]");
    assertRejected("routes[2].predicates[1]", "Path=/{hunter2", "routes[2]");
    assertRejected("default-filters[0]", "RewritePath=(hunter2,/", "default-filters");
    assertThat(log).contains("may quote a secret").doesNotContain("hunter2");
    assertARemovedRouteLosesItsWeight();
    assertARouteIsPendingUntilARebuildSucceeds();
    assertCallsAreCountedByRouteBelowAFallback();
  }

  private void assertRejected(String key, String value, String culprit) throws Exception {
    Map<?, ?> report = publish(GATEWAY + key, value);
    assertThat(report.get("result")).isEqualTo("failed");
    assertThat(report.toString())
        .contains(GATEWAY + culprit + " cannot be built")
        .doesNotContain("hunter2");
    assertThat(get("/owners").body()).isEqualTo("/owners");
    values.remove(GATEWAY + key);
  }

  private void assertARemovedRouteLosesItsWeight() throws Exception {
    addRoute(4, "/owners", "lb://missing");
    values.put(GATEWAY + "routes[0].predicates[1]", "Weight=owners,0");
    publish(GATEWAY + "routes[4].predicates[1]", "Weight=owners,1000000");
    assertThat(get("/owners").statusCode()).isEqualTo(503);
    values.keySet().removeIf(key -> key.contains("routes[4]"));
    publish(GATEWAY + "routes[0].predicates[1]", "Weight=owners,1");
    assertThat(get("/owners").statusCode()).isEqualTo(200);
  }

  private void assertARouteIsPendingUntilARebuildSucceeds() throws Exception {
    String key = GATEWAY + "routes[0].filters[0]";
    context.getBean(Gateway.class).isStoreDown = true;
    publish(key, "PrefixPath=/v3");
    assertThat(restartKeys()).contains(key);
    assertThat(get("/owners").body()).isEqualTo("/owners");

    context.getBean(Gateway.class).isStoreDown = false;
    context.publishEvent(new RefreshRoutesEvent(this));
    Await.until("the route is reported", () -> !restartKeys().contains(key));
    assertThat(get("/owners").body()).isEqualTo("/v3/owners");
  }

  private void assertCallsAreCountedByRouteBelowAFallback() throws Exception {
    addRoute(4, "/fallback", "lb://misspelt");
    addRoute(5, "/working", backendUrl());
    values.put(GATEWAY + "routes[4].id", "broken");
    publish(GATEWAY + "routes[5].id", "working");
    assertThat(get("/fallback").statusCode()).isEqualTo(200);
    assertThat(get("/working").body()).isEqualTo("/working");

    var counter = context.getBean(Muster.class).requestCounter().sources();
    CountedSources.await(counter, "call:broken=1/1");
    CountedSources.await(counter, "call:working=0/1");
  }

  private void addRoute(int index, String path, String uri) {
    String route = GATEWAY + "routes[" + index + "].";
    values.put(route + "id", "route-" + index);
    values.put(route + "uri", uri);
    values.put(route + "predicates[0]", "Path=" + path);
  }

  /** Without a preference, the load balancer alternates between the two instances. */
  private boolean staysInZone() throws Exception {
    assertThat(get("/vets").statusCode()).isEqualTo(200);
    var balancer = context.getBean(LoadBalancerClientFactory.class).getInstance("vets");
    return Flux.defer(balancer::choose)
        .repeat(1)
        .all(chosen -> chosen.getServer().getMetadata().containsKey("zone"))
        .block();
  }
}
