package dev.muster.boot;

import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.instance.InstanceLimits;
import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithDefault;

/** The limits of a registration. */
@ConfigMapping(prefix = "muster.instances")
public interface InstancesConfig {
  /** The maximum length of a service name or an instance id. */
  @WithDefault("" + DiscoveryLimits.NAME_LENGTH_MAX)
  int nameLength();

  @WithDefault("" + InstanceLimits.METADATA_ENTRIES_DEFAULT)
  int metadataEntries();

  /** The maximum total size of an instance's metadata keys and values. */
  @WithDefault("" + InstanceLimits.METADATA_BYTES_DEFAULT)
  int metadataBytes();
}
