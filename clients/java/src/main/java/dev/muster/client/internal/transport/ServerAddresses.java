package dev.muster.client.internal.transport;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Orders the addresses of each server's name, and stays with one that works. Thread-safe. */
final class ServerAddresses {
  static final int ADDRESSES_MAX = 16;

  /**
   * One address of a server.
   *
   * @param isDefault whether the JDK's HTTP client chooses this address by itself
   */
  record Route(InetSocketAddress address, boolean isDefault) {}

  /** The address that a request has last used, and whether it worked. */
  private record Last(InetSocketAddress address, boolean works) {}

  private final Map<URI, Last> last = new ConcurrentHashMap<>();

  /** Returns the server's routes in the order in which to try them. Blocks to resolve the name. */
  List<Route> resolve(URI server) {
    int defaultPort = HttpTransport.usesTls(server) ? 443 : 80;
    int port = server.getPort() < 0 ? defaultPort : server.getPort();
    List<InetSocketAddress> addresses =
        lookUp(server).stream().map(address -> new InetSocketAddress(address, port)).toList();
    if (addresses.isEmpty()) {
      return List.of(new Route(InetSocketAddress.createUnresolved(server.getHost(), port), true));
    }
    List<Route> routes = new ArrayList<>();
    addresses.forEach(address -> routes.add(new Route(address, routes.isEmpty())));
    Last used = last.get(server);
    if (used != null && addresses.contains(used.address)) {
      Collections.rotate(routes, -addresses.indexOf(used.address) - (used.works ? 0 : 1));
    }
    return Collections.unmodifiableList(routes);
  }

  /** Puts a route first, for as long as the name has its address. */
  void prefer(URI server, Route route) {
    last.put(server, new Last(route.address, true));
  }

  /** Puts a route last, unless the client has already moved to another. */
  void leave(URI server, Route route) {
    last.replace(server, new Last(route.address, true), new Last(route.address, false));
  }

  private static List<InetAddress> lookUp(URI server) {
    ProxySelector proxies = ProxySelector.getDefault();
    if (proxies != null
        && proxies.select(server).stream().anyMatch(proxy -> proxy.type() == Proxy.Type.HTTP)) {
      return List.of(); // The proxy resolves the name.
    }
    try {
      return Stream.of(InetAddress.getAllByName(server.getHost()))
          .distinct()
          .limit(ADDRESSES_MAX)
          .toList();
    } catch (UnknownHostException e) {
      return List.of(); // The request fails for the same reason.
    }
  }
}
