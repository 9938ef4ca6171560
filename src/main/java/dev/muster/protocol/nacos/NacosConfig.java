package dev.muster.protocol.nacos;

import dev.muster.protocol.http.adapter.SafeguardsConfig;
import io.smallrye.config.ConfigMapping;
import java.util.OptionalInt;

/** The settings of the Nacos adapter. */
@ConfigMapping(prefix = "muster.nacos")
public interface NacosConfig extends SafeguardsConfig {
  /** The gRPC port. The default is the HTTP port plus 1000, where clients expect it. */
  OptionalInt port();
}
