package dev.muster.cluster;

import static dev.muster.cluster.Servers.HTTP;
import static dev.muster.cluster.Servers.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.URI;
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
        new SpringApplicationBuilder(Application.class)
            .profiles("dev")
            .run(
                "--spring.application.name=cart",
                "--spring.main.banner-mode=off",
                "--spring.main.web-application-type=none",
                "--spring.config.import=consul:" + muster.getAuthority(),
                "--spring.cloud.consul.discovery.enabled=false",
                "--spring.cloud.consul.config.watch.delay=10",
                "--spring.cloud.consul.config.watch.wait-time=1")) {
      assertEquals("EUR", app.getEnvironment().getProperty("shop.currency"));
      assertEquals("20", app.getEnvironment().getProperty("shop.limit"));
      HTTP.put(muster, ITEMS + "config/cart,dev/shop/limit", "30").expect(200);
      awaitProperty(app, "shop.limit", "30");
      HTTP.put(muster, "/v1/kv/config/application,dev/shop/currency", "CHF").expect(200);
      awaitProperty(app, "shop.currency", "CHF");
    }
  }

  private static void awaitProperty(ConfigurableApplicationContext app, String name, String value) {
    Await.until(
        TIMEOUT,
        () -> name + "=" + value,
        () -> value.equals(app.getEnvironment().getProperty(name)));
  }
}
