package dev.muster.gitsource.git;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The address of a repository on a server. Local paths and other transports cannot be expressed.
 *
 * @param host a name or an IP address, without brackets
 * @param user the SSH user; empty for other schemes
 * @param path percent-encoded for HTTP, and decoded otherwise
 */
public record GitUrl(String scheme, String user, String host, int port, String path) {
  private static final Map<String, Integer> DEFAULT_PORTS =
      Map.of("https", 443, "http", 80, "ssh", 22, "git", 9418);
  private static final Pattern SCP_STYLE = Pattern.compile("([\\w.-]+)@([\\w.-]+):([^:\\s]+)");
  private static final Pattern AUTHORITY =
      Pattern.compile("(?:(.*)@)?(?:\\[([0-9A-Fa-f:.]+)]|([\\w.-]+))(?::(\\d{1,5}))?");
  private static final Pattern PATH = Pattern.compile("[^-\\p{Cntrl}]\\P{Cntrl}*");
  private static final String FORMS =
      "must start with https://, http://, ssh:// or git://, or have the form user@host:path";

  public GitUrl {
    require(port >= 1 && port <= 65_535, "must have a port from 1 to 65535");
    require(PATH.matcher(path).matches(), "must have the path of a repository");
  }

  /**
   * Parses a URL.
   *
   * @throws IllegalArgumentException with the violated rule. It never quotes the URL, which may
   *     contain a password.
   */
  public static GitUrl parse(String text) {
    Matcher scp = SCP_STYLE.matcher(text);
    if (scp.matches()) {
      return new GitUrl("ssh", scp.group(1), scp.group(2), 22, scp.group(3));
    }
    URI uri = uri(text);
    String scheme = Objects.requireNonNullElse(uri.getScheme(), "").toLowerCase(Locale.ROOT);
    Matcher authority = AUTHORITY.matcher(Objects.requireNonNullElse(uri.getAuthority(), ""));
    require(DEFAULT_PORTS.containsKey(scheme) && authority.matches(), FORMS);
    require(uri.getQuery() == null && uri.getFragment() == null, "must not contain '?' or '#'");
    String user = Objects.requireNonNullElse(authority.group(1), "");
    boolean ssh = scheme.equals("ssh");
    require(
        ssh ? !user.contains(":") : user.isEmpty(),
        "must not contain credentials. Set 'username' and 'token', or 'sshKey'");
    require(!ssh || !user.isEmpty(), "must name the SSH user, as in ssh://git@host/path");
    String path = scheme.startsWith("http") ? uri.getRawPath() : uri.getPath();
    return new GitUrl(
        scheme,
        user,
        Objects.requireNonNullElse(authority.group(2), authority.group(3)).toLowerCase(Locale.ROOT),
        authority.group(4) == null
            ? DEFAULT_PORTS.getOrDefault(scheme, 0)
            : Integer.parseInt(authority.group(4)),
        path.startsWith("/~") && !scheme.startsWith("http") ? path.substring(1) : path);
  }

  public boolean isHttp() {
    return scheme.startsWith("http");
  }

  public boolean isSsh() {
    return scheme.equals("ssh");
  }

  /** Returns the scheme, host and port. A credential is only ever sent to its own origin. */
  public String origin() {
    return scheme + "://" + bracketedHost() + ":" + port;
  }

  String bracketedHost() {
    return host.contains(":") ? "[" + host + "]" : host;
  }

  private static URI uri(String text) {
    try {
      return new URI(text);
    } catch (URISyntaxException malformed) {
      throw new IllegalArgumentException(FORMS);
    }
  }

  private static void require(boolean condition, String rule) {
    if (!condition) {
      throw new IllegalArgumentException(rule);
    }
  }
}
