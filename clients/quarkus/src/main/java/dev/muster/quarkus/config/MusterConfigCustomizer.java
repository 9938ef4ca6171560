package dev.muster.quarkus.config;

import io.smallrye.config.SmallRyeConfigBuilder;
import io.smallrye.config.SmallRyeConfigBuilderCustomizer;
import org.eclipse.microprofile.config.spi.ConfigSource;

/**
 * Gives the source factory the application's config builder, whose mappings, converters and
 * interceptors are needed for validation, and adds the extension's own interceptors. Loaded as a
 * service.
 */
public final class MusterConfigCustomizer implements SmallRyeConfigBuilderCustomizer {
  @Override
  public void configBuilder(SmallRyeConfigBuilder builder) {
    // Applications may keep their own keys under the prefix of the extension's config mapping.
    builder.withMappingIgnore("muster.**");
    if (builder.getSources().removeIf(MusterConfigCustomizer::isMusterFactory)) {
      StaticInitValues early = StaticInitValues.take();
      builder.withInterceptors(early.interceptors());
      builder.withSources(new MusterConfigSourceFactory(builder, early));
    }
  }

  /** Runs after Quarkus has added the discovered factories. */
  @Override
  public int priority() {
    return Integer.MAX_VALUE;
  }

  static boolean isMusterFactory(ConfigSource source) {
    return MusterConfigSourceFactory.class.getName().equals(source.getName());
  }
}
