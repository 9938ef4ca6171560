package dev.muster.protocol.zookeeper;

import java.util.Optional;
import java.util.Set;

/**
 * Builds adapter settings for tests. By default, quotas are enforced and all four-letter commands
 * are allowed.
 */
final class ZooKeeperSettingsBuilder {
  private int tickMillis = 2_000;
  private int connectionsPerAddressMax;
  private boolean enforcesQuotas = true;
  private boolean readOnlyMode;
  private Set<String> words = Set.of("*");

  ZooKeeperSettingsBuilder tickMillis(int millis) {
    tickMillis = millis;
    return this;
  }

  ZooKeeperSettingsBuilder connectionsPerAddressMax(int max) {
    connectionsPerAddressMax = max;
    return this;
  }

  ZooKeeperSettingsBuilder enforcesQuotas(boolean enforces) {
    enforcesQuotas = enforces;
    return this;
  }

  ZooKeeperSettingsBuilder readOnlyMode(boolean enabled) {
    readOnlyMode = enabled;
    return this;
  }

  ZooKeeperSettingsBuilder words(String... allowed) {
    words = Set.of(allowed);
    return this;
  }

  ZooKeeperSettings build() {
    return new ZooKeeperSettings(
        "127.0.0.1",
        0,
        tickMillis,
        0,
        40_000,
        1 << 20,
        connectionsPerAddressMax,
        Optional.empty(),
        enforcesQuotas,
        readOnlyMode,
        words);
  }
}
