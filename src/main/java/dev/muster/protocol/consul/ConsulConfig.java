package dev.muster.protocol.consul;

import dev.muster.protocol.http.adapter.SafeguardsConfig;
import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithDefault;

/** The settings of the Consul adapter. */
@ConfigMapping(prefix = "muster.consul")
public interface ConsulConfig extends SafeguardsConfig {
  /** The datacenter that the cluster reports. Requests for any other fail. */
  @WithDefault("dc1")
  String datacenter();
}
