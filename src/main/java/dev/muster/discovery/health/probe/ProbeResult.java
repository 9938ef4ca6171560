package dev.muster.discovery.health.probe;

import dev.muster.discovery.health.check.CheckLimits;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.TextRules;

/** What one node saw in one probe. Only {@link Completed} cannot be that node's fault. */
public sealed interface ProbeResult {
  ProbeResult STALLED = new Skipped("the node stalled during the probe");

  /** Describes the result. What a target can influence is printable, and of a limited length. */
  String output();

  /** The target responded. */
  record Completed(Health health, String output) implements ProbeResult {
    public Completed {
      output = sanitize(output);
    }
  }

  /**
   * The probe failed without a response: the name is unknown, the connection or its TLS handshake
   * failed, the time ran out, or what arrived is not a whole response in the probe's protocol.
   */
  record Unanswered(String output) implements ProbeResult {
    public Unanswered {
      output = sanitize(output);
    }
  }

  /** The node's allow list does not permit the address. */
  record Refused(String output) implements ProbeResult {}

  /** The node could not run the probe, so the instance's health is unknown. */
  record Skipped(String output) implements ProbeResult {}

  static Completed passing(String output) {
    return new Completed(Health.PASSING, output);
  }

  static Completed critical(String output) {
    return new Completed(Health.CRITICAL, output);
  }

  private static String sanitize(String output) {
    return TextRules.sanitize(output, CheckLimits.OUTPUT_BYTES_MAX, "");
  }
}
