package dev.muster.client;

import dev.muster.client.internal.codec.Texts;
import org.jspecify.annotations.Nullable;

/**
 * Tracks an instance's health and the status that the servers last acknowledged, so that heartbeats
 * send only changes. Guarded by the registration that owns it.
 */
final class InstanceHealth {
  private Health health = Health.PASSING;
  private String output = "";
  private boolean hasReported;
  private boolean mustRepeat;

  /** The last acknowledged status, or null if unknown. */
  private @Nullable Health acknowledged;

  void update(Health newHealth, String newOutput) {
    health = newHealth;
    output = Texts.truncate(newOutput, Limits.OUTPUT_BYTES_MAX);
    hasReported = true;
  }

  /** Returns the status that the next heartbeat reports, explicitly or by omitting its body. */
  Health health() {
    return health;
  }

  /**
   * Records a successful registration.
   *
   * @param isNew whether it created the instance; an existing one may have a status from an earlier
   *     process
   */
  void onRegistered(boolean isNew) {
    acknowledged = isNew ? Health.PASSING : null;
    mustRepeat = false;
  }

  /**
   * Records an acknowledged heartbeat.
   *
   * @param heldBack whether flap damping delayed the status, so that it must be sent again
   */
  void onAcknowledged(Health sent, boolean heldBack) {
    acknowledged = sent;
    mustRepeat = heldBack;
  }

  /** Returns whether a changed status should be sent before the next routine heartbeat. */
  boolean isDue() {
    return hasReported && acknowledged != health;
  }

  /** Returns the next heartbeat's body, or null if the servers already have the status. */
  byte @Nullable [] body() {
    return acknowledged == health && !mustRepeat ? null : InstanceJson.encodeHealth(health, output);
  }
}
