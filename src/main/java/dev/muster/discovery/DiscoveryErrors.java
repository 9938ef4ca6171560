package dev.muster.discovery;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Reply;
import dev.muster.store.replicated.RejectedException;

/** The errors of discovery operations. */
public final class DiscoveryErrors {
  private DiscoveryErrors() {}

  /** Throws for a rejection that another attempt cannot avoid. */
  static void throwUnlessConflict(Reply.Refused refused) {
    switch (refused.why()) {
      case NODE_EXISTS,
          NO_NODE,
          REVISION_CONFLICT,
          VERSION_CONFLICT,
          NO_SESSION,
          SESSION_EXISTS -> {}
      default -> throw new RejectedException(refused);
    }
  }

  static MusterException unknownNamespace(String namespace) {
    return new MusterException(
        ErrorCode.UNKNOWN_NAMESPACE,
        "namespace '" + namespace + "' does not exist: create it first");
  }

  static MusterException unknownService(String namespace, String service) {
    return new MusterException(
        ErrorCode.UNKNOWN_SERVICE,
        "no settings exist for service '" + service + "' of namespace '" + namespace + "'");
  }

  static MusterException unknownInstance(InstanceKey key) {
    return new MusterException(
        ErrorCode.UNKNOWN_INSTANCE,
        "instance '"
            + key.id()
            + "' of service '"
            + key.service()
            + "' is not registered or its lease has expired; register it again");
  }

  static MusterException unknownHost(String address) {
    return new MusterException(
        ErrorCode.UNKNOWN_HOST, "no maintenance is in progress for host '" + address + "'");
  }

  static MusterException tooManyInstances(String namespace, long actual, long max) {
    return new MusterException(
            ErrorCode.TOO_MANY_INSTANCES,
            "namespace '"
                + namespace
                + "' has "
                + actual
                + " instances and its quota is "
                + max
                + ": deregister some, or raise its 'instancesMax'")
        .withActual(actual)
        .with("max", max);
  }

  static MusterException noLease(InstanceKey key, String why) {
    return new MusterException(
        ErrorCode.NO_LEASE, "instance '" + key.id() + "' has no lease of its own: " + why);
  }

  static MusterException conflict(InstanceKey key, long demanded, long actual) {
    return conflict("instance '" + key.id() + "'", demanded, actual);
  }

  /** Returns a revision conflict. An actual revision of 0 means that the target does not exist. */
  static MusterException conflict(String what, long demanded, long actual) {
    return new MusterException(
            ErrorCode.REVISION_CONFLICT,
            demanded == 0
                ? what + " already exists, last modified at revision " + actual
                : what
                    + (actual == 0
                        ? " does not exist; expected revision " + demanded
                        : " was last modified at revision " + actual + ", not " + demanded))
        .withActual(actual);
  }

  static MusterException contention(InstanceKey key) {
    return new MusterException(
        ErrorCode.CONTENTION,
        "instance '"
            + key.id()
            + "' was modified concurrently "
            + DiscoveryLimits.ATTEMPTS_MAX
            + " times. Check whether several processes use this id");
  }

  static MusterException contention(String service) {
    return new MusterException(
        ErrorCode.CONTENTION,
        "service '"
            + service
            + "' was modified concurrently "
            + DiscoveryLimits.ATTEMPTS_MAX
            + " times. Retry the request");
  }
}
