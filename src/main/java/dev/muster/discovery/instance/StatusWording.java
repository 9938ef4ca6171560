package dev.muster.discovery.instance;

import dev.muster.discovery.instance.InstanceStatus.Component;
import dev.muster.discovery.instance.InstanceStatus.HealthChange;
import java.util.TreeMap;

/**
 * The outputs that the server stores in an instance's status, and their wording for clients. The
 * stored text cannot change, because members of older releases parse it.
 */
public final class StatusWording {
  /** The stored output of an expired lease. The TTL follows it. */
  public static final String LEASE_EXPIRED = "not heard of for ";

  public static final String HEARTBEATS_RESUMED = "heartbeats resumed";
  public static final String GRPC_EXTRA_MESSAGE = "more than one message came, maybe without end";

  private StatusWording() {}

  /** Returns the status as clients see it. The result must not be stored. */
  public static InstanceStatus forDisplay(InstanceStatus stored) {
    var components = new TreeMap<>(stored.components());
    components.replaceAll(
        (name, each) ->
            new Component(each.health(), each.sinceMillis(), forDisplay(name, each.output())));
    var history =
        stored.history().stream()
            .map(
                each ->
                    new HealthChange(
                        each.atMillis(),
                        each.health(),
                        each.component(),
                        forDisplay(each.component(), each.reason())))
            .toList();
    return new InstanceStatus(
        components,
        history,
        stored.drainingSinceMillis(),
        stored.maintenance(),
        stored.protectedBy());
  }

  /** Rewords a component's stored output. Text that an instance reported is left unchanged. */
  static String forDisplay(String component, String output) {
    if (component.equals(InstanceStatus.LEASE) && output.startsWith(LEASE_EXPIRED)) {
      return "no heartbeat for " + output.substring(LEASE_EXPIRED.length());
    }
    return component.startsWith(InstanceStatus.CHECK) && output.equals(GRPC_EXTRA_MESSAGE)
        ? "the response has more than one message"
        : output;
  }
}
