package dev.muster.discovery;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Escapes names from other products' clients, which may have any characters, into valid service
 * names and instance ids. A valid name is unchanged. In others, {@code $} and two hexadecimal
 * digits stand for a byte: {@code my app} is {@code my$20app}.
 */
public final class ForeignNames {
  /** Prepended to a name that would not begin with a letter or digit. */
  private static final String PREFIX = "0$$";

  private static final Pattern NEEDS_ESCAPING = Pattern.compile("[^A-Za-z0-9._:@#-]");
  private static final Pattern ESCAPES = Pattern.compile("(?:\\$[0-9a-f]{2})++");
  private static final HexFormat HEX = HexFormat.of().withPrefix("$");

  private ForeignNames() {}

  /** Returns the name to store. It is valid unless it is empty or too long. */
  public static String escape(String name) {
    if (name.isEmpty() || DiscoveryLimits.isName(name)) {
      return name;
    }
    String escaped =
        NEEDS_ESCAPING
            .matcher(name)
            .replaceAll(
                match -> Matcher.quoteReplacement(HEX.formatHex(match.group().getBytes(UTF_8))));
    return Character.isLetterOrDigit(escaped.charAt(0)) ? escaped : PREFIX + escaped;
  }

  /** Reverses {@link #escape}, and returns any other name unchanged. */
  public static String unescape(String stored) {
    if (stored.indexOf('$') < 0) {
      return stored;
    }
    String name =
        ESCAPES
            .matcher(stored.startsWith(PREFIX) ? stored.substring(PREFIX.length()) : stored)
            .replaceAll(
                match -> Matcher.quoteReplacement(new String(HEX.parseHex(match.group()), UTF_8)));
    return escape(name).equals(stored) ? name : stored;
  }
}
