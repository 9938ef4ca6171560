package dev.muster.discovery.health.check;

import dev.muster.discovery.InvalidInstanceException;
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
 * An immutable policy for the addresses that active checks may reach: the operator's allow list,
 * minus a fixed deny list. Any client that can register an instance chooses where the nodes
 * connect. Without this policy, it could scan the network or read cloud metadata credentials.
 */
public final class AddressPolicy {
  public static final String SETTING = "muster.checks.allow";

  private static final String VARIABLE = "MUSTER_CHECKS_ALLOW";

  /** Disables active checks. */
  public static final AddressPolicy NONE = new AddressPolicy(List.of(), false);

  /**
   * Allows loopback and the machine's own addresses, for a server that only local clients can
   * reach.
   */
  public static final AddressPolicy THIS_MACHINE = new AddressPolicy(List.of(), true);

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

  private final List<AddressRange> allowed;
  private final boolean thisMachineOnly;

  private AddressPolicy(List<AddressRange> allowed, boolean thisMachineOnly) {
    this.thisMachineOnly = thisMachineOnly;
    this.allowed = List.copyOf(allowed);
  }

  /**
   * Returns a policy that allows these ranges.
   *
   * @throws IllegalArgumentException naming the setting, if a range is invalid
   */
  public static AddressPolicy of(List<String> ranges) {
    if (ranges.size() > CheckLimits.ALLOWED_RANGES_MAX) {
      throw new IllegalArgumentException(
          SETTING + " has more than " + CheckLimits.ALLOWED_RANGES_MAX + " ranges of addresses");
    }
    List<AddressRange> allowed = new ArrayList<>();
    for (String range : ranges) {
      try {
        allowed.add(AddressRange.parse(range.strip()));
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException(SETTING + ": " + e.getMessage(), e);
      }
    }
    return new AddressPolicy(allowed, false);
  }

  /** Returns whether active checks are disabled. */
  public boolean isDisabled() {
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

  /** Returns a message that explains why the address is not probed. */
  public static String rejectionMessage(InetAddress address) {
    return isAlwaysDenied(address)
        ? address.getHostAddress() + " is never checked, even if " + SETTING + " includes it"
        : address.getHostAddress() + " is not allowed by " + SETTING;
  }

  /**
   * Rejects a registration whose checks could never run. Host names are checked before each probe
   * instead.
   *
   * @throws InvalidInstanceException naming the operator's setting
   */
  public void checkRegistration(String address, List<CheckSpec> checks) {
    if (checks.isEmpty()) {
      return;
    }
    if (isDisabled()) {
      throw new InvalidInstanceException(
          "checks",
          "active checks are off. To enable them, list the allowed addresses in "
              + SETTING
              + " ("
              + VARIABLE
              + ")");
    }
    checks.forEach(check -> checkTarget(check.settings().port().hostOr(address)));
  }

  private void checkTarget(String address) {
    if (AddressRange.isLiteral(address)) {
      try {
        InetAddress literal = AddressRange.parseLiteral(address);
        if (!allows(literal)) {
          throw new InvalidInstanceException(
              "checks", rejectionMessage(literal) + " (" + VARIABLE + "), so it cannot be checked");
        }
      } catch (UnknownHostException malformed) {
        throw new InvalidInstanceException("address", "is not an IP address");
      }
    }
  }

  /**
   * Returns the first of a name's addresses, provided that all are allowed, because a client could
   * get any of them. {@link #THIS_MACHINE} picks the first allowed address instead.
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
    if (resolved.isEmpty() || resolved.size() > CheckLimits.RESOLVED_ADDRESSES_MAX) {
      throw new AddressRejectedException(
          "the name has "
              + resolved.size()
              + " addresses; the allowed range is 1 to "
              + CheckLimits.RESOLVED_ADDRESSES_MAX);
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
