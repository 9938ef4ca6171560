package dev.muster.protocol.http;

import dev.muster.service.ErrorCode;
import dev.muster.service.ServiceException;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.net.URI;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Refuses what a page of somebody else's sends by way of a user's browser: the browser reaches what
 * the page's author does not, and adds the user's cookie.
 */
final class Origins {
  private static final String LOCALHOST = "localhost";
  private static final List<String> PROXY_HEADERS =
      List.of(
          "Forwarded",
          "Via",
          "X-Forwarded-For",
          "X-Forwarded-Host",
          "X-Forwarded-Proto",
          "X-Real-IP");

  private Origins() {}

  /**
   * Looks at where a request comes from.
   *
   * @param byAddress whether the node has to be asked by its address, or as localhost: a name that
   *     somebody else gives to it would make their page one of its own (DNS rebinding)
   * @throws ServiceException if a page of others sends it
   */
  static void refuseForeign(HttpServerRequest request, boolean byAddress) {
    String host = request.getHeader(HttpHeaderNames.HOST);
    if (byAddress && host != null && !isOfThisMachine(host)) {
      throw new ServiceException(
              ErrorCode.FOREIGN_HOST,
              "Host '"
                  + host
                  + "' is not allowed. With authentication disabled, use this node's IP address"
                  + " or localhost. See docs/access.md.")
          .with("header", "Host");
    }
    HttpMethod method = request.method();
    if (method == HttpMethod.GET || method == HttpMethod.HEAD || method == HttpMethod.OPTIONS) {
      return; // changes nothing, and the page does not get to see the answer
    }
    String site = request.getHeader("Sec-Fetch-Site");
    boolean own =
        site == null
            ? isOwn(request.getHeader(HttpHeaderNames.ORIGIN), host, request)
            : site.equals("same-origin") || site.equals("none");
    if (!own) {
      throw new ServiceException(
          ErrorCode.FOREIGN_ORIGIN,
          "Cross-origin requests are not allowed. A proxy in front of Muster must preserve the"
              + " Host header or send X-Forwarded-Host.");
    }
  }

  /**
   * Rejects a request that a proxy marks as forwarded. It arrives over loopback, but its sender may
   * be anywhere.
   */
  static void refuseForwarded(HttpServerRequest request) {
    for (String header : PROXY_HEADERS) {
      if (request.headers().contains(header)) {
        throw new ServiceException(
                ErrorCode.FOREIGN_HOST,
                "This node has no authentication and rejects requests from a proxy."
                    + " Set muster.access.tokens-on-loopback=true to require tokens, or"
                    + " muster.insecure.no-tokens=true if the proxy controls access.")
            .with("header", header);
      }
    }
  }

  /** Browsers tell the origin of all that changes something; others need not have one. */
  private static boolean isOwn(
      @Nullable String origin, @Nullable String host, HttpServerRequest request) {
    if (origin == null) {
      return true;
    }
    String authority;
    try {
      authority = URI.create(origin).getRawAuthority();
    } catch (IllegalArgumentException malformed) {
      return false;
    }
    // A page cannot add a header of its choice to what it sends elsewhere.
    return authority != null
        && (authority.equalsIgnoreCase(host)
            || authority.equalsIgnoreCase(request.getHeader("X-Forwarded-Host")));
  }

  /** An address, localhost, or a name without a dot: nobody outside can have those looked up. */
  static boolean isOfThisMachine(String host) {
    if (host.startsWith("[")) {
      return true;
    }
    int colon = host.indexOf(':');
    String name = colon < 0 ? host : host.substring(0, colon);
    if (name.indexOf('.') < 0) {
      return true;
    }
    int last = name.charAt(name.length() - 1);
    return (last >= '0' && last <= '9') // no top-level domain ends so
        || name.toLowerCase(Locale.ROOT).endsWith("." + LOCALHOST);
  }
}
