package dev.muster.cluster;

import com.netflix.discovery.shared.transport.jersey3.Jersey3TransportClientFactories;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.netflix.eureka.server.EnableEurekaServer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

/** Starts Netflix's Eureka server and its clients as Spring Boot applications in the test JVM. */
final class SpringApps {
  private SpringApps() {}

  @EnableAutoConfiguration
  static class Client {}

  @EnableAutoConfiguration
  static class JerseyClient {
    @Bean
    Jersey3TransportClientFactories transport() {
      return Jersey3TransportClientFactories.getInstance();
    }
  }

  @EnableAutoConfiguration
  @EnableEurekaServer
  static class Server {}

  /** Starts a client that uses Netflix's Jersey transport or Spring's own. */
  static ConfigurableApplicationContext client(
      String name, String urls, boolean jersey, String... properties) {
    return builder(jersey ? JerseyClient.class : Client.class, urls)
        .web(WebApplicationType.NONE)
        .properties(
            "spring.application.name=" + name,
            "eureka.client.jersey.enabled=" + jersey,
            "eureka.instance.instance-id=localhost:" + name,
            "eureka.instance.metadata-map.team=shop")
        .properties(
            Tuning.of(
                "eureka.client.registry-fetch-interval-seconds=1",
                "eureka.client.instance-info-replication-interval-seconds=1",
                "eureka.client.cache-refresh-executor-exponential-back-off-bound=2",
                "eureka.client.heartbeat-executor-exponential-back-off-bound=2",
                "eureka.instance.lease-renewal-interval-in-seconds=1"))
        .properties(properties)
        .run();
  }

  /** Starts Netflix's server without peers or delayed responses. */
  static ConfigurableApplicationContext server(int port) {
    String url = "http://127.0.0.1:" + port + "/eureka/";
    return builder(Server.class, url)
        .properties(
            "server.address=127.0.0.1",
            "server.port=" + port,
            "server.shutdown=immediate",
            "eureka.server.my-url=" + url,
            "eureka.client.register-with-eureka=false",
            "eureka.client.fetch-registry=false",
            "eureka.dashboard.enabled=false",
            "eureka.server.use-read-only-response-cache=false")
        .run();
  }

  private static SpringApplicationBuilder builder(Class<?> source, String urls) {
    return new SpringApplicationBuilder(source)
        .properties(
            "spring.main.banner-mode=off",
            "eureka.client.service-url.defaultZone=" + urls,
            "spring.cloud.inetutils.ignored-interfaces=.*",
            "eureka.instance.hostname=127.0.0.1",
            "eureka.instance.ip-address=127.0.0.1");
  }
}
