package dev.muster.cluster;

import java.nio.file.Path;
import java.util.Map;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.config.server.EnableConfigServer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

/** Starts the real Config Server and its clients in this JVM. */
final class SpringApps {
  private SpringApps() {}

  @EnableConfigServer
  @EnableAutoConfiguration
  static class Server {}

  @ImportAutoConfiguration(RefreshAutoConfiguration.class)
  static class Client {}

  /** Registers with Eureka, and does not start unless its pool size is a number. */
  @EnableAutoConfiguration
  static class Checkout {
    record Pool(int size) {}

    @Bean
    Pool pool(@Value("${pool.size}") int size) {
      return new Pool(size);
    }
  }

  /** Starts a server on a plain directory. */
  static ConfigurableApplicationContext server(Path repository) {
    return server(
        Map.of(
            "spring.profiles.active",
            "native",
            "spring.cloud.config.server.native.search-locations",
            "file:%1$s/,file:%1$s/{application}/".formatted(repository.toAbsolutePath())));
  }

  static ConfigurableApplicationContext server(Map<String, Object> settings) {
    return builder(Server.class)
        .properties(settings)
        .properties(
            "server.address=127.0.0.1",
            "server.port=0",
            "spring.main.lazy-initialization=true",
            "eureka.client.enabled=false")
        .run("--spring.cloud.config.enabled=false");
  }

  static ConfigurableApplicationContext client(String urls, String... arguments) {
    return client(Client.class, "cart")
        .properties("spring.cloud.config.uri=" + urls)
        .run(arguments);
  }

  /** Starts an application that looks up its Config Server in Eureka. */
  static ConfigurableApplicationContext checkout(String eurekaUrl, String token) {
    return client(Checkout.class, "checkout")
        .properties(
            "spring.cloud.config.discovery.enabled=true",
            "spring.cloud.config.uri=http://127.0.0.1:1",
            "spring.cloud.config.password=" + token,
            "spring.cloud.inetutils.ignored-interfaces=.*",
            "eureka.client.service-url.defaultZone=" + eurekaUrl,
            "eureka.instance.instance-id=checkout-1",
            "eureka.instance.prefer-ip-address=true",
            "eureka.instance.ip-address=127.0.0.1")
        .run();
  }

  private static SpringApplicationBuilder client(Class<?> source, String name) {
    return builder(source)
        .web(WebApplicationType.NONE)
        .properties(
            "spring.application.name=" + name,
            "spring.cloud.config.enabled=true",
            "spring.config.location=classpath:/client/");
  }

  private static SpringApplicationBuilder builder(Class<?> source) {
    return new SpringApplicationBuilder(source)
        .properties("spring.main.banner-mode=off", "logging.level.root=warn");
  }
}
