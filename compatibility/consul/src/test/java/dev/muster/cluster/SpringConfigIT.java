package dev.muster.cluster;

import static dev.muster.cluster.Servers.HTTP;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** Runs an application with spring-cloud-starter-consul-config. */
class SpringConfigIT {
  private static final String ITEMS = "/api/v1/namespaces/default/configs/";

  private final URI muster = Servers.muster();

  @EnableAutoConfiguration
  static class Application {}

  @Test
  void loadsProfilesAndRefreshesOnChange() throws IOException {
    HTTP.put(muster, "/v1/kv/config/application/shop/currency", "EUR").expect(200);
    HTTP.put(muster, "/v1/kv/config/cart/", "").expect(200);
    HTTP.put(muster, "/v1/kv/config/cart/shop/limit", "10").expect(200);
    HTTP.put(muster, "/v1/kv/config/cart,dev/shop/limit", "20").expect(200);
    HTTP.put(muster, "/v1/kv/config/cart,prod/shop/currency", "USD").expect(200);
    try (var app =
        application("cart")
            .properties(Tuning.of("spring.cloud.consul.config.watch.wait-time=1"))
            .run()) {
      assertEquals("EUR", app.getEnvironment().getProperty("shop.currency"));
      assertEquals("20", app.getEnvironment().getProperty("shop.limit"));
      HTTP.put(muster, ITEMS + "config/cart,dev/shop/limit", "30").expect(200);
      awaitProperty(app, "shop.limit", "30", Tuning.TIMEOUT);

      HTTP.put(muster, "/v1/kv/config/application,dev/shop/currency", "CHF").expect(200);
      awaitProperty(app, "shop.currency", "CHF", Tuning.TIMEOUT);
    }
  }

  /** The client blocks on each of its four prefixes in turn, by default for 55 seconds. */
  @Test
  void refreshesAtOnceWhileBlockedOnAMissingPrefix() throws IOException {
    HTTP.put(muster, "/v1/kv/min/orders/limit", "1").expect(200);
    try (var app =
        application("orders").properties("spring.cloud.consul.config.prefixes=min").run()) {
      for (String limit : List.of("2", "3")) {
        HTTP.put(muster, "/v1/kv/min/orders/limit", limit).expect(200);
        awaitProperty(app, "limit", limit, Duration.ofSeconds(30));
      }
    }
  }

  private SpringApplicationBuilder application(String name) {
    return new SpringApplicationBuilder(Application.class)
        .profiles("dev")
        .properties(
            "spring.application.name=" + name,
            "spring.main.banner-mode=off",
            "spring.main.web-application-type=none",
            "spring.config.import=consul:" + muster.getAuthority(),
            "spring.cloud.consul.discovery.enabled=false");
  }

  private static void awaitProperty(
      ConfigurableApplicationContext app, String name, String value, Duration timeout) {
    Await.until(
        timeout,
        () -> name + "=" + value,
        () -> value.equals(app.getEnvironment().getProperty(name)));
  }
}
