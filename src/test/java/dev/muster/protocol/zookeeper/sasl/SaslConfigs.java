package dev.muster.protocol.zookeeper.sasl;

import dev.muster.boot.MusterConfig;
import io.smallrye.config.SmallRyeConfigBuilder;

/** Builds SASL settings from {@code name=value} pairs, parsed as the server parses them. */
public final class SaslConfigs {
  private SaslConfigs() {}

  public static SaslConfig of(String... settings) {
    var builder =
        new SmallRyeConfigBuilder()
            .addDefaultInterceptors()
            .addDiscoveredConverters()
            .withMapping(MusterConfig.class);
    for (String setting : settings) {
      String[] pair = setting.split("=", 2);
      builder.withDefaultValue("muster.zookeeper.sasl." + pair[0], pair[1]);
    }
    return builder.build().getConfigMapping(MusterConfig.class).zookeeper().sasl();
  }
}
