package dev.muster.setup;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A node's name, and the host and port at which the other members reach it. */
public record Node(String name, Host host, int port) {
  private static final int DEFAULT_PORT = 7_800;
  static final int PORT_MAX = 65_535;
  private static final Pattern SYNTAX =
      Pattern.compile("(?<name>[^@]+)@(?<host>\\[.+]|[^:]+)(:(?<port>[0-9]{1,5}))?");

  /** A subset of the members' names, because it also names a directory. */
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");

  /**
   * Parses an entry of {@code muster.cluster.members}, whose port is optional here.
   *
   * @throws IllegalArgumentException with a message that names the invalid part
   */
  public static Node parse(String text) {
    Matcher parts = SYNTAX.matcher(text);
    require(parts.matches(), text, "Write it as n1@10.0.0.1, n1@host:7800 or n1@[fd00::1].");
    String name = parts.group("name");
    require(
        NAME.matcher(name).matches(),
        text,
        "Its name must be up to 64 letters, digits, '.', '_' or '-', and start with a letter or digit.");
    require(!SetupFiles.isTaken(name), text, "Its name is that of one of the cluster's files.");
    Host host = new Host(parts.group("host"));
    require(!host.isWildcard(), text, "Give the address at which the other nodes reach it.");
    int port = parts.group("port") == null ? DEFAULT_PORT : Integer.parseInt(parts.group("port"));
    require(port >= 1 && port <= PORT_MAX, text, "Its port must be 1 to 65535.");
    require(
        port != SetupFiles.HTTPS_PORT,
        text,
        "Its port is the one for replication, such as 7800. HTTPS uses 8443.");
    return new Node(name, host, port);
  }

  private static void require(boolean condition, String text, String remedy) {
    if (!condition) {
      throw new IllegalArgumentException("'" + text + "' is not a valid node. " + remedy);
    }
  }

  /** Returns the host and port. */
  public String address() {
    return host.withPort(port);
  }

  @Override
  public String toString() {
    return name + "@" + address();
  }
}
