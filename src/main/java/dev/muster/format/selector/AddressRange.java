package dev.muster.format.selector;

import io.netty.util.NetUtil;
import io.smallrye.common.net.CidrAddress;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.regex.Pattern;

/** An IP address range in CIDR notation, such as {@code 10.0.0.0/8}. */
public record AddressRange(CidrAddress block) {
  // Excludes host names, which InetAddress would resolve, and IPv6 zones, which are local to a
  // node.
  private static final Pattern LITERAL =
      Pattern.compile("[0-9]{1,3}(\\.[0-9]{1,3}){3}|[0-9A-Fa-f:]*:[0-9A-Fa-f:.]*");

  /**
   * Parses a CIDR range or a single address.
   *
   * @throws IllegalArgumentException if the text is malformed
   */
  public static AddressRange parse(String text) {
    int slash = text.indexOf('/');
    String address = slash < 0 ? text : text.substring(0, slash);
    try {
      InetAddress network = parseLiteral(address);
      int bits = network.getAddress().length * 8;
      if (address.indexOf(':') >= 0 && bits == 32) {
        throw new IllegalArgumentException(
            "'" + text + "' is an IPv4-mapped range: write it as IPv4");
      }
      int prefixLength = slash < 0 ? bits : Integer.parseInt(text.substring(slash + 1));
      if (prefixLength < 0 || prefixLength > bits) {
        throw new IllegalArgumentException(
            "'" + text + "': the prefix length must be 0 to " + bits + " bits");
      }
      var range = new AddressRange(CidrAddress.create(network.getAddress(), prefixLength));
      if (!range.block.getNetworkAddress().equals(network)) {
        throw new IllegalArgumentException(
            "'%s' has host bits set; did you mean %s?".formatted(text, range));
      }
      return range;
    } catch (NumberFormatException | UnknownHostException malformed) {
      throw new IllegalArgumentException(
          "'" + text + "' is not a CIDR range such as 10.0.0.0/8 or 2001:db8::/32", malformed);
    }
  }

  /** Parses an IP literal without a DNS lookup. */
  public static InetAddress parseLiteral(String text) throws UnknownHostException {
    // InetAddress would look up 256.0.0.1 as a name. It never looks up a text with a colon.
    if (!isLiteral(text) || !(text.contains(":") || NetUtil.isValidIpV4Address(text))) {
      throw new UnknownHostException(text);
    }
    return InetAddress.getByName(text);
  }

  /** Returns whether the text has the syntax of an IP literal. */
  public static boolean isLiteral(String text) {
    return LITERAL.matcher(text).matches();
  }

  public boolean contains(InetAddress address) {
    return block.matches(address);
  }

  /** Returns the stored form, in which an IPv6 address has all its groups and no zone. */
  @Override
  public String toString() {
    String network = block.getNetworkAddress().getHostAddress();
    return network.replace("%0", "") + "/" + block.getNetmaskBits();
  }
}
