package dev.muster.quarkus.stork;

import io.smallrye.stork.api.config.ServiceConfig;
import io.smallrye.stork.spi.config.ConfigProvider;
import io.smallrye.stork.utils.StorkConfigUtils;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.eclipse.microprofile.config.Config;

/**
 * Provides Stork with the application's {@code stork.*} properties. Stork's own provider does the
 * same, but it reads every property and fails on any empty one, such as an environment variable.
 */
public final class StorkSettings implements ConfigProvider {
  private static final String PREFIX = "stork.";

  /** Takes precedence over Stork's provider (100), but not over the Quarkus extension's. */
  private static final int PRIORITY = 101;

  /** For the service loader. */
  public StorkSettings() {}

  @Override
  public List<ServiceConfig> getConfigs() {
    Config config = org.eclipse.microprofile.config.ConfigProvider.getConfig();
    Map<String, Map<String, String>> services = new HashMap<>();
    for (String name : config.getPropertyNames()) {
      if (name.startsWith(PREFIX)) {
        config
            .getOptionalValue(name, String.class)
            .ifPresent(value -> StorkConfigUtils.computeServiceProperty(services, name, value));
      }
    }
    return services.entrySet().stream()
        .<ServiceConfig>map(StorkConfigUtils::buildServiceConfig)
        .toList();
  }

  @Override
  public int priority() {
    return PRIORITY;
  }
}
