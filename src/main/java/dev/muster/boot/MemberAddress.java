package dev.muster.boot;

import dev.muster.discovery.health.probe.NameResolver;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the address at which the other members reach this node. Debian and Ubuntu map a host's own
 * name to 127.0.1.1, so on that host the name does not give the address that the others get.
 */
record MemberAddress(NameResolver resolver, Routes routes) {
  static final MemberAddress SYSTEM = new MemberAddress(NameResolver.SYSTEM, MemberAddress::source);

  /** IP addresses and the names of the loopback interface mean the same on every host. */
  private static final Pattern UNAMBIGUOUS = Pattern.compile("(?i)[0-9.]+|.*:.*|.*localhost.*");

  @FunctionalInterface
  interface Routes {
    /** Returns this host's address on the way to a peer or, without one, its first address. */
    InetAddress source(Optional<InetAddress> peer) throws IOException;
  }

  /** Returns whether a name leads to loopback, although no other member runs on this host. */
  boolean isMappedToLoopback(String host, List<String> peers) {
    return !UNAMBIGUOUS.matcher(host).matches()
        && resolve(host).anyMatch(InetAddress::isLoopbackAddress)
        && peers.stream().flatMap(this::resolve).noneMatch(InetAddress::isLoopbackAddress);
  }

  /**
   * Returns the host itself, unless it is mapped to loopback. A wildcard address would not do for
   * the cluster port, because JGroups tells the other members the address that it binds.
   *
   * @throws CannotStartException if no peer's name resolves, or the network is down
   */
  String toBind(String host, List<String> peers) {
    if (!isMappedToLoopback(host, peers)) {
      return host;
    }
    try {
      Optional<InetAddress> peer = peers.stream().flatMap(this::resolve).findFirst();
      if (peer.isEmpty() && !peers.isEmpty()) {
        throw new UnknownHostException("it leads to loopback, and none of " + peers + " resolves");
      }
      return routes.source(peer).getHostAddress();
    } catch (IOException noNetwork) {
      throw StartFailures.noAddress(host, "muster.cluster.members", noNetwork);
    }
  }

  /** Returns the address that a socket would use for the name, or none. */
  private Stream<InetAddress> resolve(String name) {
    try {
      return resolver.resolve(name).stream().limit(1);
    } catch (UnknownHostException unknown) {
      return Stream.empty();
    }
  }

  private static InetAddress source(Optional<InetAddress> peer) throws IOException {
    if (peer.isEmpty()) {
      return firstAddress();
    }
    // Connecting a datagram socket chooses the route, and sends nothing.
    try (var socket = new DatagramSocket()) {
      socket.connect(new InetSocketAddress(peer.get(), 1));
      return socket.getLocalAddress();
    }
  }

  /** Prefers IPv4, and the interfaces that the host had before those of its containers. */
  private static InetAddress firstAddress() throws SocketException {
    return Collections.list(NetworkInterface.getNetworkInterfaces()).stream()
        .sorted(Comparator.comparingInt(NetworkInterface::getIndex))
        .flatMap(NetworkInterface::inetAddresses)
        .filter(address -> !address.isLoopbackAddress() && !address.isLinkLocalAddress())
        .min(Comparator.comparing(address -> !(address instanceof Inet4Address)))
        .orElseThrow(() -> new SocketException("it leads to loopback, and the network is down"));
  }
}
