package dev.muster.protocol.zookeeper.sasl;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Maps a principal to its SASL id the way ZooKeeper does, so that existing ACLs keep matching. The
 * first applicable {@code auth_to_local} rule gives a short name, and the host and realm are
 * appended unless they are to be removed.
 */
final class PrincipalMapper {
  private static final Pattern PRINCIPAL =
      Pattern.compile("(?<primary>[^/@]+)(?:/(?<host>[^/@]+))?@(?<realm>[^/@]+)");
  private static final Pattern SHORT_NAME = Pattern.compile("[^/@]+");
  private static final Pattern REFERENCE = Pattern.compile("\\$(\\d*)");
  private static final Pattern RULE =
      Pattern.compile(
          "(?:DEFAULT|RULE:\\[(?<components>\\d):(?<format>[^\\]]*)]"
              + "(?:\\((?<filter>[^)]*)\\))?"
              + "(?:s/(?<search>[^/]*)/(?<replacement>[^/]*)/(?<global>g)?)?)\\s*");

  private final List<Rule> rules = new ArrayList<>();
  private final boolean removeHost;
  private final boolean removeRealm;

  private interface Rule {
    /** Returns the short name, given the realm and then the components, if the rule applies. */
    Optional<String> apply(List<String> parts);
  }

  PrincipalMapper(SaslConfig config, String defaultRealm) {
    removeHost = config.removeHost();
    removeRealm = config.removeRealm();
    for (String rest = config.authToLocal().strip(); !rest.isEmpty(); ) {
      Matcher rule = RULE.matcher(rest);
      try {
        if (!rule.lookingAt()) {
          throw new IllegalArgumentException(
              "Expected DEFAULT or RULE:[n:format](regex)s/from/to/.");
        }
        rules.add(rule.group("format") == null ? defaultRule(defaultRealm) : compile(rule));
      } catch (IllegalArgumentException invalid) {
        throw new IllegalArgumentException(
            "muster.zookeeper.sasl.auth-to-local is invalid at '%s'. %s"
                .formatted(rest, invalid.getMessage()),
            invalid);
      }
      rest = rest.substring(rule.end());
    }
  }

  /** Returns the SASL id. A name without a realm, or that no rule shortens, stays as it is. */
  String map(String name) {
    Matcher principal = PRINCIPAL.matcher(name);
    if (!principal.matches()) {
      return name;
    }
    String host = principal.group("host");
    String realm = principal.group("realm");
    List<String> parts =
        Stream.of(realm, principal.group("primary"), host).filter(Objects::nonNull).toList();
    String suffix =
        (removeHost || host == null ? "" : "/" + host) + (removeRealm ? "" : "@" + realm);
    return rules.stream()
        .flatMap(rule -> rule.apply(parts).stream())
        .findFirst()
        .filter(SHORT_NAME.asMatchPredicate())
        .map(shortName -> shortName + suffix)
        .orElse(name);
  }

  private static Rule defaultRule(String realm) {
    return parts -> parts.get(0).equals(realm) ? Optional.of(parts.get(1)) : Optional.empty();
  }

  private static Rule compile(Matcher rule) {
    int components = Integer.parseInt(rule.group("components"));
    String format = rule.group("format");
    if (!REFERENCE
        .matcher(format)
        .results()
        .allMatch(reference -> reference.group(1).matches("[0-" + components + "]"))) {
      throw new IllegalArgumentException("The format can only use $0 to $" + components + ".");
    }
    Pattern filter = Pattern.compile(Objects.requireNonNullElse(rule.group("filter"), ".*"));
    UnaryOperator<String> substitution = substitution(rule);
    return parts ->
        parts.size() == components + 1
            ? Optional.of(expand(format, parts)).filter(filter.asMatchPredicate()).map(substitution)
            : Optional.empty();
  }

  private static UnaryOperator<String> substitution(Matcher rule) {
    if (rule.group("search") == null) {
      return UnaryOperator.identity();
    }
    Pattern search = Pattern.compile(rule.group("search"));
    String replacement = rule.group("replacement");
    return rule.group("global") == null
        ? name -> search.matcher(name).replaceFirst(replacement)
        : name -> search.matcher(name).replaceAll(replacement);
  }

  private static String expand(String format, List<String> parts) {
    return REFERENCE
        .matcher(format)
        .replaceAll(
            reference -> Matcher.quoteReplacement(parts.get(Integer.parseInt(reference.group(1)))));
  }
}
