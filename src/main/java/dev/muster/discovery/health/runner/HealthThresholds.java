package dev.muster.discovery.health.runner;

import dev.muster.discovery.health.check.CheckSettings;
import dev.muster.discovery.instance.Health;

/**
 * Derives a check's health from consecutive probe results. The health reaches warning or critical
 * after enough results that are at least as bad, and leaves that level after enough better ones.
 * Not thread-safe.
 *
 * <p>For example, with a healthy threshold of 2 and an unhealthy threshold of 3, {@code c c c}
 * turns a passing check critical. After that, {@code w w} makes it warning, and {@code p w p p}
 * passing.
 */
final class HealthThresholds {
  /** Tracks whether the health is at least as bad as one level, warning or critical. */
  private static final class Level {
    private final Health level;
    private boolean reached;

    /** The number of consecutive results that contradict {@code reached}. */
    private int contradictions;

    Level(Health level, boolean reached) {
      this.level = level;
      this.reached = reached;
    }

    void observe(Health result, CheckSettings settings) {
      boolean isReached = result.compareTo(level) >= 0;
      contradictions = isReached == reached ? 0 : contradictions + 1;
      if (contradictions
          >= (reached ? settings.healthyThreshold() : settings.unhealthyThreshold())) {
        reached = !reached;
        contradictions = 0;
      }
    }
  }

  private final CheckSettings settings;
  private final Level warning;
  private final Level critical;

  HealthThresholds(CheckSettings settings, Health initial) {
    this.settings = settings;
    this.warning = new Level(Health.WARNING, initial != Health.PASSING);
    this.critical = new Level(Health.CRITICAL, initial == Health.CRITICAL);
  }

  Health observe(Health result) {
    warning.observe(result, settings);
    critical.observe(result, settings);
    return health();
  }

  Health health() {
    if (critical.reached) {
      return Health.CRITICAL;
    }
    return warning.reached ? Health.WARNING : Health.PASSING;
  }
}
