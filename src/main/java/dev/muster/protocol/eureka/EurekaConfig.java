package dev.muster.protocol.eureka;

import dev.muster.protocol.http.adapter.SafeguardsConfig;
import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithDefault;

/** Settings of the Eureka adapter. */
@ConfigMapping(prefix = "muster.eureka")
public interface EurekaConfig extends SafeguardsConfig {
  /** The equivalent of Eureka's self-preservation. */
  @Override
  @WithDefault("true")
  boolean massFailureProtection();
}
