package dev.muster.client.internal.framework;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds and checks the address at which other hosts reach this process. */
public final class LocalAddress {
  private static final Pattern LOOPBACK = Pattern.compile("localhost|127[.\\d]+|\\[?[0:]+:1]?");

  private LocalAddress() {}

  /** Returns an address as an instance states it, without the IPv6 scope, which is host-local. */
  public static String text(InetAddress address) {
    return address.getHostAddress().replaceFirst("%.*", "");
  }

  /** Returns the address from which this host connects to Muster, or empty without a route. */
  public static Optional<InetAddress> facing(List<URI> servers) {
    return servers.stream()
        .flatMap(LocalAddress::resolve)
        .flatMap(server -> sourceFor(server).stream())
        .findFirst();
  }

  private static Stream<InetAddress> resolve(URI server) {
    try {
      return Stream.of(InetAddress.getAllByName(server.getHost()));
    } catch (UnknownHostException e) {
      return Stream.empty();
    }
  }

  private static Optional<InetAddress> sourceFor(InetAddress server) {
    // Connecting a UDP socket selects a route and sends nothing, so the port is irrelevant.
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.connect(new InetSocketAddress(server, 1));
      return Optional.of(socket.getLocalAddress());
    } catch (IOException noRoute) {
      return Optional.empty();
    }
  }

  /** Returns whether other hosts can use an address of this one. */
  public static boolean isExternal(InetAddress address) {
    return !address.isLoopbackAddress() && !address.isAnyLocalAddress();
  }

  /** Returns the address of the host's name or, if that has none, of the first interface. */
  public static InetAddress ofHost() throws SocketException {
    try {
      return InetAddress.getLocalHost();
    } catch (UnknownHostException e) {
      return NetworkInterface.networkInterfaces()
          .sorted(Comparator.comparingInt(NetworkInterface::getIndex))
          .flatMap(NetworkInterface::inetAddresses)
          .filter(address -> isExternal(address) && !address.isLinkLocalAddress())
          .min(Comparator.comparing(Inet6Address.class::isInstance))
          .orElse(InetAddress.getLoopbackAddress());
    }
  }

  /** Checks the address that is registered for a server that listens on all interfaces. */
  public static Optional<String> loopbackWarning(String registered) {
    return LOOPBACK.matcher(registered).matches()
        ? Optional.of(
            "Registering the loopback address "
                + registered
                + ", which other hosts cannot reach, although the server listens on all interfaces."
                + " Set muster.registration.address to an address that they can")
        : Optional.empty();
  }
}
