package dev.muster.discovery.health.check;

import dev.muster.discovery.Health;
import dev.muster.discovery.Texts;

/** What came of a probe. */
public sealed interface ProbeResult {

  /**
   * The instance was asked.
   *
   * @param output for people; plain, and at most {@link CheckLimits#OUTPUT_BYTES_MAX}
   */
  record Found(Health health, String output) implements ProbeResult {
    public Found {
      output = Texts.sanitize(output, CheckLimits.OUTPUT_BYTES_MAX, "");
    }
  }

  /** This node could not ask; it says nothing of the instance. */
  record NotAsked(String reason) implements ProbeResult {}

  static Found passing(String output) {
    return new Found(Health.PASSING, output);
  }

  static Found critical(String output) {
    return new Found(Health.CRITICAL, output);
  }
}
