package dev.muster.protocol.http;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.util.AsciiString;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import java.net.URI;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Rejects requests that another site makes through a user's browser, or that a proxy relays to a
 * node without authentication.
 */
final class Origins {
  private static final String LOCALHOST = "localhost";
  private static final List<AsciiString> PROXY_HEADERS =
      Stream.of(
              "Forwarded",
              "Via",
              "X-Forwarded-For",
              "X-Forwarded-Host",
              "X-Forwarded-Proto",
              "X-Real-IP")
          .map(AsciiString::cached)
          .toList();

  private Origins() {}

  /** Prevents DNS rebinding, in which another site points its own name at this node. */
  static void requireLocalHost(HttpServerRequest request) {
    String host = request.getHeader(HttpHeaderNames.HOST);
    if (host != null && !isLocalHostName(host)) {
      throw new MusterException(
              ErrorCode.FOREIGN_HOST,
              "Host '"
                  + host
                  + "' is not allowed. With authentication disabled, use this node's IP address"
                  + " or localhost. See docs/operations/access.md.")
          .with("header", "Host");
    }
  }

  /** Prevents cross-site request forgery. */
  static void requireSameOrigin(RoutingContext context) {
    HttpServerRequest request = context.request();
    HttpMethod method = request.method();
    if (method == HttpMethod.GET || method == HttpMethod.HEAD || method == HttpMethod.OPTIONS) {
      return; // The browser hides the response from the other site.
    }
    String site = request.getHeader("Sec-Fetch-Site");
    boolean sameOrigin =
        site == null
            ? originMatchesHost(context)
            : site.equals("same-origin") || site.equals("none");
    if (!sameOrigin) {
      throw new MusterException(
          ErrorCode.FOREIGN_ORIGIN,
          "Cross-origin requests are not allowed. A proxy in front of Muster must preserve the"
              + " Host header, or send X-Forwarded-Host and be listed in "
              + TrustedProxies.SETTING
              + ".");
    }
  }

  /**
   * Rejects a request that a proxy marks as forwarded. It arrives over loopback, but its sender may
   * be anywhere.
   */
  static void requireDirect(HttpServerRequest request) {
    MultiMap headers = request.headers();
    for (AsciiString header : PROXY_HEADERS) {
      if (headers.contains(header)) {
        throw new MusterException(
                ErrorCode.FOREIGN_HOST,
                "This node has no authentication and rejects requests from a proxy."
                    + " Set muster.access.tokens-on-loopback=true to require tokens, or"
                    + " muster.insecure.no-tokens=true if the proxy controls access.")
            .with("header", header.toString());
      }
    }
  }

  /** Browsers send an Origin with every write. Other clients need not. */
  private static boolean originMatchesHost(RoutingContext context) {
    HttpServerRequest request = context.request();
    String origin = request.getHeader(HttpHeaderNames.ORIGIN);
    if (origin == null) {
      return true;
    }
    String authority;
    try {
      authority = URI.create(origin).getRawAuthority();
    } catch (IllegalArgumentException malformed) {
      return false;
    }
    Forwarding forwarding = Forwarding.of(context);
    return authority != null
        && (authority.equalsIgnoreCase(request.getHeader(HttpHeaderNames.HOST))
            || (forwarding != null && authority.equalsIgnoreCase(forwarding.host())));
  }

  /**
   * Returns whether the host is outside public DNS: an IP address, localhost or a name without
   * dots.
   */
  static boolean isLocalHostName(String host) {
    if (host.startsWith("[")) {
      return true;
    }
    int colon = host.indexOf(':');
    String name = colon < 0 ? host : host.substring(0, colon);
    if (name.indexOf('.') < 0) {
      return true;
    }
    int last = name.charAt(name.length() - 1);
    return (last >= '0' && last <= '9') // No top-level domain ends in a digit.
        || name.toLowerCase(Locale.ROOT).endsWith("." + LOCALHOST);
  }
}
