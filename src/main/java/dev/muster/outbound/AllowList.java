package dev.muster.outbound;

import dev.muster.format.selector.AddressRange;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The addresses that a node may connect to on a client's behalf: the ranges in an operator's
 * setting, minus a fixed deny list. Without it, a client could scan the network or read cloud
 * metadata credentials. Immutable.
 */
public final class AllowList {
  /** The entries in the operator's setting. */
  public static final int RANGES_MAX = 256;

  /** The addresses of one host name, all of which must be allowed. */
  public static final int RESOLVED_ADDRESSES_MAX = 16;

  /** Always denied, whatever the operator allows. So are IPv6 addresses that embed one of these. */
  private static final List<AddressRange> DENIED =
      ranges(
          "0.0.0.0/8", // unspecified, "this network"
          "169.254.0.0/16", // link-local; metadata of AWS, Azure, GCP and others
          "100.100.100.200/32", // metadata of Alibaba Cloud
          "192.0.0.192/32", // metadata of Oracle Cloud
          "168.63.129.16/32", // Azure's host
          "224.0.0.0/4", // multicast
          "240.0.0.0/4", // reserved, and broadcast
          "::/128", // unspecified
          "fe80::/10", // link-local
          "fd00:ec2::/32", // metadata and other services of AWS
          "fd20:ce::254/128", // metadata of GCP
          "ff00::/8"); // multicast

  /**
   * An IPv6 range that embeds an IPv4 address at a byte offset. Java converts IPv4-mapped addresses
   * itself, so they need no entry.
   */
  private record Embedding(AddressRange range, int offset, boolean inverted) {
    static Embedding of(String range, int offset) {
      return new Embedding(AddressRange.parse(range), offset, false);
    }

    @Nullable InetAddress ipv4(InetAddress address) throws UnknownHostException {
      if (!range.contains(address)) {
        return null;
      }
      byte[] bytes = Arrays.copyOfRange(address.getAddress(), offset, offset + 4);
      for (int i = 0; inverted && i < bytes.length; i++) {
        bytes[i] = (byte) ~bytes[i];
      }
      return InetAddress.getByAddress(bytes);
    }
  }

  private static final List<Embedding> EMBEDDINGS =
      List.of(
          Embedding.of("64:ff9b::/96", 12), // NAT64, RFC 6052
          Embedding.of("64:ff9b:1::/48", 12), // local-use NAT64, RFC 8215, usually as /96
          Embedding.of("2002::/16", 2), // 6to4, RFC 3056
          new Embedding(AddressRange.parse("2001::/32"), 12, true), // Teredo, RFC 4380
          Embedding.of("::/96", 12)); // IPv4-compatible, RFC 4291

  private final String setting;
  private final List<AddressRange> allowed;
  private final boolean thisMachineOnly;

  private AllowList(String setting, List<AddressRange> allowed, boolean thisMachineOnly) {
    this.setting = setting;
    this.thisMachineOnly = thisMachineOnly;
    this.allowed = List.copyOf(allowed);
  }

  /**
   * Returns a list of the ranges that a setting names.
   *
   * @throws IllegalArgumentException naming the setting, if a range is invalid
   */
  public static AllowList of(String setting, List<String> ranges) {
    if (ranges.size() > RANGES_MAX) {
      throw new IllegalArgumentException(
          setting + " has more than " + RANGES_MAX + " ranges of addresses");
    }
    List<AddressRange> allowed = new ArrayList<>();
    for (String range : ranges) {
      try {
        allowed.add(AddressRange.parse(range.strip()));
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException(setting + ": " + e.getMessage(), e);
      }
    }
    return new AllowList(setting, allowed, false);
  }

  /**
   * Returns a list of loopback and the machine's own addresses, for a server that only local
   * clients can reach.
   */
  public static AllowList thisMachine(String setting) {
    return new AllowList(setting, List.of(), true);
  }

  /** Returns the allowed ranges as text, or the one entry {@code this-machine}. */
  public List<String> ranges() {
    return thisMachineOnly
        ? List.of("this-machine")
        : allowed.stream().map(AddressRange::toString).toList();
  }

  /** Returns whether no address is allowed. */
  public boolean isEmpty() {
    return allowed.isEmpty() && !thisMachineOnly;
  }

  public boolean allows(InetAddress address) {
    return (thisMachineOnly ? isLocalAddress(address) : isIn(allowed, address))
        && !isAlwaysDenied(address);
  }

  /** Returns whether this machine has the address. Not cached: a laptop's addresses change. */
  private static boolean isLocalAddress(InetAddress address) {
    try {
      return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
    } catch (SocketException unreadable) {
      return false;
    }
  }

  private static boolean isAlwaysDenied(InetAddress address) {
    if (isIn(DENIED, address)) {
      return true;
    }
    try {
      for (Embedding embedding : EMBEDDINGS) {
        InetAddress ipv4 = embedding.ipv4(address);
        // ::1 only looks like the IPv4-compatible form of 0.0.0.1.
        if (ipv4 != null && !address.isLoopbackAddress() && isIn(DENIED, ipv4)) {
          return true;
        }
      }
      return false;
    } catch (UnknownHostException impossible) {
      return true;
    }
  }

  private static boolean isIn(List<AddressRange> ranges, InetAddress address) {
    return ranges.stream().anyMatch(range -> range.contains(address));
  }

  /** Returns a message that explains why the address is not allowed. */
  public String rejectionMessage(InetAddress address) {
    return isAlwaysDenied(address)
        ? address.getHostAddress() + " is never contacted, even if " + setting + " includes it"
        : address.getHostAddress() + " is not allowed by " + setting;
  }

  /**
   * Returns the first of a name's addresses, provided that all are allowed, because a client could
   * get any of them. {@link #thisMachine} picks the first allowed address instead.
   *
   * @throws AddressRejectedException if an address is not allowed
   */
  public InetAddress selectAddress(List<InetAddress> resolved) throws AddressRejectedException {
    if (thisMachineOnly) {
      // A machine's own name often resolves to its link-local addresses too.
      Optional<InetAddress> own = resolved.stream().filter(this::allows).findFirst();
      if (own.isPresent()) {
        return own.get();
      }
    }
    if (resolved.isEmpty() || resolved.size() > RESOLVED_ADDRESSES_MAX) {
      throw new AddressRejectedException(
          "the name has "
              + resolved.size()
              + " addresses; the allowed range is 1 to "
              + RESOLVED_ADDRESSES_MAX);
    }
    for (InetAddress address : resolved) {
      if (!allows(address)) {
        throw new AddressRejectedException(rejectionMessage(address));
      }
    }
    return resolved.get(0);
  }

  private static List<AddressRange> ranges(String... texts) {
    return Stream.of(texts).map(AddressRange::parse).toList();
  }
}
