package dev.muster.quarkus.config;

import java.util.Set;

/**
 * A CDI event fired after an update from Muster has been validated and applied.
 *
 * @param changedKeys the keys whose resolved value was added, changed or removed
 */
public record ConfigChangeEvent(Set<String> changedKeys) {
  public ConfigChangeEvent {
    changedKeys = Set.copyOf(changedKeys);
  }
}
