package dev.muster.discovery.health.probe;

import dev.muster.discovery.health.check.CheckLimits;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.TextRules;

public sealed interface ProbeResult {

  /**
   * The probe ran. Its output is printable and at most {@link CheckLimits#OUTPUT_BYTES_MAX} long.
   */
  record Completed(Health health, String output) implements ProbeResult {
    public Completed {
      output = TextRules.sanitize(output, CheckLimits.OUTPUT_BYTES_MAX, "");
    }
  }

  /** This node could not run the probe, so the instance's health is unknown. */
  record Skipped(String reason) implements ProbeResult {}

  static Completed passing(String output) {
    return new Completed(Health.PASSING, output);
  }

  static Completed critical(String output) {
    return new Completed(Health.CRITICAL, output);
  }
}
