package dev.muster.discovery.health.check;

import dev.muster.discovery.Health;
import dev.muster.discovery.Texts;

/** The result of a probe. */
public sealed interface ProbeResult {

  /**
   * The probe ran. Its output is printable and at most {@link CheckLimits#OUTPUT_BYTES_MAX} long.
   */
  record Found(Health health, String output) implements ProbeResult {
    public Found {
      output = Texts.sanitize(output, CheckLimits.OUTPUT_BYTES_MAX, "");
    }
  }

  /** This node could not run the probe, so the instance's health is unknown. */
  record NotAsked(String reason) implements ProbeResult {}

  static Found passing(String output) {
    return new Found(Health.PASSING, output);
  }

  static Found critical(String output) {
    return new Found(Health.CRITICAL, output);
  }
}
