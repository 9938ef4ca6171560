package dev.muster.store.core;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A ZooKeeper access control list. It applies to one node and is not inherited. It is stored as
 * text in the node's {@link #ATTRIBUTE} attribute, and a node without one is open to everyone.
 *
 * @param rules the grants; anything else is denied
 * @see <a
 *     href="https://zookeeper.apache.org/doc/r3.9.3/zookeeperProgrammers.html#sc_ZooKeeperAccessControl">ZooKeeper
 *     access control using ACLs</a>
 */
public record Acl(List<Rule> rules) {
  public static final String ATTRIBUTE = "acl";

  public static final int READ = 1;
  public static final int WRITE = 2;
  public static final int CREATE = 4;
  public static final int DELETE = 8;
  public static final int ADMIN = 16;
  public static final int ALL = READ | WRITE | CREATE | DELETE | ADMIN;

  private static final Principal ANYONE = new Principal("world", "anyone");
  public static final Acl OPEN = new Acl(List.of(new Rule(ALL, ANYONE)));

  /** Read-only for everyone. */
  public static final Acl READABLE = new Acl(List.of(new Rule(READ, ANYONE)));

  private static final String IP = "ip";

  /** An identity within an authentication scheme. */
  public record Principal(String scheme, String id) {}

  /**
   * Grants permissions to a principal.
   *
   * @param permissions a bit mask of {@link #READ} and the other flags
   */
  public record Rule(int permissions, Principal principal) {}

  private record Parsed(String text, Acl acl) {}

  /** Caches the last parse, because thousands of guards in a transaction may check the same ACL. */
  private static volatile @Nullable Parsed lastParsed;

  public Acl {
    rules = List.copyOf(rules);
  }

  /** Returns the node's ACL, or {@link #OPEN} if it has none. */
  public static Acl of(Node node) {
    String text = node.attributes().get(ATTRIBUTE);
    return text == null ? OPEN : parse(text);
  }

  /**
   * Parses the format of {@link #toString}. Malformed lines grant nothing; they can occur because
   * the attribute can be set like any other.
   */
  static Acl parse(String text) {
    Parsed cached = lastParsed;
    if (cached != null && cached.text.equals(text)) {
      return cached.acl;
    }
    Acl acl = new Acl(rules(text));
    lastParsed = new Parsed(text, acl);
    return acl;
  }

  private static List<Rule> rules(String text) {
    List<Rule> rules = new ArrayList<>();
    for (String line : text.split("\n", -1)) {
      int space = line.indexOf(' ');
      int colon = line.indexOf(':', space + 1);
      if (space > 0 && space < 3 && colon > 0 && isNumber(line, space)) {
        Principal principal =
            new Principal(line.substring(space + 1, colon), line.substring(colon + 1));
        rules.add(new Rule(Integer.parseInt(line.substring(0, space)), principal));
      }
    }
    return rules;
  }

  private static boolean isNumber(String text, int end) {
    for (int i = 0; i < end; i++) {
      if (text.charAt(i) < '0' || text.charAt(i) > '9') {
        return false;
      }
    }
    return true;
  }

  /** Returns whether any of the principals has at least one of the permissions. */
  public boolean permits(int permissions, List<Principal> principals) {
    for (Rule rule : rules) {
      if ((rule.permissions & permissions) != 0
          && (rule.principal.equals(ANYONE)
              || principals.stream().anyMatch(principal -> matches(rule.principal, principal)))) {
        return true;
      }
    }
    return false;
  }

  private static boolean matches(Principal rule, Principal principal) {
    return rule.scheme.equals(principal.scheme)
        && (rule.scheme.equals(IP)
            ? contains(rule.id, principal.id)
            : rule.id.equals(principal.id));
  }

  /** Returns whether the text is an IP address or a CIDR range such as {@code 10.0.0.0/8}. */
  public static boolean isRange(String text) {
    byte @Nullable [] network = network(text);
    return network != null && prefixLength(text, network) >= 0;
  }

  private static byte @Nullable [] network(String range) {
    int slash = range.indexOf('/');
    return IpAddress.parse(slash < 0 ? range : range.substring(0, slash));
  }

  /** Returns the range's prefix length, or -1 if it is invalid. */
  private static int prefixLength(String range, byte[] network) {
    int slash = range.indexOf('/');
    int bits =
        slash < 0 ? network.length * 8 : IpAddress.parsePrefixLength(range.substring(slash + 1));
    return bits > network.length * 8 ? -1 : bits;
  }

  private static boolean contains(String range, String address) {
    byte @Nullable [] wanted = network(range);
    byte @Nullable [] actual = IpAddress.parse(address);
    if (wanted == null || actual == null || wanted.length != actual.length) {
      return false;
    }
    int bits = prefixLength(range, wanted);
    if (bits < 0) {
      return false;
    }
    for (int bit = 0; bit < bits; bit++) {
      int mask = 0x80 >>> (bit & 7);
      if (((wanted[bit >> 3] ^ actual[bit >> 3]) & mask) != 0) {
        return false;
      }
    }
    return true;
  }

  /** Returns the stored form: one line per rule, {@code <permissions> <scheme>:<id>}. */
  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    for (Rule rule : rules) {
      text.append(text.isEmpty() ? "" : "\n")
          .append(rule.permissions)
          .append(' ')
          .append(rule.principal.scheme)
          .append(':')
          .append(rule.principal.id);
    }
    return text.toString();
  }
}
