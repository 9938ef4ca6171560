package dev.muster.protocol.http.adapter;

import dev.muster.discovery.instance.Safeguards;
import io.smallrye.config.WithDefault;

/**
 * The settings of an adapter that registers instances. Each defaults to off, unless the adapter's
 * mapping overrides it because the original server has the same rule.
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
