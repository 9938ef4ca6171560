package dev.muster.quarkus.registration;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;

/** Chooses the address that other hosts should use to reach this process. */
final class LocalAddress {
  private LocalAddress() {}

  /** Returns the bind address or, for a wildcard, the address of the interface facing Muster. */
  static String find(String bindHost, List<URI> servers) {
    try {
      InetAddress address = InetAddress.getByName(bindHost);
      if (address.isAnyLocalAddress()) {
        address = facing(servers);
      }
      return address.getHostAddress().replaceFirst("%.*", ""); // An IPv6 scope is host-local.
    } catch (IOException e) {
      throw new UncheckedIOException(
          "Cannot determine this host's address. Set muster.registration.address", e);
    }
  }

  private static InetAddress facing(List<URI> servers) throws IOException {
    IOException failure = new IOException("No route to " + servers);
    for (URI server : servers) {
      // Connecting a UDP socket selects a route and sends nothing, so the port is irrelevant.
      try (DatagramSocket socket = new DatagramSocket()) {
        socket.connect(new InetSocketAddress(server.getHost(), 1));
        InetAddress local = socket.getLocalAddress();
        return local.isLoopbackAddress() || local.isAnyLocalAddress()
            ? InetAddress.getLocalHost()
            : local;
      } catch (IOException e) {
        failure.addSuppressed(e);
      }
    }
    throw failure;
  }
}
