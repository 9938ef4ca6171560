package dev.muster.protocol.dns;

import java.net.InetAddress;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Address;
import org.xbill.DNS.Name;
import org.xbill.DNS.TextParseException;

/**
 * The validated settings of the DNS server.
 *
 * @param address the IP address to bind
 * @param port 0 for any free port
 * @param domain the domain that the server is authoritative for
 * @param ttlSeconds how long resolvers may cache positive and negative responses
 * @param udpPayloadMax caps UDP responses, even if the resolver accepts more
 * @param txtRecords whether TXT queries return metadata
 * @param consul null if Consul's names are not served
 */
public record DnsSettings(
    String address,
    int port,
    Name domain,
    int ttlSeconds,
    int udpPayloadMax,
    boolean txtRecords,
    @Nullable Consul consul) {
  /** The domain of Consul's names, and the namespace and datacenter that it serves. */
  public record Consul(Name domain, String namespace, String datacenter) {}

  private static final int PORT_MAX = 65_535;

  /** Leaves space for the service, instance and port labels. */
  private static final int DOMAIN_BYTES_MAX = 64;

  /** Validates the settings, and throws {@link IllegalArgumentException} naming an invalid one. */
  public DnsSettings {
    if (parseAddress(address) == null) {
      throw invalid("address", "must be an IP address such as 127.0.0.1, not " + address);
    }
    checkRange("port", port, 0, PORT_MAX);
    checkRange("ttl", ttlSeconds, 0, DnsLimits.TTL_SECONDS_MAX);
    checkRange(
        "udp-payload-max", udpPayloadMax, DnsLimits.UDP_PAYLOAD_MIN, DnsLimits.UDP_PAYLOAD_MAX);
  }

  public static DnsSettings of(
      String address, int port, String domain, int ttlSeconds, int udpPayloadMax) {
    return new DnsSettings(
        address, port, domain("domain", domain), ttlSeconds, udpPayloadMax, false, null);
  }

  public DnsSettings withTxtRecords(boolean enabled) {
    return new DnsSettings(address, port, domain, ttlSeconds, udpPayloadMax, enabled, consul);
  }

  public DnsSettings withConsul(String consulDomain, String namespace, String datacenter) {
    return new DnsSettings(
        address,
        port,
        domain,
        ttlSeconds,
        udpPayloadMax,
        txtRecords,
        new Consul(domain("consul-domain", consulDomain), namespace, datacenter));
  }

  DnsSettings withDomain(Name other) {
    return new DnsSettings(address, port, other, ttlSeconds, udpPayloadMax, txtRecords, consul);
  }

  /** Returns the bind address, or null if it is the wildcard address. */
  @Nullable InetAddress ownAddress() {
    InetAddress own = parseAddress(address);
    return own == null || own.isAnyLocalAddress() ? null : own;
  }

  /** Parses an IP address without a DNS lookup, or returns null if it is invalid. */
  static @Nullable InetAddress parseAddress(String address) {
    int family = address.indexOf(':') < 0 ? Address.IPv4 : Address.IPv6;
    byte[] bytes = Address.toByteArray(address, family);
    try {
      return bytes == null ? null : InetAddress.getByAddress(bytes);
    } catch (java.net.UnknownHostException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  private static Name domain(String property, String text) {
    try {
      Name domain = Name.fromString(text, Name.root);
      if (!domain.equals(Name.root) && domain.length() <= DOMAIN_BYTES_MAX) {
        return domain;
      }
    } catch (TextParseException malformed) {
      // Rejected below, like a domain that is too long.
    }
    throw invalid(
        property,
        "must be a domain of at most " + DOMAIN_BYTES_MAX + " bytes, such as muster., not " + text);
  }

  private static void checkRange(String property, int value, int min, int max) {
    if (value < min || value > max) {
      throw invalid(property, "must be from " + min + " to " + max + ", not " + value);
    }
  }

  private static IllegalArgumentException invalid(String property, String problem) {
    return new IllegalArgumentException("muster.dns." + property + " " + problem);
  }
}
