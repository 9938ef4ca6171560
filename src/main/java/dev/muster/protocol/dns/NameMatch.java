package dev.muster.protocol.dns;

import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The result of a case-insensitive lookup. The lowercase spelling wins, then the first match.
 *
 * @param name the stored spelling, or null if nothing matches
 * @param emptyNonTerminal whether only subdomains of the name exist (RFC 8020)
 */
record NameMatch(@Nullable String name, boolean emptyNonTerminal) {
  static NameMatch find(Set<String> names, String lowercase) {
    if (names.contains(lowercase)) {
      return new NameMatch(lowercase, false);
    }
    String suffix = "." + lowercase;
    boolean hasSubdomains = false;
    int scanned = 0;
    for (String name : names) {
      if (name.equalsIgnoreCase(lowercase)) {
        return new NameMatch(name, false);
      }
      hasSubdomains |=
          name.length() > suffix.length() && name.toLowerCase(Locale.ROOT).endsWith(suffix);
      if (++scanned == DnsLimits.SCAN_MAX) {
        break;
      }
    }
    return new NameMatch(null, hasSubdomains);
  }
}
