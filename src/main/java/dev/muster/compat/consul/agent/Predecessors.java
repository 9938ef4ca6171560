package dev.muster.compat.consul.agent;

import dev.muster.service.discovery.InstanceView;
import dev.muster.service.discovery.ServiceView;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Finds the registrations that an agent registration replaces on other nodes. A client's address is
 * its node, so a container that restarts at a new address leaves its registration behind. In
 * Consul, it would have replaced that registration on its host's agent.
 */
final class Predecessors {
  private static final Pattern LOOPBACK =
      Pattern.compile("(?i)localhost|127(\\.\\d+){3}|[0:]+:0*1");

  private Predecessors() {}

  /**
   * Returns the registrations with the same service ID, address and port as an instance. Only older
   * ones count, so that two concurrent registrations never remove each other.
   */
  static List<ServiceEntry> of(ServiceView service, String instanceId) {
    InstanceView successor = service.instance(instanceId).orElse(null);
    if (successor == null) {
      return List.of();
    }
    String idSuffix = instanceId.substring(instanceId.indexOf(':'));
    var entry = new ServiceEntry(service, successor);
    return service
        .withIdPrefix("")
        .filter(other -> other.id().endsWith(idSuffix))
        .filter(other -> other.stat().createdRevision() < successor.stat().createdRevision())
        .filter(other -> other.instance().address().equalsIgnoreCase(entry.address()))
        .filter(other -> !other.isCopy() && !sendsHeartbeats(other))
        .map(other -> new ServiceEntry(service, other))
        .filter(other -> other.extras.has(Extras.Key.NODE) && other.hasAgent())
        .filter(other -> other.port() == entry.port() && meanTheSameHost(entry, other))
        .toList();
  }

  /**
   * Returns whether the client may still run, as a replica does that announces a shared address.
   * Its own TTL decides about such a registration.
   */
  private static boolean sendsHeartbeats(InstanceView instance) {
    return instance.session() != null && !instance.status().isLeaseExpired();
  }

  /** A loopback address means another host for each client, unless both run on the server's. */
  private static boolean meanTheSameHost(ServiceEntry one, ServiceEntry other) {
    return !isLoopback(one.address()) || (isLoopback(one.node()) && isLoopback(other.node()));
  }

  private static boolean isLoopback(String address) {
    return LOOPBACK.matcher(address).matches();
  }
}
