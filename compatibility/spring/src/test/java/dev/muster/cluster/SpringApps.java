package dev.muster.cluster;

import java.nio.file.Path;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.config.server.EnableConfigServer;
import org.springframework.context.ConfigurableApplicationContext;

/** Starts the real Config Server and its clients in this JVM. */
final class SpringApps {
  private SpringApps() {}

  @EnableConfigServer
  @EnableAutoConfiguration
  static class Server {}

  @ImportAutoConfiguration(RefreshAutoConfiguration.class)
  static class Client {}

  static ConfigurableApplicationContext server(Path repository) {
    return new SpringApplicationBuilder(Server.class)
        .profiles("native")
        .properties(
            "server.address=127.0.0.1",
            "server.port=0",
            "spring.main.lazy-initialization=true",
            "spring.cloud.config.enabled=false",
            "spring.cloud.config.server.native.search-locations=file:%1$s/,file:%1$s/{application}/"
                .formatted(repository.toAbsolutePath()))
        .run();
  }

  static ConfigurableApplicationContext client(String urls, String... arguments) {
    return new SpringApplicationBuilder(Client.class)
        .web(WebApplicationType.NONE)
        .properties(
            "spring.application.name=cart",
            "spring.cloud.config.enabled=true",
            "spring.config.import=configserver:",
            "spring.cloud.config.uri=" + urls)
        .run(arguments);
  }
}
