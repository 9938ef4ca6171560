package dev.muster.protocol.dns;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HexFormat;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Name;

/**
 * Names that encode an IP address in hexadecimal: {@code 0a000007.addr.muster.} is 10.0.0.7. They
 * are the SRV targets of instances whose own name is not a valid host name.
 */
record AddressNames(Name parent) {
  private static final Pattern LABEL = Pattern.compile("\\p{XDigit}{8}|\\p{XDigit}{32}");

  /** Returns the name of an address, or null if the domain is too long for it. */
  @Nullable Name encode(InetAddress address) {
    return DnsEndpoint.parseName(HexFormat.of().formatHex(address.getAddress()), parent);
  }

  /** Returns the address that a name encodes, or null if it is another kind of name. */
  @Nullable InetAddress decode(Name name) {
    return new Name(name, 1).equals(parent) ? decode(name.getLabelString(0)) : null;
  }

  /** Returns the address that a label encodes, or null. */
  static @Nullable InetAddress decode(String label) {
    if (!LABEL.matcher(label).matches()) {
      return null;
    }
    try {
      return InetAddress.getByAddress(HexFormat.of().parseHex(label));
    } catch (UnknownHostException e) {
      throw new AssertionError("4 or 16 bytes are always an address", e);
    }
  }
}
