package dev.muster.service;

import dev.muster.access.identity.Identity;
import dev.muster.config.rollout.Audience;
import io.netty.util.NetUtil;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The identity and connection details of the client that sent a request.
 *
 * @param address an IP address, or empty if the connection has none
 * @param clientId the name that the client gives itself, stable across restarts
 * @param labels what the client reports about itself, for canary selection
 */
public record Caller(
    Identity identity,
    String address,
    String userAgent,
    @Nullable String clientId,
    Map<String, String> labels) {
  /** The identity before authentication. It has no permissions. */
  public static final Identity UNAUTHENTICATED = new Identity(Identity.Kind.ANYONE, "", List.of());

  private static final int IPV6_PREFIX_BYTES = 8;

  public static Caller unauthenticated(String address, String userAgent) {
    return new Caller(UNAUTHENTICATED, address, userAgent, null, Map.of());
  }

  /** Returns the attributes that decide whether a canary rollout targets the caller. */
  public Audience.Recipient recipient() {
    return new Audience.Recipient(clientId, address, labels);
  }

  /** Returns the key for per-address limits: an IPv4 address, or an IPv6 address's /64 prefix. */
  public static String network(String address) {
    byte[] bytes = NetUtil.createByteArrayFromIpAddressString(address);
    return bytes == null
        ? ""
        : HexFormat.of().formatHex(bytes, 0, Math.min(bytes.length, IPV6_PREFIX_BYTES));
  }
}
