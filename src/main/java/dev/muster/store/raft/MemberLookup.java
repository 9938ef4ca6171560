package dev.muster.store.raft;

import java.net.Inet6Address;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jgroups.JChannel;
import org.jgroups.PhysicalAddress;
import org.jgroups.View;
import org.jgroups.protocols.TCPPING;
import org.jgroups.util.StackType;
import org.jgroups.util.Util;
import org.jspecify.annotations.Nullable;

/**
 * Looks up anew where the members are, while some are missing. JGroups asks for the addresses of
 * their names once, at the start. Where a member that is replaced gets another address, as in
 * Kubernetes, those that start together may all have been told where the others were before, and
 * would never meet. One thread at a time.
 */
final class MemberLookup {
  private final JChannel channel;

  /** Where each was when its name was last known. */
  private final Map<String, List<PhysicalAddress>> addresses = new HashMap<>();

  /** What JGroups found at the start. */
  private @Nullable Collection<PhysicalAddress> first;

  MemberLookup(JChannel channel) {
    this.channel = channel;
  }

  /** Resolves the addresses, given as {@code host[port]}. Blocks on DNS. */
  void look(List<String> hosts) {
    addresses.keySet().retainAll(hosts);
    View view = channel.getView();
    TCPPING discovery = channel.getProtocolStack().findProtocol(TCPPING.class);
    if (discovery == null || (view != null && view.size() >= hosts.size())) {
      return;
    }
    boolean six =
        channel.getProtocolStack().getTransport().getBindAddress() instanceof Inet6Address;
    for (String host : hosts) {
      List<PhysicalAddress> found = new ArrayList<>();
      Util.parseCommaDelimitedHostsInto(
          found, new ArrayList<>(), host, 0, 0, six ? StackType.IPv6 : StackType.IPv4);
      if (!found.isEmpty()) {
        addresses.put(host, found);
      }
    }
    if (first == null) {
      first = List.copyOf(discovery.getInitialHosts());
    }
    Set<PhysicalAddress> all = new HashSet<>();
    addresses.values().forEach(all::addAll);
    if (addresses.size() < hosts.size()) {
      all.addAll(first); // a name that is unknown since may have been known then
    }
    discovery.setInitialHosts2(all);
  }
}
