package dev.muster.quarkus.config;

import io.quarkus.runtime.ImageMode;
import io.quarkus.runtime.annotations.Recorder;
import io.quarkus.runtime.configuration.ConfigBuilder;
import io.smallrye.config.ConfigSourceFactory;
import io.smallrye.config.SmallRyeConfig;
import io.smallrye.config.SmallRyeConfigBuilder;
import org.eclipse.microprofile.config.ConfigProvider;

/**
 * Adds Muster to the separate config that Quarkus uses during static initialization. Only generated
 * code calls it.
 */
@Recorder
public class StaticInitConfig implements ConfigBuilder {
  @Override
  public SmallRyeConfigBuilder configBuilder(SmallRyeConfigBuilder builder) {
    StaticInitValues values = StaticInitValues.begin();
    // A build runs static initialization for a native image, and for a class data archive.
    if (ImageMode.current() == ImageMode.JVM && !Boolean.getBoolean("quarkus.appcds.generate")) {
      builder.withSources((ConfigSourceFactory) values::load);
    } else {
      values.reads().enable();
    }
    return builder.withInterceptors(values.interceptors());
  }

  /** Runs once that config has been built. */
  public void onBuilt() {
    StaticInitValues.attach(ConfigProvider.getConfig().unwrap(SmallRyeConfig.class));
  }
}
