package dev.muster.protocol.spring;

import dev.muster.protocol.http.adapter.AdapterConfig;
import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithDefault;
import java.util.Set;

/** The settings of the Spring Cloud Config adapter. */
@ConfigMapping(prefix = "muster.spring")
public interface SpringConfig extends AdapterConfig {
  /** The labels that mean the same as no label. Any other label selects a namespace. */
  @WithDefault("main,master")
  Set<String> defaultLabels();
}
