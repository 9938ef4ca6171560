package dev.muster.format.selector;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.regex.Pattern;

/**
 * An IP address range in CIDR notation, such as {@code 10.0.0.0/8}.
 *
 * @param network the network address, with all host bits zero
 */
public record AddressRange(InetAddress network, int prefixLength) {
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
      AddressRange range = new AddressRange(network, prefixLength);
      if (!range.masked().equals(network)) {
        throw new IllegalArgumentException(
            "'%s' has host bits set; did you mean %s/%s?"
                .formatted(text, range.masked().getHostAddress(), prefixLength));
      }
      return range;
    } catch (NumberFormatException | UnknownHostException malformed) {
      throw new IllegalArgumentException(
          "'" + text + "' is not a CIDR range such as 10.0.0.0/8 or 2001:db8::/32", malformed);
    }
  }

  /** Parses an IP literal without a DNS lookup. */
  public static InetAddress parseLiteral(String text) throws UnknownHostException {
    if (!isLiteral(text)) {
      throw new UnknownHostException(text);
    }
    return InetAddress.getByName(text);
  }

  /** Returns whether the text has the syntax of an IP literal. */
  public static boolean isLiteral(String text) {
    return LITERAL.matcher(text).matches();
  }

  public boolean contains(InetAddress address) {
    byte[] networkBytes = network.getAddress();
    byte[] addressBytes = address.getAddress();
    if (networkBytes.length != addressBytes.length) {
      return false;
    }
    for (int bit = 0; bit < prefixLength; bit += 8) {
      int mask = mask(prefixLength - bit);
      if ((networkBytes[bit / 8] & mask) != (addressBytes[bit / 8] & mask)) {
        return false;
      }
    }
    return true;
  }

  private InetAddress masked() throws UnknownHostException {
    byte[] bytes = network.getAddress();
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] &= (byte) mask(prefixLength - i * 8);
    }
    return InetAddress.getByAddress(bytes);
  }

  /** Returns a byte mask with the given number of leading one bits. */
  private static int mask(int bits) {
    return bits >= 8 ? 0xff : bits <= 0 ? 0 : 0xff << (8 - bits) & 0xff;
  }

  @Override
  public String toString() {
    return network.getHostAddress() + "/" + prefixLength;
  }
}
