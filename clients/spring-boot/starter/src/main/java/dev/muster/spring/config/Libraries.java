package dev.muster.spring.config;

import java.util.List;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** What the starter knows about libraries that an application may have. */
final class Libraries {
  /**
   * Spring Cloud Gateway 4.3 lists its whole prefix as a renamed property, so the properties
   * migrator looks it up. That lookup reads none of the keys below it.
   */
  static final String RENAMED_PREFIX = "spring.cloud.gateway";

  private static final String JASYPT_CONVERTER = "encryptablePropertySourceConverter";
  private static final ConfigurationPropertyName FEIGN_CLIENTS =
      ConfigurationPropertyName.of("spring.cloud.openfeign.client.config");

  /** Libraries get these from their properties beans at each use, or after each refresh. */
  private static final List<ConfigurationPropertyName> LIVE =
      Stream.of(
              "server.error.include-message",
              "spring.web.error.include-message",
              "spring.cloud.discovery.client.simple.instances",
              "spring.cloud.gateway.mvc.routes",
              "spring.cloud.gateway.mvc.routes-map",
              "spring.cloud.gateway.server.webmvc.routes",
              "spring.cloud.gateway.server.webmvc.routes-map")
          .map(ConfigurationPropertyName::of)
          .toList();

  private Libraries() {}

  /** Returns whether the application is a Spring Cloud Gateway for WebFlux. */
  static boolean hasGateway(ConfigurableApplicationContext context) {
    return context.containsBean("routeDefinitionRouteLocator");
  }

  /** Lets jasypt wrap the sources now. It would otherwise do so only after they are in use. */
  static void decrypt(ConfigurableApplicationContext context, ConfigurableEnvironment environment) {
    if (context.containsBean(JASYPT_CONVERTER)) {
      Object converter = context.getBean(JASYPT_CONVERTER);
      ReflectionUtils.invokeMethod(
          ClassUtils.getMethod(
              converter.getClass(), "convertPropertySources", MutablePropertySources.class),
          converter,
          environment.getPropertySources());
    }
  }

  /** Returns whether a library uses the new value of a name once its properties bean has it. */
  static boolean follows(
      ConfigurableApplicationContext context, ConfigurationPropertyName name, Change change) {
    if (LIVE.stream().anyMatch(prefix -> Change.isWithin(prefix, name))) {
      return true;
    }
    if (!FEIGN_CLIENTS.isParentOf(name.getParent())
        || !context
            .getEnvironment()
            .getProperty("spring.cloud.openfeign.client.refresh-enabled", Boolean.class, false)) {
      return false;
    }
    return switch (name.getLastElement(ConfigurationPropertyName.Form.UNIFORM)) {
      case "connecttimeout", "readtimeout" -> true;
      // Feign chooses between a URL and the load balancer only once.
      case "url" -> change.before().key(name) != null && change.after().key(name) != null;
      default -> false;
    };
  }
}
