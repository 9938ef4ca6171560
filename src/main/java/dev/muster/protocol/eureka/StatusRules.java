package dev.muster.protocol.eureka;

import dev.muster.compat.eureka.EurekaField;
import dev.muster.compat.eureka.EurekaStatus;
import dev.muster.compat.eureka.InstanceInfo;

/**
 * Eureka's rules for an instance's status. Muster stores the instance's own status and its override
 * separately, because other protocols can start and cancel the drain that an override stands for.
 * An own status of {@code UNKNOWN} means that the client has to report it again.
 */
record StatusRules(EurekaStatus own, EurekaStatus override) {
  /** Returns the state of a new instance. */
  static StatusRules of(InstanceInfo sent) {
    return new StatusRules(EurekaStatus.UNKNOWN, EurekaStatus.UNKNOWN).register(sent);
  }

  /** Returns the state of a stored instance, whose drain takes precedence over its override. */
  static StatusRules of(InstanceInfo stored, boolean drained) {
    EurekaStatus override = stored.status(EurekaField.OVERRIDE);
    if (drained != isDrain(override)) {
      override = drained ? EurekaStatus.OUT_OF_SERVICE : EurekaStatus.UNKNOWN;
    }
    return new StatusRules(stored.status(EurekaField.STATUS), override);
  }

  EurekaStatus effectiveStatus() {
    return isDraining() && own != EurekaStatus.DOWN && own != EurekaStatus.STARTING
        ? override
        : own;
  }

  boolean isDraining() {
    return isDrain(override);
  }

  /** Applies a registration, which cannot switch between {@code UP} and {@code OUT_OF_SERVICE}. */
  StatusRules register(InstanceInfo sent) {
    EurekaStatus newOverride =
        override == EurekaStatus.UNKNOWN ? sent.status(EurekaField.OVERRIDE) : override;
    EurekaStatus reported = sent.status(EurekaField.STATUS);
    if (isRunning(reported) && newOverride == EurekaStatus.UP) {
      return new StatusRules(EurekaStatus.UP, newOverride);
    }
    return new StatusRules(isRunning(reported) && isRunning(own) ? own : reported, newOverride);
  }

  /** Sets an override, unless the instance has that status already. */
  StatusRules setOverride(EurekaStatus value) {
    if (value == effectiveStatus()) {
      return this;
    }
    EurekaStatus retainedOwn = isRunning(own) && isDrain(value) ? own : EurekaStatus.UNKNOWN;
    return new StatusRules(value == EurekaStatus.UP ? value : retainedOwn, value);
  }

  StatusRules removeOverride(EurekaStatus newStatus) {
    return override == EurekaStatus.UNKNOWN
        ? this
        : new StatusRules(newStatus, EurekaStatus.UNKNOWN);
  }

  InstanceInfo applyTo(InstanceInfo info) {
    return info.with(EurekaField.STATUS, own).with(EurekaField.OVERRIDE, override);
  }

  private static boolean isDrain(EurekaStatus override) {
    return override != EurekaStatus.UP && override != EurekaStatus.UNKNOWN;
  }

  private static boolean isRunning(EurekaStatus status) {
    return status == EurekaStatus.UP || status == EurekaStatus.OUT_OF_SERVICE;
  }
}
