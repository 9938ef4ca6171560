package dev.muster.client.internal.transport;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Gives each address of a server's name a URL, because the JDK's HTTP client connects only to the
 * first. That address keeps the URL with the name, by which a reverse proxy may route. Thread-safe.
 */
final class ServerAddresses {
  private static final int ADDRESSES_MAX = 16;

  private final Map<URI, URI> preferred = new ConcurrentHashMap<>();

  /** Returns the server's URLs in the order in which to try them. Blocks to resolve the name. */
  List<URI> resolve(URI server) {
    return List.copyOf(byAddress(server).values());
  }

  /** Like {@link #resolve}, with the address that each URL now stands for as its key. */
  Map<String, URI> byAddress(URI server) {
    List<InetAddress> addresses = lookUp(server);
    if (addresses.isEmpty()) {
      return Map.of("", server);
    }
    List<URI> urls = new ArrayList<>(List.of(server));
    addresses.stream().skip(1).forEach(address -> urls.add(withAddress(server, address)));
    int first = Math.max(0, urls.indexOf(preferred(server)));
    Map<String, URI> ordered = new LinkedHashMap<>();
    for (int i = 0; i < urls.size(); i++) {
      int index = (first + i) % urls.size();
      ordered.put(addresses.get(index).getHostAddress(), urls.get(index));
    }
    return ordered;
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

  URI preferred(URI server) {
    return preferred.getOrDefault(server, server);
  }

  /** Puts one of the server's URLs first, for as long as the name has that address. */
  void prefer(URI server, URI url) {
    preferred.put(server, url);
  }

  private static URI withAddress(URI server, InetAddress address) {
    String host = address.getHostAddress().replaceFirst("%.*", "");
    return URI.create(
        server.getScheme()
            + "://"
            + (address instanceof Inet6Address ? "[" + host + "]" : host)
            + (server.getPort() < 0 ? "" : ":" + server.getPort())
            + server.getRawPath());
  }
}
