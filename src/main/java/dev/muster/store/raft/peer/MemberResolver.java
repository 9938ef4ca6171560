package dev.muster.store.raft.peer;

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
 * Resolves the members' host names again while some members are missing. Not thread-safe.
 *
 * <p>JGroups resolves them only once. In Kubernetes, pods that restart together can all resolve
 * each other's old addresses and would then never connect.
 */
public final class MemberResolver {
  private final JChannel channel;

  /** The last successful resolution of each host. */
  private final Map<String, List<PhysicalAddress>> addresses = new HashMap<>();

  /** The addresses that JGroups resolved at startup. */
  private @Nullable Collection<PhysicalAddress> initial;

  public MemberResolver(JChannel channel) {
    this.channel = channel;
  }

  /** Resolves the addresses, given as {@code host[port]}. Blocks on DNS. */
  public void resolve(List<String> hosts) {
    addresses.keySet().retainAll(hosts);
    View view = channel.getView();
    TCPPING discovery = channel.getProtocolStack().findProtocol(TCPPING.class);
    if (discovery == null || (view != null && view.size() >= hosts.size())) {
      return;
    }
    boolean ipv6 =
        channel.getProtocolStack().getTransport().getBindAddress() instanceof Inet6Address;
    for (String host : hosts) {
      List<PhysicalAddress> found = new ArrayList<>();
      Util.parseCommaDelimitedHostsInto(
          found, new ArrayList<>(), host, 0, 0, ipv6 ? StackType.IPv6 : StackType.IPv4);
      if (!found.isEmpty()) {
        addresses.put(host, found);
      }
    }
    if (initial == null) {
      initial = List.copyOf(discovery.getInitialHosts());
    }
    Set<PhysicalAddress> all = new HashSet<>();
    addresses.values().forEach(all::addAll);
    if (addresses.size() < hosts.size()) {
      all.addAll(initial); // They may include a host that no longer resolves.
    }
    discovery.setInitialHosts2(all);
  }
}
