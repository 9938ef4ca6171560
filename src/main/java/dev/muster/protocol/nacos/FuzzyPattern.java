package dev.muster.protocol.nacos;

import dev.muster.compat.nacos.NacosFields;
import dev.muster.compat.nacos.ServiceId;
import dev.muster.config.transfer.archive.NacosItems;
import dev.muster.error.MusterException;
import dev.muster.service.discovery.ServiceView;
import dev.muster.store.core.Limits;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The pattern of a fuzzy watch, which clients write as {@code tenant>>group>>name}.
 *
 * @param namespace the Muster namespace of the tenant
 */
record FuzzyPattern(Kind kind, String tenant, String namespace, String group, String name) {
  static final String PATTERNS_LIMIT = "nacos.patterns";
  static final String KEYS_LIMIT = "nacos.matches";
  static final int KEYS_MAX = 10_000;

  private static final int CHARS_MAX = 1_024;
  private static final String SEPARATOR = ">>";
  private static final String ANY = "*";

  /** What a pattern selects, and the names that its messages use. */
  enum Kind {
    CONFIG("ConfigFuzzyWatch", "groupKey", "changeType"),
    SERVICE("NamingFuzzyWatch", "serviceKey", "changedType");

    final String messagePrefix;
    final String keyField;
    final String changeField;

    Kind(String messagePrefix, String keyField, String changeField) {
      this.messagePrefix = messagePrefix;
      this.keyField = keyField;
      this.changeField = changeField;
    }
  }

  static FuzzyPattern of(Kind kind, NacosFields request) {
    String text = request.required("groupKeyPattern");
    Limits.requireAtMost("nacos.pattern", text.length(), CHARS_MAX, "characters");
    String[] parts = text.split(SEPARATOR, -1);
    if (parts.length != 3 || List.of(parts).contains("")) {
      throw MusterException.invalidParameter("groupKeyPattern", "must be NAMESPACE>>GROUP>>NAME");
    }
    return new FuzzyPattern(kind, parts[0], request.namespaceOf(parts[0]), parts[1], parts[2]);
  }

  String text() {
    return String.join(SEPARATOR, tenant, group, name);
  }

  /** Returns the folder of the items that can match, or "" if they can be anywhere. */
  String itemFolder() {
    return group.contains(ANY) ? "" : NacosItems.name(group, "");
  }

  /** Returns the keys of the matching items. Fails if there are too many. */
  Set<String> configKeys(List<String> items) {
    return limited(
        items.stream()
            .filter(item ->
                matches(group, ConfigId.group(item)) && matches(name, ConfigId.dataId(item)))
            .map(item ->
                Stream.of(ConfigId.dataId(item), ConfigId.group(item), tenant)
                    .map(part -> part.replace("%", "%25").replace("+", "%2B"))
                    .collect(Collectors.joining("+"))));
  }

  /** Returns the keys of the matching services. Fails if there are too many. */
  Set<String> serviceKeys(List<ServiceView> services) {
    return limited(
        services.stream()
            .map(ServiceId::of)
            .filter(id -> matches(group, id.group()) && matches(name, id.name()))
            .map(id -> tenant + "@@" + id.groupedName()));
  }

  private static Set<String> limited(Stream<String> keys) {
    Set<String> all = keys.collect(Collectors.toCollection(TreeSet::new));
    Limits.requireAtMost(KEYS_LIMIT, all.size(), KEYS_MAX, "names");
    return all;
  }

  /**
   * Matches as the client does when it assigns a notification to its patterns: only a leading and a
   * trailing {@code *} are wildcards.
   */
  private static boolean matches(String pattern, String text) {
    String literal = pattern.replace(ANY, "");
    if (pattern.startsWith(ANY)) {
      return pattern.endsWith(ANY) ? text.contains(literal) : text.endsWith(literal);
    }
    return pattern.endsWith(ANY) ? text.startsWith(literal) : text.equals(pattern);
  }
}
