package dev.muster.store.core;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Who may do what with a node of the users' own tree, as clients of ZooKeeper say it. It is for the
 * node alone, not for those below. Its text stands in the node's attribute {@link #ATTRIBUTE}; a
 * node without it is open to everybody.
 *
 * @param rules what none of them gives is denied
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

  private static final Who ANYONE = new Who("world", "anyone");
  public static final Acl OPEN = new Acl(List.of(new Rule(ALL, ANYONE)));

  /** Everybody may read, nobody more. */
  public static final Acl READABLE = new Acl(List.of(new Rule(READ, ANYONE)));

  private static final String IP = "ip";

  /** Somebody, as a scheme knows it. */
  public record Who(String scheme, String id) {}

  /**
   * What somebody may do.
   *
   * @param permissions a sum of {@link #READ} and the like
   */
  public record Rule(int permissions, Who who) {}

  private record Parsed(String text, Acl acl) {}

  /** Thousands of guards of one transaction may ask for the same one. */
  private static volatile @Nullable Parsed last;

  public Acl {
    rules = List.copyOf(rules);
  }

  /** What a node says; absent if it says nothing. */
  public static Acl of(Node node) {
    String text = node.attributes().get(ATTRIBUTE);
    return text == null ? OPEN : parse(text);
  }

  /**
   * Reads what {@link #toString} wrote. What it cannot read gives nothing to anybody: the text may
   * have been set as any other attribute.
   */
  static Acl parse(String text) {
    Parsed before = last;
    if (before != null && before.text.equals(text)) {
      return before.acl;
    }
    Acl acl = new Acl(rules(text));
    last = new Parsed(text, acl);
    return acl;
  }

  private static List<Rule> rules(String text) {
    List<Rule> rules = new ArrayList<>();
    for (String line : text.split("\n", -1)) {
      int space = line.indexOf(' ');
      int colon = line.indexOf(':', space + 1);
      if (space > 0 && space < 3 && colon > 0 && isNumber(line, space)) {
        Who who = new Who(line.substring(space + 1, colon), line.substring(colon + 1));
        rules.add(new Rule(Integer.parseInt(line.substring(0, space)), who));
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

  /** Whether somebody who is known by all of these may do one of the things. */
  public boolean permits(int permissions, List<Who> knownAs) {
    for (Rule rule : rules) {
      if ((rule.permissions & permissions) != 0
          && (rule.who.equals(ANYONE)
              || knownAs.stream().anyMatch(who -> matches(rule.who, who)))) {
        return true;
      }
    }
    return false;
  }

  private static boolean matches(Who rule, Who who) {
    return rule.scheme.equals(who.scheme)
        && (rule.scheme.equals(IP) ? contains(rule.id, who.id) : rule.id.equals(who.id));
  }

  /** Whether the text is a range of IP addresses, as {@code 10.0.0.0/8}, or a single one. */
  public static boolean isRange(String text) {
    byte @Nullable [] network = network(text);
    return network != null && bits(text, network) >= 0;
  }

  private static byte @Nullable [] network(String range) {
    int slash = range.indexOf('/');
    return IpAddress.parse(slash < 0 ? range : range.substring(0, slash));
  }

  /** How many bits of the network count; -1 if the range says something impossible. */
  private static int bits(String range, byte[] network) {
    int slash = range.indexOf('/');
    int bits = slash < 0 ? network.length * 8 : IpAddress.prefix(range.substring(slash + 1));
    return bits > network.length * 8 ? -1 : bits;
  }

  private static boolean contains(String range, String address) {
    byte @Nullable [] wanted = network(range);
    byte @Nullable [] actual = IpAddress.parse(address);
    if (wanted == null || actual == null || wanted.length != actual.length) {
      return false;
    }
    int bits = bits(range, wanted);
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

  /** The text for the attribute: a line for each rule, {@code <permissions> <scheme>:<id>}. */
  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    for (Rule rule : rules) {
      text.append(text.isEmpty() ? "" : "\n")
          .append(rule.permissions)
          .append(' ')
          .append(rule.who.scheme)
          .append(':')
          .append(rule.who.id);
    }
    return text.toString();
  }
}
