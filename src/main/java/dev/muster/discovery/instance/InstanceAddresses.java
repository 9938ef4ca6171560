package dev.muster.discovery.instance;

import static dev.muster.discovery.DiscoveryLimits.ADDRESS_LENGTH_MAX;

import dev.muster.discovery.InvalidInstanceException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Locale;
import java.util.regex.Pattern;
import org.xbill.DNS.Address;

/** Validates instance addresses: IPv4, IPv6 or a host name. Never does a DNS lookup. */
public final class InstanceAddresses {
  private static final Pattern IPV6_CHARACTERS = Pattern.compile("[0-9A-Fa-f:][0-9A-Fa-f:.]+");
  // RFC 1123, section 2.1, plus the underscores that Docker Compose puts in container names.
  // A last label of digits only would be mistaken for an IPv4 address.
  private static final Pattern HOST_NAME =
      Pattern.compile(
          "([A-Za-z0-9]([A-Za-z0-9_-]{0,61}[A-Za-z0-9])?\\.)*"
              + "(?![0-9]+$)[A-Za-z0-9]([A-Za-z0-9_-]{0,61}[A-Za-z0-9])?");

  private InstanceAddresses() {}

  /** Returns the address, or throws {@link InvalidInstanceException} if it is invalid. */
  public static String check(String address) {
    if (address.isEmpty() || address.length() > ADDRESS_LENGTH_MAX) {
      throw invalid(
          "has " + address.length() + " characters; 1 to " + ADDRESS_LENGTH_MAX + " are allowed");
    }
    int colon = address.indexOf(':');
    if (colon >= 0) {
      // An IPv6 address has at least two colons.
      if (colon == address.lastIndexOf(':') || address.contains("://")) {
        throw invalid("must have no port or scheme. Give the port in the field 'port'");
      }
      return checkIpv6(address);
    }
    for (int i = 0; i < address.length(); i++) {
      char c = address.charAt(i);
      if (c != '.' && (c < '0' || c > '9')) {
        return checkHostName(address);
      }
    }
    return checkIpv4(address);
  }

  /**
   * Returns the canonical form: IPv6 as {@link InetAddress} prints it, host names in lower case.
   */
  public static String canonical(String address) {
    if (address.indexOf(':') < 0) {
      return address.toLowerCase(Locale.ROOT);
    }
    try {
      return InetAddress.getByName(address).getHostAddress();
    } catch (UnknownHostException e) {
      throw new IllegalArgumentException(e);
    }
  }

  private static String checkIpv4(String address) {
    if (!Address.isDottedQuad(address)) {
      throw invalid(
          "is not an IPv4 address: expected four numbers from 0 to 255 without leading zeros");
    }
    if (address.equals("0.0.0.0")) {
      throw unspecified(address);
    }
    return address;
  }

  private static String checkIpv6(String address) {
    // The characters are checked first. That excludes brackets, zones and any text that InetAddress
    // would look up as a name.
    if (IPV6_CHARACTERS.matcher(address).matches()) {
      try {
        if (InetAddress.getByName(address).isAnyLocalAddress()) {
          throw unspecified(address);
        }
        return address;
      } catch (UnknownHostException malformed) {
        // Rejected below, like invalid characters.
      }
    }
    throw invalid("is not an IPv6 address such as 2001:db8::7. Omit brackets, zone and port");
  }

  private static String checkHostName(String address) {
    if (!HOST_NAME.matcher(address).matches()) {
      throw invalid(
          "must be an IP address or a host name without a port. A label has 1 to 63 "
              + "letters, digits, inner hyphens or inner underscores");
    }
    return address;
  }

  private static InvalidInstanceException unspecified(String address) {
    return invalid(address + " is a wildcard address; use one that clients can reach");
  }

  private static InvalidInstanceException invalid(String message) {
    return new InvalidInstanceException("address", message);
  }
}
