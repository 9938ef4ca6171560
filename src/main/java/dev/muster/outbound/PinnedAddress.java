package dev.muster.outbound;

import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.SocketAddress;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;

/**
 * An IP address that an allow list has checked. Connections go to that address, because a second
 * lookup of the name could return another.
 *
 * @param name the server's name for TLS and the {@code Host} header, without brackets
 */
public record PinnedAddress(InetAddress allowed, String name, int port) {
  public SocketAddress socketAddress() {
    try {
      InetAddress named = InetAddress.getByAddress(name, allowed.getAddress());
      return SocketAddress.inetSocketAddress(new InetSocketAddress(named, port));
    } catch (UnknownHostException impossible) {
      throw new IllegalStateException("The IP address has an invalid length.", impossible);
    }
  }

  /** Returns a request that follows no redirect, because its target has not been checked. */
  public RequestOptions request(HttpMethod method) {
    RequestOptions request =
        new RequestOptions()
            .setServer(socketAddress())
            .setHost(name)
            .setPort(port)
            .setMethod(method)
            .setFollowRedirects(false);
    // Vert.x omits the brackets of an IPv6 address (RFC 3986, 3.2.2).
    return name.contains(":") ? request.putHeader("host", "[" + name + "]:" + port) : request;
  }
}
