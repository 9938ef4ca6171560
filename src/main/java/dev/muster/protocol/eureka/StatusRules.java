package dev.muster.protocol.eureka;

/**
 * Eureka's rules for an instance's status. Muster stores the instance's own status and its override
 * separately, because other protocols can start and cancel the drain that an override stands for.
 * An own status of {@code UNKNOWN} means that the client has to report it again.
 */
record StatusRules(Status own, Status override) {
  /** Returns the state of a new instance. */
  static StatusRules of(InstanceInfo sent) {
    return new StatusRules(Status.UNKNOWN, Status.UNKNOWN).register(sent);
  }

  /** Returns the state of a stored instance, whose drain takes precedence over its override. */
  static StatusRules of(InstanceInfo stored, boolean drained) {
    Status override = stored.status(Field.OVERRIDE);
    if (drained != isDrain(override)) {
      override = drained ? Status.OUT_OF_SERVICE : Status.UNKNOWN;
    }
    return new StatusRules(stored.status(Field.STATUS), override);
  }

  /** Returns the status that consumers see. */
  Status listed() {
    return isDraining() && own != Status.DOWN && own != Status.STARTING ? override : own;
  }

  boolean isDraining() {
    return isDrain(override);
  }

  /** A registration cannot switch between {@code UP} and {@code OUT_OF_SERVICE}. */
  StatusRules register(InstanceInfo sent) {
    Status newOverride = override == Status.UNKNOWN ? sent.status(Field.OVERRIDE) : override;
    Status reported = sent.status(Field.STATUS);
    if (isRunning(reported) && newOverride == Status.UP) {
      return new StatusRules(Status.UP, newOverride);
    }
    return new StatusRules(isRunning(reported) && isRunning(own) ? own : reported, newOverride);
  }

  /** Sets an override, unless the instance has that status already. */
  StatusRules setOverride(Status value) {
    if (value == listed()) {
      return this;
    }
    Status unlessHidden = isRunning(own) && isDrain(value) ? own : Status.UNKNOWN;
    return new StatusRules(value == Status.UP ? value : unlessHidden, value);
  }

  StatusRules removeOverride(Status newStatus) {
    return override == Status.UNKNOWN ? this : new StatusRules(newStatus, Status.UNKNOWN);
  }

  InstanceInfo applyTo(InstanceInfo info) {
    return info.with(Field.STATUS, own).with(Field.OVERRIDE, override);
  }

  private static boolean isDrain(Status override) {
    return override != Status.UP && override != Status.UNKNOWN;
  }

  private static boolean isRunning(Status status) {
    return status == Status.UP || status == Status.OUT_OF_SERVICE;
  }
}
