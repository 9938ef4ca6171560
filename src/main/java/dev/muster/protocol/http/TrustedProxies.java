package dev.muster.protocol.http;

import dev.muster.format.selector.AddressRange;
import io.netty.util.AsciiString;
import io.netty.util.NetUtil;
import io.vertx.core.MultiMap;
import java.net.InetAddress;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Applies the {@code X-Forwarded-*} headers of trusted proxies.
 *
 * <p>Quarkus' own support takes the first address in X-Forwarded-For, which the client controls if
 * the proxy appends to the header. This class takes the last one that is not a trusted proxy.
 */
public final class TrustedProxies {
  public static final String SETTING = "muster.access.trusted-proxies";

  static final AsciiString FOR = AsciiString.cached("X-Forwarded-For");
  static final AsciiString PROTO = AsciiString.cached("X-Forwarded-Proto");
  static final AsciiString HOST = AsciiString.cached("X-Forwarded-Host");
  static final AsciiString PREFIX = AsciiString.cached("X-Forwarded-Prefix");

  private static final Logger LOG = Logger.getLogger("muster");
  private static final Pattern SCHEME = Pattern.compile("(?i)https?");
  private static final Pattern AUTHORITY =
      Pattern.compile("([\\w.-]+|\\[[\\p{XDigit}:.]+])(:\\d{1,5})?");
  private static final Pattern PATH = Pattern.compile("/(?!/)[\\w.~%/:@+=-]*");
  private static final Pattern ADDRESS_AND_PORT = Pattern.compile("([\\d.]+|\\[.+]):\\d+");
  private static final int WARNINGS_MAX = 10;

  private final List<AddressRange> ranges;
  private final Set<String> warned = ConcurrentHashMap.newKeySet();

  /**
   * Parses IP addresses and CIDR ranges, and throws {@link IllegalArgumentException} for anything
   * else.
   */
  public TrustedProxies(List<String> ranges) {
    this.ranges = ranges.stream().map(String::strip).map(AddressRange::parse).toList();
  }

  /**
   * Returns what a trusted proxy reports about a request, or null if the peer is not one. Quarkus
   * OIDC reads the prefix header itself, so that header is normalized or removed.
   */
  @Nullable Forwarding resolve(String peer, MultiMap headers) {
    if (!isTrusted(peer)) {
      headers.remove(PREFIX);
      warnIfForwarded(peer, headers);
      return null;
    }
    String scheme = first(headers, PROTO, SCHEME, "http or https");
    String host = first(headers, HOST, AUTHORITY, "a host with an optional port");
    String path = first(headers, PREFIX, PATH, "a path such as /muster");
    String prefix = path == null ? "/" : path.endsWith("/") ? path : path + "/";
    if (path == null) {
      headers.remove(PREFIX);
    } else {
      headers.set(PREFIX, prefix);
    }
    return new Forwarding(
        client(peer, headers),
        scheme == null ? null : scheme.toLowerCase(Locale.ROOT),
        host,
        prefix);
  }

  private String client(String peer, MultiMap headers) {
    String[] hops = String.join(",", headers.getAll(FOR)).split(",", -1);
    String client = peer;
    for (int i = hops.length - 1; i >= 0 && isTrusted(client); i--) {
      InetAddress hop = parse(hops[i].strip());
      if (hop == null) {
        break;
      }
      client = hop.getHostAddress();
    }
    return client;
  }

  private boolean isTrusted(String address) {
    InetAddress parsed = ranges.isEmpty() ? null : parse(address);
    return parsed != null && ranges.stream().anyMatch(range -> range.contains(parsed));
  }

  /** Parses an IP address with an optional port, without a DNS lookup. */
  private static @Nullable InetAddress parse(String text) {
    Matcher withPort = ADDRESS_AND_PORT.matcher(text);
    return NetUtil.createInetAddressFromIpAddressString(
        withPort.matches() ? withPort.group(1) : text);
  }

  /** Returns the value that the outermost proxy set. */
  private static @Nullable String first(
      MultiMap headers, CharSequence name, Pattern format, String expected) {
    String header = headers.get(name);
    if (header == null || header.isBlank()) {
      return null;
    }
    String value = header.split(",", 2)[0].strip();
    if (!format.matcher(value).matches()) {
      throw Headers.invalid(name.toString(), "must be " + expected);
    }
    return value;
  }

  private void warnIfForwarded(String peer, MultiMap headers) {
    if ((headers.contains(FOR) || headers.contains(HOST))
        && warned.size() < WARNINGS_MAX
        && warned.add(peer)) {
      LOG.warnf(
          "Ignoring X-Forwarded-* headers from %s. If that is your proxy, add it to %s",
          peer, SETTING);
    }
  }
}
