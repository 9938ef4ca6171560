package dev.muster.discovery.instance;

import dev.muster.discovery.DiscoveryLimits;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.RejectionReason;
import dev.muster.store.replicated.write.RetryLoop;
import java.util.Set;

/** The errors of discovery operations. */
public final class DiscoveryErrors {
  /** The rejections that a retry may resolve. */
  public static final Set<RejectionReason> CONFLICTS =
      Set.of(
          RejectionReason.NODE_EXISTS,
          RejectionReason.NO_NODE,
          RejectionReason.REVISION_CONFLICT,
          RejectionReason.VERSION_CONFLICT,
          RejectionReason.NO_SESSION,
          RejectionReason.SESSION_EXISTS);

  private DiscoveryErrors() {}

  public static MusterException unknownNamespace(String namespace) {
    return new MusterException(
        ErrorCode.UNKNOWN_NAMESPACE,
        "namespace '" + namespace + "' does not exist: create it first");
  }

  public static MusterException unknownService(String namespace, String service) {
    return new MusterException(
        ErrorCode.UNKNOWN_SERVICE,
        "no settings exist for service '" + service + "' of namespace '" + namespace + "'");
  }

  public static MusterException unknownInstance(InstanceKey key) {
    return new MusterException(
        ErrorCode.UNKNOWN_INSTANCE,
        "instance '"
            + key.id()
            + "' of service '"
            + key.service()
            + "' is not registered in namespace '"
            + key.namespace()
            + "'. If its lease has expired, its process must register again.");
  }

  public static MusterException unknownHost(String address) {
    return new MusterException(
        ErrorCode.UNKNOWN_HOST, "no maintenance is in progress for host '" + address + "'");
  }

  public static MusterException tooManyInstances(String namespace, long actual, long max) {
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

  public static MusterException noLease(InstanceKey key, String reason) {
    return new MusterException(
        ErrorCode.NO_LEASE, "instance '" + key.id() + "' has no lease of its own: " + reason);
  }

  /** Returns the error for a request of a process whose id now belongs to another one. */
  public static MusterException takenOver(InstanceKey key, String endpoint) {
    return new MusterException(
        ErrorCode.INSTANCE_TAKEN_OVER,
        "the process at %s has taken over instance '%s' from this caller. To act on that process, send its session in Muster-Lease-Session"
            .formatted(endpoint, key.id()));
  }

  /** Returns a revision conflict. An actual revision of 0 means that the target does not exist. */
  public static MusterException conflict(String target, long expected, long actual) {
    return new MusterException(
            ErrorCode.REVISION_CONFLICT,
            expected == 0
                ? target + " already exists, last modified at revision " + actual
                : target
                    + (actual == 0
                        ? " does not exist; expected revision " + expected
                        : " was last modified at revision " + actual + ", not " + expected))
        .withActual(actual);
  }

  /** Returns the loop for an instance's writes, whose contention error names the instance. */
  public static RetryLoop retryLoop(InstanceKey key) {
    return retryLoop("instance", key.id(), "Check whether several processes use this id");
  }

  public static RetryLoop retryLoop(String service) {
    return retryLoop("service", service, "Retry the request");
  }

  private static RetryLoop retryLoop(String kind, String name, String advice) {
    return new RetryLoop(
        DiscoveryLimits.ATTEMPTS_MAX,
        () ->
            new MusterException(
                ErrorCode.CONTENTION,
                "%s '%s' was modified concurrently %s times. %s"
                    .formatted(kind, name, DiscoveryLimits.ATTEMPTS_MAX, advice)));
  }
}
