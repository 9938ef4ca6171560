package dev.muster.protocol.http.adapter;

import dev.muster.discovery.instance.Safeguards;
import io.smallrye.config.WithDefault;

/**
 * The health settings of an adapter that registers instances. Each is off by default; an adapter
 * turns it on if the server that it replaces behaves that way.
 */
public interface SafeguardsConfig extends AdapterConfig {
  /** Whether the recovery of an instance that fails often is delayed. */
  @WithDefault("false")
  boolean flapDamping();

  /** Whether instances stay in traffic when many miss their heartbeats at once. */
  @WithDefault("false")
  boolean massFailureProtection();

  default Safeguards safeguards() {
    return new Safeguards(flapDamping(), massFailureProtection());
  }
}
