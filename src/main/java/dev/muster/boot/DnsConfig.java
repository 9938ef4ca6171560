package dev.muster.boot;

import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithDefault;
import java.time.Duration;

/** The settings of the DNS server. */
@ConfigMapping(prefix = "muster.dns")
public interface DnsConfig {
  @WithDefault("false")
  boolean enabled();

  @WithDefault("127.0.0.1")
  String address();

  /** The port for UDP and TCP. */
  @WithDefault("8600")
  int port();

  /** The domain of Muster's names. */
  @WithDefault("muster.")
  String domain();

  /** The domain of Consul's names, which are served while the Consul adapter is enabled. */
  @WithDefault("consul.")
  String consulDomain();

  /** How long resolvers may cache positive and negative responses, in whole seconds. */
  @WithDefault("1s")
  Duration ttl();

  /** The largest UDP response. Longer ones need TCP. */
  @WithDefault("1232")
  int udpPayloadMax();

  /** Whether TXT queries return instance and node metadata. DNS clients are not authenticated. */
  @WithDefault("false")
  boolean txtRecords();
}
