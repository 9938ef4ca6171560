package dev.muster.store.core;

import org.jspecify.annotations.Nullable;

/** Parses IP address literals. {@code InetAddress} is avoided because it may do DNS lookups. */
final class IpAddress {
  private static final int V6_GROUPS = 8;

  private IpAddress() {}

  /** Returns the address's 4 or 16 bytes, or null if it is malformed. */
  static byte @Nullable [] parse(String text) {
    return text.indexOf(':') < 0 ? parseV4(text) : parseV6(text);
  }

  /** Parses a CIDR prefix length, or returns -1 if it is malformed. */
  static int parsePrefixLength(String text) {
    return parseNumber(text, 10, 3, 128);
  }

  private static byte @Nullable [] parseV4(String text) {
    String[] parts = text.split("\\.", -1);
    byte[] address = new byte[4];
    for (int i = 0; i < parts.length; i++) {
      int part = parseNumber(parts[i], 10, 3, 255);
      if (part < 0 || parts.length != address.length) {
        return null;
      }
      address[i] = (byte) part;
    }
    return address;
  }

  private static byte @Nullable [] parseV6(String text) {
    int gap = text.indexOf("::");
    String[] first = groups(gap < 0 ? text : text.substring(0, gap));
    String[] last = groups(gap < 0 ? "" : text.substring(gap + 2));
    int groups = first.length + last.length;
    if (gap < 0 ? groups != V6_GROUPS : groups >= V6_GROUPS) {
      return null;
    }
    byte[] address = new byte[2 * V6_GROUPS];
    return putGroups(first, address, 0) && putGroups(last, address, V6_GROUPS - last.length)
        ? address
        : null;
  }

  private static String[] groups(String text) {
    return text.isEmpty() ? new String[0] : text.split(":", -1);
  }

  private static boolean putGroups(String[] groups, byte[] address, int at) {
    for (int i = 0; i < groups.length; i++) {
      int group = parseNumber(groups[i], 16, 4, 0xFFFF);
      if (group < 0) {
        return false;
      }
      address[2 * (at + i)] = (byte) (group >>> 8);
      address[2 * (at + i) + 1] = (byte) group;
    }
    return true;
  }

  /** Parses a number, or returns -1 if it is malformed, too long or above the maximum. */
  private static int parseNumber(String text, int radix, int digitsMax, int max) {
    int value = 0;
    for (int i = 0; i < text.length(); i++) {
      int digit = text.charAt(i) < 0x80 ? Character.digit(text.charAt(i), radix) : -1;
      if (digit < 0) {
        return -1;
      }
      value = value * radix + digit;
    }
    return text.isEmpty() || text.length() > digitsMax || value > max ? -1 : value;
  }
}
