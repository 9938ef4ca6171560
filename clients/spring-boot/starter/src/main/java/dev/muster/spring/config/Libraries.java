package dev.muster.spring.config;

import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** What the starter knows about libraries that an application may have. */
final class Libraries {
  private static final String JASYPT_CONVERTER = "encryptablePropertySourceConverter";
  private static final ConfigurationPropertyName FEIGN_CLIENTS =
      ConfigurationPropertyName.of("spring.cloud.openfeign.client.config");

  private Libraries() {}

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

  /** Returns whether a library uses the new value of a name that it has read before. */
  static boolean follows(
      ConfigurableApplicationContext context, ConfigurationPropertyName name, Change change) {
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
